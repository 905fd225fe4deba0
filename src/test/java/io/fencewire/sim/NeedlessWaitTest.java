package io.fencewire.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.NotReplicatedException;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.TopicPattern;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Neither a group nor a flush waits for a node that can't help it. */
@Tag("slow")
class NeedlessWaitTest {
  private final PresetScenario scenario = new PresetScenario(true);
  private final PresetHost first = scenario.hubs.get(0);
  private final PresetHost second = scenario.hubs.get(1);
  private final PresetHost device = scenario.add(PresetHost.Kind.DEVICE, null);

  @AfterEach
  void noRuleIsBroken() {
    scenario.close();
  }

  private Publication publish(PresetHost author, PresetTopic topic, int size) {
    Publication item =
        scenario.fleet.ledger.create(author, topic, size, false, scenario.world.now());
    scenario.call(author, application -> application.publish(item, false));
    scenario.run(1);
    return item;
  }

  /** Afterwards no node has the first orders. */
  private void publishMoreThanAllStoresKeep() {
    for (int count = 0; count < 60; count++) {
      publish(device, PresetTopic.ORDERS, 100_000);
    }
    scenario.run(10);
  }

  private void expectOrderWithin(long seconds) {
    Publication order = scenario.send(device, PresetTopic.ORDERS);
    scenario.expectWithin(
        seconds,
        "a new order is handled",
        () -> scenario.fleet.ledger.accepted.contains(order) && scenario.billing.isDoneWith(order));
  }

  private Future<?> flush(PresetHost author) {
    return scenario.call(
        author, application -> application.peers.flushAndCount(new PublishOptions()));
  }

  private void seekToStart(PresetHost hub) {
    assertThat(scenario
            .call(
                hub,
                application -> application
                    .peers
                    .topics(TopicPattern.of(PresetTopic.ORDERS.pattern()))
                    .reader(scenario.billing.name)
                    .seek(Instant.ofEpochMilli(hub.wallMillis()).minusSeconds(3_600)))
            .cause())
        .isNull();
  }

  @Test
  void aGroupWaitsForNoHubThatAnswersWithoutIt() {
    second.groups.clear();
    scenario.start();
    publishMoreThanAllStoresKeep();

    first.wipe();
    first.start();

    expectOrderWithin(60);
  }

  @Test
  void aGapWaitsForNoOtherDeviceThatHasLostItsLink() {
    scenario.start();
    publishMoreThanAllStoresKeep();
    // Whichever hub is active then has a connection to the office.
    scenario.hubs.forEach(hub -> scenario.call(
        scenario.office,
        application -> application.peers.connect(SimNet.address(hub.address).toString())));
    scenario.run(5);

    scenario.office.kill(true);
    seekToStart(first);

    expectOrderWithin(30);
  }

  @Test
  void aFlushEndsWhileAHubWithAHangingDiskKeepsConfirmingOldFiles() {
    scenario.start();
    publish(scenario.office, PresetTopic.FIRMWARE, 20_000);
    assertThat(flush(scenario.office).result()).isEqualTo(2);

    second.hangDisk(true);
    publish(scenario.office, PresetTopic.FIRMWARE, 20_000);
    scenario.run(60);

    assertThat(flush(scenario.office).result()).isEqualTo(1);
  }

  @Test
  void aFlushReportsAFileWhoseMessageHasReturnedToARestoredAuthorWithoutItsContent() {
    SimLan site = new SimLan(scenario.fleet.net);
    scenario.add(PresetHost.Kind.GATEWAY, site);
    PresetHost author = scenario.add(PresetHost.Kind.DEVICE, site);
    scenario.start();
    publish(author, PresetTopic.VIDEOS, 1_000);
    author.backUp();
    scenario.fleet.net.shape(author.address, new SimNet.Uplink(100_000, 10 * ReplicaNetwork.MILLI));
    publish(author, PresetTopic.VIDEOS, 600_000);
    scenario.run(3);

    author.restore();
    author.start();
    scenario.run(30);

    assertThat(flush(author).cause())
        .isInstanceOfSatisfying(
            NotReplicatedException.class,
            failure -> assertThat(failure.abandoned()).isOne());
  }

  @Test
  void unhandledFilesOfSomeDevicesLeaveAGroupRoomForThoseOfAnother() {
    List<PresetHost> busy = Stream.generate(() -> scenario.add(PresetHost.Kind.DEVICE, null))
        .limit(3)
        .toList();
    scenario.hubs.forEach(hub -> hub.groups.add(PresetTopic.ARCHIVE));
    scenario.start();
    for (int count = 0; count < 45; count++) {
      busy.forEach(author -> publish(author, PresetTopic.SCANS, 10_000));
    }
    assertThat(flush(busy.get(0)).cause()).isInstanceOf(NotReplicatedException.class);

    Publication scan = publish(device, PresetTopic.SCANS, 10_000);

    scenario.expectWithin(
        20, "both hubs have the file", () -> first.disk.has(scan) && second.disk.has(scan));
  }
}
