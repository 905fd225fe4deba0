package io.fencewire.api;

import io.fencewire.api.bridge.BridgeDeployment;
import io.fencewire.api.bridge.BridgeSettings;
import io.vertx.core.Future;
import io.vertx.core.Vertx;

/**
 * Carries listed addresses of the Vert.x event bus between nodes, on the topics {@code eventbus/ADDRESS}. A
 * {@code publish} reaches all nodes that list the address as inbound; a {@code send} or a {@code request} reaches one.
 * Delivery is at most once, and in the order of each sender.
 *
 * <p>With these bridges, a verticle in the office can call the address {@code stock} in the shop:
 *
 * <pre>{@code
 * EventBusBridge.start(shop.network(), new EventBusBridgeOptions().addInbound("stock")).await();
 * EventBusBridge.start(office.network(), new EventBusBridgeOptions().addOutbound("stock")).await();
 * }</pre>
 */
public final class EventBusBridge {
  private final Vertx vertx;
  private final String deployment;
  private final BridgeDeployment bridge;
  private final Future<Void> stopped;

  private EventBusBridge(Vertx vertx, String deployment, BridgeDeployment bridge) {
    this.vertx = vertx;
    this.deployment = deployment;
    this.bridge = bridge;
    this.stopped = bridge.stopped();
  }

  /**
   * Starts a bridge on the event bus of the node's Vert.x. It closes with the verticle that calls this.
   *
   * @return fails with an {@link IllegalStateException} if another bridge of this event bus lists one of the addresses
   */
  public static Future<EventBusBridge> start(PeerNetwork network, EventBusBridgeOptions options) {
    if (network == null || options == null || options.isEmpty()) {
      return Future.failedFuture(new IllegalArgumentException(
          "a bridge needs a network, and options with an inbound or outbound address"));
    }
    BridgeSettings settings = options.toSettings();
    return network.call(() -> {
      BridgeDeployment bridge =
          new BridgeDeployment(new NetworkAdapter(network), network.subscriptions(), settings);
      return network
          .vertx()
          .deployVerticle(bridge)
          .map(id -> new EventBusBridge(network.vertx(), id, bridge));
    });
  }

  /** How many sends and publishes may have been lost. A failed request is reported to its caller instead. */
  public long lostCount() {
    return bridge.lostCount();
  }

  /** Closes the bridge. Inbound requests drain. Then outbound messages get 2 s, and the rest are reported. */
  public Future<Void> close() {
    // The undeploy fails if another one has begun.
    return stopped.isComplete() ? stopped : vertx.undeploy(deployment).transform(either -> stopped);
  }
}
