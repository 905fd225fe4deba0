package io.fencewire.service.members;

import io.fencewire.bus.message.MemberMessage.Admission;
import io.fencewire.common.OutageTimer;
import io.fencewire.peer.MemberState;
import io.fencewire.peer.PeerId;
import org.jspecify.annotations.Nullable;

/**
 * Counts how often peers have refused this node. A node that was off at its suspension or removal learns of it only in that
 * way. While any peer admits the node, only a hub's refusal counts. Another may come from a new member that has no policy yet.
 */
final class RefusalTracker {
  /** A node that is refused by its neighbour gets this long to reach a hub. */
  static final long WARNING_MILLIS = 5_000;

  /** A hub may refuse a member that was just invited, until it has the new policy. */
  static final long FINAL_MILLIS = 15_000;

  private final OutageTimer outage = new OutageTimer();
  private @Nullable PeerId lastPeer;
  private int count;
  private long firstMillis;
  private boolean isRefusedByHub;

  void refused(PeerId peer, boolean isHub, long nowMillis) {
    lastPeer = peer;
    isRefusedByHub |= isHub;
    firstMillis = count++ == 0 ? nowMillis : firstMillis;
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

  /**
   * Judges whether the network lets this node in. While a peer admits it, refusals mean nothing.
   *
   * @param state what this node's policy says about it
   * @param likelyCause a sentence that explains a peer's refusal
   */
  Admission judge(MemberState state, boolean hasPeer, String likelyCause, long nowMillis) {
    boolean isRefused = count > 0 && !hasPeer;
    String refusal = isRefused && lastPeer != null && nowMillis - firstMillis >= FINAL_MILLIS
        ? "peer " + lastPeer.brief() + " does not admit this node. " + likelyCause
        : "";
    return switch (state) {
      case ACTIVE ->
        new Admission(
            isRefused ? "peers refuse this node; it may be suspended or removed" : "", refusal);
      case UNKNOWN -> new Admission("this node is not admitted to its private network", refusal);
      // A removal begins with a suspension, and the node gets no later policy.
      case SUSPENDED ->
        new Admission("this node is suspended or removed", "this node is suspended or removed");
      case REMOVED -> new Admission("this node is removed", "this node is removed");
    };
  }

  /** The peer to name in a warning; null unless one is due. */
  @Nullable
  PeerId takeWarning(long nowMillis) {
    return outage.takeWarning(nowMillis) ? lastPeer : null;
  }
}
