/**
 * The flight recorder: a bounded record of a server's connection events, with its file format, its
 * readable output and its invariant checks.
 */
@NullMarked
package io.fencewire.server.flight;

import org.jspecify.annotations.NullMarked;
