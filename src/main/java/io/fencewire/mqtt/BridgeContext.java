package io.fencewire.mqtt;

import io.fencewire.api.Envelope;
import io.fencewire.api.Membership;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.Topic;
import io.fencewire.peer.MemberStatus;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.function.LongSupplier;

/**
 * What the parts of one MQTT bridge share.
 *
 * @param millis a monotonic clock
 */
record BridgeContext(
    PeerNetwork network,
    MqttBridgeOptions options,
    LongSupplier millis,
    LossReporter losses,
    BridgeStateFile state) {
  Vertx vertx() {
    return network.vertx();
  }

  /** Whether the node knows its name and its rights. Before that, it would take a message on a forbidden topic, and revoke it later. */
  boolean mayUse(MqttRoute route) {
    Membership membership = network.membership();
    return !membership.status().equals(MemberStatus.UNKNOWN)
        || !(membership.isPrivate() || route.needsName());
  }

  /** A route's topic. It throws unless the node {@link #mayUse} it. */
  Topic<Envelope<Buffer>> topicOf(MqttRoute route) {
    if (!mayUse(route)) {
      throw new IllegalStateException("no member has admitted this node yet");
    }
    return network.topic(route.topicOf(network.membership().status().name())).withHeaders();
  }
}
