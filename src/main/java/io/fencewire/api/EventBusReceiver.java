package io.fencewire.api;

import io.fencewire.api.EventBusFormat.Decoded;
import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.VertxInternals;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryContext;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import io.vertx.core.tracing.TracingPolicy;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers the messages of one inbound address to its local consumers, from the bridge's event loop.
 *
 * <p>If the address is outbound too, the bridge is one of those consumers. Deliveries then carry a marker.
 * An interceptor hides it from the application, and keeps marked messages from the bridge's consumer.
 */
final class EventBusReceiver {
  private static final Logger LOG = LoggerFactory.getLogger(EventBusReceiver.class);
  private static final String MARKER = "fw-bridged";
  private static final int REQUESTS_MAX = 4_096;

  /** Vert.x has no event for a consumer that comes or goes. */
  private static final long POLL_MILLIS = 100;

  /** Consumers take turns. If the bridge's own gets a message this often, there is no other. */
  private static final int ATTEMPTS_MAX = 32;

  private final BridgedAddress address;
  private final Context context;
  private final EventBus bus;
  private final boolean isTwoWay;
  private final Handler<DeliveryContext<Object>> interceptor = this::intercept;
  private final Set<String> openMarkers = new HashSet<>();
  private Subscription publishes = Future::succeededFuture;
  private @Nullable Future<Subscription> handler;
  private String lastRefusal = "";
  private long timer = -1;
  private boolean lacksConsumer;
  private long markers;
  private Future<Void> resumed = Future.succeededFuture();

  EventBusReceiver(BridgedAddress address, Context context) {
    this.address = address;
    this.context = context;
    this.bus = context.owner().eventBus();
    this.isTwoWay = address.options.outbound.contains(address.name);
  }

  Future<?> start() {
    if (isTwoWay) {
      bus.addInboundInterceptor(interceptor);
    }
    MessageStream<Envelope<Buffer>> stream = address
        .network
        .streamWhenPermitted(address.topic, null, EnvelopeCodec.ENVELOPES)
        .exceptionHandler(problem -> LOG.warn(
            "The inbound address '{}' gets no publishes for now: {}",
            address.name,
            problem.getMessage()))
        .gapHandler(gap -> address.reportLoss(
            gap.to() - gap.from() + 1, new IllegalStateException("missed " + gap)))
        .handler(message -> address
            .network
            .call(() -> publish(message.body()))
            .onFailure(problem -> address.reportLoss(1, problem)));
    publishes = stream::cancel;
    timer = context
        .owner()
        .setPeriodic(POLL_MILLIS, tick -> updateHandler().onFailure(this::logRefusal));
    return updateHandler()
        .recover(problem -> problem instanceof PermissionDeniedException
            ? Future.succeededFuture()
            : Future.failedFuture(problem));
  }

  /** Gives up the topic while a consumer is missed, or callers would wait for this node. A refusal is retried: roles change. */
  private Future<Void> updateHandler() {
    lacksConsumer = lacksConsumer
        && !VertxInternals.mayHaveMoreConsumers(context.owner(), address.name, isTwoWay ? 1 : 0);
    if (lacksConsumer) {
      return cancelHandler();
    }
    if (handler == null || handler.failed()) {
      handler = address.network.handleEncoded(
          address.topic, REQUESTS_MAX, request -> deliver(request.body()));
    }
    return handler.mapEmpty();
  }

  private Future<Void> cancelHandler() {
    Future<Subscription> old = handler;
    handler = null;
    return old == null
        ? Future.succeededFuture()
        : old.compose(Subscription::cancel, refused -> Future.succeededFuture());
  }

  private void logRefusal(Throwable problem) {
    if (!problem.toString().equals(lastRefusal)) {
      lastRefusal = problem.toString();
      LOG.info(
          "The inbound address '{}' gets only publishes for now: {}",
          address.name,
          problem.getMessage());
    }
  }

  private Future<Void> publish(Envelope<Buffer> envelope) {
    if (address.origin.equals(envelope.reserved(EventBusFormat.ORIGIN))) {
      return Future.succeededFuture();
    }
    Decoded message = address.options.format.decode(envelope);
    mark(message);
    return bus.publisher(address.name, message.options()).write(message.body());
  }

  /** Delivers a send or a request, and returns the encoded reply. Without a consumer, another node may take it. */
  Future<Buffer> deliver(Buffer body) {
    return address.network.call(() -> {
      Envelope<Buffer> envelope = EnvelopeCodec.ENVELOPES.decode(body);
      Decoded message = address.options.format.decode(envelope);
      message.options().setSendTimeout(address.options.timeout.toMillis());
      return attempt(message, envelope.reserved(EventBusFormat.SEND) != null, 1)
          .map(EnvelopeCodec.ENVELOPES::encode);
    });
  }

  private Future<Envelope<Buffer>> attempt(Decoded message, boolean isSend, int number) {
    if (!resumed.isComplete()) {
      return address.network.call(() -> resumed).transform(now -> attempt(message, isSend, number));
    }
    String marker = mark(message);
    Future<Envelope<Buffer>> result = isSend ? send(message) : request(message);
    if (marker == null) {
      return result;
    }
    openMarkers.add(marker);
    Promise<Void> settled = VertxInternals.promise(Vertx.currentContext());
    // The bridge's consumer shares this event loop, so its turn comes before this task.
    result.onComplete(end -> address.network.bus().run(context, settled::complete));
    return settled.future().compose(now -> {
      if (openMarkers.remove(marker)) {
        return result;
      }
      message.options().setTracingPolicy(TracingPolicy.IGNORE); // the headers have the trace now
      return number < ATTEMPTS_MAX ? attempt(message, isSend, number + 1) : noConsumer();
    });
  }

  private Future<Envelope<Buffer>> send(Decoded message) {
    return bus.sender(address.name, message.options())
        .write(message.body())
        .map(Envelope.of(Buffer.buffer()))
        .recover(problem -> isNoHandlers(problem) ? noConsumer() : Future.failedFuture(problem));
  }

  private Future<Envelope<Buffer>> request(Decoded message) {
    Future<Message<Object>> result = bus.request(address.name, message.body(), message.options());
    if (isNoHandlers(result.cause())) { // a later one may be a consumer's own reply
      return noConsumer();
    }
    return result.compose(
        reply -> {
          reply.reply(
              new ReplyException(ReplyFailure.ERROR, "the bridge carries no reply to a reply"));
          return Future.succeededFuture(
              address.options.format.encode(reply.body(), reply.headers()));
        },
        failure -> Future.succeededFuture(address.options.format.encode(failure)));
  }

  private static boolean isNoHandlers(@Nullable Throwable problem) {
    return problem instanceof ReplyException reply
        && reply.failureType() == ReplyFailure.NO_HANDLERS;
  }

  private <T> Future<T> noConsumer() {
    lacksConsumer = true;
    return Future.failedFuture(
        new RequestClient.NotDelivered(NodeBus.ABSENT, "no consumer of '" + address.name + "'"));
  }

  private @Nullable String mark(Decoded message) {
    if (!isTwoWay) {
      return null;
    }
    String marker = Long.toString(markers++);
    message.options().getHeaders().set(MARKER, marker);
    return marker;
  }

  /** Runs on the context of each consumer, for its own copy of the message. */
  private void intercept(DeliveryContext<Object> delivery) {
    Message<Object> message = delivery.message();
    String marker = address.name.equals(message.address()) ? message.headers().get(MARKER) : null;
    if (marker == null) {
      delivery.next();
    } else if (!context
        .deploymentID()
        .equals(context.owner().getOrCreateContext().deploymentID())) {
      message.headers().remove(MARKER);
      delivery.next();
    } else if (openMarkers.remove(marker)) {
      message.reply(null);
    } else if (message.isSend()) {
      address.reportLoss(
          1,
          new IllegalStateException("another interceptor has delayed a send on a two-way address"));
    }
  }

  /** Stops the bridge's consumer while no marked send is on its way there. That would count as delivered. */
  Future<Void> stopConsumer(MessageConsumer<?> consumer) {
    NodeBus node = address.network.bus();
    resumed =
        Future.future(stopped -> node.run(context, () -> node.stop(consumer).onComplete(stopped)));
    return resumed;
  }

  Future<Void> cancel() {
    context.owner().cancelTimer(timer);
    return Future.join(publishes.cancel(), cancelHandler()).mapEmpty();
  }

  /** To be called when the bridge's consumer is gone. */
  void removeInterceptor() {
    bus.removeInboundInterceptor(interceptor);
  }
}
