package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.NodeBus;
import io.fencewire.monitor.DegradationProbe;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A device hears the beacons of one gateway, which may be at another site. */
@Tag("slow")
class DistantGatewayTest {
  private final PresetScenario scenario = new PresetScenario(true);
  private final SimLan lan = new SimLan(scenario.fleet.net);
  private final PresetHost gateway = scenario.add(PresetHost.Kind.GATEWAY, lan);
  private final PresetHost device = scenario.add(PresetHost.Kind.DEVICE, lan);

  @AfterEach
  void noRuleIsBroken() {
    scenario.close();
  }

  private void setLinkToGateway(long bytesPerSecond) {
    scenario.fleet.net.narrow(
        device.address, gateway.address, new SimNet.SharedLink(bytesPerSecond));
    scenario.fleet.net.narrow(
        gateway.address, device.address, new SimNet.SharedLink(bytesPerSecond));
  }

  private long hubDials() {
    return scenario.hubs.stream()
        .mapToLong(hub -> scenario.fleet.net.dials(device.address, hub.address))
        .sum();
  }

  private Map<String, String> health() {
    return scenario
        .call(
            device,
            application ->
                DegradationProbe.causes(new NodeBus(application.vertx(), device.toString())))
        .result();
  }

  private void expectOrderWithin(long seconds, int size) {
    Publication order =
        scenario.fleet.ledger.create(device, PresetTopic.ORDERS, size, false, scenario.world.now());
    scenario.call(device, application -> application.publish(order, false));
    scenario.expectWithin(
        seconds, "the order is handled", () -> scenario.billing.isDoneWith(order));
  }

  @Test
  void aDeviceUsesAHubThatIsNearerThanTheGateway() {
    setLinkToGateway(20_000);
    scenario.start();

    assertThat(scenario.hubsOf(device)).isNotEmpty();
    scenario.expectWithin(
        90, "it has left a second hub", () -> scenario.hubsOf(device).size() == 1);
    assertThat(health()).isEmpty();
    expectOrderWithin(2, 100_000);
  }

  @Test
  void itUsesThatGatewayWhileItReachesNoHub() {
    setLinkToGateway(20_000);
    scenario.start();

    scenario.hubs.forEach(hub -> scenario.cut(device, hub, true));
    expectOrderWithin(30, 500);

    scenario.hubs.forEach(hub -> scenario.cut(device, hub, false));
    scenario.run(60);
    expectOrderWithin(2, 100_000);
  }

  @Test
  void itReturnsToAGatewayThatWasOnlyBusy() {
    setLinkToGateway(20_000);
    scenario.start();

    setLinkToGateway(100_000_000);

    scenario.expectWithin(
        60, "the device has left the hub", () -> scenario.hubsOf(device).isEmpty());
  }

  @Test
  void onASlowLanItKeepsTheGateway() {
    scenario.fleet.net.shape(device.address, new SimNet.Uplink(50_000, 10 * MILLI));
    scenario.start();
    scenario.run(30);
    long dials = hubDials();

    scenario.run(300);

    assertThat(scenario.hubsOf(device)).isEmpty();
    assertThat(hubDials()).isEqualTo(dials);
    assertThat(health()).isEmpty();
  }
}
