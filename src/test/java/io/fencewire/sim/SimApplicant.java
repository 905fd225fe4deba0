package io.fencewire.sim;

import io.fencewire.api.PeerNetwork;
import io.fencewire.assembly.NodeCredentials;
import io.fencewire.bus.NodeBus;
import io.fencewire.monitor.DegradationProbe;
import io.fencewire.options.NodeOptions;
import io.fencewire.peer.PeerEvent;
import io.fencewire.policy.MemberCertificate;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.service.members.MembershipStore;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A machine with the factory image. It has a key and a membership directory, and no other disk. */
final class SimApplicant {
  final SigningIdentity identity;
  final HostConfiguration configuration;
  SimMemberFolder folder = new SimMemberFolder(() -> false);

  /** A grant that it stores without applying; null for an honest machine. */
  @Nullable
  Bytes forgedGrant;

  long clockMillis;
  boolean hasConnected;

  private final PresetFleet fleet;
  private final String name;
  private final int address;
  private final @Nullable SimLan lan;
  private @Nullable NodeProcess process;
  private @Nullable MembershipStore store;
  private @Nullable SimContext application;

  SimApplicant(PresetFleet fleet, int address, @Nullable SimLan lan) {
    this.fleet = fleet;
    this.name = "applicant" + address;
    this.address = address;
    this.lan = lan;
    this.identity = fleet.newIdentity();
    this.configuration = new HostConfiguration(name)
        .set("preset", "device")
        .set("storage.directory", "")
        .set("network.invitation", Objects.requireNonNull(fleet.owner).image(false));
    if (lan != null) {
      fleet.net.attach(address, lan);
    }
  }

  void start() {
    if (process != null) {
      return;
    }
    World world = fleet.world;
    world.note(760, () -> name + " starts as " + identity.peerId().brief());
    fleet.net.reappear(address);
    SimJvm jvm = new SimJvm(
        world,
        new SimCluster(world, false),
        name,
        () -> ReplicaHost.EPOCH_MILLIS + clockMillis + world.now() / ReplicaNetwork.MILLI);
    NodeProcess started =
        new NodeProcess(jvm, new SimEnvironment.Machine(fleet.net, address, null, lan));
    process = started;
    NodeOptions options = configuration.options();
    started
        .start(options, () -> new NodeCredentials(identity, 0, null, open(options), true))
        .compose(done -> started.deployApplication(context -> {
          application = context;
          PeerNetwork.of(jvm.vertx(), name)
              .onEvent(event -> hasConnected |= event instanceof PeerEvent.Connected);
        }))
        .onFailure(
            problem -> world.fail("crash", name + " does not start: " + Actor.describe(problem)));
  }

  private MembershipStore open(NodeOptions options) throws IOException {
    MembershipStore opened = Objects.requireNonNull(MembershipStore.open(
        folder,
        options.member().invitation(),
        PresetOwner::keyOf,
        identity,
        false,
        options.member().enrolment().applies()));
    if (forgedGrant != null && opened.state().awaitsGrant()) {
      opened.saveGrant(MemberCertificate.accept(opened.state().network(), forgedGrant, identity));
    }
    store = opened;
    return opened;
  }

  /** Gives it a grant that no enroller's ledger has. */
  void forge(SigningIdentity key, Issuer grant) {
    PresetOwner owner = Objects.requireNonNull(fleet.owner);
    forgedGrant = MemberCertificate.grant(owner.network, key, grant, identity.peerId());
    configuration
        .set("network.invitation", owner.image(true))
        .set("network.enrollers", PresetOwner.ENROLLER);
  }

  void kill() {
    if (process != null) {
      fleet.world.note(761, () -> name + " is killed");
      process.kill(false);
      process = null;
      application = null;
    }
  }

  /** Ends the process, and deletes all but its key. */
  void forgetGrant() {
    kill();
    folder = new SimMemberFolder(() -> false);
  }

  /** The causes of its degraded health. */
  Future<Map<String, String>> causes() {
    return call(network -> DegradationProbe.causes(
        new NodeBus(Objects.requireNonNull(application).jvm().vertx(), name)));
  }

  /** What its stored grant says; null if it has none. */
  @Nullable
  Issuer grant() {
    return store == null || !store.state().self().isEnrolled()
        ? null
        : store.state().self().certificate().issuer();
  }

  /** Begins a call of its application. */
  <T> Future<T> call(Function<PeerNetwork, Future<T>> action) {
    Promise<T> result = Promise.promise();
    SimContext context = Objects.requireNonNull(application);
    context.post(
        () -> action.apply(PeerNetwork.of(context.jvm().vertx(), name)).onComplete(result));
    return result.future();
  }

  @Override
  public String toString() {
    return name + " with " + grant();
  }
}
