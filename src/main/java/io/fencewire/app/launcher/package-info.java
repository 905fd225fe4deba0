/**
 * Process startup and shutdown: validation of launch input, cluster setup, signals and output
 * buffering.
 */
@NullMarked
package io.fencewire.app.launcher;

import org.jspecify.annotations.NullMarked;
