package io.fencewire.server;

import io.fencewire.protocol.wire.MessageType;
import io.fencewire.protocol.wire.NoncePing;
import io.fencewire.protocol.wire.NoncePong;
import io.fencewire.protocol.wire.WireMessage;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The unanswered pings and peer requests of one connection, in both directions. An unsolicited
 * response stops at the server, and a peer that floods requests can't keep the other roles busy.
 */
final class PendingQueries {
  private static final long PEER_REQUEST_NANOS = 250_000_000L;

  /** Pings whose pongs count for a probe: the probe itself, and a few after it. */
  private static final int PROBE_NONCES_MAX = 8;

  private int pings;
  private @Nullable WireMessage probe;
  private final List<Long> probeNonces = new ArrayList<>();
  private int pongsToProbe;
  private boolean probeAnswered;
  private int peerRequests;
  private long peersToldAt;
  private boolean peersTold;
  private int peerAnswersOwed;

  /** A ping was written: one pong is expected. */
  void pinged(WireMessage ping) {
    pings++;
    if (probe != null && ping instanceof NoncePing asked && probeNonces.size() < PROBE_NONCES_MAX) {
      probeNonces.add(asked.nonce());
    }
  }

  /** Whether a pong that came in had been asked for. */
  boolean expectedPong() {
    return pings > 0 && pings-- > 0;
  }

  /** A probe was written: a ping that checks whether the peer is alive now. */
  void probed(WireMessage ping) {
    probe = ping;
    probeNonces.clear();
    pinged(ping);
    pongsToProbe = pings;
    probeAnswered = false;
  }

  /**
   * Handles a pong. One that was sent before the probe may have been buffered, and proves nothing.
   * Only the pong of the probe or a later ping counts, matched by nonce or by order.
   */
  void answered(WireMessage pong) {
    boolean meant = probe instanceof NoncePing
        ? pong instanceof NoncePong given && probeNonces.contains(given.nonce())
        : probe != null && --pongsToProbe <= 0;
    if (meant) {
      probe = null;
      probeAnswered = true;
    }
  }

  /** Whether the probe was answered since the last call. */
  boolean takeProbeAnswered() {
    boolean taken = probeAnswered;
    probeAnswered = false;
    return taken;
  }

  /** A message was written that may ask for an answer, or be one. */
  void written(MessageType type) {
    if (type == MessageType.PEER_REQUEST) {
      peerRequests++; // one PeerResponse is welcome
    } else if (type == MessageType.PEER_RESPONSE) {
      peerAnswersOwed--;
    }
  }

  /** Whether a PeerResponse that came in had been asked for. */
  boolean expectedPeers() {
    return peerRequests > 0 && peerRequests-- > 0;
  }

  /** Whether an incoming PeerRequest is forwarded: at most one every 250 ms. */
  boolean mayAskForPeers(long now) {
    if (peersTold && now - peersToldAt < PEER_REQUEST_NANOS) {
      return false;
    }
    peersTold = true;
    peersToldAt = now;
    peerAnswersOwed++;
    return true;
  }

  /** Whether a forwarded PeerRequest is unanswered. */
  boolean owesPeers() {
    return peerAnswersOwed > 0;
  }
}
