/**
 * Replication: synchronises this node's store with the replicas, and reads replays, readers and
 * tables from it. {@link io.fencewire.storage.replica.ReplicationEngine} is the entry point. It
 * runs on the event loop of the gossip verticle.
 */
@NullMarked
package io.fencewire.storage.replica;

import org.jspecify.annotations.NullMarked;
