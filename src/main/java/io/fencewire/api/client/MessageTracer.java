package io.fencewire.api.client;

import io.fencewire.api.Message;
import io.fencewire.api.PeerException;
import io.fencewire.api.PublishResult;
import io.fencewire.bus.VertxInternals;
import io.fencewire.peer.MessageId;
import io.fencewire.protocol.wire.EnvelopeFormat;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.TopicSelector;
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
public final class MessageTracer {
  private static final String MESSAGE_ID = "messaging.message.id";
  private static final String TRACE_PARENT = "traceparent";
  private static final boolean HAS_OPEN_TELEMETRY = hasOpenTelemetry();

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

  /** A consumer of a topic or pattern, and the tag that names it, if it has a name. */
  public record Receiver(String selector, Map.@Nullable Entry<String, String> name) {
    public static Receiver unnamed(String selector) {
      return new Receiver(selector, null);
    }

    public static Receiver reader(String selector, String name) {
      return new Receiver(selector, Map.entry("messaging.destination.subscription.name", name));
    }

    public static Receiver group(String selector, String name) {
      return new Receiver(selector, Map.entry("messaging.consumer.group.name", name));
    }
  }

  private MessageTracer() {}

  private static boolean hasOpenTelemetry() {
    try {
      for (String name : List.of(
          "io.vertx.tracing.opentelemetry.Operation",
          "io.opentelemetry.api.trace.Span",
          "io.opentelemetry.context.Context")) {
        // As a module, this library does not read what is on the class path.
        MessageTracer.class
            .getModule()
            .addReads(
                Class.forName(name, false, MessageTracer.class.getClassLoader()).getModule());
      }
      return true;
    } catch (ClassNotFoundException | LinkageError absent) {
      return false;
    }
  }

  /**
   * Sends an encoded body within a span of the current context or thread. A trace that the body has is kept.
   *
   * @param hasHeaders whether the body may carry the trace
   */
  public static <R> Future<R> send(
      SpanKind kind,
      String topic,
      Buffer body,
      boolean hasHeaders,
      Function<Buffer, Future<R>> sender) {
    Context current = Vertx.currentContext();
    VertxTracer<Object, Object> tracer = current == null ? null : VertxInternals.tracer(current);
    if (tracer == null || topic == null || TopicMessage.isInternal(topic)) {
      return sender.apply(body);
    }
    // Plain threads share a context, so the trace of one needs a duplicate.
    boolean isPlainThread = HAS_OPEN_TELEMETRY && OpenTelemetryAdapter.hasThreadSpan();
    Context context = isPlainThread ? VertxInternals.duplicate(current) : current;
    List<Map.Entry<String, String>> trace = new ArrayList<>();
    Supplier<Object> start = () -> tracer.sendRequest(
        context,
        kind,
        TracingPolicy.PROPAGATE,
        tags("send", List.of(topic)),
        "send " + topic,
        (name, value) -> trace.add(Map.entry(name, value)),
        TAGS);
    EnvelopeFormat.Head head = EnvelopeCodec.head(body);
    Object span = startSpan(
        context, List.of(head), isPlainThread ? OpenTelemetryAdapter.inThreadTrace(start) : start);
    boolean addsTrace = hasHeaders && !trace.isEmpty() && !hasTrace(head);
    return attempt(() -> sender.apply(addsTrace ? withTrace(body, trace) : body))
        .onComplete(end -> endSpan(
            context,
            span,
            end.failed(),
            () -> tracer.receiveResponse(
                context,
                end.result() instanceof PublishResult published
                    ? List.of(Map.entry(MESSAGE_ID, published.id().toString()))
                    : tags(end.cause()),
                span,
                end.cause(),
                TAGS)));
  }

  private static boolean hasTrace(EnvelopeFormat.Head head) {
    return head.headers().stream()
        .anyMatch(header -> header.getKey().equalsIgnoreCase(TRACE_PARENT));
  }

  /** A header that does not fit is left out. */
  private static Buffer withTrace(Buffer body, List<Map.Entry<String, String>> trace) {
    EnvelopeFormat.Head head = EnvelopeCodec.head(body);
    List<Map.Entry<String, String>> headers = new ArrayList<>(head.headers());
    if (trace.stream().anyMatch(header -> header.getKey().equals(TRACE_PARENT))) {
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
  public static <T> void deliver(
      Context context,
      String selector,
      Message<T> message,
      Buffer body,
      Handler<Message<T>> handler) {
    if (VertxInternals.tracer(context) == null) {
      VertxInternals.dispatch(VertxInternals.duplicate(context), message, handler);
      return;
    }
    process(context, Receiver.unnamed(selector), message.topic(), message.id(), body, () -> {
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
  public static <R> Future<R> process(
      Context context,
      Receiver receiver,
      String topic,
      @Nullable MessageId id,
      Buffer body,
      Supplier<Future<R>> handler) {
    Context own = id == null ? context : VertxInternals.duplicate(context);
    VertxTracer<Object, Object> tracer = VertxInternals.tracer(context);
    if (tracer == null || TopicMessage.isInternal(topic)) {
      return VertxInternals.callAs(own, () -> attempt(handler));
    }
    List<Map.Entry<String, String>> tags = tags("process", List.of(topic));
    if (id != null) {
      tags.add(Map.entry(MESSAGE_ID, id.toString()));
    }
    return inSpan(own, tracer, receiver, tags, List.of(EnvelopeCodec.head(body)), handler);
  }

  /** Calls a batch handler. Its span continues the first of the batch's traces, and links to all. It throws nothing. */
  public static <R> Future<R> processBatch(
      Context context,
      Receiver receiver,
      List<Message<Buffer>> batch,
      Supplier<Future<R>> handler) {

    VertxTracer<Object, Object> tracer = VertxInternals.tracer(context);
    if (tracer == null) {
      return untraced(context, handler);
    }
    List<Map.Entry<String, String>> tags =
        tags("process", batch.stream().map(Message::topic).distinct().toList());
    tags.add(Map.entry("messaging.batch.message_count", Integer.toString(batch.size())));
    return inSpan(
        VertxInternals.duplicate(context),
        tracer,
        receiver,
        tags,
        batch.stream().map(message -> EnvelopeCodec.head(message.body())).toList(),
        handler);
  }

  /** Calls a handler without a span. It throws nothing. */
  public static <R> Future<R> untraced(Context context, Supplier<Future<R>> handler) {
    return VertxInternals.callAs(VertxInternals.duplicate(context), () -> attempt(handler));
  }

  private static <R> Future<R> inSpan(
      Context own,
      VertxTracer<Object, Object> tracer,
      Receiver receiver,
      List<Map.Entry<String, String>> tags,
      List<EnvelopeFormat.Head> messages,
      Supplier<Future<R>> handler) {
    String destination = TopicSelector.text(receiver.selector);
    if (TopicSelector.isPattern(receiver.selector)) {
      tags.add(Map.entry("messaging.destination.template", destination));
    }
    if (receiver.name != null) {
      tags.add(receiver.name);
    }
    EnvelopeFormat.Head parent =
        messages.stream().filter(MessageTracer::hasTrace).findFirst().orElse(messages.get(0));
    // A tracer may read the current context, which must not be that of an earlier message.
    Context traced = VertxInternals.duplicate(own);
    Object span = startSpan(
        traced,
        messages,
        () -> tracer.receiveRequest(
            traced,
            SpanKind.MESSAGING,
            TracingPolicy.PROPAGATE,
            tags,
            "process " + destination,
            parent.headers(),
            TAGS));
    // The end of a span clears its context. With a copy, later callbacks stay in the trace.
    VertxInternals.copyLocals(traced, own);
    Future<R> result = VertxInternals.callAs(own, () -> attempt(handler));
    result.onComplete(end -> endSpan(
        traced,
        span,
        end.failed(),
        () -> tracer.sendResponse(traced, tags(end.cause()), span, end.cause(), TAGS)));
    return result;
  }

  /** A tracer's failure is reported, and costs only its span. */
  private static @Nullable Object startSpan(
      Context context, List<EnvelopeFormat.Head> links, Supplier<Object> start) {
    try {
      Object span = VertxInternals.callAs(context, start);
      if (HAS_OPEN_TELEMETRY && span != null) {
        links.forEach(head -> OpenTelemetryAdapter.link(span, head));
      }
      return span;
    } catch (Throwable problem) {
      VertxInternals.reportException(context, problem);
      return null;
    }
  }

  private static void endSpan(
      Context context, @Nullable Object span, boolean hasFailed, Runnable end) {
    if (HAS_OPEN_TELEMETRY && hasFailed) {
      OpenTelemetryAdapter.setFailed(span);
    }
    VertxInternals.dispatch(context, end, Runnable::run);
  }

  private static <R> Future<R> attempt(Supplier<Future<R>> call) {
    try {
      return call.get();
    } catch (Throwable problem) { // in Kotlin it may be any
      return Future.failedFuture(problem);
    }
  }

  private static List<Map.Entry<String, String>> tags(String operation, List<String> topics) {
    List<Map.Entry<String, String>> tags = new ArrayList<>(List.of(
        Map.entry("messaging.system", "fencewire"),
        Map.entry("messaging.operation.name", operation),
        Map.entry("messaging.operation.type", operation)));
    if (topics.size() == 1) {
      tags.add(Map.entry("messaging.destination.name", topics.get(0)));
    }
    return tags;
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
