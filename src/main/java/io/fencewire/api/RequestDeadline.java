package io.fencewire.api;

import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The deadline of the request that a handler is handling. See {@link DirectRequestOptions#setDeadline}. Get it before the
 * handler returns its future, and keep it for later steps.
 *
 * <pre>{@code
 * network.handle("doors", request -> {
 *   Duration left = RequestDeadline.current().map(RequestDeadline::remaining).orElse(Duration.ofSeconds(5));
 *   return Future.succeededFuture(Buffer.buffer("the motor has " + left.toMillis() + " ms"));
 * });
 * }</pre>
 */
public final class RequestDeadline {
  private static final ThreadLocal<@Nullable RequestDeadline> CURRENT = new ThreadLocal<>();

  private final LongSupplier elapsedNanos;
  private final long endNanos;

  RequestDeadline(LongSupplier elapsedNanos, long endNanos) {
    this.elapsedNanos = elapsedNanos;
    this.endNanos = endNanos;
  }

  /** That of the request whose handler this thread is calling. Empty outside a handler, and if the request has none. */
  public static Optional<RequestDeadline> current() {
    return Optional.ofNullable(CURRENT.get());
  }

  /** How long the caller still waits, at least; zero once that is over. The reply needs part of it to travel. */
  public Duration remaining() {
    return Duration.ofNanos(Math.max(0, endNanos - elapsedNanos.getAsLong()));
  }

  /** Calls a handler, for which this is the {@link #current} deadline. */
  <T> T during(Supplier<T> handler) {
    CURRENT.set(this);
    try {
      return handler.get();
    } finally {
      CURRENT.remove();
    }
  }

  @Override
  public String toString() {
    return "RequestDeadline[remaining=" + remaining() + "]";
  }
}
