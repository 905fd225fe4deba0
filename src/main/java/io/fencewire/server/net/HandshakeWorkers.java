package io.fencewire.server.net;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.WorkerExecutor;
import io.vertx.core.shareddata.Shareable;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the costly steps of handshakes (TLS and our own signatures) on a small thread pool that all
 * servers of a Vert.x share. Each server's queue is bounded. If it is full, the step is rejected and
 * its connection is closed.
 *
 * <p>Each TLS step is followed by a small one on the event loop. Those add up when many peers
 * connect, so only a few steps start per event loop iteration.
 */
public final class HandshakeWorkers implements Executor {
  /** Queued and running steps per server. A handshake has one at a time. */
  public static final int STEPS_MAX = 128;

  /** TLS steps that start in one iteration of a server's event loop. */
  public static final int STEPS_PER_TURN = 4;

  /** The name of the thread pool. */
  public static final String POOL = "fencewire-handshakes";

  /** Few, so that handshakes never take all processors away from connected peers. */
  public static final int THREADS = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);

  /** With so many steps, new inbound handshakes wait. So those that have begun end in time. */
  public static final int BUSY_STEPS = Math.min(STEPS_MAX / 4, 8 * THREADS);

  private static final Logger LOG = LoggerFactory.getLogger(HandshakeWorkers.class);

  private final Context context;
  private final WorkerExecutor threads;
  private final AtomicInteger steps = new AtomicInteger();
  private final Queue<Runnable> waiting = new ArrayDeque<>();
  private final Set<Runnable> newcomers = new LinkedHashSet<>();
  private int begun;

  /** For the server that runs on this context. */
  public HandshakeWorkers(Context context) {
    this.context = context;
    this.threads = context.owner().createSharedWorkerExecutor(POOL, THREADS);
  }

  /** Runs a step. Fails with a {@link RejectedExecutionException} if the queue is full. */
  public <T> Future<T> call(Callable<T> step) {
    return take() ? begin(step) : Future.failedFuture(full());
  }

  /**
   * Starts a TLS step, in this event loop iteration or a later one. The step reports its own result.
   *
   * @throws RejectedExecutionException if the queue is full
   */
  @Override
  public void execute(Runnable step) {
    if (!take()) {
      throw full();
    }
    waiting.add(step);
    beginSome();
  }

  /** Like {@link #execute(Runnable)}, and afterwards runs {@code next} on the server's context. */
  void execute(Runnable step, Runnable next) {
    execute(() -> {
      try {
        step.run();
      } finally {
        context.runOnContext(turn -> next.run());
      }
    });
  }

  /** The first steps of dials that the nodes of one Vert.x have queued. */
  private record DialSteps(Map<Future<?>, Context> owners) implements Shareable {}

  /**
   * Starts the first step of a dial, or returns null if too many are queued. Otherwise the dials of many
   * nodes in one JVM would delay their later steps until all time out.
   */
  public <T> @Nullable Future<T> tryDial(
      Predicate<Context> isUndeployed, Supplier<Future<T>> step) {
    Map<Future<?>, Context> queued = context
        .owner()
        .sharedData()
        .<String, DialSteps>getLocalMap(POOL)
        .computeIfAbsent("dials", none -> new DialSteps(new ConcurrentHashMap<>()))
        .owners();
    // The pool closes with its last server, and drops its steps without completing them.
    queued.values().removeIf(isUndeployed);
    if (queued.size() >= BUSY_STEPS) {
      return null;
    }
    Future<T> started = step.get();
    queued.put(started, context);
    return started.andThen(done -> queued.remove(started));
  }

  /** Whether an inbound handshake may start now. */
  public boolean isFree() {
    return newcomers.isEmpty() && steps.get() < BUSY_STEPS;
  }

  /** Queues the start of an inbound handshake, while this is not {@link #isFree}. */
  public void whenFree(Runnable start) {
    newcomers.add(start);
  }

  /** Removes a start from the queue. */
  public void cancel(Runnable start) {
    newcomers.remove(start);
  }

  private void startNewcomers() {
    while (!newcomers.isEmpty() && steps.get() < BUSY_STEPS) {
      Runnable next = newcomers.iterator().next();
      newcomers.remove(next);
      next.run();
    }
  }

  private void beginSome() {
    boolean first = begun == 0;
    for (Runnable step = next(); step != null; step = next()) {
      begun++;
      Runnable each = step;
      begin(() -> {
            each.run();
            return each;
          })
          .onFailure(problem -> LOG.debug("a TLS step failed; its handshake times out", problem));
    }
    if (first && begun > 0) {
      context.runOnContext(turn -> context.owner().setTimer(1, fired -> nextTurn()));
    }
  }

  /** Called by a timer, because a timer never fires in the iteration that set it. */
  private void nextTurn() {
    begun = 0;
    beginSome();
  }

  private @Nullable Runnable next() {
    return begun < STEPS_PER_TURN ? waiting.poll() : null;
  }

  private boolean take() {
    if (steps.incrementAndGet() <= STEPS_MAX) {
      return true;
    }
    steps.decrementAndGet();
    return false;
  }

  private <T> Future<T> begin(Callable<T> step) {
    return threads.executeBlocking(step, false).onComplete(done -> {
      if (steps.decrementAndGet() == BUSY_STEPS - 1) {
        context.runOnContext(turn -> startNewcomers());
      }
    });
  }

  private static RejectedExecutionException full() {
    return new RejectedExecutionException(
        "the handshake queue is full; its limit is " + STEPS_MAX + " steps");
  }
}
