package io.fencewire.sim;

import io.fencewire.api.OwnerOptions;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.RoleRights;
import io.fencewire.policy.Invitation;
import io.fencewire.policy.Policy;
import io.fencewire.policy.PolicyEditor;
import io.fencewire.policy.PolicyState;
import io.fencewire.policy.PolicyVersion;
import io.fencewire.policy.PrivateNetwork;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.service.members.MembershipFolder;
import io.fencewire.service.members.MembershipStore;
import io.fencewire.service.members.OwnerSession;
import io.fencewire.service.members.OwnerStore;
import io.fencewire.storage.journal.JournalOptions;
import io.fencewire.storage.journal.SimFolder;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** A hub, devices behind NAT that keep a table of prices, and their owner. */
final class OwnedFleet {
  static final String ORDERS = "busy";
  static final String PRICES = "quiet";
  static final String TILL = "till";
  private static final long SECOND = ReplicaNetwork.SECOND;
  private static final int OWNER_KEY = 10_001;

  final World world;
  final ReplicaNetwork network;
  final Device hub;

  /** Those of the last command. */
  final List<String> warnings = new ArrayList<>();

  /** How long the last command took. */
  long commandNanos;

  /** The owner's process is killed once this holds. */
  BooleanSupplier isKilled = () -> false;

  private final SigningIdentity root = new ToyIdentity(10_000);
  private final SigningIdentity ownerKey = new ToyIdentity(OWNER_KEY);
  private final PrivateNetwork id = new PrivateNetwork("simulated", root.peerId());
  private final MembershipFolder ownerFolder = MembershipFolder.inMemory();
  private final int ownerAddress;
  private int keys = OWNER_KEY;

  /** A host, and the invitation with which it starts next. */
  final class Device implements SimMembership {
    final ReplicaHost host;
    int invitation;
    PolicyState state;
    private final MembershipFolder folder = MembershipFolder.inMemory();
    private Bytes policy = Bytes.EMPTY;

    private Device(ReplicaHost host, int invitation) {
      this.host = host;
      this.invitation = invitation;
      host.member = this;
      host.memoryBytes = 1 << 20;
      host.plan = new ReplicaApp.Plan(
          List.of(), List.of(), host.journal.folder() == null ? List.of() : List.of(PRICES));
    }

    @Override
    public PrivateNetwork network() {
      return id;
    }

    @Override
    public MembershipStore open() {
      MembershipStore store = SimMembership.openStore(
          host,
          folder,
          new Invitation(
              id,
              Bytes.wrap(ByteBuffer.allocate(32).putInt(invitation).array()),
              PolicyVersion.NONE,
              List.of(),
              policy));
      state = store.state();
      return store;
    }

    PeerId identity() {
      return host.node.identity().peerId();
    }

    void order(long afterNanos) {
      ReplicaApp app = host.app();
      app.after(afterNanos, () -> app.publish(ORDERS));
    }

    List<Batch> orders() {
      return host.stored(ORDERS).stream().map(SimFolder.BatchRecord::batch).toList();
    }
  }

  OwnedFleet(World world, int format, int devicesMax) {
    this.world = world;
    ownerAddress = devicesMax + 1;
    network = new ReplicaNetwork(world, devicesMax + 2, Set.of());
    network.net.hideFrom(1);
    network.inboundMax += devicesMax;
    hub = new Device(FleetSchedule.add(network, false, network.journalOptions(true)), ++keys);
    PolicyEditor draft = PolicyEditor.first(id, root, ownerKey.peerId())
        .setRole(new RoleRights(TILL, List.of(ORDERS), List.of(), List.of()))
        .add(new ToyIdentity(keys).peerId(), true, "hub", PolicyEditor.MEMBER_ROLE);
    Policy first = (format == 1 ? draft : draft.upgrade(List.of())).sign(ownerKey);
    hub.policy = first.bytes();
    try {
      OwnerStore.create(ownerFolder, first, List.of(), MemberNetwork.bootstrap(), root::verify);
    } catch (IOException problem) {
      throw new UncheckedIOException(problem);
    }
    hub.host.start();
    run(1);
  }

  /** Returns the number of the invitation's key. */
  int invite(String name, String role) {
    int key = ++keys;
    Future<?> result = command(
        new OwnerOptions(),
        session ->
            session.add(draft -> draft.add(new ToyIdentity(key).peerId(), true, name, role)));
    if (!result.succeeded()) {
      world.fail("crash", "can't invite: " + result);
    }
    return key;
  }

  /** It is not started. */
  Device add(int invitation) {
    return new Device(FleetSchedule.add(network, true, network.journalOptions(true)), invitation);
  }

  void run(long seconds) {
    world.runUntil(world.now() + seconds * SECOND);
  }

  /** Runs a command to its end, on a new node. */
  <T> Future<T> command(OwnerOptions options, Function<OwnerSession, Future<T>> command) {
    OwnerStore store;
    try {
      store = OwnerStore.open(ownerFolder, root::verify);
    } catch (IOException problem) {
      throw new UncheckedIOException(problem);
    }
    warnings.clear();
    network.net.shape(ownerAddress, ReplicaNetwork.NORMAL_LINK);
    ReplicaHost host = new Device(
            new ReplicaHost(
                network,
                new ReplicaNetwork.Node(
                    "owner",
                    new ToyIdentity(++keys),
                    new SimCluster(world, false),
                    new AtomicLong(),
                    new HashMap<>(),
                    true),
                "owner",
                ownerAddress,
                List.of(),
                JournalOptions.NONE),
            OWNER_KEY)
        .host;
    Promise<T> result = Promise.promise();
    long begun = world.now();
    host.onStart = app -> Future.succeededFuture()
        .compose(started -> command.apply(new OwnerSession(
            app.vertx(), "owner", store, ownerKey, options.setWarningHandler(warnings::add))))
        .onComplete(end -> host.stop(() -> {
          commandNanos = world.now() - begun;
          result.handle(end);
        }));
    host.start();
    while (!result.future().isComplete() && world.violation() == null) {
      world.runUntil(world.now() + SECOND / 10);
      if (!result.future().isComplete() && isKilled.getAsBoolean()) {
        host.crash(false);
        return Future.failedFuture("killed");
      }
      if (world.now() - begun > 300 * SECOND) {
        world.fail("crash", "the owner's command hangs");
      }
    }
    return result.future();
  }
}
