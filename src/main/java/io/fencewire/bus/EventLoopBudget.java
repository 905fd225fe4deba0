package io.fencewire.bus;

import io.netty.channel.SingleThreadEventLoop;
import io.netty.util.concurrent.FastThreadLocal;
import io.vertx.core.Context;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Limits how long applications keep an event loop from its sockets and timers. Netty runs tasks until
 * none is left, for up to a second. An application that publishes again as soon as a publish completes
 * always leaves one. So its callbacks wait for the next poll, once the budget is spent.
 */
public final class EventLoopBudget {
  private static final long BUDGET_NANOS = 2_000_000;
  private static final FastThreadLocal<@Nullable EventLoopBudget> OF_THREAD =
      new FastThreadLocal<>();

  private final SingleThreadEventLoop loop;
  private final ArrayDeque<Runnable> deferred = new ArrayDeque<>();
  private boolean isCounting;
  private long since;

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
      budget.deferred.add(() -> VertxInternals.dispatch(context, null, now -> task.run()));
    } else {
      task.run();
    }
  }

  private static @Nullable EventLoopBudget find(Context context) {
    if (!Context.isOnEventLoopThread()
        || !(VertxInternals.eventLoop(context) instanceof SingleThreadEventLoop loop)
        || !loop.inEventLoop()
        || !context.isEventLoopContext()
        || loop.isShuttingDown()) {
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
      isCounting = true;
      since = now;
      loop.executeAfterEventLoopIteration(this::beforePoll);
    }
    return now - since > BUDGET_NANOS;
  }

  private void beforePoll() {
    isCounting = false;
    if (!deferred.isEmpty()) {
      loop.execute(this::runDeferred);
    }
  }

  private void runDeferred() {
    since = System.nanoTime(); // other work must not use up their turn
    while (!deferred.isEmpty() && !isSpent()) {
      deferred.remove().run();
    }
  }
}
