package io.fencewire.sim;

import io.fencewire.api.PeerNetwork;
import io.fencewire.monitor.HealthProbe;
import io.fencewire.monitor.PartHealth;
import io.fencewire.storage.journal.JournalOptions;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.IntStream;

/** One or two hubs, a backend behind NAT, and a site whose devices prefer its one or two gateways. */
final class FailoverNetwork {
  /** A further gateway on the LAN, which devices must not rely on. */
  enum Intruder {
    NONE,
    /** It may not read what the devices read. */
    RESTRICTED,
    /** Its hub is connected to nothing else, so no message gets further. */
    DEAD_END,
    /** It names the right hubs, and relays nothing to them. */
    NO_RELAY
  }

  final World world;
  final ReplicaNetwork network;
  final List<ReplicaHost> hubs = new ArrayList<>();
  final List<ReplicaHost> gateways = new ArrayList<>();
  final List<ReplicaHost> devices = new ArrayList<>();
  final ReplicaHost backend;
  final boolean isDiscovered;
  final Intruder intruder;
  final SimNet.SharedLink up;
  final SimNet.SharedLink down;

  FailoverNetwork(World world) {
    this.world = world;
    Choices choices = world.choices();
    network = new ReplicaNetwork(world, 10, Set.of());
    network.isPrivate = choices.oneIn(2);
    isDiscovered = choices.oneIn(2);
    Intruder drawn = Intruder.values()[(int) choices.among(0, 0, 0, 1, 2, 3)];
    boolean isPossible = drawn == Intruder.RESTRICTED
        ? network.isPrivate
        : drawn != Intruder.DEAD_END || isDiscovered;
    intruder = isPossible ? drawn : Intruder.NONE;
    for (long left = choices.among(1, 2); left > 0; left--) {
      hubs.add(add(false, true, hubs));
    }
    List<ReplicaHost> intruderHubs =
        intruder == Intruder.DEAD_END ? List.of(add(false, true, List.of())) : hubs;
    backend = add(true, true, hubs);
    network.net.hideFrom(backend.address);

    List<ReplicaHost> site = new ArrayList<>();
    int count = (int) choices.among(1, 2) + (intruder == Intruder.NONE ? 0 : 1);
    // Devices try the lowest identity first, so that is the intruder's.
    int first = IntStream.range(backend.address + 1, backend.address + 1 + count)
        .boxed()
        .min(Comparator.comparing(number -> new ToyIdentity(number).peerId()))
        .orElseThrow();
    while (site.size() < count) {
      boolean intrudes = intruder != Intruder.NONE && network.hosts.size() == first;
      ReplicaHost gateway = add(true, true, intrudes ? intruderHubs : hubs);
      gateway.isGateway = true;
      gateway.relays = !(intrudes && intruder == Intruder.NO_RELAY);
      site.add(gateway);
      if (!intrudes) {
        gateways.add(gateway);
      } else if (intruder == Intruder.RESTRICTED) {
        gateway.member = new FleetMembership(gateway, true, true);
      } else if (intruder == Intruder.DEAD_END) { // else a request could lead it to a real hub
        hubs.forEach(hub -> network.net.cut(gateway.address, hub.address, true));
      }
    }
    gateways.sort(Comparator.comparing(SiteNetwork::id));
    for (int i = 0; i < 2; i++) {
      ReplicaHost device = add(true, i == 0 || choices.oneIn(2), isDiscovered ? List.of() : site);
      device.fallback = hubs;
      devices.add(device);
    }
    site.addAll(devices);
    up = new SimNet.SharedLink(choices.among(1_000_000, 1_000_000, 50_000));
    down = new SimNet.SharedLink(up.bytesPerSecond());
    SimLan lan = new SimLan(network.net);
    for (ReplicaHost host : site) {
      network.net.attach(host.address, lan);
      host.lan = isDiscovered ? lan : null;
      for (ReplicaHost hub : hubs) {
        network.net.narrow(host.address, hub.address, up);
        network.net.narrow(hub.address, host.address, down);
      }
    }
    world.note(
        709,
        () -> "%s network; hubs %s, %s gateways %s, intruder %s, uplink %d, devices %s"
            .formatted(
                network.isPrivate ? "private" : "open",
                hubs,
                isDiscovered ? "discovered" : "configured",
                gateways,
                intruder,
                up.bytesPerSecond(),
                devices));
  }

  private ReplicaHost add(boolean isEdge, boolean hasFolder, List<ReplicaHost> dialled) {
    ReplicaHost host = FleetSchedule.add(
        network,
        isEdge,
        hasFolder ? network.journalOptions(true) : JournalOptions.NONE,
        List.copyOf(dialled));
    host.plan = new ReplicaApp.Plan(List.of(), List.of(), List.of());
    host.memoryBytes = 4 << 20;
    if (intruder == Intruder.RESTRICTED) {
      host.member = new FleetMembership(host, true, false);
    }
    return host;
  }

  void cutUplink(ReplicaHost host, boolean isCut) {
    host.note(() -> isCut ? "loses its uplink" : "has its uplink back");
    hubs.forEach(hub -> network.net.cut(host.address, hub.address, isCut));
  }

  void run(long seconds) {
    world.runUntil(world.now() + seconds * ReplicaNetwork.SECOND);
  }

  /** Returns whether the condition came true in time. */
  boolean runUntil(BooleanSupplier condition, long seconds) {
    long end = world.now() + seconds * ReplicaNetwork.SECOND;
    while (world.violation() == null && world.now() < end && !condition.getAsBoolean()) {
      world.runUntil(world.now() + ReplicaNetwork.SECOND / 4);
    }
    return world.violation() != null || condition.getAsBoolean();
  }

  <T> Future<T> call(ReplicaHost host, Function<PeerNetwork, Future<T>> action) {
    return Future.future(done -> FleetSchedule.onApp(
        host, () -> action.apply(FleetSchedule.app(host).peers()).onComplete(done)));
  }

  /** The data of a node's health check {@code uplink}, which must be up. */
  Map<String, Object> health(ReplicaHost host) {
    Future<PartHealth> health = call(
        host,
        peers -> Objects.requireNonNull(
                HealthProbe.checks(FleetSchedule.app(host).vertx(), host.node.name())
                    .get("uplink"))
            .get());
    runUntil(health::isComplete, 5);
    require("FO6", health.succeeded() && health.result().isUp(), host + " is not ready: " + health);
    return health.succeeded() ? health.result().data() : Map.of();
  }

  void require(String rule, boolean holds, String otherwise) {
    if (!holds) {
      world.fail(rule, otherwise);
    }
  }
}
