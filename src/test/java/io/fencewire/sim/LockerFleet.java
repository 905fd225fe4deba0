package io.fencewire.sim;

import static io.fencewire.sim.FleetSchedule.app;
import static io.fencewire.sim.FleetSchedule.onApp;
import static io.fencewire.sim.ReplicaNetwork.SECOND;

import io.fencewire.api.Codec;
import io.fencewire.api.Key;
import io.fencewire.api.Latest;
import io.fencewire.api.PeerNetwork;
import io.fencewire.storage.journal.JournalOptions;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** Parcel lockers that keep a table of codes, in a layout that each test chooses. */
final class LockerFleet {
  static final String CODES = "codes";

  final World world;
  final ReplicaNetwork network;
  final JournalOptions folder;

  LockerFleet(long seed, int hubs) {
    world = new World(new SeededChoices(seed), Trace.silent());
    network = new ReplicaNetwork(world, 32, Set.of());
    network.net.hideFrom(hubs);
    folder = network.journalOptions(true);
  }

  ReplicaHost start(boolean isEdge, JournalOptions journal, ReplicaHost... dialled) {
    ReplicaHost host = FleetSchedule.add(network, isEdge, journal, List.of(dialled));
    host.memoryBytes = 16 << 10;
    host.plan = new ReplicaApp.Plan(List.of(), List.of(), List.of());
    host.start();
    run(1);
    return host;
  }

  void run(long seconds) {
    world.runUntil(world.now() + seconds * SECOND);
  }

  /** Takes a second. */
  <T> T call(ReplicaHost host, Function<PeerNetwork, T> action) {
    List<T> result = new ArrayList<>();
    onApp(host, () -> result.add(action.apply(app(host).peers())));
    run(1);
    return result.get(0);
  }

  void publish(ReplicaHost host, int count) {
    for (int i = 0; i < count; i++) {
      var _ = call(
          host,
          peers ->
              peers.publish(CODES, network.ledger.newBody(host.node.identity().peerId(), CODES)));
    }
  }

  static Latest<Buffer> table(PeerNetwork peers) {
    return peers
        .topic(CODES, Codec.<Buffer>of(body -> body, body -> body))
        .latest(code -> Key.of("parcel " + MessageLedger.serial(code)));
  }

  /** Returns the table's size when it is complete. */
  Future<Integer> openTable(ReplicaHost host) {
    return call(host, peers -> {
      Latest<Buffer> table = table(peers);
      return table.complete().map(done -> table.size());
    });
  }
}
