package io.fencewire.peer;

/**
 * A rate limiter with a burst (a leaky bucket). Its state is a time: how long the units that were
 * taken still need to drain at the rate.
 */
public final class Budget {
  private static final long SECOND_NANOS = 1_000_000_000L;

  private final double eachNanos;
  private final long burstNanos;
  private long workNanos;
  private long at;
  private long busySince;

  /** Allows this many units per second, and a burst of this many seconds' worth. */
  public Budget(long perSecond, int burstSeconds) {
    this.eachNanos = (double) SECOND_NANOS / perSecond;
    this.burstNanos = burstSeconds * SECOND_NANOS;
  }

  /** Takes units, even beyond the limit. {@link #isOver} is then true. */
  public void take(long units, long now) {
    if (busyNanos(now) == 0) {
      busySince = now;
    }
    workNanos = workNanos(now) + Math.round(units * eachNanos);
    at = now;
  }

  /** Whether the limit is exceeded. */
  public boolean isOver(long now) {
    return workNanos(now) > burstNanos;
  }

  /** When the limit is no longer exceeded, if nothing more is taken. */
  public long freeAt() {
    return at + workNanos - burstNanos;
  }

  /** How long more than half of the burst has been in use without a break. */
  public long busyNanos(long now) {
    return workNanos(now) > burstNanos / 2 ? now - busySince : 0;
  }

  private long workNanos(long now) {
    return workNanos == 0 ? 0 : Math.max(0, workNanos - (now - at));
  }
}
