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
  /** What no credit holds back, such as pings: each costs the peer nothing and us an answer. */
  static final int WORDS_PER_SECOND = 1_000;

  /** How many seconds' worth of them may come at once. */
  static final int BURST_SECONDS = 4;

  /** The same of what is published: a whole journal, for whoever comes back. */
  private static final int JOURNAL_SECONDS = 2;

  /** What all peers of a server may bring of what is published. */
  static final int ALL_PER_SECOND = 2 * Batch.AUTHOR_KIB_PER_SECOND;

  /** When that is over, whoever brings more than this part of it waits. */
  private static final int SHARES = 8;

  /** How long a pause is: short enough for a pong of the peer's that waits behind the others. */
  static final long PAUSE_NANOS = 100_000_000L;

  /** How long somebody may send more than he should, without a break. */
  static final long FLOOD_NANOS = 60_000_000_000L;

  private final Budget words = new Budget(WORDS_PER_SECOND, BURST_SECONDS);
  private final Budget published = new Budget(Batch.AUTHOR_KIB_PER_SECOND, JOURNAL_SECONDS);
  private final Budget share = new Budget(ALL_PER_SECOND / SHARES, JOURNAL_SECONDS);
  private final Budget all;
  private boolean paused;

  /** The rate of one peer; {@code all} is what it has in common with the others. */
  ReceiveRateLimiter(Budget all) {
    this.all = all;
  }

  /** What all peers of one server have together. */
  static Budget ofAll() {
    return new Budget(ALL_PER_SECOND, JOURNAL_SECONDS);
  }

  /** Counts a message that no credit holds back. */
  void take(int size, long now) {
    words.take(kib(size), now);
    paused |= words.isOver(now);
  }

  /** Counts messages that were published. For those of others the peer is not blamed. */
  void take(Batch batch, PeerId peer, long now) {
    long cost = batch.cost();
    if (batch.log().author().equals(peer)) {
      published.take(cost, now);
      paused |= published.isOver(now);
    }
    passedOn(cost, now);
  }

  /** Counts a transaction or solution of a peer without extensions. */
  void takeItem(int size, long now) {
    take(1, now);
    passedOn(kib(size), now);
  }

  private void passedOn(long cost, long now) {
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

  /** Whether it has gone on for so long that it is no burst. */
  boolean isFlood(long now) {
    return words.busyNanos(now) >= FLOOD_NANOS || published.busyNanos(now) >= FLOOD_NANOS;
  }

  private static long kib(int size) {
    return Math.max(1, size / 1024);
  }
}
