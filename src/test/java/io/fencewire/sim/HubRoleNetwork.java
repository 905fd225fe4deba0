package io.fencewire.sim;

import static io.fencewire.sim.FleetSchedule.app;
import static io.fencewire.sim.FleetSchedule.onApp;
import static io.fencewire.sim.ReplicaNetwork.SECOND;
import static io.fencewire.sim.SiteNetwork.id;

import io.fencewire.api.NotReplicatedException;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.PublishResult;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.RuleStatus;
import io.fencewire.bus.message.StoreMessage;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.MemberState;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.Role;
import io.fencewire.peer.RoleRights;
import io.fencewire.policy.HubRole;
import io.fencewire.policy.Invitation;
import io.fencewire.policy.Policy;
import io.fencewire.policy.PolicyEditor;
import io.fencewire.policy.PolicyState;
import io.fencewire.policy.PolicyVersion;
import io.fencewire.policy.PrivateNetwork;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.service.members.MembershipFolder;
import io.fencewire.service.members.MembershipStore;
import io.fencewire.storage.journal.Backpressure;
import io.fencewire.storage.journal.JournalOptions;
import io.fencewire.storage.journal.RetentionRule;
import io.fencewire.storage.journal.StorageRules;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A private network whose hubs have a role. It has a gateway with a device, and a device that dials
 * hubs. Their invitations name only the first hub's address.
 */
final class HubRoleNetwork {
  static final String ORDERS = "busy";
  static final String NEWS = "news";
  static final HubRole ROLE = new HubRole("hub");

  /** So many addresses can have a hub. */
  static final int HUB_ADDRESSES = 4;

  private static final int HUB_INVITATION = 200;
  private static final int RELAY_INVITATION = 201;
  private static final int DEVICE_INVITATION = 202;

  final World world;
  final ReplicaNetwork replicas;
  final ReplicaHost gateway;
  final ReplicaHost directDevice;
  final ReplicaHost siteDevice;
  final List<ReplicaHost> devices;

  /** All that have ever run. */
  final List<ReplicaHost> hubs = new ArrayList<>();

  /** The rules of the hubs that are added next. */
  StorageRules hubRules = StorageRules.NONE;

  /** Their {@code storage.maxBytes}. */
  long hubBytes = JournalOptions.NONE.keepBytes();

  /** Adjusts each of them before its first start. */
  Consumer<ReplicaHost> beforeHubStart = hub -> {};

  private final SigningIdentity root = new ToyIdentity(100);
  private final PrivateNetwork network = new PrivateNetwork("simulated", root.peerId());
  private final Map<ReplicaHost, PolicyState> states = new HashMap<>();
  private Policy policy;
  private int keys;

  HubRoleNetwork(World world) {
    this.world = world;
    replicas = new ReplicaNetwork(world, HUB_ADDRESSES + 3, Set.of());
    PolicyEditor draft = PolicyEditor.first(network, root, root.peerId())
        .setRole(new RoleRights(ROLE.name(), List.of(NEWS), List.of(), List.of()))
        .setRole(new RoleRights("device", List.of(ORDERS, "quiet"), List.of(), List.of()))
        .add(new ToyIdentity(HUB_INVITATION).peerId(), true, "hubs", ROLE.name())
        .add(new ToyIdentity(RELAY_INVITATION).peerId(), true, "gateways", PolicyEditor.RELAY_ROLE)
        .add(new ToyIdentity(DEVICE_INVITATION).peerId(), true, "devices", "device");
    policy = (world.choices().oneIn(3)
            ? draft
            : draft.upgrade(List.of()).setReads("device", List.of()))
        .sign(root);
    gateway = add("gateway", HUB_ADDRESSES, RELAY_INVITATION, List.of(), List.of(0));
    gateway.isGateway = true;
    directDevice = add("direct", HUB_ADDRESSES + 1, DEVICE_INVITATION, List.of(), List.of(0));
    siteDevice = add("site", HUB_ADDRESSES + 2, DEVICE_INVITATION, List.of(gateway), List.of());
    devices = List.of(directDevice, siteDevice);
    replicas.net.hideFrom(directDevice.address);
    replicas.net.cut(directDevice.address, gateway.address, true);
    IntStream.range(0, HUB_ADDRESSES)
        .forEach(hub -> replicas.net.cut(siteDevice.address, hub, true));
  }

  /** Lets the hubs run instances of groups. To be called before the first one starts. */
  void permitInstancesOnHubs() {
    policy = PolicyEditor.after(policy)
        .setRole(new RoleRights(ROLE.name(), List.of(NEWS), Policy.EVERYTHING, Policy.EVERYTHING))
        .sign(root);
  }

  /** Lets the devices publish these topics too. To be called before the first hub starts. */
  void permitDevicesToPublish(String pattern) {
    policy = PolicyEditor.after(policy)
        .setRole(new RoleRights("device", List.of(ORDERS, "quiet", pattern), List.of(), List.of()))
        .sign(root);
  }

  /** Lets the devices read the orders. To be called before the first hub starts. */
  void permitDevicesToRead() {
    policy = PolicyEditor.after(policy)
        .upgrade(List.of())
        .setReads("device", List.of(ORDERS))
        .sign(root);
  }

  /** Starts a hub with a new key. Its invitation names the hubs that run. */
  ReplicaHost startHub(int address) {
    return startHub(newNode("hub" + hubs.size(), address, false), address);
  }

  /** Starts such a hub with a JVM at each address. */
  List<ReplicaHost> startClusteredHub(int first, int second) {
    ReplicaNetwork.Node node = newNode("hub" + hubs.size(), first, true);
    return List.of(startHub(node, first), startHub(node, second));
  }

  private ReplicaHost startHub(ReplicaNetwork.Node node, int address) {
    List<Integer> running = runningHubs().stream()
        .filter(hub -> !hub.node.equals(node))
        .map(hub -> hub.address)
        .toList();
    ReplicaHost hub = add(node, "hub" + hubs.size(), address, HUB_INVITATION, List.of(), running);
    hub.configure(hub.journal.with(hubRules).keeping(hubBytes));
    beforeHubStart.accept(hub);
    hubs.add(hub);
    hub.start();
    run(1);
    return hub;
  }

  /** Starts a member that stores every topic as a hub does, but lacks the role. */
  void startFullNode(int address) {
    ReplicaHost node = add("full", address, RELAY_INVITATION, List.of(), List.of(0));
    node.configure(node.journal.with(StorageRules.NONE.retainingAll(List.of())));
    node.start();
    run(1);
  }

  List<ReplicaHost> runningHubs() {
    return hubs.stream().filter(hub -> hub.app() != null).toList();
  }

  private ReplicaNetwork.Node newNode(String name, int address, boolean isClustered) {
    return new ReplicaNetwork.Node(
        name,
        new ToyIdentity(keys++),
        new SimCluster(world, isClustered),
        new AtomicLong(),
        new HashMap<>(),
        address >= HUB_ADDRESSES);
  }

  private ReplicaHost add(
      String name,
      int address,
      int invitation,
      List<ReplicaHost> dialled,
      List<Integer> bootstrap) {
    return add(newNode(name, address, false), name, address, invitation, dialled, bootstrap);
  }

  private ReplicaHost add(
      ReplicaNetwork.Node node,
      String name,
      int address,
      int invitation,
      List<ReplicaHost> dialled,
      List<Integer> bootstrap) {
    boolean isHub = invitation == HUB_INVITATION;
    ReplicaHost host =
        new ReplicaHost(replicas, node, name, address, dialled, replicas.journalOptions(true));
    host.memoryBytes = world.choices().among(8 << 10, 1 << 20);
    host.plan = new ReplicaApp.Plan(List.of(), List.of(), List.of());
    host.outbound = isHub ? HUB_ADDRESSES : dialled.isEmpty() ? 1 : 0;
    MembershipFolder folder = MembershipFolder.inMemory();
    Invitation invited = new Invitation(
        network,
        Bytes.wrap(ByteBuffer.allocate(32).putInt(invitation).array()),
        PolicyVersion.NONE,
        bootstrap.stream().<DialTarget>map(SimNet::address).toList(),
        isHub ? policy.bytes() : Bytes.EMPTY);
    host.member = new SimMembership() {
      @Override
      public PrivateNetwork network() {
        return network;
      }

      @Override
      public MembershipStore open() {
        MembershipStore store = SimMembership.openStore(host, folder, invited);
        states.put(host, store.state());
        return store;
      }
    };
    replicas.net.shape(address, ReplicaNetwork.NORMAL_LINK);
    replicas.hosts.add(host);
    return host;
  }

  /** One rule for the orders. With readers, or for a device, it refuses when it is full. */
  static StorageRules rule(long keepBytes, @Nullable List<String> readers) {
    Backpressure backpressure = readers == null
        ? null
        : new Backpressure(
            readers.stream()
                .map(name -> new Backpressure.AwaitedReader(name, ""))
                .toList(),
            Backpressure.NO_SHARE);
    return new StorageRules(
        List.of(new RetentionRule(ORDERS, keepBytes, null, backpressure)), List.of());
  }

  void startDevices() {
    Stream.of(gateway, directDevice, siteDevice).forEach(ReplicaHost::start);
    run(5);
  }

  /** The owner removes a hub, and tells those that run. */
  void remove(ReplicaHost hub) {
    PolicyEditor draft = PolicyEditor.after(policy);
    policy = draft
        .setState(
            draft.select(
                id(hub).toString(), node -> Issuer.of(new ToyIdentity(HUB_INVITATION).peerId())),
            MemberState.REMOVED)
        .sign(root);
    runningHubs().forEach(other -> onApp(other, () -> state(other).adopt(policy, List.of())));
  }

  PolicyState state(ReplicaHost host) {
    return Objects.requireNonNull(states.get(host));
  }

  void restart(ReplicaHost host) {
    if (world.choices().oneIn(2)) {
      host.stop(() -> {});
      run(30);
    } else {
      host.crash(false);
    }
    host.start();
    run(1);
  }

  void run(long seconds) {
    world.runUntil(world.now() + seconds * SECOND);
  }

  /** Runs until the condition holds. At the timeout that breaks the rule. */
  void await(String rule, long seconds, BooleanSupplier holds, Supplier<String> otherwise) {
    long deadline = world.now() + seconds * SECOND;
    while (world.violation() == null && !holds.getAsBoolean()) {
      if (world.now() >= deadline) {
        world.fail(rule, otherwise.get());
      }
      world.runUntil(world.now() + SECOND / 20);
    }
  }

  /** Runs an action of a node's application to its end. */
  <T> Future<T> call(ReplicaHost host, Function<PeerNetwork, Future<T>> action) {
    Future<T> result =
        Future.future(done -> onApp(host, () -> action.apply(app(host).peers()).onComplete(done)));
    await("crash", 120, result::isComplete, () -> "a call of " + host + " hangs");
    return result;
  }

  /** How full the refusing rules of a node are. */
  List<RuleStatus> rules(ReplicaHost host) {
    return call(host, peers -> {
          NodeBus bus = new NodeBus(app(host).vertx(), host.node.name());
          return bus.askHere(
              bus.addresses().role(Role.GOSSIP),
              new StoreMessage.ListWaits(),
              1_000,
              StoreMessage.WaitList.class);
        })
        .result()
        .rules();
  }

  Future<PublishResult> publish(ReplicaHost device, PublishOptions options) {
    return call(
        device,
        peers ->
            peers.publishAndCount(ORDERS, replicas.ledger.newBody(id(device), ORDERS), options));
  }

  /** Publishes without waiting for the copies until the device's rule is full. Returns what it has taken. */
  List<MessageId> fill(ReplicaHost device, PublishOptions options) {
    List<MessageId> waiting = new ArrayList<>();
    options.setTimeout(Duration.ofMillis(20));
    while (publish(device, options).cause() instanceof NotReplicatedException stored) {
      waiting.add(Objects.requireNonNull(stored.id()));
    }
    return waiting;
  }

  /** The error of a publish that is too large for what a full rule has left. */
  String refusal(ReplicaHost device, PublishOptions options) {
    return String.valueOf(call(
            device, peers -> peers.publish(ORDERS, Buffer.buffer(new byte[4 << 10]), options))
        .cause());
  }
}
