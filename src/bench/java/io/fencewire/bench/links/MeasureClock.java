package io.fencewire.bench.links;

import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;

/** The clock, waits and background threads of all measures. Times are in seconds. */
final class MeasureClock {
  /** A blocking background job. */
  interface BlockingTask {
    void run() throws Exception;
  }

  private MeasureClock() {}

  static double now() {
    return System.nanoTime() / 1e9;
  }

  static void sleep(double seconds) {
    double end = now() + seconds;
    while (now() < end) {
      LockSupport.parkNanos((long) ((end - now()) * 1e9));
    }
  }

  /** Runs a task this many times at a fixed rate. */
  static void paced(int count, double perSecond, IntConsumer task) {
    double start = now();
    for (int i = 0; i < count; i++) {
      task.accept(i);
      sleep(start + (i + 1) / perSecond - now());
    }
  }

  /** Waits for a condition. Returns the time that this took, or infinity after the timeout. */
  static double until(double timeout, BooleanSupplier condition) {
    double start = now();
    while (now() - start < timeout) {
      if (condition.getAsBoolean()) {
        return now() - start;
      }
      sleep(.005 + Math.min(.2, (now() - start) / 50));
    }
    return Double.POSITIVE_INFINITY;
  }

  /** Waits for a condition, and throws after the timeout. */
  static void require(double timeout, BooleanSupplier condition, String problem) {
    if (Double.isInfinite(until(timeout, condition))) {
      throw new IllegalStateException(problem + " after " + timeout + " s");
    }
  }

  static Thread spawn(BlockingTask task) {
    Thread thread = new Thread(() -> {
      try {
        task.run();
      } catch (Exception closed) {
        // The end of a measure closes its sockets. An earlier failure shows in the figures.
      }
    });
    thread.start();
    return thread;
  }
}
