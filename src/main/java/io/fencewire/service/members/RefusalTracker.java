package io.fencewire.service.members;

import io.fencewire.common.OutageTimer;
import io.fencewire.peer.PeerId;
import org.jspecify.annotations.Nullable;

/**
 * Counts how often peers have refused this node. A node that was off at its suspension or removal learns of it only in that
 * way. While any peer admits the node, only a hub's refusal counts. Another may come from a new member that has no policy yet.
 */
final class RefusalTracker {
  /** A node that is refused by its neighbour gets this long to reach a hub. */
  static final long WARNING_MILLIS = 5_000;

  private final OutageTimer outage = new OutageTimer();
  private @Nullable PeerId lastPeer;
  private int count;
  private boolean isRefusedByHub;

  void refused(PeerId peer, boolean isHub, long nowMillis) {
    lastPeer = peer;
    isRefusedByHub |= isHub;
    count++;
    outage.begin(nowMillis, WARNING_MILLIS);
  }

  /** The node still has an older connection. The nodes of a removed site keep theirs to each other. */
  void stillConnected() {
    if (!isRefusedByHub) {
      admitted();
    }
  }

  /** The node has a new connection. */
  void admitted() {
    count = 0;
    isRefusedByHub = false;
    outage.end();
  }

  /** The refusals that count. */
  int count() {
    return count;
  }

  /** The peer to name in a warning; null unless one is due. */
  @Nullable
  PeerId takeWarning(long nowMillis) {
    return outage.takeWarning(nowMillis) ? lastPeer : null;
  }
}
