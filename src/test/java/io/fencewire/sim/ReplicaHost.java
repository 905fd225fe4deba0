package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.MILLI;
import static io.fencewire.sim.ReplicaNetwork.SECOND;

import io.fencewire.assembly.NodeCredentials;
import io.fencewire.options.GroupSpec;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerConnection;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.sim.ReplicaNetwork.Fault;
import io.fencewire.sim.ReplicaNetwork.Node;
import io.fencewire.storage.journal.JournalOptions;
import io.fencewire.storage.journal.RetentionClass;
import io.fencewire.storage.journal.SimFolder;
import io.fencewire.storage.journal.SimFolder.BatchRecord;
import io.vertx.core.Deployable;
import io.vertx.core.Future;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A machine with a clock and a folder, on which one JVM of a node starts, stops and crashes. */
final class ReplicaHost {
  static final long EPOCH_MILLIS = 1_800_000_000_000L;

  final Node node;
  final int address;
  final List<ReplicaHost> dialled;
  long memoryBytes;

  /** If positive, it dials so many peers, and finds them as a member does. */
  int outbound;

  boolean isGateway;
  boolean relays = true;

  /** Whether its schedule publishes files, whose references the ledger does not know. */
  boolean hasFiles;

  /** The hubs of a device with {@code peers.preferGateway}; null without that option. */
  @Nullable
  List<ReplicaHost> fallback;

  /** The key {@code groups} of its next start. */
  Supplier<List<GroupSpec>> groups = List::of;

  /** Verticles of the application, for its next start. */
  Supplier<List<Deployable>> verticles = List::of;

  ReplicaApp.Plan plan;
  Consumer<ReplicaApp> onStart = started -> {};
  BiConsumer<PeerConnection, byte[]> onFrame = (connection, frame) -> {};
  final SimFolder folder;
  StorageChecker storage;

  /** Its rules may change with each start. */
  JournalOptions journal;

  /** Null in an open network. */
  @Nullable
  SimMembership member;

  /** Null without {@code discovery.lan}. */
  @Nullable
  SimLan lan;

  private final ReplicaNetwork network;
  private final World world;
  private final String name;
  private final Set<MessageId> acknowledged = new LinkedHashSet<>();
  private final Set<MessageId> excused = new HashSet<>();
  private @Nullable NodeProcess process;
  private @Nullable ReplicaApp app;
  private long skewMillis;
  private long disturbedUntil;
  private long splitAt = Long.MIN_VALUE / 2;

  ReplicaHost(
      ReplicaNetwork network,
      Node node,
      String name,
      int address,
      List<ReplicaHost> dialled,
      JournalOptions journal) {
    this.network = network;
    this.world = network.world;
    this.node = node;
    this.name = name;
    this.address = address;
    this.dialled = dialled;
    this.journal = journal;
    this.memoryBytes =
        network.scale * world.choices().among(8 << 10, 4 << 10, 16 << 10, 8 << 10, 1 << 20);
    this.plan = ReplicaApp.Plan.draw(world.choices());
    this.folder = new SimFolder(world::now, this::written, this::deleted);
    this.storage = new StorageChecker(network, this, journal);
    note(() -> "is %s, dials %s, memory %d, %s, %s"
        .formatted(
            node.identity().peerId().brief() + (node.isEdge() ? ", an edge node" : ""),
            dialled,
            memoryBytes,
            journal.folder() == null
                ? "no folder"
                : "keep " + journal.keepBytes() + " for " + journal.keepFor(),
            plan));
  }

  void note(Supplier<String> what) {
    world.note(710 + address, () -> name + ": " + what.get());
  }

  /** Replaces the storage options before the first start. */
  void configure(JournalOptions options) {
    journal = options;
    storage = new StorageChecker(network, this, options);
  }

  void markSplit() {
    splitAt = world.now();
  }

  /** When the node's cluster last split. */
  long splitAt() {
    return splitAt;
  }

  /** The application, while the node runs. */
  @Nullable
  ReplicaApp app() {
    return app;
  }

  void start() {
    if (process != null) {
      return;
    }
    note(() -> "starts");
    journal = storage.nextOptions();
    network.net.reappear(address);
    long start = node.starts().getAndIncrement();
    SimJvm jvm = new SimJvm(
        world,
        node.cluster(),
        name + "#" + start,
        () -> EPOCH_MILLIS + world.now() / MILLI + skewMillis);
    NodeProcess started =
        new NodeProcess(jvm, new SimEnvironment.Machine(network.net, address, folder, lan));
    process = started;
    started.environment.servers.tap(onFrame);
    SimMembership membership = member;
    Future<?> all = started.start(
        configuration().scaledDown(memoryBytes, journal, groups.get()),
        () -> new NodeCredentials(
            node.identity(), start, null, membership == null ? null : membership.open()));
    for (Deployable verticle : verticles.get()) {
      all = all.compose(done -> started.deploy("verticle", verticle));
    }
    all.compose(done -> started.deployApplication(this::startApp)).onFailure(this::failed);
  }

  /** It dials only the peers that the schedule has chosen. */
  private HostConfiguration configuration() {

    boolean isRelay = network.hasRelays && relays;
    HostConfiguration keys = HostConfiguration.plain(node.name(), address)
        .set("peers.inbound", network.inboundMax)
        .setHosts("peers.trusted", dialled.stream().mapToInt(peer -> peer.address))
        .set("gossip.edge", node.isEdge())
        .set("gossip.gateway", isGateway)
        .set("discovery.lan", lan != null);
    if (!isRelay) {
      keys.set("discovery.advertise", "addresses").stopRelaying();
    }
    return fallback == null
        ? keys.set("peers.outbound", lan == null ? outbound : 1) // for a hub that it discovers
        : keys.set("peers.outbound", 1)
            .set("peers.preferGateway", true)
            .setHosts("peers.bootstrap", fallback.stream().mapToInt(hub -> hub.address));
  }

  private void startApp(SimContext context) {
    disturb(0);
    checkAcknowledged();
    app = new ReplicaApp(network, this, context);
    if (member instanceof MemberHost checked) {
      checked.started(app);
    } else {
      app.start(plan);
      onStart.accept(app);
    }
  }

  private void failed(Throwable problem) {
    world.fail("crash", name + " does not start or stop: " + Actor.describe(problem));
  }

  /** Undeploys the node, and ends the process. */
  void stop(Runnable then) {
    note(() -> "stops");
    Objects.requireNonNull(app).stop();
    app = null;
    NodeProcess running = Objects.requireNonNull(process);
    running.main.post(() -> running.stop().onFailure(this::failed).onSuccess(stopped -> {
      end(false, 0);
      then.run();
    }));
  }

  void crash(boolean isPowerCut) {
    note(() -> isPowerCut ? "loses power" : "is killed");
    if (isPowerCut) {
      folder.cutPower(world.generator()); // reports what is left as written
    }
    storage.crashed();
    end(isPowerCut, node.cluster().isClustered() ? world.choices().among(MILLI, 5 * SECOND) : 0);
  }

  private void end(boolean hostToo, long detectionNanos) {
    NodeProcess ended = Objects.requireNonNull(process);
    process = null;
    app = null;
    folder.beforeFsync(null);
    ended.kill(hostToo);
    world.after(detectionNanos, () -> node.cluster().leave(ended.jvm));
    if (journal.folder() == null) {
      node.handled().clear();
    }
    checkAcknowledged();
  }

  void loseFolder() {
    note(() -> "loses its folder");
    folder.lose();
    acknowledged.clear();
    storage.lostFolder();
    if (!node.cluster().isClustered()) { // else the other JVM has the offsets
      node.handled().clear();
    }
  }

  void backUp() {
    note(() -> "is backed up");
    folder.backUp(world.generator());
  }

  /** Kills it, and starts it from its backup. */
  void restore() {
    crash(false);
    note(() -> "is restored");
    folder.restore();
    acknowledged.clear();
    storage.lostFolder();
    world.after(SECOND, this::start);
  }

  void damageRecord() {
    List<BatchRecord> all = folder.records();
    if (!all.isEmpty()) {
      damage(all.get(world.choices().pick(all.size())));
    }
  }

  void damage(BatchRecord record) {
    note(() -> "a bit flips in " + record.batch());
    folder.damage(record, world.choices().pick(record.length()));
    excused.addAll(MessageLedger.ids(record.batch()));
    storage.damaged(record.batch());
  }

  void freeze(long nanos) {
    note(() -> "freezes for " + nanos / MILLI + " ms");
    disturb(nanos);
    Objects.requireNonNull(process).jvm.actors().forEach(actor -> actor.pause(nanos));
  }

  void sleep(long nanos) {
    note(() -> "sleeps for " + nanos / MILLI + " ms");
    disturb(nanos);
    Objects.requireNonNull(process).jvm.sleep(nanos);
  }

  /** Until its next start, it can't tell a step of its clock from sleep. */
  void removeBootClock() {
    Objects.requireNonNull(process).jvm.hasBootClock = false;
  }

  void skewClock(long millis) {
    if (millis != skewMillis) {
      note(() -> "its clock is off by " + millis + " ms");
      if (process == null) {
        long step = (millis - skewMillis) * MILLI;
        folder.records().stream()
            .map(BatchRecord::batch)
            .filter(batch -> batch.log().author().equals(node.identity().peerId()))
            .forEach(batch -> network.ledger.clockSteppedUnseen(batch, step));
      }
      skewMillis = millis;
    }
  }

  /** For so long others may not hear from it. */
  void disturb(long nanos) {
    disturbedUntil = Math.max(disturbedUntil, world.now() + nanos);
  }

  long disturbedUntil() {
    return disturbedUntil;
  }

  /** Since when both run and are directly connected without a fault; in the future if they are not. */
  long connectedSince(ReplicaHost other) {
    if (app == null || other.app == null) {
      return Long.MAX_VALUE;
    }
    long calm = Math.max(disturbedUntil, other.disturbedUntil);
    return node.equals(other.node)
        ? calm
        : Math.max(calm, Math.max(connectedAt(other), other.connectedAt(this)));
  }

  /** Whether it runs and has any connection to this node, also a relayed one. */
  boolean isConnectedTo(Node other) {
    return process != null
        && process.environment.servers.isConnected(other.identity().peerId());
  }

  private long connectedAt(ReplicaHost other) {
    return Objects.requireNonNull(process)
        .environment
        .servers
        .connectedAt(other.node.identity().peerId());
  }

  /** The records of a topic that are on disk and have surely not expired. */
  List<BatchRecord> stored(String topic) {
    long keepMillis = journal.keepMillis(
        Objects.requireNonNullElse(journal.rules().retentionClass(topic), RetentionClass.WANTED));
    if (keepMillis != Long.MAX_VALUE && network.has(Fault.WRONG_CLOCK)) {
      return List.of(); // any of them may look too old
    }
    long oldest = EPOCH_MILLIS + world.now() / MILLI - keepMillis + 1_000;
    return folder.records().stream()
        .filter(one -> one.batch().topic().equals(topic) && one.batch().time() >= oldest)
        .toList();
  }

  Set<MessageId> storedIds(String topic) {
    Set<MessageId> ids = new LinkedHashSet<>();
    stored(topic).forEach(record -> ids.addAll(MessageLedger.ids(record.batch())));
    return ids;
  }

  void acknowledged(MessageId id) {
    if (journal.folder() != null) {
      acknowledged.add(id);
    }
  }

  boolean mayEvict() {
    return journal.keepBytes() < JournalOptions.NONE.keepBytes()
        || !journal.rules().retentionClasses().isEmpty();
  }

  private void written(Batch batch) {
    if (hasFiles) {
      return; // the ledger knows only its own bodies
    }
    network.ledger.saw(batch);
    storage.written(batch);
    if (member instanceof MemberHost checked) {
      checked.written(batch);
    }
  }

  private void deleted(Batch batch) {
    if (journal.keepFor() != null || mayEvict()) {
      excused.addAll(MessageLedger.ids(batch));
    }
  }

  /** D1: each acknowledged message is on disk, unless retention or a fault of the disk took it. */
  void checkAcknowledged() {
    storage.check();
    Set<MessageId> missing = new LinkedHashSet<>(acknowledged);
    missing.removeAll(excused);
    folder.records().forEach(one -> MessageLedger.ids(one.batch()).forEach(missing::remove));
    if (!missing.isEmpty()) {
      world.fail(
          "D1",
          name + " acknowledged " + MessageLedger.name(missing.iterator().next())
              + ", which is not on its disk");
    }
  }

  @Override
  public String toString() {
    return name;
  }

  void hangDisk() {
    note(() -> "its disk hangs");
    Objects.requireNonNull(process).jvm.hangDisk(true);
  }
}
