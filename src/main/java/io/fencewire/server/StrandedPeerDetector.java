package io.fencewire.server;

import io.fencewire.common.BoundedMap;
import io.fencewire.peer.PeerId;
import java.util.Map;

/**
 * Decides when a full server warns of the peers that it refuses. One is stranded if it has too few
 * peers, and there is no node to refer it to or it comes back in spite of the referrals.
 */
final class StrandedPeerDetector {
  /** The least time between two warnings. */
  static final long WARNING_NANOS = 60_000_000_000L;

  /** A peer has this long to try the nodes that it was referred to. */
  static final long RETRY_NANOS = 10_000_000_000L;

  /** A refusal is remembered for this long. */
  static final long MEMORY_NANOS = 600_000_000_000L;

  private static final int PEERS_MAX = 10_000;

  private final Map<PeerId, Long> firstRefused = new BoundedMap<>(PEERS_MAX);
  private final Map<PeerId, Boolean> stranded = new BoundedMap<>(PEERS_MAX);
  private boolean hasWarned;
  private long warnedAt;

  /** Notes a refused peer that has too few peers. Returns how many to warn of now; 0 for none. */
  int refused(PeerId peer, boolean hasReferrals, long now) {
    long first =
        firstRefused.merge(peer, now, (before, same) -> now - before > MEMORY_NANOS ? now : before);
    if (hasReferrals && now - first < RETRY_NANOS) {
      return 0;
    }
    stranded.put(peer, true);
    if (hasWarned && now - warnedAt < WARNING_NANOS) {
      return 0;
    }
    hasWarned = true;
    warnedAt = now;
    int count = stranded.size();
    stranded.clear();
    return count;
  }
}
