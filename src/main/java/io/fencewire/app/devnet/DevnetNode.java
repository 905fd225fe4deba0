package io.fencewire.app.devnet;

import io.fencewire.NodeVerticle;
import io.fencewire.api.PeerNetwork;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.BusRecord;
import io.fencewire.bus.message.RoleAnswer;
import io.fencewire.bus.message.RoleAnswer.RoleStats;
import io.fencewire.bus.message.RoleAnswer.ServersAnswer;
import io.fencewire.bus.message.RoleQuestion;
import io.fencewire.bus.message.ServerAnswer.ServerStats;
import io.fencewire.bus.message.ServerCommand;
import io.fencewire.common.EnumNames;
import io.fencewire.common.Sha256;
import io.fencewire.options.NodeOptions;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Role;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.protocol.identity.SigningIdentity;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One full node of a devnet: its key, its options, its four verticles. */
final class DevnetNode {
  private static final String NETWORK = "fencewire-devnet";
  private static final long ASK_MILLIS = 2_000;

  private final Vertx vertx;
  private final int number;
  private final SigningIdentity identity;
  private final NodeBus bus;
  private @Nullable NodeVerticle verticle;

  /** The node with this number; its key is derived from the seed. */
  DevnetNode(Vertx vertx, int number, long seed) {
    this.vertx = vertx;
    this.number = number;
    this.identity = Ed25519Identity.fromSeed(keySeed(number, seed));
    this.bus = new NodeBus(vertx, name());
  }

  private static byte[] keySeed(int number, long seed) {
    String text = NETWORK + " seed " + seed + " node " + number;
    return Sha256.of(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Deploys it; completes when it listens. */
  Future<Void> start(DevnetOptions options, List<ListenAddress> bootstrap) {
    NodeVerticle deployed = new NodeVerticle(
        nodeOptions(name(), options, options.isHidden(number), bootstrap), identity);
    verticle = deployed;
    return vertx.deployVerticle(deployed).mapEmpty();
  }

  /**
   * What a new user's file would say: the network, where to begin, and nothing else, so that every
   * default is the product's. Only in a small devnet each node dials fewer peers, and a hidden one
   * takes none in.
   */
  static NodeOptions nodeOptions(
      String name, DevnetOptions options, boolean hidden, List<ListenAddress> bootstrap) {
    JsonObject peers = new JsonObject()
        .put("bootstrap", new JsonArray(bootstrap.stream().map(String::valueOf).toList()))
        .put("addressBook", "")
        .put("rotationInterval", options.rotateEvery().toMillis() + "ms");
    if (options.isSmall()) {
      peers.put("outbound", DevnetOptions.SMALL_DIALLED);
    }
    if (hidden) {
      peers.put("inbound", 0);
    }
    String transport = EnumNames.of(options.transport());
    return NodeOptions.fromJson(new JsonObject()
        .put("node", name)
        .put("network", new JsonObject().put("name", NETWORK))
        .put("listen", new JsonObject().put("port", 0).put("transport", transport))
        .put("peers", peers)
        .put("server", new JsonObject().put("loops", options.loops())));
  }

  /** Its name, which is the first part of its addresses on the bus. */
  String name() {
    return "devnet-" + number;
  }

  /** Who it is. */
  PeerId peerId() {
    return identity.peerId();
  }

  /** Where it listens. */
  ListenAddress listening() {
    return started().listening();
  }

  /** The network as an application beside this node sees it. */
  PeerNetwork network() {
    return PeerNetwork.of(vertx, name());
  }

  /** Waits until a peer has confirmed its messages, for {@code gossip.linger} at most. */
  Future<Void> linger() {
    return bus.ask(
            bus.addresses().role(Role.GOSSIP),
            new RoleQuestion.AskHeard(),
            ASK_MILLIS,
            BusRecord.class)
        .compose(answer -> answer instanceof RoleAnswer.Here ? linger() : Future.succeededFuture());
  }

  /** Closes all its connections, and makes no more; fails if that takes longer than this. */
  Future<Void> drain(long withinMillis) {
    return askServers(new ServerCommand.Drain(), withinMillis, BusRecord.class).mapEmpty();
  }

  /** What each of its roles counts. */
  Future<Map<Role, RoleStats>> stats() {
    Map<Role, RoleStats> stats = new EnumMap<>(Role.class);
    Future<Void> asked = askServers(new ServerCommand.AskStats(), ASK_MILLIS, ServerStats.class)
        .map(servers -> servers.stream()
            .map(each -> new RoleStats(each.gauges(), each.counters()))
            .reduce(RoleStats::plus)
            .orElseThrow())
        .onSuccess(server -> stats.put(Role.SERVER, server))
        .mapEmpty();
    for (Role role : List.of(Role.HEARTBEAT, Role.GOSSIP, Role.REFRESH)) {
      asked = asked
          .compose(before -> bus.ask(
              bus.addresses().role(role), new RoleQuestion.AskStats(), ASK_MILLIS, RoleStats.class))
          .onSuccess(answer -> stats.put(role, answer))
          .mapEmpty();
    }
    return asked.map(all -> stats);
  }

  /** Asks each of its servers, those for guests too; fails if one gives no answer. */
  private <T extends BusRecord> Future<List<T>> askServers(
      ServerCommand command, long withinMillis, Class<T> answer) {
    return bus.ask(
            bus.addresses().role(Role.GOSSIP),
            new RoleQuestion.AskServers(),
            ASK_MILLIS,
            ServersAnswer.class)
        .compose(known -> Future.join(known.servers().stream()
            .map(id -> bus.ask(bus.addresses().server(id), command, withinMillis, answer))
            .toList()))
        .map(all -> all.list());
  }

  /** Undeploys it. */
  Future<Void> stop() {
    return verticle == null ? Future.succeededFuture() : vertx.undeploy(verticle.deploymentID());
  }

  private NodeVerticle started() {
    if (verticle == null) {
      throw new IllegalStateException(name() + " was not started");
    }
    return verticle;
  }
}
