package io.fencewire.server;

import org.jspecify.annotations.Nullable;

/**
 * Decides when a connection cuts its window, to measure the RTT without its own queue.
 *
 * <p>Connections that share a link would each take the others' queue for the path's delay, and add
 * their own to it. So those of one server join each other's probes.
 */
final class RttProbeScheduler {
  /** A delay may have ended, and our own queue may have taken its place. It is measured this often. */
  private static final long PERIOD_NANOS = 15_000_000_000L;

  /** A probe costs most of a round trip. Unless the window collapses, this many lie between two. */
  private static final int SPACING_ROUND_TRIPS = 12;

  /** After so many round trips at the target, the path's own delay may be that long. */
  private static final int BEHIND_ROUND_TRIPS = 6;

  /** It joins so many probes in a row. Else one peer could keep all connections probing. */
  private static final int JOINS_MAX = 4;

  private final PathEstimator path;
  private final Group group;
  private @Nullable Round lastRound;
  private double joinCredit = JOINS_MAX;

  /** When the burst began, or its last probe ended. */
  private long measuredAt;

  /** When the last long pause between two pongs ended. A full link has none. */
  private long pauseAt;

  /** When a pong last let the window grow freely. */
  private long quickAt;

  /** What the connections of one server share. */
  static final class Group {
    private @Nullable Round latest;
  }

  /** The probes that begin together. */
  static final class Round {
    private final long at;
    private final long excessNanos;
    private boolean isShared;

    private Round(long at, long excessNanos) {
      this.at = at;
      this.excessNanos = excessNanos;
    }

    /** Whether another connection has joined. */
    boolean isShared() {
      return isShared;
    }

    /** Whether the other connections' queues have drained at this time. */
    boolean isDrained(long time) {
      return !isShared || time - at >= excessNanos;
    }

    /** Whether a connection with this delay may be behind the same queue. */
    private boolean concerns(long nanos, long now) {
      return nanos > excessNanos / 2 && nanos < 2 * excessNanos && now - at < 2 * excessNanos;
    }
  }

  RttProbeScheduler(PathEstimator path, Group group) {
    this.path = path;
    this.group = group;
  }

  /** The unloaded RTT was measured: a burst has begun, or a probe has ended. */
  void measured(long now) {
    measuredAt = now;
    quickAt = now;
    pauseAt = now;
  }

  /**
   * Takes a pong. Returns the round in which to probe now, or null.
   *
   * @param gapNanos the time since the pong before
   * @param isCollapsing whether late pongs have taken half of the window
   */
  @Nullable
  Round answered(long rttNanos, long gapNanos, boolean isCollapsing, long now) {
    long target = path.targetNanos();
    pauseAt = gapNanos > rttNanos * 2 / 5 ? now : pauseAt;
    boolean hasPauses = now - pauseAt < 2 * rttNanos;
    long limit = hasPauses ? target * 3 / 4 : target * 5 / 4;
    quickAt = rttNanos <= limit ? now : quickAt;

    long excess = rttNanos - path.lowestNanos();
    joinCredit = Math.min(
        JOINS_MAX, joinCredit + (double) gapNanos / (SPACING_ROUND_TRIPS * Math.max(1, rttNanos)));
    boolean hasQueue = !path.isDelayed() && excess > (target - path.lowestNanos()) / 2;
    Round round = group.latest;
    if (round != null
        && !round.equals(lastRound)
        && round.concerns(excess, now)
        && (hasQueue || joinCredit >= 1)) {
      joinCredit = Math.max(0, joinCredit - 1);
      round.isShared = true;
    } else if (isCollapsing || isStuck(rttNanos, now) || isStale(rttNanos, now)) {
      round = new Round(now, excess);
    } else {
      return null;
    }
    group.latest = round;
    lastRound = round;
    return round;
  }

  private boolean isStuck(long rttNanos, long now) {
    return now - quickAt >= BEHIND_ROUND_TRIPS * rttNanos
        && (lastRound == null || now - lastRound.at > SPACING_ROUND_TRIPS * rttNanos);
  }

  private boolean isStale(long rttNanos, long now) {
    // On a narrow link, the first marker was delayed by its own bytes.
    boolean isDue = (lastRound == null && path.isNarrow())
        || now - measuredAt > Math.max(PERIOD_NANOS, SPACING_ROUND_TRIPS * rttNanos);
    return isDue && path.isDelayed() && rttNanos > path.targetNanos() / 2;
  }
}
