package io.fencewire.api.bridge;

import io.fencewire.api.EventBusBridge;
import io.fencewire.api.client.LogText;
import io.fencewire.api.client.NetworkPort;
import io.fencewire.api.subscription.SubscriptionFactory;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.VertxInternals;
import io.fencewire.peer.PeerId;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.shareddata.Lock;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One address of a bridge: its lock, its two directions, and its losses. */
final class BridgedAddress {
  private static final Logger LOG = LoggerFactory.getLogger(EventBusBridge.class);
  private static final long LOG_INTERVAL_NANOS = 1_000_000_000L;

  final NetworkPort network;
  final SubscriptionFactory subscriptions;
  final BridgeSettings options;
  final String name;
  final String topic;
  final String origin;
  final AtomicLong lost = new AtomicLong();

  /** The open polls of all addresses of its bridge. */
  final Map<PeerId, Integer> pollsByPeer;

  private final LongSupplier clock;
  private long loggedAt;
  private @Nullable Lock lock;
  private @Nullable EventBusReceiver receiver;
  private @Nullable EventBusSender sender;

  BridgedAddress(
      NetworkPort network,
      SubscriptionFactory subscriptions,
      BridgeSettings options,
      String name,
      Map<PeerId, Integer> pollsByPeer) {
    this.pollsByPeer = pollsByPeer;
    RuntimeEnvironment environment = RuntimeEnvironment.of(network.vertx());
    this.network = network;
    this.subscriptions = subscriptions;
    this.options = options;
    this.name = name;
    this.topic = EventBusFormat.topic(name);
    this.origin = Long.toHexString(environment.random().nextLong());
    this.clock = environment.nanoTime();
    this.loggedAt = clock.getAsLong() - LOG_INTERVAL_NANOS;
  }

  /** Two bridges of one address on one event bus would forward each other's deliveries for ever. */
  Future<Void> start(Context context, Map<String, EventBusInterceptor> interceptors) {
    Vertx vertx = network.vertx();
    return vertx
        .sharedData()
        .getLockWithTimeout("fencewire." + topic, vertx.isClustered() ? 5_000 : 500)
        .recover(problem -> Future.failedFuture(new IllegalStateException(
            "can't lock the address '" + name + "': only one bridge of an event bus may list it",
            problem)))
        .compose(held -> {
          lock = held;
          receiver = options.inbound().contains(name) ? new EventBusReceiver(this, context) : null;
          if (options.outbound().contains(name)) {
            EventBusInterceptor interceptor = new EventBusInterceptor(name, context, receiver);
            interceptors.put(name, interceptor);
            sender = new EventBusSender(this, context, interceptor, receiver);
          }
          return Future.join(
                  receiver == null ? Future.succeededFuture() : receiver.start(),
                  sender == null ? Future.succeededFuture() : sender.started())
              .mapEmpty();
        });
  }

  Future<?> close(Map<String, EventBusInterceptor> interceptors) {
    return Future.join(
            receiver == null ? Future.succeededFuture() : receiver.cancel(),
            sender == null ? Future.succeededFuture() : sender.close())
        .andThen(closed -> {
          EventBusInterceptor interceptor = interceptors.remove(name);
          if (interceptor != null) {
            interceptor.close();
          }
          if (lock != null) {
            lock.release();
          }
        });
  }

  /** Sends a batch or a poll from this context, so that it joins no message's trace. */
  Future<Buffer> request(Context context, PeerId peer, Buffer body, Duration timeout) {
    return VertxInternals.callAs(
        context, () -> network.call(() -> network.requestEncoded(peer, topic, body, timeout)));
  }

  long nanoTime() {
    return clock.getAsLong();
  }

  void reportLoss(long count, Throwable cause) {
    long total = lost.addAndGet(count);
    if (nanoTime() - loggedAt >= LOG_INTERVAL_NANOS) {
      loggedAt = nanoTime();
      LOG.warn(
          "Messages for the address '{}' may be lost ({} so far): {}",
          name,
          total,
          LogText.printable(cause.toString()));
    }
    VertxInternals.dispatch(
        network.vertx().getOrCreateContext(),
        cause,
        problem -> options.lossHandler().accept(name, problem));
  }
}
