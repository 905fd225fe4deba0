package io.fencewire.gossip;

import io.fencewire.bus.DiskCondition;
import io.fencewire.bus.DiskExecutor;
import io.fencewire.bus.HealthRegistry;
import io.fencewire.bus.LoneComponentException;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.PolicyRegistry;
import io.fencewire.bus.RoleAnnouncer;
import io.fencewire.bus.ServerClient;
import io.fencewire.bus.TimerSet;
import io.fencewire.bus.message.BusRecord;
import io.fencewire.bus.message.RoleAnswer;
import io.fencewire.bus.message.StoreCondition;
import io.fencewire.bus.message.SyncMessage;
import io.fencewire.peer.Role;
import io.fencewire.policy.Authorizer;
import io.fencewire.policy.PolicyState;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.TopicFilter;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.storage.copy.BacklogRegistry;
import io.fencewire.storage.copy.CopyFile;
import io.fencewire.storage.engine.ReplicationEngine;
import io.fencewire.storage.file.FailureLog;
import io.fencewire.storage.journal.BatchStore.Inventory;
import io.fencewire.storage.journal.BatchStore.VoidRange;
import io.fencewire.storage.journal.ContentIndex;
import io.fencewire.storage.journal.CopyDefaults;
import io.fencewire.storage.journal.DiskJournal;
import io.fencewire.storage.journal.JournalOptions;
import io.fencewire.storage.journal.RecoveredBatches;
import io.fencewire.storage.journal.RetentionClass;
import io.fencewire.storage.replica.ResumeFile;
import io.fencewire.storage.replica.RevocationLedger;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.eventbus.MessageConsumer;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The gossip role: starts and stops {@link GossipEngine}, and runs its turns and its timer. Input
 * comes through {@link GossipBusHandler}. Output goes through {@link GossipAdapter} and {@link
 * ReplicationAdapter}.
 */
public final class GossipVerticle extends VerticleBase {
  private static final Logger LOG = LoggerFactory.getLogger(GossipVerticle.class);
  /** How often an edge node looks for topics that it no longer wants. */
  private static final long TOPICS_MILLIS = 10_000;

  private static final long HEALTH_MILLIS = 1_500;

  private final String node;
  private final GossipOptions options;
  private final SigningIdentity identity;
  private final @Nullable DiskJournal journal;
  private final RandomGenerator random;
  private final LongSupplier nanoTime;
  private final LongSupplier wallMillis;

  @SuppressWarnings("NullAway.Init") // set by start(), before anything is heard
  private NodeBus bus;

  @SuppressWarnings("NullAway.Init")
  private ServerClient servers;

  @SuppressWarnings("NullAway.Init")
  private RoleAnnouncer announcer;

  @SuppressWarnings("NullAway.Init")
  private GossipBusHandler handler;

  @SuppressWarnings("NullAway.Init")
  private GossipAdapter adapter;

  @SuppressWarnings("NullAway.Init")
  private DiskExecutor diskThreads;

  @SuppressWarnings("NullAway.Init")
  private GossipEngine gossip;

  @SuppressWarnings("NullAway.Init")
  private ReplicationAdapter replication;

  @SuppressWarnings("NullAway.Init")
  private LingerTimer linger;

  // Holds one timer at the most: that of the next deadline.
  @SuppressWarnings("NullAway.Init")
  private TimerSet<Role> timer;

  private @Nullable MessageConsumer<BusRecord> others;
  private @Nullable PolicyState policy;
  private Runnable stopWatchingPolicy = () -> {};
  private Runnable stopWatchingHubs = () -> {};
  private long givePerSecond;
  private CopyDefaults copyDefaults = CopyDefaults.NONE;
  private ContentIndex contents = new ContentIndex();
  private ObjLongConsumer<Batch> batchListener = (batch, age) -> {};
  private Runnable removeHealthCheck = () -> {};
  private Runnable removeStallCheck = () -> {};
  private FailureLog failures;
  private long start;
  private LongConsumer startSaver = number -> {};
  private boolean ended;
  private boolean isFilterFull;
  private OptionalLong armedFor = OptionalLong.empty();

  /** Vert.x calls this for a deployment by class name. It fails, and says what to launch. */
  @SuppressWarnings("NullAway.Init")
  public GossipVerticle() {
    throw new LoneComponentException(Role.GOSSIP);
  }

  /**
   * Gossip for the node with this name, which signs with this identity.
   *
   * @param start grows with each start of this identity; 0 is its first one
   */
  public GossipVerticle(
      String node,
      GossipOptions options,
      SigningIdentity identity,
      long start,
      @Nullable DiskJournal journal,
      RandomGenerator random,
      LongSupplier nanoTime,
      LongSupplier wallMillis) {
    this.node = node;
    this.options = options;
    this.identity = identity;
    this.start = start;
    this.journal = journal;
    this.random = random;
    this.nanoTime = nanoTime;
    this.wallMillis = wallMillis;
    this.givePerSecond =
        (journal == null ? JournalOptions.NONE : journal.options()).givePerSecond();
    this.failures = journal == null ? new FailureLog(node, nanoTime) : journal.failures();
  }

  /** Sets the rate limit and the error log of replication. They apply without a directory too. */
  public GossipVerticle replicating(long bytesPerSecond, FailureLog log) {
    givePerSecond = bytesPerSecond;
    failures = log;
    return this;
  }

  /** Sets what a wait for copies does where its options leave that open. */
  public GossipVerticle withCopyDefaults(CopyDefaults defaults) {
    copyDefaults = defaults;
    return this;
  }

  /** Sets where the file service of this JVM reports its content. */
  public GossipVerticle withContents(ContentIndex index) {
    contents = index;
    return this;
  }

  /** Sets what is called with each verified batch that is new in the store. Call it before the start. */
  public GossipVerticle withBatchListener(ObjLongConsumer<Batch> listener) {
    batchListener = listener;
    return this;
  }

  /** Sets what stores a start number that was raised. It is called on a worker thread. */
  public GossipVerticle savingStarts(LongConsumer saver) {
    startSaver = saver;
    return this;
  }

  @Override
  public Future<?> start() {
    diskThreads = new DiskExecutor(vertx);
    DiskJournal disk = journal;
    policy = PolicyRegistry.ofNode(vertx, node);
    Authorizer first = policy == null ? Authorizer.OPEN : policy.current();
    return disk == null
        ? begin(first, RecoveredBatches.NONE, null, Map.of(), List.of())
        : diskThreads
            .executeBlocking(() -> read(disk))
            .compose(
                found -> begin(first, found.recovery, found.inventory, found.files, found.voided));
  }

  private FolderContent read(DiskJournal disk) throws IOException {
    List<VoidRange> voided = List.of();
    if (policy != null) {
      disk.authorize(policy::current);
      disk.sweep(true);
      voided = disk.takeVoided();
      if (voided.stream().anyMatch(range -> !TopicMessage.isInternal(range.topic()))) {
        LOG.warn(
            "{}: its directory has revoked messages, which may have been delivered; Membership.repeatInvalidated() names them",
            node);
      }
    }
    return new FolderContent(
        disk.inventory(),
        disk.recover(options.journalBytes()),
        StateFileStore.read(disk, failures),
        voided);
  }

  private record FolderContent(
      Inventory inventory,
      RecoveredBatches recovery,
      Map<String, List<byte[]>> files,
      List<VoidRange> voided) {}

  private Future<?> begin(
      Authorizer first,
      RecoveredBatches before,
      @Nullable Inventory inventory,
      Map<String, List<byte[]>> files,
      List<VoidRange> voided) {
    bus = new NodeBus(vertx, node);
    servers = new ServerClient(bus, nanoTime);
    timer = new TimerSet<>(vertx, nanoTime);
    Batch.Signer signer = options.signs() ? identity::sign : null;
    BatchWriter writer =
        new BatchWriter(options.network(), identity.peerId(), signer, start, random);
    long instance = random.nextLong();
    var announcerStart = new RoleAnnouncer.Start(Role.GOSSIP, instance, nanoTime);
    announcer = new RoleAnnouncer(vertx, bus, announcerStart, message -> {
      long now = nanoTime.getAsLong();
      turn(() -> handler.handle(message, now), now);
    });
    announcer.announceStore(this::storeCondition);
    SiblingLinks siblings = new SiblingLinks(bus, announcer.instance(), storeCondition());
    adapter = new GossipAdapter(
        context,
        bus,
        servers,
        siblings,
        options,
        identity,
        policy,
        journal == null ? topic -> {} : journal::want,
        nanoTime,
        wallMillis,
        this::turn,
        () -> inTurn(gossip::flushSigning));
    replication = new ReplicationAdapter(
        vertx, bus, siblings, adapter, journal, failures, wallMillis, this::inTurn);
    gossip = new GossipEngine(
        options,
        writer,
        adapter,
        view -> new ReplicationEngine(
            identity.peerId(),
            instance | 1,
            givePerSecond,
            options.journalBytes(),
            view,
            replication,
            contents,
            nanoTime.getAsLong()),
        wallMillis.getAsLong(),
        nanoTime.getAsLong());
    gossip.replication().copies().setDefaults(copyDefaults);
    if (journal != null && inventory != null) {
      gossip.configure(journal.options().rules());
      gossip.replication().open(journal, inventory);
      gossip
          .replication()
          .openBacklogs(journal.options(), files.getOrDefault(BacklogRegistry.FILE, List.of()));
      gossip
          .replication()
          .copies()
          .open(files.getOrDefault(CopyFile.NAME, List.of()), inventory.discarded());
      gossip.replication().store().resumes().open(files.getOrDefault(ResumeFile.NAME, List.of()));
      RevocationLedger ledger = gossip.replication().store().revocations();
      ledger.open(
          files.getOrDefault(RevocationLedger.FILE, List.of()).stream()
              .findFirst()
              .orElse(null),
          voided);
      adapter.revocations().found(ledger.withoutValidCopies(voided));
      inventory.logs().forEach(log -> writer.observe(log.log()));
      journal.onRemoved(() -> inTurn(gossip.replication().store()::applyRemovals));
    }
    gossip.restore(
        before,
        journal == null ? Map.of() : journal.lastUses(),
        wallMillis.getAsLong(),
        nanoTime.getAsLong());
    if (policy != null) {
      gossip.authorize(policy, first);
      stopWatchingPolicy = policy.onChange(() -> inTurn(() -> {}));
      stopWatchingHubs = policy.hubs().onChange(() -> inTurn(() -> {}));
    }
    linger = new LingerTimer(context, node, options, gossip, nanoTime, this::inTurn);
    handler = new GossipBusHandler(
        bus,
        announcer.instance(),
        options,
        policy != null,
        copyDefaults.groupHubRole(),
        journal,
        gossip,
        servers,
        linger,
        replication,
        adapter.revocations(),
        wallMillis,
        siblings,
        this::stats);
    gossip.replication().onAdded(batchListener);
    contents.onChange(log -> inTurn(() -> gossip.replication().contentChanged(log)));
    removeHealthCheck =
        bus.health().add(HealthRegistry.Subject.REDUNDANCY, this::findLostRedundancy);
    removeStallCheck = bus.health()
        .addDiskCheck(() -> journal == null
            ? DiskCondition.WORKING
            : DiskCondition.of(
                journal.isStalled(),
                journal.isHanging() || (journal.isStalled() && !journal.isFailing())));
    startPeriodicTasks();
    if (vertx.isClustered()) {
      others = bus.listen(bus.addresses().servers(), message -> {
        long now = nanoTime.getAsLong();
        turn(() -> siblings.heard(message.body(), gossip, now), now);
      });
    }
    return (others == null ? Future.succeededFuture() : others.completion())
        .compose(listening -> announcer.begin());
  }

  private StoreCondition storeCondition() {
    return StoreCondition.of(
        journal != null, bus.health().diskCondition() == DiskCondition.WORKING);
  }

  private Future<String> findLostRedundancy() {
    return bus.askHere(
            bus.addresses().role(Role.GOSSIP),
            new SyncMessage.AskRedundancy(),
            HEALTH_MILLIS,
            SyncMessage.RedundancyFindings.class)
        .map(answer -> HealthRegistry.summary(answer.findings()))
        .otherwise(problem -> journal == null
            ? ""
            : "it is unknown whether the data has its copies, because gossip does not answer");
  }

  private void startPeriodicTasks() {
    if (journal != null && journal.options().keepMillisMin() != Long.MAX_VALUE) {
      JournalOptions retention = journal.options();
      vertx.setPeriodic(journal.options().expiryIntervalMillis(), due -> {
        long now = nanoTime.getAsLong();
        turn(() -> gossip.expire(retention, now), now);
      });
    }
    if (options.carry() != GossipOptions.Carry.ALL) {
      refreshTopics();
      vertx.setPeriodic(TOPICS_MILLIS, due -> refreshTopics());
    }
  }

  private void refreshTopics() {
    replication.storedTopics(stored -> {
      gossip.refreshTopics(stored, nanoTime.getAsLong());
      if (gossip.isFilterFull() && !isFilterFull) {
        LOG.warn(
            "{}: gossip.edge = true has no effect: the wanted topics exceed {} bytes, or match all",
            node,
            TopicFilter.BYTES_MAX);
      }
      isFilterFull = gossip.isFilterFull();
    });
  }

  @Override
  public Future<?> stop() {
    return linger.await().compose(delivered -> {
      turn(gossip::closePublishing, nanoTime.getAsLong());
      linger.logUndelivered(
          journal != null, journal != null && journal.options().rules().retainsAll());
      turn(gossip.replication().copies()::close, nanoTime.getAsLong());
      turn(gossip.replication().backlogs()::close, nanoTime.getAsLong());
      turn(gossip.replication().store().resumes()::close, nanoTime.getAsLong());
      turn(gossip.replication().store().revocations()::save, nanoTime.getAsLong());
      adapter.revocations().close();
      ended = true;
      removeHealthCheck.run();
      removeStallCheck.run();
      stopWatchingPolicy.run();
      stopWatchingHubs.run();
      timer.disarmAll();
      return Future.join(
          announcer.end(),
          adapter.close(),
          replication.whenSaved(),
          others == null ? Future.succeededFuture() : others.unregister());
    });
  }

  /** The only entry into the engine. Flushes its output afterwards. */
  private void turn(Runnable event, long now) {
    if (ended) {
      return; // batches may still have been with the threads that check them
    }
    gossip.turn(event, now);
    adapter.flush();
    arm();
    if (gossip.startNumber() > start) {
      saveStart(gossip.startNumber());
    }
  }

  private void inTurn(Runnable event) {
    bus.run(context, () -> turn(event, nanoTime.getAsLong()));
  }

  private void saveStart(long number) {
    LOG.info(
        "{}: raised the start number from {} to {}, to match another JVM or run of this node, or to forget idle topics",
        node,
        start,
        number);
    List<String> topics = gossip.takeMisordered();
    if (!topics.isEmpty()) {
      LOG.warn(
          "{}: the start number was too low, as after a restore. Tables may prefer older values to those published so far on {} topics, such as '{}'; publish them again",
          node,
          topics.size(),
          topics.get(0));
    }
    start = number;
    diskThreads
        .executeBlocking(() -> {
          startSaver.accept(number);
          return number;
        })
        .onFailure(problem -> LOG.warn("{}: failed to save the start number", node, problem));
  }

  private void arm() {
    OptionalLong next = gossip.deadline();
    if (next.isPresent() && armedFor.isPresent() && next.getAsLong() - armedFor.getAsLong() >= 0) {
      // Most batches postpone the deadline. One early wake-up is cheaper than new timers.
      return;
    }
    armedFor = next;
    if (next.isPresent()) {
      timer.arm(Role.GOSSIP, next.getAsLong(), this::wake);
    } else {
      timer.disarmAll();
    }
  }

  private void wake() {
    armedFor = OptionalLong.empty();
    long now = nanoTime.getAsLong();
    turn(() -> gossip.wake(now), now);
  }

  private RoleAnswer stats() {
    Map<String, Long> gauges = gossip.gauges();
    gauges.put("timers", 0L); // gossip keeps none per connection
    gauges.put("role_timers", (long) timer.size());
    Map<String, Long> counters = gossip.counters();
    DiskJournal disk = journal;
    gauges.put("disk_bytes", disk == null ? 0 : disk.bytes());
    gauges.put("disk_wanted_bytes", disk == null ? 0 : disk.bytes(RetentionClass.WANTED));
    gauges.put("disk_failing", disk != null && disk.isFailing() ? 1L : 0L);
    counters.put("disk_dropped", disk == null ? 0 : disk.dropped());
    counters.put("disk_damaged_bytes", disk == null ? 0 : disk.damaged());
    adapter.validationTimes().into(counters);
    counters.put("unknown", servers.unknownCount());
    counters.put("bus_refused", bus.refusedCount());
    counters.put("refused_in_flight", servers.refusedCount());
    return new RoleAnswer.RoleStats(gauges, counters);
  }
}
