package io.fencewire.service.reach;

import io.fencewire.common.BoundedMap;
import io.fencewire.peer.Budget;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.PeerId;
import java.util.Map;

/** Decides when a relayed peer is worth a {@link DirectAttempt}, and limits the attempts that peers start. */
final class DirectAttemptScheduler {
  /** Traffic is sustained with this many requests in one window. */
  static final int SUSTAINED_REQUESTS = 20;

  static final long WINDOW_NANOS = 30_000_000_000L;
  static final long FIRST_BACKOFF_NANOS = 10_000_000_000L;
  static final long BACKOFF_MAX_NANOS = 600_000_000_000L;

  /** A direct connection that has lasted this long ends the backoff. */
  static final long STABLE_NANOS = 60_000_000_000L;

  static final int PEERS_MAX = 4_096;

  /** An attempt that a peer has started costs 1 of this budget, and a failed one 5 more. */
  private final Budget invitations = new Budget(1, 30);

  private final Map<PeerId, PeerHistory> peers = new BoundedMap<>(PEERS_MAX);

  private static final class PeerHistory {
    private long windowAt;
    private int requests;
    private long endedAt;
    private long backoffNanos;
    private String reason = "";
  }

  private PeerHistory of(PeerId peer) {
    return peers.computeIfAbsent(peer, none -> new PeerHistory());
  }

  /** Counts a request through the relay. Returns whether the traffic is sustained. */
  boolean countRequest(PeerId peer, long now) {
    PeerHistory history = of(peer);
    if (history.requests == 0 || now - history.windowAt > WINDOW_NANOS) {
      history.windowAt = now;
      history.requests = 0;
    }
    return ++history.requests >= SUSTAINED_REQUESTS;
  }

  /** Whether this node may start an attempt. */
  boolean mayStart(PeerId peer, long now) {
    PeerHistory history = peers.get(peer);
    return history == null
        || history.backoffNanos == 0
        || now - history.endedAt >= history.backoffNanos;
  }

  /** Whether the last attempt, or the connection that it made, has failed. */
  boolean hasFailed(PeerId peer) {
    PeerHistory history = peers.get(peer);
    return history != null && !history.reason.isEmpty();
  }

  /** Whether the peer may start one; if so, it counts. The peer's backoff may end a little before ours. */
  boolean tryAccept(PeerId peer, long now) {
    PeerHistory history = peers.get(peer);
    boolean isTooSoon = history != null
        && history.backoffNanos > 0
        && now - history.endedAt < FIRST_BACKOFF_NANOS / 2;
    if (isTooSoon || invitations.isOver(now)) {
      return false;
    }
    invitations.take(1, now);
    return true;
  }

  /** An attempt has ended; {@code why} is empty if it has connected. A connection that soon fails must not cause a loop, so it backs off too. */
  void ended(PeerId peer, boolean wasInvited, String why, long now) {
    PeerHistory history = of(peer);
    history.endedAt = now;
    history.requests = 0;
    history.backoffNanos =
        Math.min(BACKOFF_MAX_NANOS, Math.max(FIRST_BACKOFF_NANOS, 2 * history.backoffNanos));
    history.reason = why;
    if (wasInvited && !why.isEmpty()) {
      invitations.take(5, now);
    }
  }

  /** A direct connection to a peer has closed. */
  void closed(PeerId peer, CloseReason reason, long now) {
    PeerHistory history = peers.get(peer);
    if (history == null || history.backoffNanos == 0 || !history.reason.isEmpty()) {
      return;
    }
    if (reason == CloseReason.ROTATION || now - history.endedAt >= STABLE_NANOS) {
      peers.remove(peer);
    } else {
      history.reason = "the direct connection has closed: " + reason;
    }
  }

  /** Why a peer without an attempt is relayed. */
  String reason(PeerId peer) {
    PeerHistory history = peers.get(peer);
    return history == null || history.reason.isEmpty()
        ? "there has been no stream and no sustained traffic"
        : history.reason;
  }
}
