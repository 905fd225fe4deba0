package io.fencewire.service.members;

import io.fencewire.common.OutageTimer;
import io.fencewire.peer.PeerId;
import org.jspecify.annotations.Nullable;

/**
 * Counts how often peers have refused this node. A node that was off at its suspension or removal learns of it only in that
 * way. While any peer admits the node, a refusal means nothing, because it may come from a new member that has no policy yet.
 */
final class RefusalTracker {
  /** A node that is refused by its neighbour gets this long to reach a hub. */
  static final long WARNING_MILLIS = 5_000;

  private final OutageTimer outage = new OutageTimer();
  private @Nullable PeerId lastPeer;
  private int count;

  void refused(PeerId peer, long nowMillis) {
    lastPeer = peer;
    count++;
    outage.begin(nowMillis, WARNING_MILLIS);
  }

  /** The node has a connection. */
  void admitted() {
    count = 0;
    outage.end();
  }

  /** The refusals since the node last had a connection. */
  int count() {
    return count;
  }

  /** The peer to name in a warning; null unless one is due. */
  @Nullable
  PeerId takeWarning(long nowMillis) {
    return outage.takeWarning(nowMillis) ? lastPeer : null;
  }
}
