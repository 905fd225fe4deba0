package io.fencewire.heartbeat;

import io.fencewire.peer.Direction;
import io.fencewire.peer.PeerConnection;
import java.util.random.RandomGenerator;

/** The random parts of a heartbeat: the delay before each ping, and its nonce. */
final class PingJitter {
  /** The first pings of connections that became LIVE together are spread over this time. */
  static final long FIRST_SPREAD_NANOS = 5_000_000;

  /** Time for a peer that does not acknowledge the handshake to process its last message. */
  static final long GRACE_NANOS = 250_000_000;

  /** The least spacing of a ping that replies to a peer's ping. */
  static final long ANSWERS_NANOS = 2_000_000_000;

  /** The least spacing of a ping that advertises new blocks. */
  static final long NEWS_NANOS = 1_000_000_000;

  /** A ping that arrives this soon after ours is the reply to it. */
  static final long ECHO_NANOS = 1_200_000_000;

  private static final long ANSWER_MIN_NANOS = 400_000_000;
  private static final long ANSWER_SPREAD_NANOS = 500_000_000;

  private final long intervalNanos;
  private final double jitter;
  private final RandomGenerator random;

  PingJitter(HeartbeatOptions options, RandomGenerator random) {
    this.intervalNanos = options.interval().toNanos();
    this.jitter = options.jitter();
    this.random = random;
  }

  /**
   * A few milliseconds, and never more than an interval. Longer if we dialled and the peer does not
   * acknowledge the handshake: by its source, a snarkOS node can lose what arrives together with
   * the last handshake message, and the next ping would come an interval later.
   */
  long firstDelayNanos(PeerConnection connection) {
    boolean silent =
        connection.direction() == Direction.OUTBOUND && !connection.traits().hasExtensions();
    long spread = random.nextLong(Math.min(FIRST_SPREAD_NANOS, intervalNanos));
    return Math.min(intervalNanos, silent ? spread + GRACE_NANOS : spread);
  }

  /** One interval, shorter or longer by the jitter's share at the most. */
  long nextDelayNanos() {
    double share = jitter * (2 * random.nextDouble() - 1);
    return intervalNanos + Math.round(intervalNanos * share);
  }

  /**
   * How long after a peer's ping ours follows. The Pong has just told the peer that we are there; a
   * ping together with it would tell nothing, and a later one does.
   */
  long answerDelayNanos() {
    return ANSWER_MIN_NANOS + random.nextLong(ANSWER_SPREAD_NANOS);
  }

  /** Any number but zero, so that a peer which answers with an empty nonce is never right. */
  long nonce() {
    long nonce = random.nextLong();
    while (nonce == 0) {
      nonce = random.nextLong();
    }
    return nonce;
  }
}
