package io.fencewire.refresh;

import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.DialTarget;
import io.fencewire.refresh.ConnectedPeers.Peer;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Replaces one outbound peer in each interval. Otherwise an eclipse attack could collect the node's
 * slots one by one. The new connection is LIVE before the old one, the victim, is closed. Inbound
 * peers are not rotated.
 *
 * <p>Each tick takes one step, and only snapshots count: a close is repeated until the victim is
 * gone from them, and a victim that leaves by itself ends the rotation.
 */
final class PeerRotation {
  /** The phase of a rotation. */
  enum Phase {
    /** No rotation runs; the next one is scheduled. */
    WAITING,
    /** A replacement is being dialled; nothing has happened to the victim. */
    DIALING,
    /** The replacement is LIVE, and the victim is being closed. */
    CLOSING
  }

  /** A rotation's access to the node; no method calls back. */
  interface Port {
    /** LIVE peers that may be closed. */
    List<Peer> removable();

    /** An address to dial instead. */
    Optional<DialTarget> candidate(long now);

    /** Dials a replacement; answered by {@link PeerRotation#dialed} or {@link PeerRotation#dialFailed}. */
    void dial(DialTarget replacement);

    /** Closes the victim. */
    void close(Peer victim, long now);

    /** Reports a change of phase. */
    void became(Phase next, String why);
  }

  /** Candidates that one rotation tries. */
  static final int TRIES_MAX = 3;

  /** The share of the interval by which each rotation is early or late. */
  static final double JITTER = 0.2;

  private final RefreshOptions options;
  private final RandomGenerator random;
  private final ConnectedPeers peers;
  private final Port port;

  private Phase phase = Phase.WAITING;
  private long nextAt;
  private @Nullable Peer victim;
  private @Nullable DialTarget dialing;
  private @Nullable ConnectionToken replacement;
  private long replacedAt;
  private int tries;
  private long completed;

  /** Waits for a first rotation, at a random time within the first interval. */
  PeerRotation(
      RefreshOptions options, RandomGenerator random, ConnectedPeers peers, Port port, long now) {
    this.options = options;
    this.random = random;
    this.peers = peers;
    this.port = port;
    this.nextAt = now + random.nextLong(options.interval().toNanos());
  }

  boolean isRunning() {
    return phase != Phase.WAITING;
  }

  /** Goes on as far as the last snapshot allows. */
  void step(long now) {
    switch (phase) {
      case WAITING -> begin(now);
      case DIALING -> awaitReplacement(now);
      case CLOSING -> awaitClose(now);
    }
  }

  private void begin(long now) {
    if (now - nextAt < 0) {
      return;
    }
    if (peers.dialled() < options.dialled()) {
      nextAt = afterAnInterval(now);
      return;
    }
    long settled = options.interval().toNanos() / 3;
    List<Peer> free = port.removable().stream()
        .filter(peer -> !peer.busy() && now - peer.since() >= settled)
        .toList();
    if (free.isEmpty()) {
      return; // all of them are busy, or new, or protected: look again at the next tick
    }
    nextAt = afterAnInterval(now);
    Optional<DialTarget> candidate = port.candidate(now);
    if (candidate.isPresent()) {
      victim = free.get(random.nextInt(free.size()));
      tries = 0;
      become(Phase.DIALING, "it is time");
      dial(candidate.get());
    }
  }

  private void awaitReplacement(long now) {
    if (victim == null || !peers.isLive(victim.token())) {
      become(Phase.WAITING, "the victim left by itself");
    } else if (dialing != null || isOlderThanReplacement(now)) {
      return;
    } else if (replacement != null && peers.isLive(replacement)) {
      if (isOneTooMany()) {
        become(Phase.CLOSING, "the replacement is LIVE");
        port.close(victim, now);
      } else {
        become(Phase.WAITING, "others left: the replacement is needed beside the victim");
      }
    } else {
      tryAnother(now);
    }
  }

  private void tryAnother(long now) {
    replacement = null;
    Optional<DialTarget> candidate = tries < TRIES_MAX ? port.candidate(now) : Optional.empty();
    if (candidate.isEmpty()) {
      become(Phase.WAITING, "no replacement answered");
    } else {
      dial(candidate.get());
    }
  }

  private void dial(DialTarget candidate) {
    dialing = candidate;
    tries++;
    port.dial(candidate);
  }

  /** A dial became this LIVE connection. */
  void dialed(DialTarget address, ConnectionToken token, long now) {
    if (address.equals(dialing)) {
      dialing = null;
      replacement = token;
      replacedAt = now;
    }
  }

  /** A dial has failed. */
  void dialFailed(DialTarget address) {
    if (address.equals(dialing)) {
      dialing = null;
    }
  }

  /** The close may have been lost; it is repeated only while the victim is still one too many. */
  private void awaitClose(long now) {
    if (victim == null || !peers.isLive(victim.token())) {
      completed++;
      become(Phase.WAITING, "the victim is gone");
    } else if (isOneTooMany()) {
      port.close(victim, now);
    } else {
      become(Phase.WAITING, "others left: the victim is needed");
    }
  }

  private boolean isOneTooMany() {
    return peers.dialled() > options.dialled();
  }

  private boolean isOlderThanReplacement(long askedAt) {
    return replacement != null && askedAt - replacedAt < 0;
  }

  private long afterAnInterval(long now) {
    double share = 1 + JITTER * (2 * random.nextDouble() - 1);
    return now + (long) (options.interval().toNanos() * share);
  }

  private void become(Phase next, String why) {
    assert next != phase : "already " + next + ": " + why;
    phase = next;
    if (next == Phase.WAITING) {
      victim = null;
      dialing = null;
      replacement = null;
    }
    port.became(next, why);
  }

  /** How many victims were closed. */
  long completedCount() {
    return completed;
  }
}
