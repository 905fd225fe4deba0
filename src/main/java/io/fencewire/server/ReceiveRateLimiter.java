package io.fencewire.server;

import io.fencewire.peer.Budget;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Batch;

/**
 * Rate-limits what one peer sends. Over the limit reading pauses, which delays this peer and not
 * the others. A peer that exceeds it for a minute without a break is disconnected.
 *
 * <p>The unit is the kibibyte; a message counts as at least one.
 */
final class ReceiveRateLimiter {
  /**
   * The rate of messages without credit, such as pings: each is free for the peer, and costs us a
   * reply.
   */
  static final int CONTROL_PER_SECOND = 1_000;

  /** Their burst size, in seconds of that rate. */
  static final int BURST_SECONDS = 4;

  /** The burst size of published data: a whole batch cache, for a peer that reconnects. */
  private static final int JOURNAL_SECONDS = 2;

  /** The rate of published data from all peers of a server together. */
  static final int ALL_PER_SECOND = 2 * Batch.AUTHOR_KIB_PER_SECOND;

  /** Above that rate, a peer that exceeds one such share of it is paused. */
  private static final int SHARES = 8;

  /** How long a pause is: short enough for a pong of the peer's that waits behind the others. */
  static final long PAUSE_NANOS = 100_000_000L;

  /** How long a peer may exceed its rate without a break. */
  static final long FLOOD_NANOS = 60_000_000_000L;

  private final Budget control = new Budget(CONTROL_PER_SECOND, BURST_SECONDS);
  private final Budget published = new Budget(Batch.AUTHOR_KIB_PER_SECOND, JOURNAL_SECONDS);
  private final Budget share = new Budget(ALL_PER_SECOND / SHARES, JOURNAL_SECONDS);
  private final Budget all;
  private boolean paused;

  /** The limiter of one peer; {@code all} is shared with the others. */
  ReceiveRateLimiter(Budget all) {
    this.all = all;
  }

  /** The limit that all peers of one server share. */
  static Budget ofAll() {
    return new Budget(ALL_PER_SECOND, JOURNAL_SECONDS);
  }

  /** Counts a message that no credit covers. */
  void take(int size, long now) {
    control.take(kib(size), now);
    paused |= control.isOver(now);
  }

  /** Counts a batch. The peer is not blamed for batches that it only forwards. */
  void take(Batch batch, PeerId peer, long now) {
    long cost = batch.cost();
    if (batch.log().author().equals(peer)) {
      published.take(cost, now);
      paused |= published.isOver(now);
    }
    takeShared(cost, now);
  }

  /** Counts a transaction or solution of a peer without extensions. */
  void takeItem(int size, long now) {
    take(1, now);
    takeShared(kib(size), now);
  }

  private void takeShared(long cost, long now) {
    share.take(cost, now);
    all.take(cost, now);
    paused |= all.isOver(now) && share.isOver(now);
  }

  /** Whether reading is to be paused. */
  boolean isPaused() {
    return paused;
  }

  /** Reading has been paused for long enough. */
  void pauseIsOver() {
    paused = false;
  }

  /** Whether the peer has exceeded its rate for too long to be a burst. */
  boolean isFlood(long now) {
    return control.busyNanos(now) >= FLOOD_NANOS || published.busyNanos(now) >= FLOOD_NANOS;
  }

  private static long kib(int size) {
    return Math.max(1, size / 1024);
  }
}
