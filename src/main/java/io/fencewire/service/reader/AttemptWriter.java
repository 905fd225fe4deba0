package io.fencewire.service.reader;

import io.fencewire.bus.message.Attempts;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Makes the attempts of readers durable, and sends them to the node's other JVMs. Thread-safe. */
final class AttemptWriter {
  /** A JVM that does not answer gets them with a later change, or when it opens the reader. */
  private static final long SEND_TIMEOUT_MILLIS = 500;

  private final Function<ReaderStore, Future<?>> flush;
  private final ReaderSync sync;
  private final Consumer<Runnable> executor;

  // Each reader has one write in progress. Changes since its beginning share the next one.
  private final Map<ReaderStore, List<Promise<Void>>> waiting = new HashMap<>();

  /** {@code flush} reports its own failures. */
  AttemptWriter(
      Function<ReaderStore, Future<?>> flush, ReaderSync sync, Consumer<Runnable> executor) {
    this.executor = executor;
    this.flush = flush;
    this.sync = sync;
  }

  /** Changes a reader's attempts. Never fails: a full disk must not stop the reader. */
  Future<Void> change(ReaderStore store, long generation, UnaryOperator<Attempts> change) {
    if (!store.changeAttempts(generation, change)) {
      return Future.succeededFuture();
    }
    Promise<Void> written = Promise.promise();
    boolean isIdle;
    synchronized (this) {
      isIdle = !waiting.containsKey(store);
      waiting.computeIfAbsent(store, none -> new ArrayList<>()).add(written);
    }
    if (isIdle) {
      executor.accept(() -> write(store));
    }
    return written.future();
  }

  private void write(ReaderStore store) {
    List<Promise<Void>> due;
    synchronized (this) {
      due = Objects.requireNonNull(waiting.remove(store));
      if (due.isEmpty()) {
        return;
      }
      waiting.put(store, new ArrayList<>());
    }
    Future.join(flush.apply(store), sync.send(store, SEND_TIMEOUT_MILLIS)).onComplete(end -> {
      write(store);
      due.forEach(Promise::complete);
    });
  }
}
