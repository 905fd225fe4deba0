/** Runs the same work on Fencewire, NATS and a plain socket. Not part of the product. */
@NullMarked
package io.fencewire.bench.nats;

import org.jspecify.annotations.NullMarked;
