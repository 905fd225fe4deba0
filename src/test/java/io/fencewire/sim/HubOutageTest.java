package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.Latest;
import io.fencewire.api.PublishOptions;
import io.fencewire.storage.journal.JournalOptions;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When a device's table is complete, if its hub is busy, away, or lacks the values. */
@Tag("slow")
class HubOutageTest {
  private final LockerFleet fleet = new LockerFleet(1, 2);

  @AfterEach
  void noRuleIsBroken() {
    assertThat(fleet.world.violation()).isNull();
  }

  private ReplicaHost hubWithCodes() {
    ReplicaHost hub = fleet.start(false, fleet.folder);
    fleet.publish(hub, 3);
    return hub;
  }

  @Test
  void aNewDeviceWaitsForABusyHub() {
    ReplicaHost hub = hubWithCodes();
    hub.freeze(30 * SECOND);
    Future<Integer> size = fleet.openTable(fleet.start(true, fleet.folder, hub));
    fleet.run(170);
    assertThat(size.result()).isEqualTo(3);
  }

  @Test
  void aSlowDeviceWaitsForItsFirstDial() {
    ReplicaHost hub = hubWithCodes();
    hub.freeze(30 * SECOND);
    ReplicaHost device = fleet.start(true, fleet.folder, hub);
    Future<Integer> size = fleet.openTable(device);
    device.freeze(20 * SECOND);
    fleet.run(170);
    assertThat(size.result()).isEqualTo(3);
  }

  /** So do dials to a hub with a full accept queue, through a slow proxy, or from a busy JVM. */
  @Test
  void aNewDeviceWaitsWhileItsDialsTimeOut() {
    ReplicaHost hub = hubWithCodes();
    fleet.network.net.cut(0, 1, true);
    ReplicaHost device = fleet.start(true, fleet.folder, hub);
    Future<Integer> size = fleet.openTable(device);
    List<String> replay = new ArrayList<>();
    var _ = fleet.call(
        device,
        peers -> peers
            .replay(LockerFleet.CODES)
            .caughtUpHandler(all -> replay.add("caught up"))
            .handler(code -> replay.add("code")));
    fleet.run(20);
    fleet.network.net.cut(0, 1, false);
    fleet.run(20);
    assertThat(size.result()).isEqualTo(3);
    assertThat(replay).containsExactly("code", "code", "code", "caught up");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 600, 900})
  void aNewDeviceThatLosesItsFirstHubWaitsForTheOther(int connectedMillis) {
    ReplicaHost busy = hubWithCodes();
    ReplicaHost first = fleet.start(false, fleet.folder, busy);
    fleet.run(5);
    busy.freeze(60 * SECOND);
    fleet.network.net.shape(first.address, new SimNet.Uplink(1_000_000, SECOND / 3));
    ReplicaHost device = fleet.start(true, fleet.folder, busy, first);
    Future<Integer> size = fleet.openTable(device);
    while (!device.isConnectedTo(first.node) && fleet.world.now() < 60 * SECOND) {
      fleet.world.runUntil(fleet.world.now() + SECOND / 100);
    }

    fleet.world.runUntil(fleet.world.now() + connectedMillis * SECOND / 1_000);
    first.crash(false);
    fleet.run(120);
    assertThat(size.result()).isEqualTo(3);
  }

  @Test
  void thatWaitIsBounded() {
    ReplicaHost hub = hubWithCodes();
    hub.freeze(600 * SECOND);
    Future<Integer> size = fleet.openTable(fleet.start(true, fleet.folder, hub));
    fleet.run(180);
    assertThat(size.result()).isZero();
  }

  @Test
  void anOfflineDeviceGoesOn() {
    ReplicaHost hub = hubWithCodes();
    hub.crash(false);
    Future<Integer> size = fleet.openTable(fleet.start(true, fleet.folder, hub));
    fleet.run(15);
    assertThat(size.result()).isZero();
  }

  @Test
  void aDeviceWithValuesGoesOn() {
    ReplicaHost hub = hubWithCodes();
    ReplicaHost locker = fleet.start(true, fleet.folder, hub);
    var _ = fleet.openTable(locker);
    fleet.run(10);
    hub.freeze(60 * SECOND);
    locker.crash(false);
    locker.start();
    fleet.run(1);
    Future<Integer> size = fleet.openTable(locker);
    fleet.run(15);
    assertThat(size.result()).isEqualTo(3);
  }

  @ParameterizedTest
  @CsvSource({"true, 1", "false, 1", "true, 66", "false, 66"})
  void aTableIsFoundBehindAnotherHub(boolean isEdge, int runs) {
    JournalOptions expiring = FleetSchedule.expiring(fleet.folder);
    ReplicaHost first = fleet.start(false, expiring);
    ReplicaHost second = fleet.start(false, expiring, first);
    ReplicaHost backend = fleet.start(true, expiring, first);
    var _ = fleet.openTable(backend);
    ReplicaHost author = fleet.start(true, JournalOptions.NONE, first);
    for (int run = 0; run < runs; run++) {
      author.start();
      fleet.run(3);
      fleet.publish(author, 1);
      author.crash(false);
    }
    fleet.run(90);
    for (ReplicaHost host : List.of(first, second)) {
      host.crash(false);
      host.start();
      fleet.run(20);
    }
    Future<Integer> size = fleet.openTable(fleet.start(isEdge, fleet.folder, second));
    fleet.run(20);
    assertThat(size.result()).isEqualTo(runs);
  }

  @Test
  void aTableIsFoundAtAnEdgeNodeWithoutAFolder() {
    ReplicaHost hub = fleet.start(false, FleetSchedule.expiring(fleet.folder));
    ReplicaHost backend = fleet.start(true, JournalOptions.NONE, hub);
    var _ = fleet.openTable(backend);
    fleet.run(10);
    fleet.publish(backend, 40);
    fleet.run(95);
    Future<Integer> size = fleet.openTable(fleet.start(true, fleet.folder, hub));
    fleet.run(20);
    assertThat(size.result()).isEqualTo(40);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anOpenTableGetsWhatItsHubHasEvictedDuringAnOutage(boolean isBackendAway) {
    ReplicaHost hub = fleet.start(false, FleetSchedule.expiring(fleet.folder));
    ReplicaHost backend = fleet.start(true, FleetSchedule.expiring(fleet.folder), hub);
    ReplicaHost locker = fleet.start(true, fleet.folder, hub);
    var _ = fleet.openTable(backend);
    Latest<Buffer> table = fleet.call(locker, LockerFleet::table);
    fleet.publish(backend, 3);
    fleet.network.net.cut(hub.address, locker.address, true);
    fleet.run(100);
    fleet.publish(backend, 40);
    fleet.network.net.cut(hub.address, backend.address, isBackendAway);
    fleet.run(90);
    fleet.network.net.cut(hub.address, locker.address, false);
    fleet.run(30);
    fleet.network.net.cut(hub.address, backend.address, false);
    fleet.run(isBackendAway ? 60 : 0);
    assertThat(table.size()).isEqualTo(43);
  }

  @Test
  void aHubThatStaysCutOffIsLateOnlyOnce() {
    ReplicaHost first = fleet.start(false, fleet.folder);
    List<ReplicaHost> hubs = List.of(first, fleet.start(false, fleet.folder, first));
    List<Latest<Buffer>> tables =
        hubs.stream().map(hub -> fleet.call(hub, LockerFleet::table)).toList();
    ReplicaHost locker = fleet.start(true, fleet.folder, first, hubs.get(1));
    for (int sent = 1; sent <= 40; sent++) {
      fleet.network.net.cut(0, 1, sent > 3);
      Buffer code =
          fleet.network.ledger.newBody(locker.node.identity().peerId(), LockerFleet.CODES);
      var _ = fleet.call(
          locker,
          peers -> peers.publish(LockerFleet.CODES, code, new PublishOptions().setCopies(1)));
      fleet.run(9);
      if (sent > 10) {
        assertThat(tables).extracting(Latest::size).containsOnly(sent);
      }
    }
  }
}
