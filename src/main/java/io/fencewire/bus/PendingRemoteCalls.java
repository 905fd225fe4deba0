package io.fencewire.bus;

import io.vertx.core.Context;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Requests in flight to other JVMs. On the bus a request to a dead JVM waits for its whole timeout;
 * here it fails as soon as the cluster knows. Thread-safe.
 */
final class PendingRemoteCalls {
  private static final long POLL_MILLIS = 200;

  private final Vertx vertx;
  private final Supplier<Set<String>> members;
  private final Map<String, Set<Promise<?>>> inFlight = new HashMap<>();
  private @Nullable Context context;
  private boolean isPolling;

  /** Creates an empty set; {@code members} supplies the current JVMs. */
  PendingRemoteCalls(Vertx vertx, Supplier<Set<String>> members) {
    this.vertx = vertx;
    this.members = members;
  }

  /** Fails the promise if that JVM leaves before it replies. */
  synchronized void watch(String jvm, Promise<?> answer) {
    inFlight.computeIfAbsent(jvm, any -> new LinkedHashSet<>()).add(answer);
    if (!isPolling) {
      isPolling = true;
      pollLater();
    }
  }

  /** On a caller's context, the timer would be cancelled when that verticle is undeployed. */
  private void pollLater() {
    if (context == null) {
      context = EventLoopRegistry.of(vertx).newInternalContext();
    }
    VertxInternals.setTimer(context, POLL_MILLIS, fired -> poll());
  }

  /** The reply has arrived. */
  synchronized void answered(String jvm, Promise<?> answer) {
    Set<Promise<?>> answers = inFlight.get(jvm);
    if (answers != null && answers.remove(answer) && answers.isEmpty()) {
      inFlight.remove(jvm);
    }
  }

  private void poll() {
    Set<String> present = members.get();
    Set<Promise<?>> lost = new LinkedHashSet<>();
    synchronized (this) {
      inFlight.forEach((jvm, answers) -> {
        if (!present.contains(jvm)) {
          lost.addAll(answers);
        }
      });
      inFlight.keySet().retainAll(present);
      isPolling = !inFlight.isEmpty();
      if (isPolling) {
        pollLater();
      }
    }
    lost.forEach(answer -> answer.tryFail(
        new ReplyException(ReplyFailure.NO_HANDLERS, "its JVM has left the cluster")));
  }
}
