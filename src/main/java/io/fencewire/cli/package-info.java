/** The released main class. The commands are in {@code io.fencewire.app.cli}. */
@NullMarked
package io.fencewire.cli;

import org.jspecify.annotations.NullMarked;
