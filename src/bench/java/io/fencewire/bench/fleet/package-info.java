/** Measures a hub with a fleet of edge nodes, beside NATS. Not part of the product. */
@NullMarked
package io.fencewire.bench.fleet;

import org.jspecify.annotations.NullMarked;
