package io.fencewire.bus;

import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/**
 * Hands on the results of concurrent tasks in the order in which they were added. A chain of futures would overflow the stack
 * if its first task ended last. All tasks must complete on one context.
 */
public final class CompletionQueue {
  private final ArrayDeque<OpenTask> open = new ArrayDeque<>();

  private record OpenTask(Future<?> result, Runnable delivery) {}

  /** The handler gets the result after all earlier ones. It must not throw. */
  public <T> void add(Future<T> task, Consumer<AsyncResult<T>> handler) {
    open.add(new OpenTask(task, () -> handler.accept(task)));
    task.onComplete(ended -> {
      while (!open.isEmpty() && open.element().result.isComplete()) {
        open.remove().delivery.run();
      }
    });
  }
}
