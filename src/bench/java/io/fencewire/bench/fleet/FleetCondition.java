package io.fencewire.bench.fleet;

import java.io.IOException;
import java.util.concurrent.TimeUnit;

/** Something that the driver polls for. */
interface FleetCondition {
  boolean holds() throws IOException;

  /** False after the usual timeout. */
  default boolean await() throws IOException, InterruptedException {
    return await(200);
  }

  default boolean await(long pauseMillis) throws IOException, InterruptedException {
    return until(this, FleetSettings.WAIT_SECONDS, pauseMillis);
  }

  static boolean until(FleetCondition condition, long seconds, long pauseMillis)
      throws IOException, InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    while (!condition.holds()) {
      if (System.nanoTime() - end > 0) {
        return false;
      }
      Thread.sleep(pauseMillis);
    }
    return true;
  }
}
