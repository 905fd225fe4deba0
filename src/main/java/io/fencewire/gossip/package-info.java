/**
 * Messages for everybody: from the application that publishes them, through the journals of many
 * nodes, to every subscriber. {@link io.fencewire.gossip.GossipEngine} says in which order to read.
 */
@NullMarked
package io.fencewire.gossip;

import org.jspecify.annotations.NullMarked;
