/**
 * Keeps this node's store equal to the replicas, and reads replays, readers and tables from it.
 * {@link io.fencewire.storage.replica.ReplicationEngine} is the entry point. It runs in gossip's turns.
 */
@NullMarked
package io.fencewire.storage.replica;

import org.jspecify.annotations.NullMarked;
