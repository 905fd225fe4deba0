/** The state of durable readers: their offsets, gaps and dead letters. */
@NullMarked
package io.fencewire.service.reader;

import org.jspecify.annotations.NullMarked;
