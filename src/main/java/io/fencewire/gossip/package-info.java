/**
 * Publish/subscribe by gossip: validates, caches, forwards and repairs signed batches, and delivers
 * them to subscribers. Start with {@link io.fencewire.gossip.GossipEngine}.
 */
@NullMarked
package io.fencewire.gossip;

import org.jspecify.annotations.NullMarked;
