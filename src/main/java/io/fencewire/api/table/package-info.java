/** Runs an open last-value table: loads it, applies its messages, and calls its listeners. */
@NullMarked
package io.fencewire.api.table;

import org.jspecify.annotations.NullMarked;
