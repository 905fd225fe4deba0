package io.fencewire.storage.replica;

import io.fencewire.storage.journal.ContentIndex;

/** The parts of replication that cursors, copies and the other parts work with. */
public record ReplicaContext(
    TaskScheduler clock,
    LocalStore store,
    GossipView gossip,
    ReplicationPort port,
    ReplicaSet replicas,
    ReplicaTopology topology,
    HolderResolver holders,
    RoundScheduler rounds,
    PullScheduler pulls,
    LogEndFetcher ends,
    ContentIndex contents) {}
