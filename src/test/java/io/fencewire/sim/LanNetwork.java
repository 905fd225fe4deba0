package io.fencewire.sim;

import static io.fencewire.sim.FleetSchedule.app;
import static io.fencewire.sim.FleetSchedule.onApp;
import static io.fencewire.sim.ReplicaNetwork.SECOND;
import static io.fencewire.sim.SiteNetwork.id;

import io.fencewire.api.PeerNetwork;
import io.fencewire.peer.MessageId;
import io.fencewire.storage.journal.JournalOptions;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * The nodes of one LAN behind NAT, and a hub outside it. Each node handles requests, and is the only
 * subscriber of a topic of its own, so that no other edge node forwards it.
 */
final class LanNetwork {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  final World world;
  final ReplicaNetwork network;
  final SimLan lan;
  final ReplicaHost hub;
  final List<ReplicaHost> nodes = new ArrayList<>();

  /** Both directions between the hub and the LAN. */
  final SimNet.SharedLink uplink = new SimNet.SharedLink(1 << 30);

  /** A host on the LAN that runs no node. */
  final int noisyHost;

  private final Map<ReplicaHost, Set<MessageId>> received = new HashMap<>();
  private final Map<ReplicaHost, List<Future<MessageId>>> published = new HashMap<>();

  LanNetwork(World world, int nodesMax, boolean isPrivate) {
    this.world = world;
    noisyHost = nodesMax + 1;
    network = new ReplicaNetwork(world, nodesMax + 2, Set.of());
    network.isPrivate = isPrivate;
    lan = new SimLan(network.net);
    hub = host(false, true, List.of());
    network.net.hideFrom(1);
    network.net.attach(noisyHost, lan);
  }

  private ReplicaHost host(boolean isEdge, boolean hasFolder, List<ReplicaHost> dialled) {
    ReplicaHost host = FleetSchedule.add(
        network, isEdge, hasFolder ? network.journalOptions(true) : JournalOptions.NONE, dialled);
    host.plan = new ReplicaApp.Plan(List.of(), List.of(), List.of());
    host.memoryBytes = 1 << 20;
    return host;
  }

  /** Adds a node, which may know the hub's address. It knows no other. */
  ReplicaHost add(boolean isEdge, boolean hasFolder, boolean dialsHub) {
    ReplicaHost host = host(isEdge, hasFolder, dialsHub ? List.of(hub) : List.of());
    lan.join(host);
    network.net.narrow(host.address, hub.address, uplink);
    network.net.narrow(hub.address, host.address, uplink);
    host.onStart = app -> {
      Set<MessageId> own = new HashSet<>();
      received.put(host, own);
      published.remove(host);
      app.peers().subscribe(topicOf(host)).handler(message -> own.add(message.id()));
      app.peers()
          .handle("stock", request -> Future.succeededFuture(request.body()))
          .onFailure(problem -> world.fail("crash", host + " has no handler: " + problem));
    };
    nodes.add(host);
    return host;
  }

  /** Adds a node of another network. */
  ReplicaHost addStranger() {
    network.isPrivate = !network.isPrivate;
    ReplicaHost stranger = host(false, false, List.of());
    network.isPrivate = !network.isPrivate;
    lan.join(stranger);
    return stranger;
  }

  private static String topicOf(ReplicaHost host) {
    return "orders." + host;
  }

  /** Starts these hosts, and waits for their applications. */
  void start(List<ReplicaHost> hosts) {
    hosts.forEach(ReplicaHost::start);
    require(
        "crash",
        runUntil(() -> hosts.stream().allMatch(host -> host.app() != null), 30),
        "no start");
  }

  void run(long seconds) {
    world.runUntil(world.now() + seconds * SECOND);
  }

  /** Returns whether the condition came true in time. */
  boolean runUntil(BooleanSupplier condition, long seconds) {
    long end = world.now() + seconds * SECOND;
    while (world.violation() == null && !condition.getAsBoolean() && world.now() < end) {
      world.runUntil(world.now() + SECOND / 20);
    }
    return condition.getAsBoolean();
  }

  private <T> Future<T> call(ReplicaHost host, Function<PeerNetwork, Future<T>> action) {
    return Future.future(
        done -> onApp(host, () -> action.apply(app(host).peers()).onComplete(done)));
  }

  Future<Buffer> request(ReplicaHost from, ReplicaHost to) {
    return call(from, peers -> peers.request(id(to), "stock", Buffer.buffer("?"), TIMEOUT));
  }

  /** Each node sends each other node a request. None is repeated. */
  void requestAll(String rule) {
    Map<String, Future<Buffer>> replies = new LinkedHashMap<>();
    forEachPair((from, to) -> replies.put(from + " to " + to, request(from, to)));
    runUntil(() -> replies.values().stream().allMatch(Future::isComplete), 10);
    replies.forEach(
        (pair, reply) -> require(rule, reply.succeeded(), "a request from " + pair + ": " + reply));
  }

  void publish(ReplicaHost from, ReplicaHost to) {
    String topic = topicOf(to);
    published
        .computeIfAbsent(to, none -> new ArrayList<>())
        .add(call(from, peers -> peers.publish(topic, network.ledger.newBody(id(from), topic))));
  }

  /** Each node publishes a message for each other node. */
  void publishAll() {
    forEachPair(this::publish);
  }

  /** Each subscriber gets all that was published for it since its start, within this time. */
  void awaitDelivery(String rule, long seconds) {
    runUntil(() -> nodes.stream().allMatch(host -> missing(host) == 0), seconds);
    nodes.forEach(
        host -> require(rule, missing(host) == 0, host + " lacks " + missing(host) + " messages"));
  }

  private long missing(ReplicaHost host) {
    Set<MessageId> own = received.getOrDefault(host, Set.of());
    return published.getOrDefault(host, List.of()).stream()
        .filter(id -> !id.succeeded() || !own.contains(id.result()))
        .count();
  }

  /** How many pairs of the LAN's nodes are connected. */
  long connectedPairs() {
    return nodes.stream()
        .mapToLong(one -> nodes.stream()
            .filter(other -> other.address < one.address && one.isConnectedTo(other.node))
            .count())
        .sum();
  }

  void forEachPair(BiConsumer<ReplicaHost, ReplicaHost> action) {
    for (ReplicaHost from : nodes) {
      nodes.stream().filter(to -> !to.equals(from)).forEach(to -> action.accept(from, to));
    }
  }

  void require(String rule, boolean holds, String otherwise) {
    if (!holds) {
      world.fail(rule, otherwise);
    }
  }
}
