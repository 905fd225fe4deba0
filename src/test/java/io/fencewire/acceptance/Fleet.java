package io.fencewire.acceptance;

import static io.fencewire.Ear.await;
import static io.fencewire.acceptance.Inbox.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.NetworkOwner;
import io.fencewire.Node;
import io.fencewire.PortAllocator;
import io.fencewire.Preset;
import io.fencewire.acceptance.AcceptanceCase.Nodes;
import io.fencewire.api.OwnerOptions;
import io.fencewire.api.RoleOptions;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.protocol.identity.KeyFile;
import io.fencewire.protocol.identity.KeyFormat;
import io.fencewire.protocol.wire.PresenceQuery;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A private network with presets, which all cases of a layout share. Its hub and its device {@code shop} have that layout. The
 * devices {@code till} and {@code kiosk} dial the hub's first and last server. No device can be dialled.
 */
final class Fleet implements AutoCloseable {
  private static final String LOOPBACK = "127.0.0.1";
  private static final AtomicInteger COUNT = new AtomicInteger();

  private final Layout layout;
  private final Path directory;
  private final List<Vertx> jvms;
  private final @Nullable Vertx outside;
  private final boolean callsInside;
  private final Vertx remote = Vertx.vertx();
  private final String suffix = "-" + COUNT.incrementAndGet();
  private final Map<String, String> invitations = new HashMap<>();
  private final Deque<Node> started = new ArrayDeque<>();
  private final NetworkOwner owner;
  private final List<Node> hub;
  private final List<Node> shop;
  private final RemoteNode till;
  private final RemoteNode kiosk;

  /**
   * Starts the network.
   *
   * @param jvms those in which the nodes of the layout run
   * @param outside a further member of their cluster, if there is a cluster
   * @param callsInside whether there are callers in {@code jvms}, too
   */
  Fleet(
      Layout layout,
      Path directory,
      List<Vertx> jvms,
      @Nullable Vertx outside,
      boolean callsInside) {
    this.layout = layout;
    this.directory = directory;
    this.jvms = jvms.subList(0, layout.jvmCount());
    this.outside = outside;
    this.callsInside = callsInside;

    int port = PortAllocator.reserve();
    String owned = directory.resolve("owner").toString();
    invitations.put(
        "hub",
        await(NetworkOwner.createWithHubRole(remote, owned, "shops", 2, LOOPBACK + ":" + port)));
    owner = await(NetworkOwner.open(remote, owned));
    NetworkOwner offline = owner.with(new OwnerOptions().setOffline(true));
    await(offline.setRole(role("device", "app.*", "groups/*", "eventbus/*")));
    for (String member : List.of("shop", "till", "kiosk", "guest")) {
      invitations.put(member, await(offline.invite(member, "device")));
    }

    hub = start("hub", jvm -> hubOptions("hub", jvm).set("listen.port", jvm == 0 ? port : 0));
    shop = start("shop", jvm -> device("shop", jvm));
    till = new RemoteNode(remote, dialling(device("till", 0), hub.get(0))).online();
    kiosk = new RemoteNode(remote, dialling(device("kiosk", 0), lastServer(hub))).online();
    until(() -> assertThat(await(shop.get(0).network().peers())).isNotEmpty());
    await(owner.setRole(role("hub", "*"))); // applications call the hub, too
    for (Node part : started) {
      until(() -> assertThat(part.network().membership().status().isActive()).isTrue());
    }
  }

  private static RoleOptions role(String name, String... topics) {
    return new RoleOptions(name)
        .addPublish(topics)
        .addRead(topics)
        .addHandle(topics)
        .addRequest(topics)
        .addHandle(PresenceQuery.TOPIC)
        .addRequest(PresenceQuery.TOPIC);
  }

  /** The options of one JVM of a member. It stays on loopback, and takes a free port. */
  FencewireOptions options(Preset preset, String member, int jvm) {
    return new FencewireOptions()
        .setPreset(preset)
        .setName(member + suffix)
        .setDataDirectory(directory.resolve(member + jvm).toString())
        .setInvitation(Objects.requireNonNull(invitations.get(member)))
        .setListen(LOOPBACK, 0)
        .set("gossip.linger", "100ms");
  }

  FencewireOptions hubOptions(String member, int jvm) {
    JsonArray groups = new JsonArray();
    for (String name : List.of("orders", "parcels", "invoices", "returns", "refunds")) {
      String topic = "app." + name + (name.equals("parcels") ? ".*" : "");
      groups.add(JsonObject.of("name", name, "topic", topic, "hubRole", "hub", "maxAttempts", 1));
    }
    return options(Preset.HUB, member, jvm).set("groups", groups);
  }

  /** As if behind a NAT that allows no direct connection. */
  FencewireOptions device(String member, int jvm) {
    return options(Preset.DEVICE, member, jvm).set("peers.inbound", 0).setDirectConnections(false);
  }

  /** The same options for a node that dials only this JVM of a node. */
  static FencewireOptions dialling(FencewireOptions options, Node target) {
    return options.set("peers.outbound", 0).set("peers.trusted", JsonArray.of(target.address()));
  }

  /** Starts a node in the layout, with the options of each JVM. It stops with the fleet at the latest. */
  List<Node> start(String name, Function<Integer, FencewireOptions> options) {
    return start(name, Ed25519Identity.KEY_FORM, options);
  }

  List<Node> start(String name, KeyFormat format, Function<Integer, FencewireOptions> options) {
    return start(name, format, options, jvm -> {});
  }

  /** {@code onStart} gets each JVM that has started, also if a later one fails. */
  List<Node> start(
      String name,
      KeyFormat format,
      Function<Integer, FencewireOptions> options,
      Consumer<Node> onStart) {
    Path key = directory.resolve(name + ".key");
    try {
      KeyFile.make(key, format, new SecureRandom());
    } catch (IOException problem) {
      throw new UncheckedIOException(problem);
    }
    List<Node> parts = new ArrayList<>();
    for (int jvm = 0; jvm < jvms.size(); jvm++) {
      FencewireOptions own = options.apply(jvm).setName(name + suffix).setKeyFile(key.toString());
      parts.add(await(Fencewire.start(
          jvms.get(jvm), own.set("components", new JsonArray(layout.components(jvm))))));
      started.push(parts.get(jvm));
      onStart.accept(parts.get(jvm));
    }
    return parts;
  }

  /** The last JVM of a node that runs a server. */
  Node lastServer(List<Node> parts) {
    return parts.get(layout == Layout.TWO_JVMS ? 1 : 0);
  }

  /** Starts a node in one JVM outside the cluster. */
  RemoteNode startRemote(FencewireOptions options) {
    return new RemoteNode(remote, options);
  }

  /** Starts a new member that can be dialled, dials nobody and stores nothing. */
  RemoteNode startGuest() {
    return startRemote(new FencewireOptions()
        .setInvitation(Objects.requireNonNull(invitations.get("guest")))
        .set("gossip.edge", true)
        .set("gossip.linger", "100ms")
        .set("peers.outbound", 0));
  }

  /** Keeps a further member's invitation for {@link #options}. */
  void invited(String member, Future<String> invitation) {
    invitations.put(member, await(invitation));
  }

  /** Where the hub and the shop are called from. */
  List<Caller.Place> places(Nodes nodes) {
    List<Caller.Place> places = new ArrayList<>();
    if (nodes != Nodes.DEVICE) {
      places.addAll(places(hub.get(0), true));
    }
    if (nodes != Nodes.HUB) {
      places.addAll(places(shop.get(0), false));
    }
    return places;
  }

  List<Caller.Place> places(Node node, boolean isHub) {
    List<Caller.Place> places = new ArrayList<>();
    for (int jvm = 0; callsInside && jvm < jvms.size(); jvm++) {
      places.add(new Caller.Place(jvms.get(jvm), jvm, node.name(), node.identity(), isHub));
    }
    if (outside != null) {
      places.add(new Caller.Place(outside, -1, node.name(), node.identity(), isHub));
    }
    return places;
  }

  Layout layout() {
    return layout;
  }

  Path directory() {
    return directory;
  }

  NetworkOwner owner() {
    return owner;
  }

  /** The JVMs of the hub. */
  List<Node> hub() {
    return hub;
  }

  PeerId hubIdentity() {
    return hub.get(0).identity();
  }

  /** The JVMs of the device that has the layout. */
  List<Node> shop() {
    return shop;
  }

  RemoteNode till() {
    return till;
  }

  RemoteNode kiosk() {
    return kiosk;
  }

  @Override
  public void close() {
    await(remote.close());
    await(Future.join(started.stream().map(Node::close).toList()));
  }
}
