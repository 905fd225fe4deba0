package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A busy device on a slow LAN has used the hubs while its gateway was down. */
@Tag("slow")
class GatewayReturnTest {
  private static final int ORDER_BYTES = 16_384;
  private static final int ORDERS_PER_SECOND = 5;
  private static final long LAN_BYTES_PER_SECOND = 500_000;

  private final PresetScenario scenario = new PresetScenario(true, PresetFleet.ADDRESSES, 2);
  private final SimLan lan = new SimLan(scenario.fleet.net);
  private final PresetHost gateway = scenario.add(PresetHost.Kind.GATEWAY, lan);
  private final PresetHost device = scenario.add(PresetHost.Kind.DEVICE, lan);
  private final List<Publication> unhandled = new ArrayList<>();

  @AfterEach
  void noRuleIsBroken() {
    scenario.close();
  }

  @BeforeEach
  void startOnASlowLan() {
    scenario.fleet.net.share(
        device.address,
        new SimNet.SharedLink(LAN_BYTES_PER_SECOND),
        new SimNet.SharedLink(LAN_BYTES_PER_SECOND));
    scenario.start(
        host -> host.configuration.set("storage.maxBytes", "15MiB").set("cache.maxBytes", "2MiB"));
  }

  @Test
  void newOrdersDoNotWaitBehindWhatTheGatewayFetches() {
    gateway.kill(false);
    publishFor(35);

    gateway.start();
    long longestWait = publishFor(25);

    assertThat(scenario.hubsOf(device)).as("the hubs that it still uses").isEmpty();
    assertThat(longestWait).isLessThan(4 * SECOND);
  }

  @Test
  void theSiteGetsWhatOnlyTheHubsHaveIfTheUplinkFails() {
    List<Long> received = new ArrayList<>();
    gateway.onApplication(application -> application
        .peers
        .subscribe(PresetTopic.ORDERS.of(device.member))
        .handler(message -> received.add(message.number())));
    scenario.run(5);
    publishFor(5);
    gateway.freeze(16 * SECOND);
    publishFor(15);
    assertThat(scenario.hubsOf(device)).as("the hubs that it uses instead").isNotEmpty();

    for (PresetHost hub : scenario.hubs) {
      scenario.cut(gateway, hub, true);
      scenario.cut(device, hub, true);
    }
    publishFor(40);
    scenario.run(2);

    assertThat(received)
        .isEqualTo(LongStream.rangeClosed(1, 60 * ORDERS_PER_SECOND).boxed().toList());
  }

  /** Returns for how long an order has waited for the group at most. */
  private long publishFor(int seconds) {
    World world = scenario.world;
    long longestWait = 0;
    for (int left = seconds * ORDERS_PER_SECOND; left > 0; left--) {
      Publication order =
          scenario.fleet.ledger.create(device, PresetTopic.ORDERS, ORDER_BYTES, false, world.now());
      device.onApplication(application -> application.publish(order, false));
      unhandled.add(order);
      world.runUntil(world.now() + SECOND / ORDERS_PER_SECOND);
      longestWait = Math.max(longestWait, world.now() - unhandled.get(0).begunAt);
      unhandled.removeIf(
          one -> one.acceptedAt() != Long.MAX_VALUE && scenario.billing.isDoneWith(one));
    }
    return longestWait;
  }
}
