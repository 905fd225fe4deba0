/** One released entry point. The launcher is in {@code io.fencewire.app.launcher}. */
@NullMarked
package io.fencewire.launcher;

import org.jspecify.annotations.NullMarked;
