package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.MILLI;

import io.fencewire.api.OwnerOptions;
import io.fencewire.assembly.NodeCredentials;
import io.fencewire.common.EnumNames;
import io.fencewire.options.NodeOptions;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.MemberState;
import io.fencewire.peer.RoleRights;
import io.fencewire.policy.HubRole;
import io.fencewire.policy.Invitation;
import io.fencewire.policy.MemberCertificate;
import io.fencewire.policy.Policy;
import io.fencewire.policy.PolicyEditor;
import io.fencewire.policy.PolicyVersion;
import io.fencewire.policy.PrivateNetwork;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.PresenceQuery;
import io.fencewire.service.members.FleetSession;
import io.fencewire.service.members.MembershipFolder;
import io.fencewire.service.members.MembershipStore;
import io.fencewire.service.members.OwnerSession;
import io.fencewire.service.members.OwnerStore;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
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

  /** The enroller that the office runs, with its prefix and its highest serial. */
  static final String ENROLLER = "office";

  static final String SPARE_ENROLLER = "spare";
  static final String PREFIX = "n/";
  static final int SERIAL_MAX = 100;

  /** The prefix of the enroller whose grants the devices have from their start. No node runs it. */
  static final String FACTORY_PREFIX = "f/";

  private static final int IMAGE_KEY = 900;
  private static final int FACTORY_KEY = 901;
  private static final int OFFICE_KEY = 902;
  private static final int SPARE_KEY = 904;
  static final SigningIdentity ENROLLER_KEY = new ToyIdentity(OFFICE_KEY);

  private static final int ROOT_KEY = 1_000;
  private static final int OWNER_KEY = ROOT_KEY + 1;

  final List<String> warnings = new ArrayList<>();
  private final PresetFleet fleet;
  private final int address;
  private final SigningIdentity root = new ToyIdentity(ROOT_KEY);
  private final SigningIdentity key = new ToyIdentity(OWNER_KEY);
  final PrivateNetwork network = new PrivateNetwork("simulated", root.peerId());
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
    if (fleet.hasEnrollers) {
      draft
          .delegate()
          .setRole(new RoleRights(
              "applied", List.of("readings/{name}"), List.of(DEVICE_TOPIC), List.of()))
          .setReads("applied", List.of())
          .add(new ToyIdentity(IMAGE_KEY).peerId(), true, "image", Policy.APPLICANT_ROLE)
          .enrollers()
          .add(
              new ToyIdentity(FACTORY_KEY).peerId(),
              "factory",
              "device",
              HubRole.USUAL_NAME,
              FACTORY_PREFIX,
              2,
              SERIAL_MAX)
          .enrollers()
          .add(ENROLLER_KEY.peerId(), ENROLLER, "applied", "office", PREFIX, 2, fleet.grantsMax);
    }
    if (fleet.hasSpareEnroller) {
      draft
          .enrollers()
          .add(
              new ToyIdentity(SPARE_KEY).peerId(),
              SPARE_ENROLLER,
              "applied",
              "instance",
              PREFIX,
              2,
              fleet.grantsMax);
    }
    members.stream()
        .filter(host -> !isEnrolled(host))
        .forEach(host -> add(draft, host.member, host.kind));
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
    if (isEnrolled(host)) {
      host.configuration.set("network.invitation", image(true)).set("network.enrollers", "factory");
      return;
    }
    if (fleet.hasEnrollers && host.kind == PresetHost.Kind.OFFICE) {
      host.configuration.set("network.enrollerKey", enrollerKey(OFFICE_KEY));
    }
    if (fleet.hasSpareEnroller && host.kind == PresetHost.Kind.INSTANCE) {
      host.configuration.set("network.enrollerKey", enrollerKey(SPARE_KEY));
    }
    OwnerStore store = open();
    Invitation invitation = new Invitation(
        network,
        seed(Objects.requireNonNull(invitationKeys.get(host.member))),
        store.policy().version(),
        store.addresses(),
        host.kind == PresetHost.Kind.HUB ? store.policy().bytes() : Bytes.EMPTY);
    host.configuration.set("network.invitation", invitation.encode(Invitation.Kind.INVITATION));
  }

  private boolean isEnrolled(PresetHost host) {
    return fleet.hasEnrollers && host.kind == PresetHost.Kind.DEVICE;
  }

  /** The grant that a device has got in the factory. A replacement has the next generation. */
  Bytes factoryGrant(PresetHost host) {
    SigningIdentity factory = new ToyIdentity(FACTORY_KEY);
    int index = fleet.hosts.indexOf(host);
    long earlier = fleet.hosts.subList(0, index).stream()
        .filter(other -> other.member.equals(host.member))
        .count();
    return MemberCertificate.grant(
        network,
        factory,
        new Issuer(
            factory.peerId(),
            index + 1,
            (int) earlier + 1,
            host.member.substring(FACTORY_PREFIX.length())),
        host.id());
  }

  /** The invitation of the factory image. */
  String image(boolean carriesPolicy) {
    OwnerStore store = open();
    return new Invitation(
            network,
            seed(IMAGE_KEY),
            store.policy().version(),
            store.addresses(),
            carriesPolicy ? store.policy().bytes() : Bytes.EMPTY)
        .encode(Invitation.Kind.INVITATION);
  }

  private String enrollerKey(int number) {
    return new Invitation(network, seed(number), PolicyVersion.NONE, List.of(), Bytes.EMPTY)
        .encode(Invitation.Kind.ENROLLER_KEY);
  }

  Policy policy() {
    return open().policy();
  }

  /** Adds an enroller like the office's, which a hub runs after its next start. */
  Future<?> addEnroller(String name, PresetHost hub) {
    hub.configuration.set("network.enrollerKey", enrollerKey(OFFICE_KEY + 1));
    return command(
        "adds enroller " + name,
        false,
        session -> session.add(draft -> draft
            .enrollers()
            .add(
                new ToyIdentity(OFFICE_KEY + 1).peerId(),
                name,
                "applied",
                HubRole.USUAL_NAME,
                PREFIX,
                2,
                SERIAL_MAX)));
  }

  /** Runs a command for enrolled nodes. */
  Future<?> onFleet(Function<FleetSession, Future<?>> command) {
    return command("changes its fleet", false, session -> command.apply(session.fleet()));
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
    return command(
        "removes " + member,
        isForced,
        session -> session
            .fleet()
            .setState(List.of(member), MemberState.REMOVED)
            .compose(change -> change.report() != null
                ? Future.succeededFuture(change.report())
                : session.remove(member)));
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
    last.onComplete(earlier -> run(
        what,
        new OwnerOptions().setForce(isForced).setWarningHandler(warnings::add),
        command,
        result));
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
