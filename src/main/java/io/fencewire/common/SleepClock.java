package io.fencewire.common;

import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Measures how long the machine has slept. The monotonic clock stops meanwhile, so sleep shows as a step of the wall
 * clock. A clock that counts since boot tells it from a correction; without one, each step forward counts. Thread-safe.
 */
public final class SleepClock {
  /** What the boot clock returns if it can't be read. */
  public static final long UNKNOWN = -1;

  private static final long MILLI = 1_000_000;
  private static final long STEP_MILLIS = 1_000;

  /** Readings that are further apart were interrupted, and can't be compared. */
  private static final long READ_MILLIS_MAX = 100;

  private static final int READS_MAX = 5;

  private final LongSupplier nanoTime;
  private final LongSupplier wallMillis;
  private final LongSupplier bootMillis;
  private volatile Offsets last;
  private volatile long sleptNanos;

  /** How far each clock is ahead of the monotonic one, in milliseconds. */
  private record Offsets(long wall, @Nullable Long boot) {}

  /** Starts at 0. The boot clock is read only after a step. */
  public SleepClock(LongSupplier nanoTime, LongSupplier wallMillis, LongSupplier bootMillis) {
    this.nanoTime = nanoTime;
    this.wallMillis = wallMillis;
    this.bootMillis = bootMillis;
    this.last = read();
  }

  /** The sum of all sleeps so far. */
  public long sleptNanos() {
    if (Math.abs(wallMillis.getAsLong() - monotonicMillis() - last.wall) > STEP_MILLIS) {
      measure();
    }
    return sleptNanos;
  }

  private synchronized void measure() {
    Offsets before = last;
    Offsets now = read();
    long slept =
        before.boot == null || now.boot == null ? now.wall - before.wall : now.boot - before.boot;
    if (slept > 2 * READ_MILLIS_MAX) {
      sleptNanos += slept * MILLI;
    }
    last = now;
  }

  private Offsets read() {
    for (int reads = 1; ; reads++) {
      long start = monotonicMillis();
      long wall = wallMillis.getAsLong();
      long boot = bootMillis.getAsLong();
      boolean isWhole = Math.abs(wallMillis.getAsLong() - wall) <= READ_MILLIS_MAX
          && monotonicMillis() - start <= READ_MILLIS_MAX;
      if (isWhole || reads == READS_MAX) {
        return new Offsets(wall - start, boot == UNKNOWN ? null : boot - start);
      }
    }
  }

  private long monotonicMillis() {
    return Math.floorDiv(nanoTime.getAsLong(), MILLI);
  }
}
