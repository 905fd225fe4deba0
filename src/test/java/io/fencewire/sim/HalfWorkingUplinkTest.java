package io.fencewire.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Work goes on while a hub, a gateway or the link between the hubs only half works. */
@Tag("slow")
class HalfWorkingUplinkTest {

  private final List<PresetHost> devices = new ArrayList<>();

  @SuppressWarnings("NullAway.Init") // each test begins with start()
  private PresetScenario scenario;

  @AfterEach
  void noRuleIsBroken() {
    scenario.close();
  }

  /** Starts four devices, of which the last is behind a gateway. */
  private void start(boolean isPrivate) {
    scenario = new PresetScenario(isPrivate);
    SimLan site = new SimLan(scenario.fleet.net);
    scenario.add(PresetHost.Kind.GATEWAY, site);
    Stream.of(null, null, null, site)
        .forEach(lan -> devices.add(scenario.add(PresetHost.Kind.DEVICE, lan)));
    scenario.start();
    expectWorkWithin(5);
  }

  /** Each device publishes an order and the office a command, and all of them are handled. */
  private void expectWorkWithin(long seconds) {
    List<Publication> orders = devices.stream()
        .map(device -> scenario.send(device, PresetTopic.ORDERS))
        .toList();
    Publication command = scenario.send(scenario.office, PresetTopic.COMMANDS);
    scenario.expectWithin(
        seconds,
        "all orders and commands are handled",
        () -> Stream.concat(orders.stream(), Stream.of(command))
                .allMatch(scenario.fleet.ledger.accepted::contains)
            && orders.stream().allMatch(scenario.billing::isDoneWith)
            && devices.stream()
                .allMatch(device ->
                    scenario.fleet.ledger.of(device, PresetTopic.COMMANDS).isDoneWith(command)));
  }

  private PresetHost gateway() {
    return scenario.fleet.all(PresetHost.Kind.GATEWAY).get(0);
  }

  private long dials() {
    return devices.stream()
        .mapToLong(device -> scenario.hubs.stream()
            .mapToLong(hub -> scenario.fleet.net.dials(device.address, hub.address))
            .sum())
        .sum();
  }

  @ParameterizedTest(name = "private network: {0}, hub {1}, full disk: {2}")
  @CsvSource({
    "true, 0, false",
    "true, 1, false",
    "false, 0, false",
    "false, 1, false",
    "true, 0, true",
    "true, 1, true"
  })
  void theGroupAndTheDevicesLeaveAHubThatCannotWrite(
      boolean isPrivate, int number, boolean isFull) {
    start(isPrivate);
    PresetHost broken = scenario.hubs.get(number);

    broken.hangDisk(!isFull);
    broken.fillDisk(isFull);
    expectWorkWithin(20);

    scenario.run(40);
    assertThat(devices.subList(0, 3))
        .allSatisfy(device ->
            assertThat(scenario.hubsOf(device)).containsExactly(scenario.hubs.get(1 - number)));
    expectWorkWithin(5);
  }

  @Test
  void nothingFlapsWhileNoHubCanWrite() {
    start(true);
    scenario.hubs.forEach(hub -> hub.fillDisk(true));
    devices.forEach(device -> scenario.send(device, PresetTopic.ORDERS));
    scenario.run(60);

    long before = dials();
    scenario.run(120);
    assertThat(dials()).isEqualTo(before);

    scenario.hubs.forEach(hub -> hub.fillDisk(false));
    expectWorkWithin(20);
    scenario.run(30);
    assertThat(devices.subList(0, 3))
        .allSatisfy(device -> assertThat(scenario.hubsOf(device)).hasSize(1));
  }

  @ParameterizedTest(name = "private network: {0}")
  @ValueSource(booleans = {true, false})
  void theNodesUseBothHubsWhileThoseHaveNoLink(boolean isPrivate) {
    start(isPrivate);

    scenario.cut(scenario.hubs.get(0), scenario.hubs.get(1), true);
    expectWorkWithin(30);
    scenario.run(120);
    expectWorkWithin(5);
    assertThat(devices.subList(0, 3))
        .allSatisfy(device -> assertThat(scenario.hubsOf(device)).hasSize(2));

    scenario.cut(scenario.hubs.get(0), scenario.hubs.get(1), false);
    scenario.run(120);
    assertThat(devices.subList(0, 3))
        .allSatisfy(device -> assertThat(scenario.hubsOf(device)).hasSize(1));
    expectWorkWithin(5);
  }

  @Test
  void aDeviceLeavesAGatewayWhoseDiskHangsAndReturnsToIt() {
    start(true);
    PresetHost device = devices.get(3);

    gateway().hangDisk(true);
    expectWorkWithin(20);
    scenario.expectWithin(
        30, "the device uses a hub", () -> scenario.hubsOf(device).size() == 1);

    gateway().hangDisk(false);
    scenario.expectWithin(
        60, "the device has left the hub", () -> scenario.hubsOf(device).isEmpty());
    expectWorkWithin(5);
  }

  @ParameterizedTest(name = "hub {0}")
  @ValueSource(ints = {0, 1})
  void requestsFromBehindAGatewayAreAnsweredSoonAfterAHubHasLostPower(int number) {
    start(true);
    PresetHost device = devices.get(3);
    assertThat(isAnswered(device)).isTrue();

    scenario.hubs.get(number).kill(true);
    long begunAt = scenario.world.now();
    while (!isAnswered(device) && scenario.world.now() - begunAt < 60 * ReplicaNetwork.SECOND) {
      scenario.run(1);
    }

    assertThat((scenario.world.now() - begunAt) / ReplicaNetwork.SECOND).isLessThanOrEqualTo(15);
  }

  private boolean isAnswered(PresetHost device) {
    return scenario
        .call(
            device,
            application -> application.peers.request(
                scenario.office.id(),
                PresetOwner.OFFICE_TOPIC,
                Buffer.buffer("stock"),
                Duration.ofSeconds(2)))
        .succeeded();
  }

  @ParameterizedTest(name = "hub {0}")
  @ValueSource(ints = {0, 1})
  void theInstanceLeavesAHubWhoseDiskHangsAlthoughTheHubsHaveNoLink(int number) {
    start(true);
    scenario.cut(scenario.hubs.get(0), scenario.hubs.get(1), true);
    scenario.hubs.get(number).hangDisk(true);

    expectWorkWithin(35);
  }

  @ParameterizedTest(name = "hub {0}")
  @ValueSource(ints = {0, 1})
  void aDeviceStaysWithAHubThatLacksRoomOnlyForItsFiles(int small) {
    scenario = new PresetScenario(true);
    PresetHost device = scenario.add(PresetHost.Kind.DEVICE, null);
    scenario.hubs.forEach(hub -> hub.groups.add(PresetTopic.ARCHIVE));
    scenario.layout.configureAll();
    scenario.hubs.get(small).configuration.set("files.maxBytes", "1MiB");
    scenario.hubs.get(1 - small).configuration.set("files.maxBytes", "64MiB");
    scenario.fleet.hosts.forEach(PresetHost::start);
    scenario.run(60);
    List<PresetHost> before = scenario.hubsOf(device);

    for (int round = 0; round < 30; round++) {
      Publication scan = scenario.fleet.ledger.create(
          device, PresetTopic.SCANS, 50_000, false, scenario.world.now());
      scenario.call(device, application -> application.publish(scan, false));
      scenario.send(device, PresetTopic.ORDERS);
      scenario.run(3);
    }
    scenario.send(device, PresetTopic.ORDERS);

    assertThat(scenario.hubsOf(device)).containsAll(before);
  }
}
