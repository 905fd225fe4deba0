package io.fencewire.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An instance reaches the active hub through the other hub, which relays only 1 MiB a second. */
@Tag("slow")
class RelayedInstanceTest {
  private final PresetScenario scenario = new PresetScenario(true);
  private final PresetHost device = scenario.add(PresetHost.Kind.DEVICE, null);
  private final PresetHost active = scenario.hubs.get(1);
  private final PresetHost relay = scenario.hubs.get(0);

  @BeforeEach
  void theInstanceUsesTheHubWithoutTheGroup() {
    relay.groups.clear();
    scenario.start();
    scenario.run(60);
    handleOrders(1, 500);
    assertThat(scenario.hubsOf(scenario.instance)).containsExactly(relay);
  }

  @AfterEach
  void noRuleIsBroken() {
    scenario.close();
  }

  private void handleOrders(int count, int size) {
    handleOrders(count, size, 20);
  }

  private void handleOrders(int count, int size, int seconds) {
    List<Publication> orders = IntStream.range(0, count)
        .mapToObj(number -> scenario.fleet.ledger.create(
            device, PresetTopic.ORDERS, size, false, scenario.world.now()))
        .toList();
    orders.forEach(
        order -> scenario.call(device, application -> application.publish(order, false)));
    scenario.expectWithin(
        seconds,
        "the orders are handled",
        () -> orders.stream().allMatch(scenario.billing::isDoneWith));
  }

  @Test
  void aBusyInstanceConnectsToTheActiveHubAndStaysThere() {
    handleOrders(40, 5_000);
    scenario.run(2);
    assertThat(scenario.hubsOf(scenario.instance)).contains(active);
    int dials = dials();

    for (int round = 0; round < 20; round++) {
      handleOrders(10, 5_000);
      scenario.run(15);
    }

    assertThat(scenario.hubsOf(scenario.instance)).containsExactly(relay, active);
    assertThat(dials()).isEqualTo(dials);
  }

  @Test
  void anInstanceWithLittleWorkDialsNoSecondHub() {
    int dials = dials();

    handleOrders(10, 500);
    scenario.run(120);

    assertThat(dials()).isEqualTo(dials);
  }

  @Test
  void aBusyInstanceDialsAgainAfterADialHasFailed() {
    scenario.cut(scenario.instance, active, true);
    handleOrders(40, 5_000);
    scenario.run(30);
    scenario.cut(scenario.instance, active, false);

    keepBusy();

    assertThat(scenario.hubsOf(scenario.instance)).contains(active);
  }

  private int dials() {
    return scenario.fleet.net.dials(scenario.instance.address, active.address);
  }

  @Test
  void aBusyInstanceDialsAgainAfterItsDirectConnectionHasBroken() {
    handleOrders(40, 5_000);
    scenario.run(2);
    scenario.cut(scenario.instance, active, true);
    handleOrders(10, 20_000, 40); // with some seeds the first orders after the cut take 30 s
    keepBusy();
    assertThat(scenario.hubsOf(scenario.instance)).containsExactly(relay);
    scenario.cut(scenario.instance, active, false);

    keepBusy();

    assertThat(scenario.hubsOf(scenario.instance)).contains(active);
  }

  /** For two minutes. */
  private void keepBusy() {
    for (int round = 0; round < 12; round++) {
      handleOrders(10, 20_000);
      scenario.run(10);
    }
  }
}
