package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.MILLI;
import static io.fencewire.sim.ReplicaNetwork.SECOND;

import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.Authorizer;
import io.fencewire.policy.Invitation;
import io.fencewire.policy.PolicyState;
import io.fencewire.policy.PolicyVersion;
import io.fencewire.policy.PrivateNetwork;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.service.members.MembershipFolder;
import io.fencewire.service.members.MembershipStore;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The membership of a {@link ReplicaHost}. It outlasts restarts, and checks rules M1, M3 and M7. */
final class MemberHost implements SimMembership {
  /** An undisturbed node has saved and applied a policy after this time. */
  static final long APPLY_NANOS = 2 * SECOND;

  final ReplicaHost host;
  final long skewMillis;

  /** What the named reader has handled in all runs, or has rightly reported as a gap. */
  final Set<MessageId> read = new HashSet<>();

  /** What that reader had handled when it was reported as revoked, and has not handled since. */
  final Set<MessageId> undone = new HashSet<>();

  /** What it has handled in all runs. */
  final Set<MessageId> handled = new HashSet<>();

  private final MemberNetwork network;
  private final World world;
  private final Invitation invitation;
  private final MembershipFolder folder = MembershipFolder.inMemory();
  private final Set<Batch> written = new HashSet<>();
  private @Nullable Consumer<ReplicaApp> task;
  private @Nullable PolicyState state;
  private @Nullable MemberApp app;
  private PolicyVersion lowest = PolicyVersion.NONE;
  private PolicyVersion last = PolicyVersion.NONE;
  private long changedAt;
  private boolean ignoresPolicy;

  MemberHost(MemberNetwork network, ReplicaHost host, Invitation invitation, long skewMillis) {
    this.network = network;
    this.world = network.world;
    this.host = host;
    this.invitation = invitation;
    this.skewMillis = skewMillis;
    host.member = this;
    host.skewClock(skewMillis);
  }

  @Override
  public PrivateNetwork network() {
    return network.id;
  }

  PeerId identity() {
    return host.node.identity().peerId();
  }

  @Nullable
  Issuer issuer() {
    return state == null ? null : state.self().certificate().issuer();
  }

  PolicyState state() {
    return Objects.requireNonNull(state);
  }

  /** The application, while the node runs. */
  @Nullable
  MemberApp app() {
    return host.app() == null ? null : app;
  }

  /** It runs this in place of a {@link MemberApp}. */
  void runInstead(Consumer<ReplicaApp> other) {
    task = other;
  }

  /** From now on it keeps the policy that it has. */
  void ignorePolicy() {
    host.note(() -> "ignores further policies");
    ignoresPolicy = true;
    state().freeze();
  }

  boolean ignoresPolicy() {
    return ignoresPolicy;
  }

  @Override
  public MembershipStore open() {
    MembershipStore store = SimMembership.openStore(host, folder, invitation);
    state = store.state();
    app = null;
    if (ignoresPolicy) {
      state.freeze();
    }
    last = lowest; // a crash may lose a policy that has just come
    changed();
    var _ = state.onChange(this::changed);
    return store;
  }

  void started(ReplicaApp started) {
    if (task != null) {
      task.accept(started);
    } else {
      app = new MemberApp(network, this, started);
    }
  }

  private void changed() {
    Authorizer policy = state().current();
    host.note(() -> "has policy " + policy.version() + (policy.isComplete() ? "" : ", incomplete"));
    if (last.isAfter(policy.version())) {
      world.fail("M1", host + " went back from policy " + last + " to " + policy.version());
    }
    last = policy.version();
    changedAt = world.now();
    if (policy.isComplete()) {
      network.policies.put(policy.version(), policy);
    }
    if (app != null) {
      app.policyChanged(policy);
    }
  }

  /** Whether it has had the time to apply its policy. */
  private boolean isSettled() {
    return app() != null
        && network
            .jvms(this)
            .allMatch(one ->
                world.now() - Math.max(one.changedAt, one.host.disturbedUntil()) > APPLY_NANOS);
  }

  /** M7: a settled node stores no void batch. A folder reports its old ones again after a power cut. */
  void written(Batch batch) {
    network.saw(batch);
    if (written.add(batch) && isSettled() && state().current().isVoid(batch)) {
      world.fail("M7", host + " stores the void batch " + batch);
    }
  }

  /** Checks the rules that hold at all times, and repeats that. */
  void watch() {
    world.after(500 * MILLI, this::watch);
    if (!isSettled()) {
      return;
    }
    lowest = last;
    Authorizer policy = state().current();
    for (MemberHost other : network.members) {
      if (host.isConnectedTo(other.host.node)
          && !policy.member(other.identity(), other.issuer()).isActive()) {
        world.fail("M3", host + " is connected to " + other.host + " under policy " + last);
      }
    }
    Objects.requireNonNull(app).check(policy);
  }
}
