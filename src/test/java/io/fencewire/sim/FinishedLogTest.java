package io.fencewire.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.TopicPattern;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.StoreMessage;
import io.fencewire.peer.Role;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A log that is finished, copied and handled costs nothing, until something wakes it. */
@Tag("slow")
class FinishedLogTest {
  private static final int LOGS = 200;

  private final PresetScenario scenario = new PresetScenario(true);
  private final PresetHost device = scenario.add(PresetHost.Kind.DEVICE, null);

  @AfterEach
  void noRuleIsBroken() {
    scenario.close();
  }

  /** The second run is the latest, which a reconnect still confirms. */
  private List<Publication> finishLogs() {
    List<Publication> orders = new ArrayList<>(scenario.finishLogs(device, LOGS));
    orders.addAll(scenario.finishLogs(device, 1));
    scenario.run(60);
    return orders;
  }

  private long backlogBytes(PresetHost hub) {
    return scenario
        .call(hub, application -> {
          NodeBus bus = new NodeBus(application.vertx(), hub.toString());
          return bus.askHere(
              bus.addresses().role(Role.GOSSIP),
              new StoreMessage.ListWaits(),
              1_000,
              StoreMessage.WaitList.class);
        })
        .result()
        .rules()
        .stream()
        .mapToLong(rule -> rule.bytes())
        .sum();
  }

  @Test
  void aDeviceThatRestartsNeitherAnnouncesNorConfirmsThem() {
    SimNet.SharedLink up = new SimNet.SharedLink(10_000_000);
    scenario.fleet.net.share(device.address, up, new SimNet.SharedLink(10_000_000));
    scenario.start();
    scenario.finishLogs(device, 1);
    long before = up.bytes();
    scenario.restart(device);
    long young = up.bytes() - before;
    finishLogs();

    before = up.bytes();
    scenario.restart(device);

    // Its catalog names each log once. An announcement would add 56 bytes, and a confirmation about
    // 45.
    assertThat((up.bytes() - before - young) / LOGS).isLessThan(55);
  }

  @Test
  void aSeekMakesThemBacklogAgain() {
    scenario.start();
    finishLogs();
    assertThat(scenario.hubs).allMatch(hub -> backlogBytes(hub) == 0);
    scenario.instance.stop(() -> {});
    scenario.run(5);

    PresetHost first = scenario.hubs.get(0);
    scenario.call(
        first,
        application -> application
            .peers
            .topics(TopicPattern.of(PresetTopic.ORDERS.pattern()))
            .reader(scenario.billing.name)
            .seek(Instant.ofEpochMilli(first.wallMillis()).minusSeconds(3_600)));
    scenario.run(30);

    assertThat(scenario.hubs).allMatch(hub -> backlogBytes(hub) > 100 * LOGS);
  }

  @Test
  void aLateTailIsBacklog() {
    scenario.start();
    scenario.send(device, PresetTopic.ORDERS);
    scenario.run(60);
    scenario.instance.stop(() -> {});
    scenario.run(5);

    scenario.send(device, PresetTopic.ORDERS);
    scenario.run(10);

    assertThat(scenario.hubs).allMatch(hub -> backlogBytes(hub) > 500);
  }

  @Test
  void aNewGroupHasThemAsItsBacklog() {
    scenario.start();
    finishLogs();

    for (PresetHost hub : scenario.hubs) {
      hub.groups.add(PresetTopic.AUDIT);
      scenario.restart(hub);
    }
    scenario.run(10);

    assertThat(scenario.hubs).allMatch(hub -> backlogBytes(hub) > 100 * LOGS);
  }

  @Test
  void restoredHubsGetThemBack() {
    scenario.start();
    scenario.hubs.forEach(PresetHost::backUp);
    List<Publication> orders = finishLogs();

    scenario.hubs.forEach(PresetHost::restore);
    scenario.hubs.forEach(PresetHost::start);

    scenario.expectWithin(
        90,
        "both hubs have all orders",
        () -> scenario.hubs.stream().allMatch(hub -> orders.stream().allMatch(hub.disk::has)));
  }

  @Test
  void aKilledDeviceStillKnowsTheirCopies() {
    scenario.start();
    finishLogs();
    scenario.send(device, PresetTopic.ORDERS);
    scenario.run(20);
    scenario.send(device, PresetTopic.LOGS); // this one is only in the delta
    scenario.run(20);
    scenario.hubs.forEach(hub -> hub.kill(false));

    device.kill(true);
    device.start();
    scenario.run(10);

    assertThat(scenario.call(device, application -> application.peers.flush()).cause())
        .hasMessageContaining("each message was acknowledged earlier");
  }
}
