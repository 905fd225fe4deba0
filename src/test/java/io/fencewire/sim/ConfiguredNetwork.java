package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.MILLI;
import static io.fencewire.sim.ReplicaNetwork.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.PeerNetwork;
import io.fencewire.assembly.NodeCredentials;
import io.fencewire.options.NodeOptions;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.RoleRights;
import io.fencewire.policy.HubRole;
import io.fencewire.policy.Invitation;
import io.fencewire.policy.Policy;
import io.fencewire.policy.PolicyEditor;
import io.fencewire.policy.PolicyVersion;
import io.fencewire.policy.PrivateNetwork;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.service.members.MembershipFolder;
import io.fencewire.service.members.MembershipStore;
import io.fencewire.storage.journal.SimFolder;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Hubs and devices with presets, for direct tests. The hubs have the first addresses, and only they can be dialled. */
final class ConfiguredNetwork {
  private static final int ROOT_KEY = 1_000;
  private static final int HUB_INVITATION = 1_001;
  private static final int DEVICE_INVITATION = 1_002;

  final World world = new World(new SeededChoices(1), Trace.silent());
  final SimNet net;

  private final int hubs;
  private final boolean isPrivate;
  private final SigningIdentity root = new ToyIdentity(ROOT_KEY);
  private final PrivateNetwork network = new PrivateNetwork("simulated", root.peerId());
  private final Policy policy;
  private final Map<Integer, Machine> machines = new HashMap<>();

  /** What outlives a node's process. */
  private final class Machine {
    private final SimFolder disk = new SimFolder(world::now, batch -> {}, batch -> {});
    private final MembershipFolder membership = MembershipFolder.inMemory();
    private @Nullable SimLan lan;
    private @Nullable NodeProcess process;
    private long starts;
  }

  ConfiguredNetwork(int hubs, int devices, boolean isPrivate) {
    this.hubs = hubs;
    this.isPrivate = isPrivate;
    this.net = new SimNet(world, new Weather(world), hubs + devices, 64 * 1024);
    this.policy = PolicyEditor.first(network, root, root.peerId())
        .upgrade(hubAddresses())
        .setRole(new RoleRights(HubRole.USUAL_NAME, Policy.EVERYTHING, List.of(), List.of()))
        .setRole(new RoleRights("device", Policy.EVERYTHING, Policy.EVERYTHING, Policy.EVERYTHING))
        .add(id(HUB_INVITATION), true, "hubs", HubRole.USUAL_NAME)
        .add(id(DEVICE_INVITATION), true, "devices", "device")
        .sign(root);
    net.hideFrom(hubs);
    for (int address = 0; address < hubs + devices; address++) {
      net.shape(address, ReplicaNetwork.NORMAL_LINK);
      machines.put(address, new Machine());
    }
  }

  private List<DialTarget> hubAddresses() {
    return IntStream.range(0, hubs).<DialTarget>mapToObj(SimNet::address).toList();
  }

  static PeerId id(int address) {
    return new ToyIdentity(address).peerId();
  }

  private Machine machine(int address) {
    return Objects.requireNonNull(machines.get(address));
  }

  /** Puts a machine on a LAN, before its first start. */
  void attach(int address, SimLan lan) {
    machine(address).lan = lan;
    net.attach(address, lan);
  }

  void start(int address) {
    start(address, keys -> {});
  }

  void start(int address, Consumer<HostConfiguration> change) {
    boolean isHub = address < hubs;
    Machine machine = machine(address);
    HostConfiguration keys = new HostConfiguration("node" + address)
        .set("preset", isHub ? "hub" : "device")
        .set("storage.directory", "simulated");
    Invitation invitation = new Invitation(
        network,
        Bytes.wrap(ByteBuffer.allocate(32)
            .putInt(isHub ? HUB_INVITATION : DEVICE_INVITATION)
            .array()),
        PolicyVersion.NONE,
        hubAddresses(),
        isHub ? policy.bytes() : Bytes.EMPTY);
    if (isPrivate) {
      keys.set("network.invitation", invitation.encode(Invitation.Kind.INVITATION))
          .set("discovery.lan", machine.lan != null);
    } else {
      keys.set("network.name", HostConfiguration.NETWORK)
          .set("listen.host", "0.0.0.0")
          .setHosts("peers.bootstrap", IntStream.range(0, hubs));
    }
    change.accept(keys);
    NodeOptions options = keys.options();
    SigningIdentity identity = new ToyIdentity(address);
    SimJvm jvm = new SimJvm(
        world,
        new SimCluster(world, false),
        "node" + address,
        () -> ReplicaHost.EPOCH_MILLIS + world.now() / MILLI);
    net.reappear(address);
    NodeProcess process =
        new NodeProcess(jvm, new SimEnvironment.Machine(net, address, machine.disk, machine.lan));
    machine.process = process;
    long start = machine.starts++;
    process
        .start(
            options,
            () -> new NodeCredentials(
                identity,
                start,
                null,
                isPrivate
                    ? MembershipStore.open(
                        machine.membership, invitation, PresetOwner::keyOf, identity, true)
                    : null))
        .onFailure(problem -> world.fail("crash", Actor.describe(problem)));
  }

  private NodeProcess process(int address) {
    return Objects.requireNonNull(machine(address).process);
  }

  /** Stops a node in order. */
  void stop(int address) {
    NodeProcess process = process(address);
    await(Future.<Void>future(
        done -> process.main.post(() -> process.stop().<Void>mapEmpty().onComplete(done))));
    process.kill(false);
  }

  /** Begins an action of a node's application. */
  <T> Future<T> on(int address, Function<PeerNetwork, Future<T>> action) {
    NodeProcess process = process(address);
    return Future.future(done -> process.main.post(() ->
        action.apply(PeerNetwork.of(process.jvm.vertx(), "node" + address)).onComplete(done)));
  }

  /** Runs until an action has succeeded, which may take five minutes. */
  <T> T await(Future<T> action) {
    long deadline = world.now() + 300 * SECOND;
    while (!action.isComplete() && world.violation() == null && world.now() < deadline) {
      run(10 * MILLI);
    }
    assertThat(world.violation()).isNull();
    assertThat(action.cause()).isNull();
    assertThat(action.isComplete()).as("the action has ended").isTrue();
    return action.result();
  }

  void run(long nanos) {
    world.runUntil(world.now() + nanos);
  }
}
