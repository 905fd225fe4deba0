package io.fencewire.server;

import org.jspecify.annotations.Nullable;

/**
 * Decides when a connection cuts its window, to measure the RTT without its own queue.
 *
 * <p>Connections that share a link would each take the others' queue for the path's delay, and add
 * their own to it. So they probe together. Those of one server join each other's probes. Those of
 * different nodes meet when the wall clock passes a multiple of the period.
 */
final class RttProbeScheduler {
  private static final long PERIOD_MILLIS = 15_000;

  /** A probe costs most of a round trip, and disturbs a slow start. This many lie between two. */
  private static final int SPACING_ROUND_TRIPS = 8;

  /** After so many round trips at the target, the path's own delay may be that long. */
  private static final int BEHIND_ROUND_TRIPS = 6;

  private static final long MILLI = 1_000_000;

  private final PathEstimator path;
  private final Group group;
  private @Nullable Round lastRound;
  private long lastWallMillis;
  private long burstAt;

  /** When the last long pause between two pongs ended. A full link has none. */
  private long pauseAt;

  /** When a pong last let the window grow freely. */
  private long quickAt;

  /** Whether a probe of this burst has found a delay. A further one then needs more cause. */
  private boolean isDelayKnown;

  /** What the connections of one server share. */
  static final class Group {
    private @Nullable Round latest;
  }

  /** The probes that begin together. */
  static final class Round {
    private final long at;
    private final long excessNanos;
    private boolean isShared;

    private Round(long at, long excessNanos, boolean isShared) {
      this.at = at;
      this.excessNanos = excessNanos;
      this.isShared = isShared;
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

  /** A burst begins. */
  void resumed(long now) {
    quickAt = now;
    burstAt = now;
    pauseAt = now;
    isDelayKnown = false;
  }

  /** A probe has ended. */
  void probed(long now) {
    quickAt = now;
    isDelayKnown = path.isDelayed();
  }

  /**
   * Takes a pong. Returns the round in which to probe now, or null.
   *
   * @param gapNanos the time since the pong before
   * @param isCollapsing whether late pongs have taken half of the window
   */
  @Nullable
  Round answered(long rttNanos, long gapNanos, boolean isCollapsing, long now, long wallMillis) {
    long target = path.targetNanos();
    long period = periodMillis();
    boolean isNewPeriod = wallMillis / period != lastWallMillis / period;
    lastWallMillis = wallMillis;
    pauseAt = gapNanos > rttNanos * 2 / 5 ? now : pauseAt;
    boolean hasPauses = now - pauseAt < 2 * rttNanos;
    quickAt = rttNanos <= (hasPauses ? target * 3 / 4 : target) ? now : quickAt;

    long excess = rttNanos - path.lowestNanos();
    Round round = group.latest;
    if (round != null && !round.equals(lastRound) && round.concerns(excess, now)) {
      round.isShared = true;
    } else if (isNewPeriod && mayHideQueue(rttNanos, now)) {
      round = new Round(now - wallMillis % period * MILLI, Math.min(excess, 2 * target), true);
    } else if (isUrgent(rttNanos, isCollapsing, now)) {
      round = new Round(now, excess, false);
    } else {
      return null;
    }
    group.latest = round;
    lastRound = round;
    return round;
  }

  /** Whether the delay may have ended, and our own queue may have taken its place. */
  private boolean mayHideQueue(long rttNanos, long now) {
    return path.isDelayed()
        && rttNanos > path.rttNanos()
        && now - burstAt > SPACING_ROUND_TRIPS * path.targetNanos();
  }

  /** Whether a probe can't wait for the period. Another node's queue is about twice the target. */
  private boolean isUrgent(long rttNanos, boolean isCollapsing, long now) {
    return isDelayKnown
        ? isCollapsing && rttNanos > path.targetNanos() * 5 / 2
        : isCollapsing || isStuck(rttNanos, now);
  }

  private boolean isStuck(long rttNanos, long now) {
    return now - quickAt >= BEHIND_ROUND_TRIPS * rttNanos
        && (lastRound == null || now - lastRound.at > 3 * SPACING_ROUND_TRIPS * rttNanos);
  }

  private long periodMillis() {
    long period = PERIOD_MILLIS;
    while (period < SPACING_ROUND_TRIPS * path.rttNanos() / MILLI) {
      period *= 2;
    }
    return period;
  }
}
