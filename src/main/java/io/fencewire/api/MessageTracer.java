package io.fencewire.api;

import io.fencewire.bus.VertxInternals;
import io.fencewire.peer.MessageId;
import io.fencewire.protocol.wire.EnvelopeFormat;
import io.fencewire.protocol.wire.TopicMessage;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.spi.tracing.SpanKind;
import io.vertx.core.spi.tracing.TagExtractor;
import io.vertx.core.spi.tracing.VertxTracer;
import io.vertx.core.tracing.TracingPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives each delivery its own duplicated context, and reports spans to the tracer of Vert.x. Names and tags
 * follow OpenTelemetry's messaging conventions. It continues traces, and starts none.
 */
final class MessageTracer {

  private static final String MESSAGE_ID = "messaging.message.id";

  private static final TagExtractor<List<Map.Entry<String, String>>> TAGS = new TagExtractor<>() {
    @Override
    public int len(List<Map.Entry<String, String>> tags) {
      return tags.size();
    }

    @Override
    public String name(List<Map.Entry<String, String>> tags, int index) {
      return tags.get(index).getKey();
    }

    @Override
    public String value(List<Map.Entry<String, String>> tags, int index) {
      return tags.get(index).getValue();
    }
  };

  private MessageTracer() {}

  /**
   * Sends an encoded body within a span of the current context.
   *
   * @param hasHeaders whether the body may carry the trace
   */
  static <R> Future<R> send(
      SpanKind kind,
      String topic,
      Buffer body,
      boolean hasHeaders,
      Function<Buffer, Future<R>> sender) {
    Context context = Vertx.currentContext();
    VertxTracer<Object, Object> tracer = context == null ? null : VertxInternals.tracer(context);
    if (tracer == null || topic == null || TopicMessage.isInternal(topic)) {
      return sender.apply(body);
    }
    List<Map.Entry<String, String>> trace = new ArrayList<>();
    Object span = startSpan(
        context,
        () -> tracer.sendRequest(
            context,
            kind,
            TracingPolicy.PROPAGATE,
            tags("send", topic),
            "send " + topic,
            (name, value) -> trace.add(Map.entry(name, value)),
            TAGS));
    return attempt(
            () -> sender.apply(hasHeaders && !trace.isEmpty() ? withTrace(body, trace) : body))
        .onComplete(end -> endSpan(
            context,
            () -> tracer.receiveResponse(
                context,
                end.result() instanceof MessageId id
                    ? List.of(Map.entry(MESSAGE_ID, id.toString()))
                    : tags(end.cause()),
                span,
                end.cause(),
                TAGS)));
  }

  /** Replaces the trace of a forwarded envelope. A header that does not fit is left out. */
  private static Buffer withTrace(Buffer body, List<Map.Entry<String, String>> trace) {
    EnvelopeFormat.Head head = EnvelopeCodec.head(body);
    List<Map.Entry<String, String>> headers = new ArrayList<>(head.headers());
    if (trace.stream().anyMatch(header -> header.getKey().equals("traceparent"))) {
      headers.removeIf(old -> old.getKey().equalsIgnoreCase("tracestate"));
    }
    for (Map.Entry<String, String> header : trace) {
      headers.removeIf(old -> old.getKey().equalsIgnoreCase(header.getKey()));
      headers.add(header);
      if (!EnvelopeFormat.fits(headers, body.length() - head.size())) {
        headers.remove(header);
      }
    }
    return EnvelopeCodec.wrap(headers, EnvelopeCodec.rest(body, head));
  }

  /** Calls a subscriber. Its span ends when it returns. What it throws is reported. */
  static <T> void deliver(
      Context context, Message<T> message, Buffer body, Handler<Message<T>> handler) {
    if (VertxInternals.tracer(context) == null) {
      VertxInternals.dispatch(VertxInternals.duplicate(context), message, handler);
      return;
    }
    process(context, message.topic(), message.id(), body, () -> {
          handler.handle(message);
          return Future.succeededFuture();
        })
        .onFailure(VertxInternals.exceptionReporter(context));
  }

  /**
   * Calls a handler. Its span ends with its future. It throws nothing.
   *
   * @param id null for a request, which keeps the context of its job
   */
  static <R> Future<R> process(
      Context context,
      String topic,
      @Nullable MessageId id,
      Buffer body,
      Supplier<Future<R>> handler) {
    Context own = id == null ? context : VertxInternals.duplicate(context);
    VertxTracer<Object, Object> tracer = VertxInternals.tracer(context);
    if (tracer == null || TopicMessage.isInternal(topic)) {
      return VertxInternals.callAs(own, () -> attempt(handler));
    }
    List<Map.Entry<String, String>> tags = tags("process", topic);
    if (id != null) {
      tags.add(Map.entry(MESSAGE_ID, id.toString()));
    }
    // A tracer may read the current context, which must not be that of an earlier message.
    Context traced = VertxInternals.duplicate(context);
    Object span = startSpan(
        traced,
        () -> tracer.receiveRequest(
            traced,
            id == null ? SpanKind.RPC : SpanKind.MESSAGING,
            TracingPolicy.PROPAGATE,
            tags,
            "process " + topic,
            EnvelopeCodec.head(body).headers(),
            TAGS));
    // The end of a span clears its context. With a copy, later callbacks stay in the trace.
    VertxInternals.copyLocals(traced, own);
    Future<R> result = VertxInternals.callAs(own, () -> attempt(handler));
    result.onComplete(end -> endSpan(
        traced, () -> tracer.sendResponse(traced, tags(end.cause()), span, end.cause(), TAGS)));
    return result;
  }

  /** Calls a batch handler. It gets no span, because Vert.x can't link one to several traces. It throws nothing. */
  static <R> Future<R> processBatch(Context context, Supplier<Future<R>> handler) {
    return VertxInternals.callAs(VertxInternals.duplicate(context), () -> attempt(handler));
  }

  /** A tracer's failure is reported, and costs only its span. */
  private static @Nullable Object startSpan(Context context, Supplier<Object> start) {
    try {
      return VertxInternals.callAs(context, start);
    } catch (Throwable problem) {
      VertxInternals.reportException(context, problem);
      return null;
    }
  }

  private static void endSpan(Context context, Runnable end) {
    VertxInternals.dispatch(context, end, Runnable::run);
  }

  private static <R> Future<R> attempt(Supplier<Future<R>> call) {
    try {
      return call.get();
    } catch (Throwable problem) { // in Kotlin it may be any
      return Future.failedFuture(problem);
    }
  }

  private static List<Map.Entry<String, String>> tags(String operation, String topic) {
    return new ArrayList<>(List.of(
        Map.entry("messaging.system", "fencewire"),
        Map.entry("messaging.operation.name", operation),
        Map.entry("messaging.operation.type", operation),
        Map.entry("messaging.destination.name", topic)));
  }

  private static List<Map.Entry<String, String>> tags(@Nullable Throwable problem) {
    return problem == null
        ? List.of()
        : List.of(Map.entry(
            "error.type",
            problem instanceof PeerException failed
                ? failed.failure().name()
                : problem.getClass().getName()));
  }
}
