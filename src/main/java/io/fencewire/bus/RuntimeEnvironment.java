package io.fencewire.bus;

import io.fencewire.common.SleepClock;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The clocks and the randomness of one Vert.x. The simulator supplies its own. */
public record RuntimeEnvironment(
    LongSupplier nanoTime,
    LongSupplier wallMillis,
    RandomGenerator random,
    LongSupplier sleptNanos) {
  private static final RuntimeEnvironment SYSTEM = new RuntimeEnvironment(
      System::nanoTime,
      System::currentTimeMillis,
      () -> ThreadLocalRandom.current().nextLong(),
      new SleepClock(System::nanoTime, System::currentTimeMillis, RuntimeEnvironment::bootMillis)
          ::sleptNanos);

  /** A Vert.x with an environment of its own. */
  public interface Provider {
    /** Its environment. */
    RuntimeEnvironment environment();

    /** The bytes that its stream windows may grow by. Real nodes share one such budget in their JVM. */
    AtomicLong streamBudget();

    /** The size that its heap may reach. */
    long heapBytes();

    /** Runs file I/O, which the product runs on threads of its own. The result has the caller's context. */
    <T extends @Nullable Object> Future<T> executeOnDisk(Callable<T> task, boolean isOrdered);
  }

  /** The environment of this Vert.x. It may be used on any thread. */
  public static RuntimeEnvironment of(Vertx vertx) {
    return vertx instanceof Provider provider ? provider.environment() : SYSTEM;
  }

  /** The size that the heap of this Vert.x may reach. Budgets and caches follow it. */
  public static long heapBytes(Vertx vertx) {
    return vertx instanceof Provider provider
        ? provider.heapBytes()
        : Runtime.getRuntime().maxMemory();
  }

  /** The monotonic clock plus the machine's sleep. A time to live is measured on it. */
  public long elapsedNanos() {
    return nanoTime.getAsLong() + sleptNanos.getAsLong();
  }

  /** Linux counts sleep in its uptime. The kernel answers from memory, so this does not block. */
  private static long bootMillis() {
    if (File.separatorChar == '\\') {
      return System.nanoTime() / 1_000_000; // on Windows it goes on during sleep
    }
    try (InputStream in =
        new FileInputStream("/proc/uptime")) { // a channel would fail on an interrupted thread
      String seconds = new String(in.readNBytes(64), StandardCharsets.US_ASCII).split(" ", 2)[0];
      return Math.round(Double.parseDouble(seconds) * 1_000);
    } catch (IOException | NumberFormatException | SecurityException otherSystem) {
      return SleepClock.UNKNOWN;
    }
  }
}
