package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.MILLI;
import static io.fencewire.sim.ReplicaNetwork.SECOND;

import io.fencewire.api.Latest;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerRequestOptions;
import io.fencewire.sim.ReplicaNetwork.Node;
import io.fencewire.storage.journal.JournalOptions;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Many edge nodes start at once behind one hub, open a table and send a request. The offices that
 * they need are behind NAT, too. docs/internals/testing.md states the rules, F1 to F3.
 */
public final class FleetSchedule implements Schedule {
  private static final int EDGES_MAX = 26;
  private static final int OFFICES = 3;
  private static final int PARTNERS_MAX = 6;
  private static final String TOPIC = "busy";
  private static final long FLEET_START = 60 * SECOND;
  private static final long SYNC_NANOS = 25 * SECOND;

  @Override
  public String name() {
    return "fleet";
  }

  @Override
  public @Nullable Violation run(Choices choices, Trace trace) {
    World world = new World(choices, trace);
    ReplicaNetwork network = new ReplicaNetwork(world, 1 + OFFICES + EDGES_MAX, Set.of());
    network.net.hideFrom(1);
    network.isPrivate = choices.oneIn(2);
    JournalOptions folder = network.journalOptions(true);
    JournalOptions ofHub =
        List.of(folder, JournalOptions.NONE, expiring(folder)).get(choices.pick(3));
    add(network, false, ofHub).start();
    boolean areOfficesEdges = choices.oneIn(2); // then only what the hub lacks makes them known
    for (int left = OFFICES; left > 0; left--) {
      add(network, areOfficesEdges, folder).start();
    }
    boolean isMirrored = ofHub.equals(folder);
    ReplicaHost office = network.hosts.get(1);
    world.after(5 * SECOND, () -> onApp(office, () -> serve(app(office))));
    List<ReplicaHost> fleet = new ArrayList<>();
    List<Future<Buffer>> replies = new ArrayList<>();
    for (long left = choices.among(4, 12, EDGES_MAX); left > 0; left--) {
      ReplicaHost edge = add(network, true, choices.oneIn(4) ? JournalOptions.NONE : folder);
      long start = FLEET_START + choices.pick(2_000) * MILLI;
      fleet.add(edge);
      boolean isDirect = choices.oneIn(2);
      world.after(start, edge::start);
      world.after(start + SECOND, () -> onApp(edge, () -> app(edge).openTable(TOPIC)));
      world.after(
          start + SECOND + choices.pick(8_000) * MILLI,
          () -> onApp(edge, () -> replies.add(request(edge, office, isDirect))));
    }
    Set<Set<ReplicaHost>> pairs = new HashSet<>();
    long end = FLEET_START + (isMirrored ? 1 : 2) * SYNC_NANOS;
    while (world.violation() == null && world.now() < end) {
      world.runUntil(world.now() + SECOND);
      addPairs(fleet, pairs);
    }
    if (pairs.size() > (isMirrored ? 0 : PARTNERS_MAX * fleet.size())) {
      world.fail("F1", pairs.size() + " pairs of " + fleet.size() + " edge nodes have connected");
    }
    if (world.violation() == null) {
      fleet.forEach(edge -> checkTable(world, edge, office));
    }
    replies.stream()
        .filter(reply -> !reply.succeeded())
        .findFirst()
        .ifPresent(reply -> world.fail("F3", "a request has no reply: " + reply));
    return world.violation();
  }

  static ReplicaHost add(ReplicaNetwork network, boolean isEdge, JournalOptions journal) {
    return add(network, isEdge, journal, network.hosts.stream().limit(1).toList());
  }

  static ReplicaHost add(
      ReplicaNetwork network, boolean isEdge, JournalOptions journal, List<ReplicaHost> dialled) {
    int number = network.hosts.size();
    Node node = new Node(
        "n" + number,
        new ToyIdentity(number),
        new SimCluster(network.world, false),
        new AtomicLong(),
        new HashMap<>(),
        isEdge);
    ReplicaHost host = new ReplicaHost(network, node, node.name(), number, dialled, journal);
    host.member = network.isPrivate ? new FleetMembership(host) : null;
    network.net.shape(number, ReplicaNetwork.NORMAL_LINK);
    network.hosts.add(host);
    return host;
  }

  static JournalOptions expiring(JournalOptions folder) {
    return new JournalOptions(
        folder.folder(),
        folder.keepBytes(),
        Duration.ofSeconds(20),
        folder.givePerSecond(),
        folder.tableBytes(),
        true);
  }

  static ReplicaApp app(ReplicaHost host) {
    return Objects.requireNonNull(host.app());
  }

  static void onApp(ReplicaHost host, Runnable action) {
    app(host).after(0, action);
  }

  private static void serve(ReplicaApp office) {
    office.openTable(TOPIC);
    for (int left = 2 * MessageLedger.KEYS; left > 0; left--) {
      office.publish(TOPIC);
    }
    var _ = office.peers().handle("stock", request -> Future.succeededFuture(request.body()));
  }

  private static Future<Buffer> request(ReplicaHost edge, ReplicaHost office, boolean isDirect) {
    PeerNetwork peers = app(edge).peers();
    Duration timeout = Duration.ofSeconds(12);
    return isDirect
        ? peers.request(office.node.identity().peerId(), "stock", Buffer.buffer("?"), timeout)
        : peers.request("stock", Buffer.buffer("?"), new PeerRequestOptions().setTimeout(timeout));
  }

  private static void addPairs(List<ReplicaHost> fleet, Set<Set<ReplicaHost>> pairs) {
    for (ReplicaHost edge : fleet) {
      fleet.stream()
          .filter(other -> edge.isConnectedTo(other.node))
          .forEach(other -> pairs.add(Set.of(edge, other)));
    }
  }

  private static void checkTable(World world, ReplicaHost edge, ReplicaHost office) {
    Latest<Buffer> table = Objects.requireNonNull(app(edge).tables.get(TOPIC));
    Latest<Buffer> expected = Objects.requireNonNull(app(office).tables.get(TOPIC));
    if (!table.isComplete()
        || !table.keys().equals(expected.keys())
        || !table.keys().stream()
            .allMatch(key -> Objects.equals(table.get(key), expected.get(key)))) {
      world.fail("F2", edge + ": the table is incomplete or wrong: " + table.status());
    }
  }
}
