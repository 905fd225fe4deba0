package io.fencewire.sim;

import static io.fencewire.sim.FleetSchedule.app;
import static io.fencewire.sim.FleetSchedule.onApp;
import static io.fencewire.sim.ReplicaNetwork.SECOND;

import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerEvent;
import io.fencewire.peer.PeerId;
import io.fencewire.storage.journal.JournalOptions;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** One or two hubs, a backend behind NAT, and two sites whose devices reach only their gateway. */
final class SiteNetwork {
  static final String UP = "busy";
  static final String DOWN = "quiet";

  final World world;
  final ReplicaNetwork network;
  final ReplicaHost hub;
  final ReplicaHost gateway;
  final ReplicaHost farGateway;
  final ReplicaHost backend;
  final List<ReplicaHost> devices;
  final ReplicaHost farDevice;
  int deviceConnects;
  private final ReplicaHost farHub;

  SiteNetwork(World world, boolean hasTwoHubs, boolean hasGatewayFolder) {
    this.world = world;
    network = new ReplicaNetwork(world, 8, Set.of());
    network.isPrivate = world.choices().oneIn(2);
    hub = add(false, true);
    farHub = hasTwoHubs ? add(false, true, hub) : hub;
    gateway = add(true, hasGatewayFolder, hub);
    farGateway = add(true, true, farHub);
    gateway.isGateway = true;
    farGateway.isGateway = true;
    backend = add(true, true, hub);
    devices = List.of(add(true, true, gateway), add(true, world.choices().oneIn(2), gateway));
    farDevice = add(true, true, farGateway);
    network.net.hideFrom(backend.address);
    for (ReplicaHost one : network.hosts) {
      for (ReplicaHost other : network.hosts.subList(0, one.address)) {
        boolean isOpen =
            one.dialled.contains(other) || (!other.node.isEdge() && one.address <= backend.address);
        network.net.cut(one.address, other.address, !isOpen);
      }
    }
    devices.forEach(device -> device.onStart = app -> app.peers()
        .onEvent(event -> deviceConnects += event instanceof PeerEvent.Connected ? 1 : 0));
  }

  private ReplicaHost add(boolean isEdge, boolean hasFolder, ReplicaHost... dialled) {
    ReplicaHost host = FleetSchedule.add(
        network,
        isEdge,
        hasFolder ? network.journalOptions(true) : JournalOptions.NONE,
        List.of(dialled));
    host.plan = new ReplicaApp.Plan(List.of(), List.of(), List.of());
    host.memoryBytes = world.choices().among(32 << 10, 1 << 20);
    return host;
  }

  static PeerId id(ReplicaHost host) {
    return host.node.identity().peerId();
  }

  void start() {
    for (ReplicaHost host : network.hosts) {
      host.start();
      run(2);
    }
  }

  void run(long seconds) {
    world.runUntil(world.now() + seconds * SECOND);
  }

  void cutUplink(boolean isCut) {
    network.net.cut(gateway.address, hub.address, isCut);
    network.net.cut(gateway.address, farHub.address, isCut);
  }

  void publish(ReplicaHost author, String topic, int count) {
    for (int i = 0; i < count; i++) {
      app(author).after(i * SECOND / 50, () -> app(author).publish(topic));
    }
  }

  /** Returns what the replay has got. No gap is allowed, nor "caught up" before what the hub has now. */
  Set<MessageId> replay(ReplicaHost reader, String topic) {
    Set<MessageId> received = new HashSet<>();
    Set<MessageId> stored = hub.storedIds(topic);
    onApp(
        reader,
        () -> app(reader)
            .peers()
            .replay(topic)
            .gapHandler(gap -> world.fail("Y1", reader + " has " + gap))
            .caughtUpHandler(now ->
                require("Y1", received.containsAll(stored), reader + " is caught up too early"))
            .handler(message -> received.add(message.id())));
    return received;
  }

  void require(String rule, boolean holds, String otherwise) {
    if (!holds) {
      world.fail(rule, otherwise);
    }
  }
}
