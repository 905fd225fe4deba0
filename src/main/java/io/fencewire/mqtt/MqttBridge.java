package io.fencewire.mqtt;

import io.fencewire.api.PeerNetwork;
import io.vertx.core.Future;
import io.vertx.core.Vertx;

/**
 * Connects a node to an MQTT 5 broker, in both directions and at least once. It acknowledges the broker's message when the node has
 * fsynced it, and the network's message when the broker has acknowledged it. It needs the dependency {@code io.vertx:vertx-mqtt}.
 *
 * <p>This gateway publishes its sensors' messages, and passes commands on to them:
 *
 * <pre>{@code
 * MqttBridgeOptions options = new MqttBridgeOptions("mqtt://127.0.0.1")
 *     .addInbound("sensors/#", "readings/{name}")
 *     .addOutbound("commands/{name}", "cmd/#");
 * MqttBridge.start(network, options).onFailure(problem -> log("no bridge: " + problem));
 * }</pre>
 */
public final class MqttBridge {
  /** The name of the bridge's cause in the node's health. */
  public static final String HEALTH_CAUSE = "mqtt";

  private final Vertx vertx;
  private final String deployment;
  private final BridgeLeaseVerticle verticle;

  private MqttBridge(Vertx vertx, String deployment, BridgeLeaseVerticle verticle) {
    this.vertx = vertx;
    this.deployment = deployment;
    this.verticle = verticle;
  }

  /**
   * Starts a bridge on a running node. It closes with the verticle that calls this. The start does not wait for the broker: the
   * bridge keeps trying, and the node's health has the cause {@link #HEALTH_CAUSE} while something is wrong.
   *
   * <p>If several JVMs of a clustered node start a bridge with one client id, one runs it. Another takes over when that one ends.
   *
   * @return fails with an {@link IllegalStateException} if the node has no {@code storage.directory}, if another bridge of the node
   *     in this JVM has this client id, or if vertx-mqtt is missing
   */
  public static Future<MqttBridge> start(PeerNetwork network, MqttBridgeOptions options) {
    if (network == null
        || options == null
        || (options.inbound().isEmpty() && options.outbound().isEmpty())) {
      return Future.failedFuture(new IllegalArgumentException(
          "an MQTT bridge needs a network, and options with an inbound or outbound route"));
    }
    try {
      Class.forName("io.vertx.mqtt.MqttClient", false, MqttBridge.class.getClassLoader());
    } catch (ClassNotFoundException missing) {
      return Future.failedFuture(new IllegalStateException(
          "an MQTT bridge needs the dependency io.vertx:vertx-mqtt, and in a module also 'requires io.vertx.mqtt'",
          missing));
    }
    MqttBridgeOptions copy = new MqttBridgeOptions(options);
    Vertx vertx = network.vertx();
    return network.applicationDirectory().compose(directory -> {
      BridgeLeaseVerticle verticle = new BridgeLeaseVerticle(network, copy, directory);
      return vertx.deployVerticle(verticle).map(id -> new MqttBridge(vertx, id, verticle));
    });
  }

  /**
   * How many messages are known to be lost since the start: those that the broker has dropped, that the node could not take, and
   * that an outbound route has skipped. A lost session has no count.
   */
  public long lostCount() {
    return verticle.lostCount();
  }

  /** Closes the bridge. Messages in flight get 2 s. The broker keeps the sessions, and queues messages for the next start. */
  public Future<Void> close() {
    // The undeploy fails if another one has begun.
    return verticle.stopped().isComplete()
        ? verticle.stopped()
        : vertx.undeploy(deployment).transform(either -> verticle.stopped());
  }
}
