package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.MILLI;
import static io.fencewire.sim.ReplicaNetwork.SECOND;

import io.fencewire.assembly.NodeCredentials;
import io.fencewire.options.NodeOptions;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.Invitation;
import io.fencewire.policy.MemberCertificate;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.identity.StartCounter;
import io.fencewire.service.members.MembershipStore;
import io.vertx.core.Promise;
import java.io.IOException;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A machine of the schedule {@code presets}, with one key. Its node has a real configuration with a preset.
 * A machine that replaces it at the same address is another host.
 */
final class PresetHost {
  /** A service manager waits so long for a stop, and between two failed starts. */
  private static final long STOP_NANOS = 90 * SECOND;

  private static final long RESTART_NANOS = 5 * SECOND;

  /** What a machine is for. */
  enum Kind {
    HUB,
    GATEWAY,
    /** It publishes messages and files, reads commands, keeps a table and sends requests. */
    DEVICE,
    /** It publishes commands and prices, and answers requests. */
    OFFICE,
    /** It is an instance of each group. */
    INSTANCE,
    /** A node with the preset {@code peer} that nobody relies on. */
    STRANGER
  }

  final Kind kind;
  final String member;
  final int address;
  final long addedAt;
  final SigningIdentity identity;
  final HostConfiguration configuration;
  final DiskHistory disk;

  /** Null unless it is at a site. */
  final @Nullable SimLan lan;

  /** The groups of its next start. */
  final Set<String> groups = new TreeSet<>();

  /** The value of its key {@code files.maxBytes}. */
  long fileBytes;

  /** When its node has last started. */
  long startedAt;

  /** Whether its disk has ever been full, so that it had less room than that. */
  boolean hasHadFullDisk;

  /** Whether the application of an office registers its usual handler. */
  boolean handlesRequests = true;

  private final PresetFleet fleet;
  private final World world;
  private final String name;
  private final SimMemberFolder memberFolder = new SimMemberFolder(() -> this.isDiskFull);
  private @Nullable NodeProcess process;
  private @Nullable PresetApplication application;
  /** Whether they then read more than their usual topics. */
  boolean hasWidePattern;

  private boolean runsWidePattern;

  private Set<String> runningGroups = Set.of();
  private long lastStart = -1;
  private long skewMillis;
  private long frozenUntil;
  private boolean hasHadWrongClock;
  private boolean isDiskHung;
  private boolean isDiskFull;
  private boolean isWanted;
  private boolean isRetired;
  private boolean isRemoved;

  PresetHost(
      PresetFleet fleet, Kind kind, String name, String member, int address, @Nullable SimLan lan) {
    this.fleet = fleet;
    this.world = fleet.world;
    this.kind = kind;
    this.name = name;
    this.member = member;
    this.address = address;
    this.addedAt = world.now();
    this.lan = lan;
    this.identity = fleet.newIdentity();
    this.configuration = new HostConfiguration(name);
    this.disk = new DiskHistory(world, this, fleet.ledger);
  }

  PeerId id() {
    return identity.peerId();
  }

  void note(Supplier<String> what) {
    world.note(760 + address, () -> name + ": " + what.get());
  }

  /** Null unless the node runs. */
  @Nullable
  PresetApplication application() {
    return application;
  }

  /** Runs an action of its application, if that runs. */
  void onApplication(Consumer<PresetApplication> action) {
    PresetApplication running = application;
    if (running != null) {
      running.run(() -> action.accept(running));
    }
  }

  /** Whether its next start would change its groups. */
  boolean hasChangedGroups() {
    return !runningGroups.equals(groups) || runsWidePattern != hasWidePattern;
  }

  /** The groups of its last start. */
  Set<String> runningGroups() {
    return runningGroups;
  }

  /** Whether its node runs, and nothing is wrong with its process or its disk. */
  boolean works() {
    return application != null
        && world.now() >= frozenUntil
        && !isDiskHung
        && !isDiskFull
        && !isRemoved;
  }

  /** What is wrong with it, for the text of a violation; empty if it works. */
  String fault() {
    if (works()) {
      return "";
    }
    String cause = process == null
        ? "is down"
        : isDiskHung
            ? "has a hanging disk"
            : isDiskFull
                ? "has a full disk"
                : world.now() < frozenUntil ? "is frozen" : "does not work";
    return name + " " + cause;
  }

  /** Whether it will never work again. */
  boolean isRetired() {
    return isRetired;
  }

  /** Whether the owner has begun to remove it. */
  boolean isRemoved() {
    return isRemoved;
  }

  boolean isDiskFull() {
    return isDiskFull;
  }

  boolean hasHadWrongClock() {
    return hasHadWrongClock;
  }

  long wallMillis() {
    return ReplicaHost.EPOCH_MILLIS + world.now() / MILLI + skewMillis;
  }

  /** Starts the node, unless it runs or is retired. A start that fails on a full disk is repeated. */
  void start() {
    isWanted = true;
    if (process != null || isRetired) {
      return;
    }
    runningGroups = Set.copyOf(groups);
    runsWidePattern = hasWidePattern;
    startedAt = world.now();
    if (kind == Kind.HUB) {
      configuration.set("groups", fleet.groupKeys(groups, hasWidePattern));
    }
    note(() -> "starts" + (groups.isEmpty() ? "" : " with the groups " + groups));
    fleet.net.reappear(address);
    long start = lastStart < 0 ? 0 : Math.max(lastStart + 1, StartCounter.byClock(wallMillis()));
    lastStart = start;
    SimJvm jvm = new SimJvm(world, new SimCluster(world, false), name, this::wallMillis);
    jvm.hangDisk(isDiskHung);
    jvm.heapBytes = fleet.heapBytes;
    NodeProcess started =
        new NodeProcess(jvm, new SimEnvironment.Machine(fleet.net, address, disk.folder, lan));
    process = started;
    NodeOptions options = configuration.options();
    boolean wasDiskFull = isDiskFull;
    started
        .start(
            options,
            () -> new NodeCredentials(identity, start, null, openMembership(options), true))
        .compose(done -> started.deployApplication(context -> {
          application = new PresetApplication(fleet, this, context);
          fleet.changed();
          application.start();
        }))
        .onFailure(problem -> startFailed(problem, wasDiskFull || isDiskFull));
  }

  private @Nullable MembershipStore openMembership(NodeOptions options) throws IOException {
    Invitation invitation = options.member().invitation();
    MembershipStore store = invitation == null
        ? null
        : MembershipStore.open(
            memberFolder,
            invitation,
            PresetOwner::keyOf,
            identity,
            true,
            options.member().enrolment().applies());
    if (store != null && store.state().awaitsGrant()) {
      store.saveGrant(MemberCertificate.accept(
          store.state().network(),
          Objects.requireNonNull(fleet.owner).factoryGrant(this),
          identity));
    }
    return store;
  }

  private void startFailed(Throwable problem, boolean hasCause) {
    if (!hasCause) {
      world.fail("crash", name + " does not start: " + Actor.describe(problem));
    }
    note(() -> "can't start: " + problem);
    end(false);
    world.after(RESTART_NANOS, () -> {
      if (isWanted) {
        start();
      }
    });
  }

  /** Stops the node in order. One that has not started, or does not stop in time, is killed. */
  void stop(Runnable then) {
    NodeProcess running = process;
    if (running == null || application == null) {
      kill(false);
      then.run();
      return;
    }
    note(() -> "stops");
    isWanted = false;
    application.stop();
    application = null;
    fleet.changed();
    Promise<Void> ended = Promise.promise();
    running.main.post(() -> running.stop().onComplete(stop -> {
      if (stop.failed() && !isDiskFull) {
        world.fail("crash", name + " can't stop: " + Actor.describe(stop.cause()));
      }
      ended.tryComplete();
    }));
    long begunAt = world.now();
    world.after(STOP_NANOS, () -> {
      boolean hasCause = fleet.changedAt() > begunAt || isDiskHung || world.now() < frozenUntil;
      if (ended.tryComplete() && process == running && !hasCause) {
        world.fail("PR13", name + " does not stop");
      }
    });
    ended
        .future()
        .onSuccess(end -> world.after(0, () -> {
          if (process == running) {
            end(false);
          }
          then.run();
        }));
  }

  /** Ends the process, if one runs. */
  void kill(boolean isPowerCut) {
    isWanted = false;
    if (process != null) {
      note(() -> isPowerCut ? "loses power" : "is killed");
      end(isPowerCut);
      if (isPowerCut) {
        disk.cutPower();
        fillDisk(isDiskFull);
      }
    }
  }

  private void end(boolean isMachineGone) {
    Objects.requireNonNull(process).kill(isMachineGone);
    process = null;
    application = null;
    frozenUntil = 0;
    fleet.changed();
  }

  /** Ends the process, and empties {@code storage.directory}. The key and the membership stay. */
  void wipe() {
    kill(false);
    note(() -> "loses its storage directory");
    disk.wipe();
    fillDisk(isDiskFull);
  }

  void backUp() {
    note(() -> "is backed up");
    disk.backUp();
    memberFolder.backUp();
  }

  /** Ends the process, and replaces the data directory with its backup. */
  void restore() {
    kill(false);
    note(() -> "is restored from its backup");
    disk.restore();
    memberFolder.restore();
    fillDisk(isDiskFull);
  }

  /** From now on it is not started again, and nobody can count on its disk. Its process may live on. */
  void retire() {
    note(() -> "will never work again");
    isRetired = true;
    disk.abandon();
  }

  void markRemoved() {
    isRemoved = true;
    fleet.changed();
  }

  void freeze(long nanos) {
    if (process != null) {
      note(() -> "freezes for " + nanos / MILLI + " ms");
      frozenUntil = Math.max(frozenUntil, world.now() + nanos);
      process.jvm.actors().forEach(actor -> actor.pause(nanos));
      world.after(nanos, fleet::changed);
    }
  }

  void hangDisk(boolean hangs) {
    if (isRetired) {
      return;
    }
    note(() -> hangs ? "its disk hangs" : "its disk answers again");
    isDiskHung = hangs;
    if (process != null) {
      process.jvm.hangDisk(hangs);
    }
  }

  void fillDisk(boolean isFull) {
    hasHadFullDisk |= isFull;
    if (isFull != isDiskFull) {
      note(() -> isFull ? "its disk is full" : "its disk has space again");
    }
    isDiskFull = isFull;
    disk.folder.resize(isFull ? 0 : Long.MAX_VALUE);
  }

  void skewClock(long millis) {
    note(() -> "its clock is off by " + millis + " ms");
    hasHadWrongClock |= millis != 0;
    skewMillis = millis;
  }

  @Override
  public String toString() {
    return name;
  }
}
