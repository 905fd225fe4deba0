package io.fencewire.storage.copy;

import io.fencewire.common.BoundedMap;
import io.fencewire.peer.PeerId;
import java.util.Map;
import java.util.Set;

/**
 * Remembers the quorums that have just had to accept fewer copies. So only the first of a series of
 * publishes waits for a replica that is down.
 */
final class ReplicaOutages {
  /** After a pause of this length, a publish waits for all copies again. Nobody has asked the replica meanwhile. */
  private static final long MEMORY_MILLIS = 5_000;

  private static final int QUORUMS_MAX = 64;

  private final Map<Quorum, Outage> outages = new BoundedMap<>(QUORUMS_MAX, true);

  /** The replicas that still give copies, and when that was last accepted. */
  private record Outage(Set<PeerId> working, long acceptedAt) {}

  /** A caller was told that only these replicas have its messages. */
  void accepted(Quorum quorum, Set<PeerId> working, long now) {
    outages.put(quorum, new Outage(working, now));
  }

  boolean has(Quorum quorum, long now) {
    Outage outage = outages.get(quorum);
    return outage != null && now - outage.acceptedAt < MEMORY_MILLIS;
  }

  /** A node has connected or given a copy. That ends the outages in which it was missing. */
  void heardFrom(PeerId node) {
    outages
        .entrySet()
        .removeIf(one -> !one.getValue().working.contains(node)
            && (one.getKey().replicas().isNone() || one.getKey().replicas().includes(node)));
  }
}
