package io.fencewire.app.devnet;

import io.vertx.core.Deployable;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.WorkerExecutor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The scheduling lag of the machine that all nodes of a devnet share.
 *
 * @param loops the lag of all event loops
 * @param hearing the lag of the auditor's event loop, which receives all events
 * @param handshakes the lag of the worker threads for handshake cryptography
 */
record MachineLag(ThreadLagMonitor loops, ThreadLagMonitor hearing, ThreadLagMonitor handshakes) {
  /** The name of the servers' handshake worker pool. */
  static final String HANDSHAKES = "fencewire-handshakes";

  private static final long POLL_MILLIS = 50;
  private static final long SAME_MOMENT_NANOS = 2_000_000_000L;

  /** Starts with no lag. */
  MachineLag() {
    this(new ThreadLagMonitor(), new ThreadLagMonitor(), new ThreadLagMonitor());
  }

  /** Whether two events count as simultaneous. The lag between them is subtracted. */
  boolean isSameMoment(long one, long other) {
    long first = Math.min(one, other);
    long last = Math.max(one, other);
    return last - first - loops.within(first, last) <= SAME_MOMENT_NANOS;
  }

  /** Starts to probe every event loop. Call it on the auditor's. */
  Future<String> watchLoops(Vertx vertx, LongSupplier clock) {
    poll(vertx, clock, hearing);
    DeploymentOptions onEachLoop =
        new DeploymentOptions().setInstances(VertxOptions.DEFAULT_EVENT_LOOP_POOL_SIZE);
    Supplier<Deployable> watch = () -> context -> {
      poll(vertx, clock, loops);
      return Future.succeededFuture();
    };
    return vertx.deployVerticle(watch, onEachLoop);
  }

  private static void poll(Vertx vertx, LongSupplier clock, ThreadLagMonitor noted) {
    long due = clock.getAsLong() + POLL_MILLIS * 1_000_000;
    vertx.setTimer(POLL_MILLIS, fired -> {
      noted.done(due, clock.getAsLong());
      poll(vertx, clock, noted);
    });
  }

  /** Starts to probe the handshake pool. Call it after the first node has created the pool. */
  void watchHandshakes(Vertx vertx, LongSupplier clock) {
    WorkerExecutor threads = vertx.createSharedWorkerExecutor(HANDSHAKES);
    vertx.setPeriodic(POLL_MILLIS, fired -> {
      long due = clock.getAsLong();
      threads.executeBlocking(
          () -> {
            handshakes.done(due, clock.getAsLong());
            return due;
          },
          false);
    });
  }
}
