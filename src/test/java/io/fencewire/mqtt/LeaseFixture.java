package io.fencewire.mqtt;

import io.vertx.core.Future;
import io.vertx.core.Vertx;

/** The MQTT bridge's lease in one JVM of a clustered node, for the simulator. */
public final class LeaseFixture {
  private final BridgeLease lease;

  public LeaseFixture(Vertx vertx) {
    lease = new BridgeLease(vertx, "gateway", new MqttBridgeOptions("mqtt://broker.example.org"));
  }

  /** Its result is whether this JVM may run the bridge. */
  public Future<Boolean> claim() {
    return lease.claimFor("broker").map(holder -> holder == BridgeLease.Holder.THIS_JVM);
  }

  public Future<?> release() {
    return lease.release();
  }
}
