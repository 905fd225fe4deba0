package io.fencewire.api.client;

import io.fencewire.protocol.wire.EnvelopeFormat;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.ContextStorage;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.vertx.tracing.opentelemetry.Operation;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What the tracer interface of Vert.x lacks: a plain thread's span, links and a status. It needs vertx-opentelemetry. */
final class OpenTelemetryAdapter {
  private static final TextMapGetter<EnvelopeFormat.Head> HEADERS = new TextMapGetter<>() {
    @Override
    public Iterable<String> keys(EnvelopeFormat.Head head) {
      return head.headers().stream().map(Map.Entry::getKey).toList();
    }

    @Override
    public @Nullable String get(EnvelopeFormat.@Nullable Head head, String name) {
      return head == null
          ? null
          : head.headers().stream()
              .filter(header -> header.getKey().equalsIgnoreCase(name))
              .map(Map.Entry::getValue)
              .findFirst()
              .orElse(null);
    }
  };

  private OpenTelemetryAdapter() {}

  /** Whether this thread has a span that the current Vert.x context hides. */
  static boolean hasThreadSpan() {
    return Span.fromContextOrNull(ofThread()) != null
        && Span.fromContextOrNull(Context.current()) == null;
  }

  /** Makes a call take this thread's trace into the Vert.x context on which it runs. */
  static Supplier<Object> inThreadTrace(Supplier<Object> call) {
    return ofThread().wrapSupplier(call);
  }

  private static Context ofThread() {
    return Objects.requireNonNullElse(ContextStorage.defaultStorage().current(), Context.root());
  }

  /** Links a span to the one that a message names, if any. */
  static void link(@Nullable Object span, EnvelopeFormat.Head message) {
    Span other = Span.fromContextOrNull(
        W3CTraceContextPropagator.getInstance().extract(Context.root(), message, HEADERS));
    if (span instanceof Operation operation && other != null) {
      operation.span().addLink(other.getSpanContext());
    }
  }

  static void setFailed(@Nullable Object span) {
    if (span instanceof Operation operation) {
      operation.span().setStatus(StatusCode.ERROR);
    }
  }
}
