package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.MILLI;
import static io.fencewire.sim.ReplicaNetwork.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerStatus;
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
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A backend uses one hub, and the stations use the other. Only the hubs can be dialled. */
@Tag("slow")
class RequestAcrossHubsTest {
  private static final int NEAR_HUB = 0;
  private static final int FAR_HUB = 1;
  private static final int BACKEND = 2;
  private static final int FIRST_STATION = 3;
  private static final int STATIONS_MAX = 100;
  private static final int HUB_INVITATION = 1_001;
  private static final int DEVICE_INVITATION = 1_002;
  private static final String TOPIC = "open";

  private final World world = new World(new SeededChoices(1), Trace.silent());
  private final SimNet net =
      new SimNet(world, new Weather(world), FIRST_STATION + STATIONS_MAX, 64 * 1024);
  private final SigningIdentity root = new ToyIdentity(1_000);
  private final PrivateNetwork network = new PrivateNetwork("simulated", root.peerId());
  private final List<DialTarget> hubs = List.of(SimNet.address(NEAR_HUB), SimNet.address(FAR_HUB));
  private final Policy policy = PolicyEditor.first(network, root, root.peerId())
      .upgrade(hubs)
      .setRole(new RoleRights(HubRole.USUAL_NAME, List.of(), List.of(), List.of()))
      .setRole(new RoleRights("device", List.of(), List.of(TOPIC), List.of(TOPIC)))
      .setReads("device", List.of())
      .add(id(HUB_INVITATION), true, "hubs", HubRole.USUAL_NAME)
      .add(id(DEVICE_INVITATION), true, "devices", "device")
      .sign(root);
  private final List<NodeProcess> nodes = new ArrayList<>();
  private final List<Future<?>> replies = new ArrayList<>();

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aHundredSimultaneousRequestsReachTheOtherHub(boolean reachesBothHubs) {
    start(STATIONS_MAX, true);
    net.cut(BACKEND, FAR_HUB, !reachesBothHubs);

    stations().forEach(station -> request(BACKEND, station));

    assertAllAnswered();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void requestsOfAnOpenNetworkTakeTurnsForTheCircuits(boolean reachesBothHubs) {
    start(30, false);
    net.cut(BACKEND, FAR_HUB, !reachesBothHubs);

    stations().forEach(station -> request(BACKEND, station));

    assertAllAnswered();
  }

  @Test
  void stationsCallABackendWhoseHubTheyCanNotDial() {
    start(20, true);

    stations().forEach(station -> request(station, BACKEND));

    assertAllAnswered();
  }

  @Test
  void aCallerThatReachesBothHubsNeedsNoLinkBetweenThem() {
    start(20, true);
    net.cut(NEAR_HUB, FAR_HUB, true);
    run(10 * SECOND);
    net.cut(BACKEND, FAR_HUB, false);

    stations().forEach(station -> request(BACKEND, station));

    assertAllAnswered();
  }

  @Test
  void aRequestToAnAbsentNodeFailsEarlyAndDialsNoFurtherHub() {
    start(1, true);
    net.cut(BACKEND, FAR_HUB, false);

    request(BACKEND, FIRST_STATION + 1);
    run(SECOND);
    Future<List<PeerStatus>> peers = on(BACKEND, PeerNetwork::peers);
    run(4 * SECOND);

    assertThat(replies.get(0).cause()).hasMessageContaining("no route was found");
    assertThat(peers.result()).hasSize(1);
  }

  private IntStream stations() {
    return IntStream.range(FIRST_STATION, nodes.size());
  }

  private static PeerId id(int number) {
    return new ToyIdentity(number).peerId();
  }

  private void start(int stations, boolean isPrivate) {
    net.hideFrom(BACKEND);
    net.cut(BACKEND, FAR_HUB, true);
    for (int address = 0; address < FIRST_STATION + stations; address++) {
      net.shape(address, ReplicaNetwork.NORMAL_LINK);
      if (address >= FIRST_STATION) {
        net.cut(address, NEAR_HUB, true);
      }
      startNode(address, isPrivate);
      run(address < BACKEND ? SECOND : 10 * MILLI);
    }
    run(15 * SECOND);
    IntStream.range(BACKEND, nodes.size())
        .forEach(device ->
            on(device, peers -> peers.handle(TOPIC, call -> Future.succeededFuture(call.body()))));
    run(SECOND);
  }

  private void startNode(int address, boolean isPrivate) {
    boolean isHub = address < BACKEND;
    HostConfiguration keys = new HostConfiguration("node" + address)
        .set("preset", isHub ? "hub" : "device")
        .set("storage.directory", "simulated");
    Invitation invitation = new Invitation(
        network,
        Bytes.wrap(ByteBuffer.allocate(32)
            .putInt(isHub ? HUB_INVITATION : DEVICE_INVITATION)
            .array()),
        PolicyVersion.NONE,
        hubs,
        isHub ? policy.bytes() : Bytes.EMPTY);
    if (isPrivate) {
      keys.set("network.invitation", invitation.encode(Invitation.Kind.INVITATION))
          .set("discovery.lan", false);
    } else {
      keys.set("network.name", HostConfiguration.NETWORK)
          .set("listen.host", "0.0.0.0")
          .setHosts("peers.bootstrap", IntStream.of(NEAR_HUB, FAR_HUB));
    }
    NodeOptions options = keys.options();
    SigningIdentity identity = new ToyIdentity(address);
    SimJvm jvm = new SimJvm(
        world,
        new SimCluster(world, false),
        "node" + address,
        () -> ReplicaHost.EPOCH_MILLIS + world.now() / MILLI);
    NodeProcess node = new NodeProcess(
        jvm,
        new SimEnvironment.Machine(
            net, address, new SimFolder(world::now, batch -> {}, batch -> {}), null));
    nodes.add(node);
    node.start(
            options,
            () -> new NodeCredentials(
                identity,
                0,
                null,
                isPrivate
                    ? MembershipStore.open(
                        MembershipFolder.inMemory(), invitation, PresetOwner::keyOf, identity, true)
                    : null))
        .onFailure(problem -> world.fail("crash", Actor.describe(problem)));
  }

  private <T> Future<T> on(int address, Function<PeerNetwork, Future<T>> action) {
    NodeProcess node = nodes.get(address);
    return Future.future(done -> node.main.post(
        () -> action.apply(PeerNetwork.of(node.jvm.vertx(), "node" + address)).onComplete(done)));
  }

  private void request(int from, int to) {
    replies.add(on(
        from, peers -> peers.request(id(to), TOPIC, Buffer.buffer("?"), Duration.ofSeconds(10))));
  }

  private void assertAllAnswered() {
    run(11 * SECOND);
    assertThat(world.violation()).isNull();
    assertThat(replies.stream().filter(reply -> !reply.succeeded()).map(Future::cause))
        .isEmpty();
  }

  private void run(long nanos) {
    world.runUntil(world.now() + nanos);
  }
}
