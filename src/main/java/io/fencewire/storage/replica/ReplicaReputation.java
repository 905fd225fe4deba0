package io.fencewire.storage.replica;

import io.fencewire.common.BoundedMap;
import io.fencewire.peer.PeerId;
import java.util.Collections;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * How long a replica has made this node wait in vain. Listings are unsigned, so that time is
 * bounded: for each replica, and across identities.
 */
public final class ReplicaReputation {
  /** A replica that has wasted this much is a suspect. */
  static final long WASTE_MAX = 90_000;

  /** When all together have wasted this much, new identities start as suspects. */
  static final long TOTAL_WASTE_MAX = 2 * WASTE_MAX;

  /** A request lasts longer only while bytes arrive, and those are progress. */
  private static final long REQUEST_WASTE_MAX = 60_000;

  /** Wasted time is forgiven this many times more slowly than it passes. */
  private static final int DECAY = 10;

  private static final int AUTHORS_MAX = 1_024;

  private final @Nullable ReplicaReputation total;
  private final Set<PeerId> delivered =
      Collections.newSetFromMap(new BoundedMap<>(AUTHORS_MAX, true));
  private long forgivenAt;
  private long suspectUntil;
  private long failedAt;

  /** The score of all replicas together. */
  ReplicaReputation() {
    this.total = null;
  }

  /** The score of a new replica. */
  ReplicaReputation(ReplicaReputation total) {
    this.total = total;
    this.suspectUntil = total.suspectUntil;
  }

  boolean isSuspect(long now) {
    return now < suspectUntil;
  }

  /** Whether it has delivered a batch of this author. A suspect counts only for those. */
  public boolean hasDelivered(PeerId author) {
    return delivered.contains(author);
  }

  void delivered(PeerId author) {
    delivered.add(author);
  }

  /** A request has failed. Requests that were in flight together count once, with one penalty. */
  void requestFailed(long sentAt, long penaltyMillis, long now) {
    long waited = Math.min(REQUEST_WASTE_MAX, now - Math.max(sentAt, failedAt));
    waste(waited + (sentAt < failedAt ? 0 : penaltyMillis), now);
    failedAt = now;
  }

  void waste(long millis, long now) {
    long max = total == null ? TOTAL_WASTE_MAX : WASTE_MAX;
    if (total != null && !isSuspect(now)) {
      total.waste(Math.min(millis, max), now);
    }
    forgivenAt = Math.min(Math.max(forgivenAt, now) + DECAY * millis, now + DECAY * max);
    if (forgivenAt == now + DECAY * max) {
      suspectUntil = now + DECAY * WASTE_MAX / 3;
    }
    if (isSuspect(now)) {
      delivered.clear();
    }
  }
}
