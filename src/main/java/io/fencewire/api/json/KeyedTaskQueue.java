package io.fencewire.api.json;

import io.vertx.core.Future;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/** Runs asynchronous tasks with the same key one after the other. Use it from one context. */
final class KeyedTaskQueue<K> {
  private final Map<K, Future<?>> last = new HashMap<>();

  /** Starts a task when the earlier ones have ended. Their callers get their failures. */
  <T> Future<T> run(K key, Supplier<Future<T>> task) {
    Future<T> result =
        last.getOrDefault(key, Future.succeededFuture()).transform(ended -> task.get());
    last.put(key, result);
    return result.onComplete(ended -> last.remove(key, result));
  }
}
