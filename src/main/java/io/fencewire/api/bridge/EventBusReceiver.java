package io.fencewire.api.bridge;

import io.fencewire.api.Envelope;
import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.api.PeerRequest;
import io.fencewire.api.PermissionDeniedException;
import io.fencewire.api.bridge.EventBusFormat.Decoded;
import io.fencewire.api.client.ApiAccess;
import io.fencewire.api.client.EnvelopeCodec;
import io.fencewire.api.client.UndeliveredRequestException;
import io.fencewire.api.subscription.MessageSubscription;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.VertxInternals;
import io.fencewire.peer.PeerId;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import io.vertx.core.tracing.TracingPolicy;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers the messages of one inbound address to its local consumers, from the bridge's event loop.
 *
 * <p>If the address is outbound too, the bridge is one of those consumers. Deliveries then carry a marker.
 * {@link EventBusInterceptor} hides it from the application, and keeps marked messages from the bridge's consumer.
 */
final class EventBusReceiver {
  private static final Logger LOG = LoggerFactory.getLogger(EventBusReceiver.class);
  static final String MARKER = "fw-bridged";
  private static final int REQUESTS_MAX = 16_384;

  /** Vert.x has no event for a consumer that comes or goes. */
  private static final long POLL_MILLIS = 100;

  /** Consumers take turns. If the bridge's own gets a message this often, there is no other. */
  private static final int ATTEMPTS_MAX = 32;

  private final BridgedAddress address;
  private final Context context;
  private final EventBus bus;
  private final boolean isTwoWay;
  private final EventBusSessions sessions;
  private final Set<String> openMarkers = new HashSet<>();
  private Subscription publishes = Future::succeededFuture;
  private @Nullable Future<Subscription> handler;
  private String lastRefusal = "";
  private long timer = -1;
  private boolean lacksConsumer;
  private boolean isClosing;
  private boolean hasStoppedConsumer;
  private long markers;
  private Future<Void> resumed = Future.succeededFuture();

  /** A consumer has got a message. The encoded reply to a send is empty. */
  record Delivery(Future<Buffer> reply) {}

  EventBusReceiver(BridgedAddress address, Context context) {
    this.address = address;
    this.context = context;
    this.bus = context.owner().eventBus();
    this.isTwoWay = address.options.outbound().contains(address.name);
    this.sessions = new EventBusSessions(address, this, context);
  }

  Future<?> start() {

    MessageSubscription<Envelope<Buffer>> stream = address
        .subscriptions
        .openWhenPermitted(address.topic, null, EnvelopeCodec.ENVELOPES)
        .exceptionHandler(problem -> LOG.warn(
            "The inbound address '{}' gets no publishes for now: {}",
            address.name,
            problem.getMessage()))
        .gapHandler(gap -> address.reportLoss(
            gap.to() - gap.from() + 1, new IllegalStateException("missed " + gap)))
        .handler(message -> address
            .network
            .call(() -> publish(message.author(), message.body()))
            .onFailure(problem -> address.reportLoss(1, problem)));
    publishes = stream::cancel;
    timer = context.owner().setPeriodic(POLL_MILLIS, tick -> {
      sessions.tick();
      if (!isClosing) {
        updateHandler().onFailure(this::logRefusal);
      }
    });
    return updateHandler()
        .recover(problem -> problem instanceof PermissionDeniedException
            ? Future.succeededFuture()
            : Future.failedFuture(problem));
  }

  /** Gives up the topic while a consumer is missed, or callers would wait for this node. A refusal is retried: roles change. */
  private Future<Void> updateHandler() {
    lacksConsumer = lacksConsumer && !mayHaveConsumer();
    if (lacksConsumer && !sessions.owesReplies()) {
      return cancelHandler();
    }
    if (handler == null || handler.failed()) {
      // Within the verticle, an undeploy would cancel it before the last replies are fetched.
      handler = VertxInternals.callAs(
          VertxInternals.detached(context),
          () -> address.network.handleEncoded(address.topic, REQUESTS_MAX, this::handle));
    }
    return handler.mapEmpty();
  }

  private Future<Buffer> handle(PeerRequest request) {
    Context traced =
        VertxInternals.copyLocals(Vertx.currentContext(), VertxInternals.duplicate(context));
    return VertxInternals.callAs(
        traced, () -> address.network.call(() -> sessions.handle(request)));
  }

  boolean mayHaveConsumer() {
    return VertxInternals.mayHaveMoreConsumers(
        context.owner(), address.name, isTwoWay && !hasStoppedConsumer ? 1 : 0);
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

  private Future<Void> publish(PeerId author, Envelope<Buffer> envelope) {
    if (address.origin.equals(ApiAccess.get().reserved(envelope, EventBusFormat.ORIGIN))) {
      return Future.succeededFuture();
    }
    sessions.published(author, envelope);
    Decoded message = address.options.format().decode(envelope);
    mark(message);
    return bus.publisher(address.name, message.options()).write(message.body());
  }

  /** Delivers a send or a request. The next may follow when this completes. Without a consumer, another node may take it. */
  Future<Delivery> deliver(Buffer body, Duration timeout) {
    return address.network.call(() -> {
      Envelope<Buffer> envelope = EnvelopeCodec.ENVELOPES.decode(body);
      Decoded message = address.options.format().decode(envelope);
      message.options().setSendTimeout(timeout.toMillis());
      return mayHaveConsumer()
          ? attempt(message, ApiAccess.get().reserved(envelope, EventBusFormat.SEND) != null, 1)
          : noConsumer();
    });
  }

  private Future<Delivery> attempt(Decoded message, boolean isSend, int number) {
    if (!resumed.isComplete()) {
      return address.network.call(() -> resumed).transform(now -> attempt(message, isSend, number));
    }
    String marker = mark(message);
    Future<Buffer> reply =
        (isSend ? send(message) : request(message)).map(EnvelopeCodec.ENVELOPES::encode);
    Future<?> written = isSend || reply.failed() ? reply : Future.succeededFuture();
    if (marker == null) {
      return written.map(new Delivery(reply));
    }
    openMarkers.add(marker);
    return afterOwnConsumer(written).compose(now -> {
      if (!openMarkers.contains(marker)) {
        return retry(message, isSend, number);
      }
      // On a clustered bus, a request may come back later.
      return written.map(new Delivery(afterOwnConsumer(reply)
          .compose(ended -> openMarkers.remove(marker)
              ? reply
              : retry(message, isSend, number).compose(Delivery::reply))));
    });
  }

  private Future<Delivery> retry(Decoded message, boolean isSend, int attempts) {
    message.options().setTracingPolicy(TracingPolicy.IGNORE); // the headers have the trace now
    return attempts < ATTEMPTS_MAX ? attempt(message, isSend, attempts + 1) : noConsumer();
  }

  /** The bridge's consumer shares this event loop, so its turn comes before a new task. */
  private Future<Void> afterOwnConsumer(Future<?> step) {
    Promise<Void> settled = VertxInternals.promise(Vertx.currentContext());
    step.onComplete(end -> address.network.bus().run(context, settled::complete));
    return settled.future();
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
              address.options.format().encode(reply.body(), reply.headers()));
        },
        failure -> Future.succeededFuture(address.options.format().encode(failure)));
  }

  private static boolean isNoHandlers(@Nullable Throwable problem) {
    return problem instanceof ReplyException reply
        && reply.failureType() == ReplyFailure.NO_HANDLERS;
  }

  private <T> Future<T> noConsumer() {
    lacksConsumer = true;
    return Future.failedFuture(
        new UndeliveredRequestException(NodeBus.ABSENT, "no consumer of '" + address.name + "'"));
  }

  private @Nullable String mark(Decoded message) {
    if (!isTwoWay) {
      return null;
    }
    String marker = Long.toString(markers++);
    message.options().getHeaders().set(MARKER, marker);
    return marker;
  }

  /** A marked message has reached the bridge's own consumer. */
  void cameBack(Message<?> message) {
    if (openMarkers.remove(message.headers().get(MARKER))) {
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
    hasStoppedConsumer = true;
    resumed =
        Future.future(stopped -> node.run(context, () -> node.stop(consumer).onComplete(stopped)));
    return resumed;
  }

  Future<Void> cancel() {
    isClosing = true;
    return Future.join(publishes.cancel(), sessions.drain().compose(drained -> cancelHandler()))
        .andThen(ended -> context.owner().cancelTimer(timer))
        .mapEmpty();
  }
}
