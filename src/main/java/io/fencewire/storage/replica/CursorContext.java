package io.fencewire.storage.replica;

/** What all cursors of a node work with. */
record CursorContext(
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
