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
 * How late the machine was that all nodes of a devnet share.
 *
 * @param loops the event loops
 * @param hearing the auditor's own event loop alone, on which all announcements are heard
 * @param handshakes the threads that sign and verify for the handshakes of all nodes
 */
record MachineLag(ThreadLagMonitor loops, ThreadLagMonitor hearing, ThreadLagMonitor handshakes) {
  /** What the servers call those threads. */
  static final String HANDSHAKES = "fencewire-handshakes";

  private static final long LOOK_MILLIS = 50;

  /** A machine that was never late. */
  MachineLag() {
    this(new ThreadLagMonitor(), new ThreadLagMonitor(), new ThreadLagMonitor());
  }

  /** Begins to look at every event loop; to be called on the auditor's. */
  Future<String> watchLoops(Vertx vertx, LongSupplier clock) {
    look(vertx, clock, hearing);
    DeploymentOptions onEachLoop =
        new DeploymentOptions().setInstances(VertxOptions.DEFAULT_EVENT_LOOP_POOL_SIZE);
    Supplier<Deployable> watch = () -> context -> {
      look(vertx, clock, loops);
      return Future.succeededFuture();
    };
    return vertx.deployVerticle(watch, onEachLoop);
  }

  private static void look(Vertx vertx, LongSupplier clock, ThreadLagMonitor noted) {
    long due = clock.getAsLong() + LOOK_MILLIS * 1_000_000;
    vertx.setTimer(LOOK_MILLIS, fired -> {
      noted.done(due, clock.getAsLong());
      look(vertx, clock, noted);
    });
  }

  /** Begins to look at the threads for handshakes, once the first node has made them. */
  void watchHandshakes(Vertx vertx, LongSupplier clock) {
    WorkerExecutor threads = vertx.createSharedWorkerExecutor(HANDSHAKES);
    vertx.setPeriodic(LOOK_MILLIS, fired -> {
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
