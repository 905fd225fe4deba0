package io.fencewire.storage.replica;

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
    LogEndFetcher ends) {}
