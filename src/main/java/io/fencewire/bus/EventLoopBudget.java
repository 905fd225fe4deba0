package io.fencewire.bus;

import io.netty.channel.SingleThreadEventLoop;
import io.netty.util.concurrent.FastThreadLocal;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Limits how long an application's handlers keep an event loop from its sockets and timers. Netty runs
 * tasks until none is left, for up to a second. An application that publishes again as soon as a publish
 * completes always leaves one. So once the budget is spent, handlers wait for the next poll.
 *
 * <p>The queue has no limit of its own. Defer only work that holds a credit or a slot until it has run.
 */
public final class EventLoopBudget {
  private static final long BUDGET_NANOS = 2_000_000;

  /** Deferred work gets as much time as it has waited, so that it has half of a busy loop. */
  private static final long BUDGET_NANOS_MAX = 100_000_000;

  private static final FastThreadLocal<@Nullable EventLoopBudget> OF_THREAD =
      new FastThreadLocal<>();

  private final SingleThreadEventLoop loop;
  private final ArrayDeque<Runnable> deferred = new ArrayDeque<>();
  private boolean isCounting;
  private long spentAt;
  private long waitingSince;

  private EventLoopBudget(SingleThreadEventLoop loop) {
    this.loop = loop;
  }

  /** Whether the caller is on this context's event loop, and should let it poll first. */
  public static boolean isSpent(Context context) {
    EventLoopBudget budget = find(context);
    return budget != null && budget.isSpent();
  }

  /** Runs a task now, or after the next poll if the budget is spent. Tasks keep their order. */
  public static void run(Context context, Runnable task) {
    EventLoopBudget budget = find(context);
    if (budget != null && (budget.isSpent() || !budget.deferred.isEmpty())) {
      budget.defer(() -> VertxInternals.dispatch(context, null, now -> task.run()));
    } else {
      task.run();
    }
  }

  /** The same result, passed on by {@link #run}. */
  public static <T> Future<T> within(Context context, Future<T> result) {
    Promise<T> passed = Promise.promise();
    result.onComplete(end -> run(context, () -> passed.handle(end)));
    return passed.future();
  }

  private static @Nullable EventLoopBudget find(Context context) {
    if (!Context.isOnEventLoopThread()
        || !(VertxInternals.eventLoop(context) instanceof SingleThreadEventLoop loop)
        || !loop.inEventLoop()
        || !context.isEventLoopContext()) {
      return null;
    }
    EventLoopBudget budget = OF_THREAD.get();
    if (budget == null) {
      budget = new EventLoopBudget(loop);
      OF_THREAD.set(budget);
    }
    return budget;
  }

  private boolean isSpent() {
    long now = System.nanoTime();
    if (!isCounting) {
      begin(now, BUDGET_NANOS);
    }
    return now - spentAt > 0;
  }

  /** A loop that shuts down polls no more. So it does not count, and its budget is always new. */
  private void begin(long now, long nanos) {
    spentAt = now + nanos;
    if (!isCounting && !loop.isShuttingDown()) {
      isCounting = true;
      loop.executeAfterEventLoopIteration(this::beforePoll);
    }
  }

  private void defer(Runnable task) {
    if (deferred.isEmpty()) {
      waitingSince = System.nanoTime();
    }
    deferred.add(task);
  }

  private void beforePoll() {
    isCounting = false;
    if (!deferred.isEmpty()) {
      loop.execute(this::runDeferred);
    }
  }

  private void runDeferred() {
    long now = System.nanoTime();
    begin(now, Math.max(BUDGET_NANOS, Math.min(BUDGET_NANOS_MAX, now - waitingSince)));
    while (!deferred.isEmpty() && !isSpent()) {
      deferred.remove().run();
    }
    waitingSince = System.nanoTime();
  }
}
