/** Runs a durable reader: the order of its calls, retries, dead letters and offsets. */
@NullMarked
package io.fencewire.api.reader;

import org.jspecify.annotations.NullMarked;
