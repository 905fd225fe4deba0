package io.fencewire.storm;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Waits for what must come about, and says what is there instead. */
public final class Patience {
  /** A server that stood still dials nobody's peers for 15 s: on a busy machine that happens. */
  private static final long NANOS = Duration.ofSeconds(60).toNanos();

  private static final long PAUSE_MIN_NANOS = Duration.ofMillis(1).toNanos();
  private static final long PAUSE_MAX_NANOS = Duration.ofMillis(50).toNanos();

  private Patience() {}

  /** Returns once it holds. It looks less and less often, because a look can cost more CPU than the work. */
  public static void until(BooleanSupplier holds, Supplier<String> instead) {
    long start = System.nanoTime();
    while (!holds.getAsBoolean()) {
      long waited = System.nanoTime() - start;
      if (waited >= NANOS) {
        throw new AssertionError("it did not come about: " + instead.get());
      }
      LockSupport.parkNanos(Math.min(PAUSE_MIN_NANOS + waited / 10, PAUSE_MAX_NANOS));
    }
  }
}
