package io.fencewire.api.reader;

import io.fencewire.bus.FutureLoops;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Asks a reader on its own context whether it is stuck. A handler may block that context. Thread-safe. */
final class ReaderStallProbe {
  /** After this wait, the reader's previous answer counts. */
  private static final long ANSWER_MILLIS = 250;

  private final Context context;
  private final Supplier<String> cause;
  private final long callNanos;
  private final LongSupplier nanoTime;
  private final Set<Promise<String>> callers = new LinkedHashSet<>();
  private @Nullable Long askedAt;
  private String lastCause = "";

  ReaderStallProbe(Context context, Supplier<String> cause, long callNanos, LongSupplier nanoTime) {
    this.context = context;
    this.cause = cause;
    this.callNanos = callNanos;
    this.nanoTime = nanoTime;
  }

  /** Why it is stuck; empty if it is not. At most one task waits on the reader's context. */
  synchronized Future<String> ask() {
    Promise<String> caller = Promise.promise();
    callers.add(caller);
    if (askedAt == null) {
      askedAt = nanoTime.getAsLong();
      context.runOnContext(turn -> {
        String found = cause.get();
        answered(found).forEach(one -> one.complete(found));
      });
    }
    return FutureLoops.withTimeout(
            context.owner().getOrCreateContext(), caller.future(), ANSWER_MILLIS)
        .otherwise(late -> timedOut(caller));
  }

  private synchronized List<Promise<String>> answered(String found) {
    List<Promise<String>> waiting = List.copyOf(callers);
    callers.clear();
    askedAt = null;
    lastCause = found;
    return waiting;
  }

  private synchronized String timedOut(Promise<String> caller) {
    callers.remove(caller);
    return askedAt != null && nanoTime.getAsLong() - askedAt >= callNanos
        ? "its thread is blocked"
        : lastCause;
  }
}
