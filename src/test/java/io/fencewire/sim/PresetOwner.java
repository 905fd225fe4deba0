package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.MILLI;

import io.fencewire.api.OwnerOptions;
import io.fencewire.assembly.NodeCredentials;
import io.fencewire.common.EnumNames;
import io.fencewire.options.NodeOptions;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.RoleRights;
import io.fencewire.policy.HubRole;
import io.fencewire.policy.Invitation;
import io.fencewire.policy.Policy;
import io.fencewire.policy.PolicyEditor;
import io.fencewire.policy.PolicyVersion;
import io.fencewire.policy.PrivateNetwork;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.PresenceQuery;
import io.fencewire.service.members.MembershipFolder;
import io.fencewire.service.members.MembershipStore;
import io.fencewire.service.members.OwnerSession;
import io.fencewire.service.members.OwnerStore;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/** The owner of the private network in the schedule {@code presets}. Each command runs on a new node, as in the product. */
final class PresetOwner {
  static final String OFFICE_TOPIC = "stock";
  static final String DEVICE_TOPIC = "doors";

  private static final int ROOT_KEY = 1_000;
  private static final int OWNER_KEY = ROOT_KEY + 1;

  private final PresetFleet fleet;
  private final int address;
  private final SigningIdentity root = new ToyIdentity(ROOT_KEY);
  private final SigningIdentity key = new ToyIdentity(OWNER_KEY);
  private final PrivateNetwork network = new PrivateNetwork("simulated", root.peerId());
  private final MembershipFolder folder = MembershipFolder.inMemory();
  private final Map<String, Integer> invitationKeys = new HashMap<>();
  private Future<?> last = Future.succeededFuture();

  PresetOwner(PresetFleet fleet, int address) {
    this.fleet = fleet;
    this.address = address;
  }

  /** The key of an invitation's seed. */
  static SigningIdentity keyOf(byte[] seed) {
    return new ToyIdentity(ByteBuffer.wrap(seed).getInt());
  }

  /** Creates the network with a role for each kind of machine, and gives these hosts their invitations. */
  void create(List<PresetHost> members) {
    List<DialTarget> hubs =
        fleet.everyHub().<DialTarget>map(hub -> SimNet.address(hub.address)).toList();
    List<String> presence = List.of(PresenceQuery.TOPIC);
    List<String> ofDevices = List.of("orders/", "logs/", "scans/", "videos/");
    List<String> ofOffice = List.of(
        PresetTopic.COMMANDS.pattern(),
        PresetTopic.PRICES.pattern(),
        PresetTopic.FIRMWARE.pattern());
    PolicyEditor draft = PolicyEditor.first(network, root, key.peerId())
        .upgrade(hubs)
        .setRole(new RoleRights(HubRole.USUAL_NAME, List.of(), presence, presence))
        .setRole(new RoleRights("gateway", List.of(), presence, presence))
        .setRole(new RoleRights("stranger", List.of(), presence, presence))
        .setRole(new RoleRights(
            "device",
            Stream.concat(
                    ofDevices.stream().map(prefix -> prefix + "{name}"),
                    Stream.of("orders/{name}/*"))
                .toList(),
            List.of(DEVICE_TOPIC),
            List.of(OFFICE_TOPIC)))
        .setReads("device", ofOffice)
        .setRole(new RoleRights("office", ofOffice, List.of(OFFICE_TOPIC), List.of(DEVICE_TOPIC)))
        .setReads("office", List.of())
        .setRole(new RoleRights("instance", List.of(), List.of("groups/*"), List.of()))
        .setReads("instance", List.of(PresetTopic.ORDERS.pattern(), PresetTopic.SCANS.pattern()));
    members.forEach(host -> add(draft, host.member, host.kind));
    Policy first = draft.sign(key);
    try {
      OwnerStore.create(folder, first, List.of(), hubs, root::verify);
    } catch (IOException problem) {
      throw new UncheckedIOException(problem);
    }
    members.forEach(this::giveInvitation);
  }

  private PolicyEditor add(PolicyEditor draft, String member, PresetHost.Kind kind) {
    int number =
        invitationKeys.computeIfAbsent(member, none -> OWNER_KEY + 1 + invitationKeys.size());
    return draft.add(new ToyIdentity(number).peerId(), true, member, EnumNames.of(kind));
  }

  /** Sets the invitation of a host's member. That of a hub carries the policy. */
  void giveInvitation(PresetHost host) {
    OwnerStore store = open();
    Invitation invitation = new Invitation(
        network,
        seed(Objects.requireNonNull(invitationKeys.get(host.member))),
        store.policy().version(),
        store.addresses(),
        host.kind == PresetHost.Kind.HUB ? store.policy().bytes() : Bytes.EMPTY);
    host.configuration.set("network.invitation", invitation.encode(Invitation.Kind.INVITATION));
  }

  private static Bytes seed(int number) {
    return Bytes.wrap(ByteBuffer.allocate(32).putInt(number).array());
  }

  /** Adds a member. */
  Future<?> invite(String member, PresetHost.Kind kind) {
    return command(
        "invites " + member, false, session -> session.add(draft -> add(draft, member, kind)));
  }

  /** Removes a member by its name, or one of its nodes by the identity. */
  Future<?> remove(String member, boolean isForced) {
    return command("removes " + member, isForced, session -> session.remove(member));
  }

  private OwnerStore open() {
    try {
      return Objects.requireNonNull(OwnerStore.open(folder, root::verify));
    } catch (IOException problem) {
      throw new UncheckedIOException(problem);
    }
  }

  /** Runs a command after the earlier ones. Its result comes in no node's turn. */
  private Future<?> command(
      String what, boolean isForced, Function<OwnerSession, Future<?>> command) {
    Promise<Object> result = Promise.promise();
    last.onComplete(earlier -> run(what, new OwnerOptions().setForce(isForced), command, result));
    last = result.future();
    return result.future();
  }

  private void run(
      String what,
      OwnerOptions options,
      Function<OwnerSession, Future<?>> command,
      Promise<Object> result) {
    World world = fleet.world;
    world.note(759, () -> "the owner " + what + (options.isForce() ? " with force" : ""));
    SimJvm jvm = new SimJvm(
        world,
        new SimCluster(world, false),
        "owner",
        () -> ReplicaHost.EPOCH_MILLIS + world.now() / MILLI);
    NodeProcess process =
        new NodeProcess(jvm, new SimEnvironment.Machine(fleet.net, address, null, null));
    SigningIdentity node = fleet.newIdentity();
    Invitation invitation =
        new Invitation(network, seed(OWNER_KEY), PolicyVersion.NONE, List.of(), Bytes.EMPTY);
    NodeOptions keys = new HostConfiguration("owner")
        .set("peers.outbound", 0)
        .set("peers.inbound", 0)
        .set("gossip.edge", true)
        .set("relay.rateLimit", 0)
        .options();
    process
        .start(
            keys,
            () -> new NodeCredentials(
                node,
                0,
                null,
                MembershipStore.open(
                    MembershipFolder.inMemory(), invitation, PresetOwner::keyOf, node, false)))
        .compose(started -> process.call(
            jvm.newContext("command"),
            () -> command.apply(new OwnerSession(jvm.vertx(), "owner", open(), key, options))))
        .eventually(process::stop)
        .onComplete(end -> world.after(0, () -> {
          world.note(
              759, () -> "the owner's command ends: " + (end.succeeded() ? "done" : end.cause()));
          process.kill(false);
          result.handle(end);
        }));
  }
}
