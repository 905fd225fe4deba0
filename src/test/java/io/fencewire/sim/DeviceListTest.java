package io.fencewire.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.DeviceQuery;
import io.fencewire.api.DeviceStatus;
import io.fencewire.api.NodePresence;
import io.fencewire.api.PermissionDeniedException;
import io.fencewire.api.Presence;
import io.fencewire.api.RetentionFullException;
import io.fencewire.peer.DeviceState;
import io.fencewire.peer.PeerEvent;
import io.fencewire.storage.file.StorageDirectory;
import io.vertx.core.Future;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The device list of two hubs with presets. */
@Tag("slow")
class DeviceListTest {
  @AutoClose
  private final PresetScenario net = new PresetScenario(true);

  private final PresetHost first = net.hubs.get(0);
  private final PresetHost second = net.hubs.get(1);
  private final SimLan lan = new SimLan(net.fleet.net);

  private List<DeviceStatus> rows(PresetHost hub, PresetHost device) {
    return net.call(
            hub,
            application -> application.peers.devices(new DeviceQuery().setDevice(device.member)))
        .result()
        .devices();
  }

  private DeviceStatus row(PresetHost hub, PresetHost device) {
    return rows(hub, device).get(0);
  }

  private void expect(long seconds, PresetHost hub, PresetHost device, DeviceState state) {
    net.expectWithin(
        seconds,
        device + " is " + state + " at " + hub,
        () -> rows(hub, device).stream().anyMatch(row -> row.state() == state));
  }

  private PresetOwner owner() {
    return Objects.requireNonNull(net.fleet.owner);
  }

  @Test
  void aWorkingDeviceHasItsNameRouteReportAndLastMessageAtEachHub() {
    PresetHost device = net.add(PresetHost.Kind.DEVICE, null);
    net.start();
    net.send(device, PresetTopic.ORDERS);
    net.run(20);
    for (PresetHost hub : net.hubs) {
      DeviceStatus row = row(hub, device);
      assertThat(row.identity()).contains(device.id());
      assertThat(row.role()).isEqualTo("device");
      assertThat(row.state()).isEqualTo(DeviceState.ONLINE);
      assertThat(row.hub().orElseThrow()).isIn(first.id(), second.id());
      assertThat(row.version()).contains("development");
      assertThat(row.outboxPercent()).contains(0);
      assertThat(row.sinceLastMessage().orElseThrow().toSeconds()).isBetween(19L, 22L);
      assertThat(net.call(hub, application -> application.peers.devices(new DeviceQuery()))
              .result()
              .devices())
          .extracting(DeviceStatus::name)
          .containsExactlyInAnyOrder("office", "instance", device.member);
    }
  }

  @Test
  void aHubThatFetchesOldMessagesDoesNotTakeThemForASignOfTheirAuthor() {
    PresetHost device = net.add(PresetHost.Kind.DEVICE, null);
    PresetHost busy = net.add(PresetHost.Kind.DEVICE, null);
    net.start();
    net.send(device, PresetTopic.ORDERS);
    net.run(5);
    device.kill(true);
    // Later orders push it out of the caches, so it can only come from a store.
    for (int i = 0; i < 60; i++) {
      Publication order =
          net.fleet.ledger.create(busy, PresetTopic.ORDERS, 20_000, false, net.world.now());
      busy.onApplication(application -> application.publish(order, false));
      net.run(2);
    }
    first.wipe();
    first.start();
    net.run(60);

    assertThat(row(first, device).sinceLastMessage().orElseThrow())
        .isGreaterThan(Duration.ofMinutes(3));
  }

  @Test
  void aDeadDeviceKeepsItsRowAfterBothHubsRestartAndAfterEachIsReplaced() {
    PresetHost device = net.add(PresetHost.Kind.DEVICE, null);
    net.start();
    long diedAt = net.world.now();
    device.kill(true);
    expect(90, first, device, DeviceState.SILENT);
    net.run(15);
    net.hubs.forEach(hub -> hub.kill(true));
    net.run(300);
    net.hubs.forEach(PresetHost::start);
    net.run(10);
    List<PresetHost> hubs = new ArrayList<>(net.hubs);
    for (int turn = 0; turn < 2; turn++) {
      hubs.forEach(hub -> assertThat(row(hub, device).state()).isEqualTo(DeviceState.SILENT));
      PresetHost old = hubs.remove(0);
      old.kill(true);
      old.retire();
      Future<?> invited = owner().invite("new" + turn, PresetHost.Kind.HUB);
      net.expectWithin(120, "the owner invites a hub", invited::isComplete);
      hubs.add(net.layout.replace(old, "new" + turn));
      hubs.get(1).start();
      net.run(60);
    }
    for (PresetHost hub : hubs) {
      DeviceStatus row = row(hub, device);
      assertThat(row.state()).isEqualTo(DeviceState.SILENT);
      assertThat(row.summary()).contains("stopped answering");
      assertThat((net.world.now() - diedAt) / ReplicaNetwork.SECOND
              - row.sinceLastSeen().orElseThrow().toSeconds())
          .isBetween(-30L, 5L);
    }
  }

  @Test
  void aRestartedHubStillHasADeadDeviceInPresence() {
    PresetHost device = net.add(PresetHost.Kind.DEVICE, null);
    net.start();
    second.kill(true);
    net.run(90);
    device.stop(() -> {});
    net.run(10);
    net.restart(first);
    Presence presence = net.call(
            first, application -> Future.succeededFuture(application.peers.presence()))
        .result();
    net.expectWithin(
        20,
        "presence has it",
        () -> presence.get(device.id()).state() == NodePresence.State.OFFLINE);
    assertThat(row(first, device).summary()).contains("stopped in order");
  }

  @Test
  void aRemovedDeviceLeavesTheListAndPresence() {
    PresetHost device = net.add(PresetHost.Kind.DEVICE, null);
    net.start();
    Presence presence = net.call(
            first, application -> Future.succeededFuture(application.peers.presence()))
        .result();
    net.expectWithin(
        20,
        "presence has it",
        () -> presence.get(device.id()).state() == NodePresence.State.ONLINE);
    device.markRemoved();
    Future<?> removed = owner().remove(device.member, false);
    net.expectWithin(180, "the owner removes it", removed::succeeded);
    net.run(5);
    net.hubs.forEach(hub -> assertThat(rows(hub, device)).isEmpty());
    assertThat(presence.nodes())
        .extracting(NodePresence::node)
        .doesNotContain(device.id())
        .contains(net.office.id());
  }

  @Test
  void aDeviceBehindAGatewayIsClaimedAndOnlyItsOwnSignsCountAsSeen() {
    PresetHost gateway = net.add(PresetHost.Kind.GATEWAY, lan);
    PresetHost device = net.add(PresetHost.Kind.DEVICE, lan);
    net.start();
    net.run(400);
    for (PresetHost hub : net.hubs) {
      DeviceStatus row = row(hub, device);
      assertThat(row.state()).isEqualTo(DeviceState.BEHIND_GATEWAY);
      assertThat(row.via()).contains(gateway.id());
      assertThat(row.version()).isPresent();
      assertThat(row.sinceLastSeen().orElseThrow().toSeconds()).isGreaterThan(300);
    }
    device.kill(true);
    expect(90, second, device, DeviceState.SILENT);
    assertThat(row(second, device).summary())
        .contains("gateway '" + gateway.member + "' no longer has a connection to it");
  }

  @Test
  void aDeviceOfALostHubIsUnknown() {
    PresetHost device = net.add(PresetHost.Kind.DEVICE, null);
    net.start();
    net.cut(device, first, true);
    net.run(120);
    assertThat(row(first, device).hub()).contains(second.id());
    net.cut(first, second, true);
    for (PresetHost relay : List.of(net.office, net.instance)) {
      net.cut(first, relay, true);
    }
    net.run(300);
    assertThat(row(first, device).state()).isEqualTo(DeviceState.UNKNOWN);
    assertThat(net.call(first, application -> application.peers.devices(new DeviceQuery()))
            .result()
            .isComplete())
        .isFalse();
  }

  @Test
  void aFullOutboxShowsOnEachHubWithin90Seconds() {
    PresetHost device = net.add(PresetHost.Kind.DEVICE, null);
    net.start();
    net.instance.kill(false); // so the hubs fill up, and take no more
    net.expectWithin(
        600,
        "the outbox is full",
        () -> net.call(
                    device,
                    application -> application.publish(
                        net.fleet.ledger.create(
                            device, PresetTopic.ORDERS, 60_000, false, net.world.now()),
                        false))
                .cause()
            instanceof RetentionFullException);
    net.expectWithin(
        90,
        "each hub shows it",
        () -> net.hubs.stream()
            .allMatch(hub -> row(hub, device).outboxPercent().orElseThrow() >= 60));
    assertThat(net.call(first, application -> application.peers.devices(new DeviceQuery()))
            .result()
            .devices())
        .extracting(DeviceStatus::name)
        .containsSubsequence(device.member, "office");
  }

  @Test
  void aDismissedDeviceIsOffEachListUntilItReturns() {
    PresetHost device = net.add(PresetHost.Kind.DEVICE, null);
    net.start();
    assertThat(net.call(first, application -> application.peers.dismissDevice(device.id()))
            .cause())
        .hasMessageContaining("has a route");
    device.kill(false);
    expect(90, first, device, DeviceState.SILENT);
    assertThat(net.call(first, application -> application.peers.dismissDevice(device.id()))
            .result())
        .isTrue();
    net.run(10);
    net.hubs.forEach(hub -> assertThat(rows(hub, device)).isEmpty());
    device.start();
    expect(30, second, device, DeviceState.ONLINE);
  }

  @Test
  void aDeviceMayNotReadTheList() {
    net.start();
    assertThat(net.call(net.office, application -> application.peers.devices(new DeviceQuery()))
            .cause())
        .isInstanceOf(PermissionDeniedException.class)
        .hasMessageContaining("fencewire.devices");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aHubThatIsCutOffOrPausedCallsNoWorkingDeviceSilent(boolean isPaused) {
    PresetHost device = net.add(PresetHost.Kind.DEVICE, null);
    net.cut(device, second, true);
    net.start();
    net.cut(device, second, false);
    if (isPaused) {
      first.freeze(150 * ReplicaNetwork.SECOND);
      net.run(150);
    } else {
      net.fleet.hosts.stream()
          .filter(host -> !host.equals(first))
          .forEach(host -> net.cut(first, host, true));
    }
    for (int turn = 0; turn < 300; turn++) {
      assertThat(row(first, device).state())
          .as("after %d s", turn)
          .isNotEqualTo(DeviceState.SILENT);
      net.run(1);
    }
    assertThat(row(second, device).state()).isEqualTo(DeviceState.ONLINE);
  }

  @Test
  void aDeviceThatDiesWhileTheOtherHubIsDownIsSilent() {
    PresetHost device = net.add(PresetHost.Kind.DEVICE, null);
    net.start();
    second.kill(true);
    net.run(200);
    device.kill(true);
    expect(90, first, device, DeviceState.SILENT);
  }

  @Test
  void aHubWhoseClockHasGoneBackTakesTheAgesOfTheOtherHub() {
    PresetHost device = net.add(PresetHost.Kind.DEVICE, null);
    net.start();
    device.stop(() -> {});
    net.run(30);
    first.kill(false);
    net.run(100);
    first.skewClock(-86_400_000L);
    first.start();
    net.run(30);
    assertThat(row(first, device).sinceLastSeen().orElseThrow().toSeconds()).isBetween(150L, 170L);
  }

  @Test
  void aHubsFirstListHasTheAuthorsOfItsStoredMessages() throws IOException {
    PresetHost device = net.add(PresetHost.Kind.DEVICE, null);
    net.start();
    net.send(device, PresetTopic.ORDERS);
    net.run(5);
    device.kill(true);
    net.run(100);
    for (PresetHost hub : net.hubs) {
      hub.kill(false);
      try (StorageDirectory directory = hub.disk.folder.mount()) {
        directory.delete("devices.state");
      }
    }
    net.hubs.forEach(PresetHost::start);
    net.run(30);
    assertThat(row(first, device).identity()).contains(device.id());
    assertThat(row(first, device).state()).isEqualTo(DeviceState.UNKNOWN);
    assertThat(row(first, device).sinceLastMessage().orElseThrow().toSeconds())
        .isBetween(130L, 140L);
    expect(120, first, device, DeviceState.SILENT);
  }

  @Test
  void aDeviceThatStopsWhileItsHubIsPausedWasLastSeenBeforeThePause() {
    PresetHost device = net.add(PresetHost.Kind.DEVICE, null);
    net.cut(device, second, true);
    net.start();
    first.freeze(40 * ReplicaNetwork.SECOND);
    device.kill(false);
    net.run(60);
    assertThat(row(first, device).sinceLastSeen().orElseThrow().toSeconds()).isBetween(59L, 62L);
  }

  @Test
  void aDeviceThatStopsBeforeItsFirstReportIsSilent() {
    PresetHost device = net.add(PresetHost.Kind.DEVICE, null);
    net.fleet.hosts.stream()
        .filter(host -> !host.equals(device))
        .forEach(host -> net.cut(device, host, true));
    net.start();
    device.kill(false);
    AtomicBoolean isConnected = new AtomicBoolean();
    first.onApplication(application -> application.peers.onEvent(event -> isConnected.compareAndSet(
        false,
        event instanceof PeerEvent.Connected up && up.connection().peer().equals(device.id()))));
    net.cut(device, first, false);
    device.start();
    while (!isConnected.get()) {
      net.world.runUntil(net.world.now() + 50 * ReplicaNetwork.MILLI);
    }
    net.world.runUntil(net.world.now() + 200 * ReplicaNetwork.MILLI);
    device.kill(false);
    net.run(30);
    assertThat(row(first, device).version()).isEmpty();
    assertThat(row(first, device).state()).isEqualTo(DeviceState.SILENT);
  }

  @Test
  void aDevicesFirstMessageOutlastsACrashOfBothHubs() {
    PresetHost device = net.add(PresetHost.Kind.DEVICE, null);
    net.start();
    net.send(device, PresetTopic.ORDERS);
    net.run(20);
    net.hubs.forEach(hub -> hub.kill(true));
    net.hubs.forEach(PresetHost::start);
    net.run(10);
    assertThat(row(first, device).sinceLastMessage()).isPresent();
  }
}
