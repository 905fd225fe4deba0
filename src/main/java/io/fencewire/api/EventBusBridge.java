package io.fencewire.api;

import io.fencewire.peer.PeerId;
import io.vertx.core.Context;
import io.vertx.core.Deployable;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryContext;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Carries listed addresses of the Vert.x event bus between nodes, on the topics {@code eventbus/ADDRESS}. A
 * {@code publish} reaches all nodes that list the address as inbound; a {@code send} or a {@code request} reaches one.
 * Delivery is at most once, and in the order of each sender.
 */
public final class EventBusBridge {
  private final Vertx vertx;
  private final String deployment;
  private final List<BridgedAddress> addresses;
  private final Future<Void> stopped;

  private EventBusBridge(Vertx vertx, String deployment, Lifecycle lifecycle) {
    this.vertx = vertx;
    this.deployment = deployment;
    this.addresses = lifecycle.addresses;
    this.stopped = lifecycle.stopped.future();
  }

  /**
   * Starts a bridge on the event bus of the node's Vert.x. It closes with the verticle that calls this.
   *
   * @return fails with an {@link IllegalStateException} if another bridge of this event bus lists one of the addresses
   */
  public static Future<EventBusBridge> start(PeerNetwork network, EventBusBridgeOptions options) {
    if (network == null
        || options == null
        || (options.inbound.isEmpty() && options.outbound.isEmpty())) {
      return Future.failedFuture(new IllegalArgumentException(
          "a bridge needs a network, and options with an inbound or outbound address"));
    }
    EventBusBridgeOptions copy = options.copy();
    return network.call(() -> {
      Map<PeerId, Integer> pollsByPeer = new HashMap<>();
      Lifecycle lifecycle =
          new Lifecycle(Stream.concat(copy.inbound.stream(), copy.outbound.stream())
              .distinct()
              .map(name -> new BridgedAddress(network, copy, name, pollsByPeer))
              .toList());
      return network
          .vertx()
          .deployVerticle(lifecycle)
          .map(id -> new EventBusBridge(network.vertx(), id, lifecycle));
    });
  }

  /** How many sends and publishes may have been lost. A failed request is reported to its caller instead. */
  public long lostCount() {
    return addresses.stream().mapToLong(address -> address.lost.get()).sum();
  }

  /** Closes the bridge. Inbound requests drain. Then outbound messages get 2 s, and the rest are reported. */
  public Future<Void> close() {
    // The undeploy fails if another one has begun.
    return stopped.isComplete() ? stopped : vertx.undeploy(deployment).transform(either -> stopped);
  }

  /** Gives the bridge an event-loop context of its own, whatever its caller runs on. */
  private static final class Lifecycle implements Deployable {
    private final List<BridgedAddress> addresses;
    private final Promise<Void> stopped = Promise.promise();
    private final Map<String, EventBusInterceptor> interceptors = new ConcurrentHashMap<>();

    // Each message of the event bus passes these, so all addresses share them.
    private final Handler<DeliveryContext<Object>> outbound =
        byAddress(EventBusInterceptor::outbound);
    private final Handler<DeliveryContext<Object>> inbound =
        byAddress(EventBusInterceptor::inbound);

    private Lifecycle(List<BridgedAddress> addresses) {
      this.addresses = addresses;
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
      if (!addresses.get(0).options.outbound.isEmpty()) {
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
}
