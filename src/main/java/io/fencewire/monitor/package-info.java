/**
 * Collects and names a node's metrics, and checks its health, for the admin port and for embedded
 * nodes. It reaches the node over the event bus. Only {@link io.fencewire.monitor.MeterSet} needs
 * Micrometer.
 */
@NullMarked
package io.fencewire.monitor;

import org.jspecify.annotations.NullMarked;
