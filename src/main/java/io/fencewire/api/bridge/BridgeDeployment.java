package io.fencewire.api.bridge;

import io.fencewire.api.client.NetworkPort;
import io.fencewire.api.subscription.SubscriptionFactory;
import io.fencewire.peer.PeerId;
import io.vertx.core.Context;
import io.vertx.core.Deployable;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.eventbus.DeliveryContext;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** Gives the bridge an event-loop context of its own, whatever its caller runs on. */
public final class BridgeDeployment implements Deployable {
  private final List<BridgedAddress> addresses;
  private final Promise<Void> stopped = Promise.promise();
  private final Map<String, EventBusInterceptor> interceptors = new ConcurrentHashMap<>();

  // Each message of the event bus passes these, so all addresses share them.
  private final Handler<DeliveryContext<Object>> outbound =
      byAddress(EventBusInterceptor::outbound);
  private final Handler<DeliveryContext<Object>> inbound = byAddress(EventBusInterceptor::inbound);

  public BridgeDeployment(
      NetworkPort network, SubscriptionFactory subscriptions, BridgeSettings options) {
    Map<PeerId, Integer> pollsByPeer = new HashMap<>();
    this.addresses = Stream.concat(options.inbound().stream(), options.outbound().stream())
        .distinct()
        .map(name -> new BridgedAddress(network, subscriptions, options, name, pollsByPeer))
        .toList();
  }

  public long lostCount() {
    return addresses.stream().mapToLong(address -> address.lost.get()).sum();
  }

  /** Completes when the undeploy has ended. */
  public Future<Void> stopped() {
    return stopped.future();
  }

  private Handler<DeliveryContext<Object>> byAddress(
      BiConsumer<EventBusInterceptor, DeliveryContext<Object>> step) {
    return delivery -> {
      EventBusInterceptor interceptor = interceptors.get(delivery.message().address());
      if (interceptor == null) {
        delivery.next();
      } else {
        step.accept(interceptor, delivery);
      }
    };
  }

  @Override
  public Future<?> deploy(Context context) {
    if (!addresses.get(0).options.outbound().isEmpty()) {
      context.owner().eventBus().addOutboundInterceptor(outbound).addInboundInterceptor(inbound);
    }
    return Future.join(addresses.stream()
            .map(address -> address.start(context, interceptors))
            .toList())
        .recover(problem -> undeploy(context).transform(closed -> Future.failedFuture(problem)));
  }

  @Override
  public Future<?> undeploy(Context context) {
    return Future.join(
            addresses.stream().map(address -> address.close(interceptors)).toList())
        .andThen(closed -> context
            .owner()
            .eventBus()
            .removeOutboundInterceptor(outbound)
            .removeInboundInterceptor(inbound))
        .<Void>mapEmpty()
        .onComplete(stopped);
  }
}
