package io.fencewire.app.cli;

import io.fencewire.bus.DiskExecutor;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fails a start that has stalled. One that reads or rewrites a large directory may take any time. */
final class StartWatchdog {
  private static final Logger LOG = LoggerFactory.getLogger(StartWatchdog.class);
  private static final long POLL_SECONDS = 10;
  private static final long STALL_SECONDS = 120;

  private long progress;
  private long idleSeconds;

  /** The result of this start, or a failure once it has stalled. */
  static <T> Future<T> watch(Vertx vertx, Future<T> start) {
    StartWatchdog watchdog = new StartWatchdog();
    Promise<T> result = Promise.promise();
    long timer = vertx.setPeriodic(POLL_SECONDS * 1_000, due -> {
      if (watchdog.isStalled(diskCpuNanos())) {
        result.tryFail("the start has made no progress for " + STALL_SECONDS
            + " s; check the disk, or set a fixed limit with --deployment-timeout-seconds");
      } else {
        LOG.info("The node is still starting");
      }
    });
    start.onComplete(result::tryComplete, result::tryFail);
    return result.future().andThen(end -> vertx.cancelTimer(timer));
  }

  /** Takes one poll's reading of a number that changes with each progress. */
  boolean isStalled(long reading) {
    idleSeconds = reading == progress ? idleSeconds + POLL_SECONDS : 0;
    progress = reading;
    return idleSeconds >= STALL_SECONDS;
  }

  /** A thread that hangs in a system call uses no CPU. A JVM that can't tell never stalls. */
  static long diskCpuNanos() {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    if (!threads.isThreadCpuTimeSupported()) {
      return System.nanoTime();
    }
    return Stream.of(threads.getThreadInfo(threads.getAllThreadIds()))
        .filter(one -> one != null && one.getThreadName().equals(DiskExecutor.THREAD_NAME))
        .mapToLong(one -> threads.getThreadCpuTime(one.getThreadId()))
        .sum();
  }
}
