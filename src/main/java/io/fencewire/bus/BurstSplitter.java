package io.fencewire.bus;

import io.netty.channel.SingleThreadEventLoop;
import io.vertx.core.Context;
import java.util.ArrayDeque;

/**
 * Lets the first part of a burst finish before the rest begins. An event loop runs its tasks in order, so
 * requests that arrive together pass each step together, and their replies leave together. The two ends
 * would take turns. In two parts, both ends work at once.
 *
 * <p>The queue has no limit of its own. Pass only work that holds a slot until it has run.
 */
public final class BurstSplitter {
  private final Context context;
  private final int firstPart;
  private final ArrayDeque<Runnable> rest = new ArrayDeque<>();
  private int begun;

  /** A splitter that runs so many tasks immediately in each iteration of this context's loop. */
  public BurstSplitter(Context context, int firstPart) {
    this.context = context;
    this.firstPart = firstPart;
  }

  /** Runs a task now, or before the loop polls again. Tasks keep their order. */
  public void run(Runnable task) {
    if (begun >= firstPart) {
      rest.add(task);
      return;
    }
    if (Context.isOnEventLoopThread()
        && VertxInternals.eventLoop(context) instanceof SingleThreadEventLoop loop
        && loop.inEventLoop()
        && !loop.isShuttingDown()
        && begun++ == 0) {
      loop.executeAfterEventLoopIteration(this::runRest);
    }
    task.run();
  }

  private void runRest() {
    while (!rest.isEmpty()) {
      VertxInternals.dispatch(context, rest.remove(), Runnable::run);
    }
    begun = 0;
  }
}
