package io.fencewire;

import static io.fencewire.PrivateNetworkFixture.await;
import static io.fencewire.PrivateNetworkFixture.peers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.api.Codec;
import io.fencewire.api.ConsumerOptions;
import io.fencewire.api.Key;
import io.fencewire.api.Latest;
import io.fencewire.api.NodePresence;
import io.fencewire.api.Presence;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.Topic;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.RoleAnswer.RoleStats;
import io.fencewire.bus.message.ServerCommand.AskStats;
import io.fencewire.monitor.DegradationProbe;
import io.fencewire.peer.PathKind;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes with presets log no warning in ordinary operation. The scenario {@code quiet} of src/it/lan/run adds multicast and idle time. */
@Tag("slow")
@Tag("timed")
class QuietPresetsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  // Vert.x would warn of a busy test machine.
  private final Vertx vertx =
      Vertx.vertx(new VertxOptions().setMaxEventLoopExecuteTime(TIMEOUT.toNanos()));
  private final LoggedWarnings log = new LoggedWarnings();
  private final int port = PortAllocator.reserve();
  private final Set<String> received = ConcurrentHashMap.newKeySet();

  @TempDir
  private Path directory;

  @AfterEach
  void stop() {
    log.close();
    await(vertx.close());
  }

  @Test
  void aHubAGatewayAndDevicesWithAndWithoutIt() {
    String first = await(
        NetworkOwner.createWithHubRole(vertx, ownerDirectory(), "signs", 2, "127.0.0.1:" + port));
    FencewireOptions hubOptions = server(Preset.HUB, first);
    Node hub = start(hubOptions);
    FencewireOptions gatewayOptions =
        invited(Preset.GATEWAY, "gateway").set("listen.port", PortAllocator.reserve());
    Node gateway = online(gatewayOptions);
    FencewireOptions playerOptions =
        invited(Preset.DEVICE, "player").set("peers.trusted", JsonArray.of(gateway.address()));
    Node player = online(playerOptions);
    Node office = online(invited(Preset.DEVICE, "office"));
    Latest<String> table = serve(office, hub);
    exchange(player, office, table, "before");
    assertThat(await(player.network().paths()))
        .allMatch(path -> path.connection().isRelayed() == (path.kind() == PathKind.RELAYED));

    await(hub.close());
    hub = online(hubOptions);
    await(gateway.close());
    gateway = online(gatewayOptions);
    await(player.close());
    player = online(playerOptions);
    exchange(player, office, table, "after");

    assertQuiet(List.of(player, office, gateway, hub));
  }

  @Test
  void peersWithoutAHub() {
    String invitation =
        await(NetworkOwner.create(vertx, ownerDirectory(), "tills", 2, "127.0.0.1:" + port));
    FencewireOptions firstOptions = server(Preset.PEER, invitation);
    Node first = start(firstOptions);
    await(plays(first).publish("alone"));
    await(first.close());
    first = start(firstOptions);
    Node second = online(invited(Preset.PEER, "second"));
    Latest<String> table = serve(second, first);
    exchange(first, second, table, "before");

    await(first.close());
    first = online(firstOptions);
    exchange(first, second, table, "after");

    assertQuiet(List.of(second, first));
  }

  /** A new member that has no policy yet refuses its neighbours in the same way. */
  @Test
  void aDeviceThatOnlyItsNeighbourRefuses() {
    String first = await(
        NetworkOwner.createWithHubRole(vertx, ownerDirectory(), "signs", 2, "127.0.0.1:" + port));
    Node hub = start(server(Preset.HUB, first));
    Node player = online(invited(Preset.DEVICE, "player"));
    Node neighbour = online(invited(Preset.DEVICE, "neighbour")
        .set("peers.trusted", JsonArray.of(hub.identity() + "@" + hub.address()))
        .set("peers.trustedOnly", true));

    assertThatThrownBy(() -> await(player.network().connect(neighbour.address())))
        .hasMessageContaining("admit");
    NodeBus bus = new NodeBus(vertx, player.name());
    until(
        () -> await(bus.askHere(
                    bus.addresses().policies(bus.jvm()),
                    new AskStats(),
                    TIMEOUT.toMillis(),
                    RoleStats.class))
                .gauges()
                .getOrDefault("refusals_in_a_row", -1L)
            == 0,
        "the refusal does not count");

    assertQuiet(List.of(player, neighbour, hub));
  }

  private Latest<String> serve(Node node, Node groupHub) {
    await(plays(node).read("archive", play -> note("read " + play.body())));
    await(plays(node)
        .consume(
            "billing",
            new ConsumerOptions().setHubs(groupHub.identity()),
            play -> note("billed " + play.body())));
    await(node.network().handle("echo", request -> Future.succeededFuture(request.body())));
    return plays(node).latest(Key::of);
  }

  private Future<Void> note(String text) {
    received.add(text);
    return Future.succeededFuture();
  }

  private void exchange(Node from, Node to, Latest<String> table, String text) {
    await(plays(from).publish(text, new PublishOptions().setTimeout(TIMEOUT)));
    until(
        () -> received.containsAll(List.of("read " + text, "billed " + text)),
        "the reader and the group get it");
    until(() -> text.equals(table.get(text)), "the table has it");
    await(from.network().request(to.identity(), "echo", Buffer.buffer(text), TIMEOUT));
    Presence presence = to.network().presence();
    until(
        () -> presence.get(from.identity()).state() == NodePresence.State.ONLINE,
        "the author is online");
    await(owner().list());
  }

  private void assertQuiet(List<Node> nodes) {
    for (Node node : nodes) {
      until(
          () -> await(DegradationProbe.causes(new NodeBus(vertx, node.name()))).isEmpty(),
          node.name() + " is not degraded");
    }
    nodes.forEach(node -> await(node.close()));
    assertThat(log.lines()).isEmpty();
  }

  private static Topic<String> plays(Node node) {
    return node.network().topic("plays", Codec.<String>of(Buffer::buffer, Buffer::toString));
  }

  private String ownerDirectory() {
    return directory.resolve("owner").toString();
  }

  private NetworkOwner owner() {
    return await(NetworkOwner.open(vertx, ownerDirectory()));
  }

  private FencewireOptions server(Preset preset, String invitation) {
    return options(preset, "first", invitation)
        .set("listen.port", port)
        .set("groups", JsonArray.of(JsonObject.of("name", "billing", "topic", "plays")));
  }

  private FencewireOptions invited(Preset preset, String name) {
    return options(preset, name, await(owner().invite(name, "member"))).set("listen.port", 0);
  }

  private FencewireOptions options(Preset preset, String name, String invitation) {
    return new FencewireOptions()
        .setPreset(preset)
        .setName(name)
        .setDataDirectory(directory.resolve(name).toString())
        .setInvitation(invitation)
        .set("discovery.lan", false)
        .set("listen.host", "127.0.0.1");
  }

  private Node start(FencewireOptions options) {
    return await(Fencewire.start(vertx, options));
  }

  private Node online(FencewireOptions options) {
    Node node = start(options);
    until(() -> !peers(node).isEmpty(), node.name() + " has a peer");
    return node;
  }

  private void until(BooleanSupplier condition, String what) {
    long start = System.nanoTime();
    while (!condition.getAsBoolean()) {
      assertThat(Duration.ofNanos(System.nanoTime() - start)).as(what).isLessThan(TIMEOUT);
      await(vertx.timer(20));
    }
  }
}
