/** Kills hubs, gateways and devices under load. See src/bench/failover/README.md. */
@NullMarked
package io.fencewire.bench.failover;

import org.jspecify.annotations.NullMarked;
