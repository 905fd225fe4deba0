package io.fencewire.monitor;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Coalesces concurrent queries, so that at most one is in flight. Callers that arrive meanwhile
 * share the next query, so no result is older than its call. Use it from one context.
 *
 * @param <T> the result
 */
public final class CoalescingQuery<T> {
  private final Supplier<Future<T>> query;
  private @Nullable Future<T> running;
  private @Nullable Promise<T> next;

  /** Coalesces the calls of this query. */
  public CoalescingQuery(Supplier<Future<T>> query) {
    this.query = query;
  }

  /** Starts a query, or joins the next one. */
  public Future<T> ask() {
    if (running == null) {
      return begin();
    }
    if (next == null) {
      next = Promise.promise();
    }
    return next.future();
  }

  private Future<T> begin() {
    Future<T> asked = query.get();
    running = asked;
    asked.onComplete(done -> {
      running = null;
      Promise<T> waiting = next;
      next = null;
      if (waiting != null) {
        begin().onComplete(waiting);
      }
    });
    return asked;
  }
}
