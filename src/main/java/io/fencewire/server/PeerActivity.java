package io.fencewire.server;

import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Measures how long a peer has been silent, a write stalled and a probe unanswered. It counts only
 * time in which we could have noticed: the clocks stop during pauses of this process, and those of
 * silence and probes also while reading is paused.
 */
final class PeerActivity {
  /** A look longer ago than this was not a turn ago, and counts no more. */
  private static final long LOOK_NANOS = 250_000_000L;

  private static final long RECEIVING_NANOS = 200_000_000L;
  private static final int RECEIVING_BYTES = 1024;

  private final LocalPauseDetector pauses;
  private boolean reading = true;
  private long heardAt;
  private long partialBytes;
  private long pausedAt;
  private long writeSince;
  private long probedAt;
  private long receivedAtProbe;
  private @Nullable Long receivingAt;
  private long receivedBefore;
  private final long[] blamedAt = new long[TimeoutKind.values().length];
  private int blamedFor;
  private long pingNonce;
  private long pingedAt;
  private long fastest = Long.MAX_VALUE;
  private long servedAt = Long.MIN_VALUE;

  PeerActivity(LocalPauseDetector pauses) {
    this.pauses = pauses;
  }

  /** Whether we read what the peer sends. */
  boolean isReading() {
    return reading;
  }

  /** We read no more, for now. */
  void pauseReading(long now) {
    reading = false;
    pausedAt = pauses.awake(now);
    pardon(TimeoutKind.SILENCE);
    pardon(TimeoutKind.REPLY);
    pardon(TimeoutKind.PROBE);
  }

  /** We read again. */
  void resumeReading(long now) {
    reading = true;
    long awake = pauses.awake(now);
    heardAt += awake - pausedAt;
    probedAt += awake - Math.max(pausedAt, probedAt);
  }

  /** Something was heard from the peer. */
  void heard(long now) {
    heardAt = pauses.awake(now);
    pardon(TimeoutKind.SILENCE);
    pardon(TimeoutKind.REPLY);
  }

  /** A read has ended inside a frame, as nearly all do on a full link. */
  void heardPart(int bytes) {
    partialBytes += bytes;
  }

  long partialBytes() {
    return partialBytes;
  }

  /** How long nothing was heard. */
  long silentNanos(long now) {
    return reading ? pauses.awake(now) - heardAt : pausedAt - heardAt;
  }

  /** The kernel or the peer has taken more, or nothing was waiting for them. */
  void progressed(long now) {
    writeSince = pauses.awake(now);
    pardon(TimeoutKind.STALL);
  }

  /** How long sending has made no progress. */
  long stalledNanos(long now) {
    return pauses.awake(now) - writeSince;
  }

  /** The peer was pinged with a number that it can't know before. */
  void pinged(long nonce, long now) {
    pingNonce = nonce;
    pingedAt = now;
  }

  /** The peer has answered a ping. Returns the RTT, if it was the last one. */
  OptionalLong ponged(long nonce, long now) {
    if (nonce != pingNonce || pingedAt == 0) {
      return OptionalLong.empty();
    }
    long nanos = now - pingedAt;
    fastest = Math.min(fastest, nanos);
    pingedAt = 0;
    return OptionalLong.of(nanos);
  }

  /**
   * Whether gossip may be told again that a frame is arriving. A trickle does not count.
   *
   * @param received the total bytes from the peer
   */
  boolean mayReportReceiving(long received, long now) {
    boolean isDue = received - receivedBefore >= RECEIVING_BYTES
        && (receivingAt == null || now - receivingAt >= RECEIVING_NANOS);
    if (isDue) {
      receivingAt = now;
      receivedBefore = received;
    }
    return isDue;
  }

  /** How long ago there last was traffic in both directions. */
  long idleNanos(long now) {
    return Math.max(silentNanos(now), stalledNanos(now));
  }

  /** How long its fastest pong took; the highest number there is if none has come. */
  long fastestNanos() {
    return fastest;
  }

  /** The peer has answered a request of our applications. */
  void served(long now) {
    servedAt = now;
  }

  /** When it last did; the lowest number there is if it never has. */
  long servedAt() {
    return servedAt;
  }

  /** The peer was asked for a sign of life. */
  void probed(long received, long now) {
    receivedAtProbe = received;
    probedAt = pauses.awake(now);
    pardon(TimeoutKind.PROBE);
  }

  /** For how long it could have given one since. */
  long probedNanos(long now) {
    return (reading ? pauses.awake(now) : Math.max(pausedAt, probedAt)) - probedAt;
  }

  /** For how long after the probe data has arrived that its pong may wait behind. */
  long pongDelayNanos(long received, long now) {
    return received - receivedAtProbe < RECEIVING_BYTES
        ? 0
        : Math.max(0, probedNanos(now) - silentNanos(now));
  }

  /**
   * Blames the peer, and says whether it was to blame just before and has done nothing about it
   * since. If we stood still in between, or did not read, what it has done may not have been read
   * yet.
   */
  boolean blames(TimeoutKind timeout, long now) {
    if (!reading && timeout != TimeoutKind.STALL) {
      return false;
    }
    int bit = 1 << timeout.ordinal();
    boolean again = (blamedFor & bit) != 0 && now - blamedAt[timeout.ordinal()] <= LOOK_NANOS;
    blamedFor |= bit;
    blamedAt[timeout.ordinal()] = now;
    return again;
  }

  private void pardon(TimeoutKind timeout) {
    blamedFor &= ~(1 << timeout.ordinal());
  }
}
