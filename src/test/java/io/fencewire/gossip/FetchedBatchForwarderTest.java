package io.fencewire.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.gossip.GossipWorld.Node;
import io.fencewire.gossip.GossipWorld.Reader;
import io.fencewire.gossip.GossipWorld.Wire;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.TopicFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** A device without a directory, behind a gateway that has to pull what gossip does not bring. */
class FetchedBatchForwarderTest {
  private static final int MIB = 1 << 20;

  private final GossipWorld world = new GossipWorld(3);
  private final Node hub = world.node(MIB).storing(64 * MIB);
  private final Node gateway = world.node(MIB).gateway().storing(64 * MIB);
  private final Node device = world.node(MIB).edge();

  @Test
  void aSubscriberGetsWhatItsGatewayHasPulled() {
    world.listConnections();
    world.connect(gateway, hub);
    Wire lan = Objects.requireNonNull(world.connect(device, gateway));
    world.run(1_000);
    gateway.receives(lan, TopicFilter.STANDBY); // as each device with failover does at first
    Reader prices = device.subscribe("prices");
    world.run(5_000);
    hub.publish("prices", "pushed");
    world.run(5_000);

    world.misers.add(hub);
    hub.publish("prices", "pulled");
    world.run(60_000);
    assertThat(prices.texts).containsExactly("pushed", "pulled");

    world.misers.clear();
    hub.publish("prices", "pushed again");
    world.run(1_000);
    assertThat(prices.texts).containsExactly("pushed", "pulled", "pushed again");
    assertThat(gateway.batches).as("none goes back to the hub").isEqualTo(3);
  }

  /** Nothing would tell the device of an evicted last batch. */
  @Test
  void pulledBatchesDontEvictTheLastOneBeforeADeviceReturns() {
    Node small = world.node(MIB / 16).gateway();
    world.listConnections();
    world.misers.add(hub);
    Wire uplink = Objects.requireNonNull(world.connect(small, hub));
    Wire lan = Objects.requireNonNull(world.connect(device, small));
    Reader prices = device.subscribe("prices");
    List<Batch> batches = new ArrayList<>();
    hub.subscribe("prices").ear = batches::add;
    world.run(5_000);
    lan.cut();
    for (int i = 0; i < 40; i++) {
      hub.publish("prices", i + " earlier".repeat(500));
      world.run(10);
    }
    hub.publish("prices", "last");
    world.run(100);

    small.receives(uplink, batches.remove(40));
    world.run(10);
    batches.forEach(
        batch -> small.turn(() -> small.gossip.forwarder().forward(batch, 0, world.now())));
    world.connect(device, small);
    world.run(120_000);

    assertThat(prices.texts).endsWith("last");
  }
}
