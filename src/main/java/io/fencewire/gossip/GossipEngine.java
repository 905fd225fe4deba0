package io.fencewire.gossip;

import io.fencewire.bus.message.GossipCommand.Publish;
import io.fencewire.bus.message.GossipCommand.Subscribe;
import io.fencewire.bus.message.GossipCommand.Took;
import io.fencewire.bus.message.RoleAnswer.Published;
import io.fencewire.bus.message.SyncMessage.ConfiguredPeers;
import io.fencewire.bus.message.SyncMessage.UplinkChoice;
import io.fencewire.bus.message.SyncMessage.UplinkFaults;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.Authorizer;
import io.fencewire.policy.PolicyState;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.TopicFilter;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.storage.copy.CopyTracker;
import io.fencewire.storage.engine.ReplicationEngine;
import io.fencewire.storage.journal.JournalOptions;
import io.fencewire.storage.journal.JournalRecord;
import io.fencewire.storage.journal.LogInventory;
import io.fencewire.storage.journal.RecoveredBatches;
import io.fencewire.storage.journal.StorageRules;
import io.fencewire.storage.replica.GossipView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of publish/subscribe. It takes each event, with the time, to its stage:
 *
 * <ol>
 *   <li>{@link PublishPipeline} signs an application's messages and appends them to our log.
 *   <li>Every accepted batch goes into the {@link BatchCache}. Each {@link GossipLink} reads it
 *       there, and pushes or announces it.
 *   <li>On the other node, {@link GossipReceiver} passes it to {@link ValidationPipeline}, which
 *       deduplicates, verifies and validates it.
 *   <li>{@link SourceSelector} chooses one link to push each log, and {@link RepairScheduler}
 *       fetches missing batches.
 *   <li>{@link SubscriptionRegistry} delivers cached batches to applications.
 *   <li>{@link ReplicationEngine} stores them, fetches what gossip has missed, and serves replays.
 * </ol>
 *
 * <p>Every event is handled in one {@link #turn}. Those of links enter at {@link LinkRegistry}.
 */
final class GossipEngine {
  private static final String CLOSING = "can't publish: the node is closing";

  private final GossipPort port;
  private final BatchWriter writer;
  private final GossipCounters counters = new GossipCounters();
  private final LogRegistry logs = new LogRegistry();
  private final JoinBacklogDetector joinTracker = new JoinBacklogDetector();
  private final TopicUsageTracker usage;
  private final BatchCache cache;
  private final LinkScheduler scheduler = new LinkScheduler();
  private final Set<GossipLink> links = scheduler.all();
  private final ItemDeduplicator items;
  private final FetchedBatchForwarder forwarder;
  private final ValidationPipeline validation;
  private final SourceSelector sources;
  private final RepairScheduler repair;
  private final PublishPipeline publishing;
  private final SingleCopyScheduler singleCopies;
  private final WantedTopics wanted;
  private final TopicFilterExchange filters;
  private final SubscriptionRegistry subscriptions;
  private final PolicyEnforcer policy;
  private final GossipReceiver receiver;
  private final ReplicationEngine replication;
  private final LinkRegistry registry;
  private long turnAt;

  /**
   * Creates an engine without peers.
   *
   * @param engine creates the replication that runs in its turns
   * @param wall the wall clock, in milliseconds since 1970
   */
  GossipEngine(
      GossipOptions options,
      BatchWriter writer,
      GossipPort port,
      Function<GossipView, ReplicationEngine> engine,
      long wall,
      long now) {
    ItemFormat format = options.form();
    this.port = port;
    this.writer = writer;
    this.usage = new TopicUsageTracker(this::comesIntoUse);
    if (options.carry() == GossipOptions.Carry.SITE) {
      usage.useAll();
    }
    this.turnAt = now;
    this.wanted = new WantedTopics(options.carry());
    this.filters = new TopicFilterExchange(
        writer.self(),
        wanted,
        links,
        logs,
        hubs -> replication().gatewaysChanged(hubs),
        cause -> replication().reportDeniedDevice(cause),
        link -> replication().useChanged(link.replica(writer.self())),
        options.prefersGateway(),
        now);
    this.policy = new PolicyEnforcer(port, counters);
    writer.certify(policy::certificate);
    BatchValidator validator = new BatchValidator(
        port,
        policy,
        counters,
        () -> replication().store().verdicts(),
        options.validationRetry().toNanos());
    this.replication = engine.apply(
        new LiveStateView(this, logs, joinTracker, usage, wanted, writer, policy, validator));
    this.cache = new BatchCache(
        options.journalBytes(),
        format,
        logs,
        joinTracker,
        usage,
        port,
        replication.store(),
        this::isSubscribed,
        scheduler::accepted,
        counters);
    this.items = new ItemDeduplicator(options, port, counters);
    this.validation = new ValidationPipeline(
        format,
        validator,
        policy,
        logs,
        cache,
        items,
        counters,
        this::isAwaited,
        port.unverifiedBytesMax());
    this.sources = new SourceSelector(scheduler);
    MissingBatchIndex missing =
        new MissingBatchIndex(logs, cache, validation, options.prefersGateway(), this::neededFrom);
    this.repair = new RepairScheduler(missing, scheduler, counters);
    this.forwarder = new FetchedBatchForwarder(links, logs, cache, items, repair, wanted);
    this.singleCopies = new SingleCopyScheduler(scheduler.unfiltered(), cache);
    this.publishing = new PublishPipeline(
        format,
        writer,
        policy,
        port,
        logs,
        cache,
        replication,
        items,
        scheduler,
        singleCopies,
        usage,
        counters);
    AleoItemRelay plain =
        new AleoItemRelay(format, writer.self(), port, items, publishing, counters, wall, now);
    this.subscriptions =
        new SubscriptionRegistry(logs, cache, repair, joinTracker, usage, port, replication);
    this.receiver = new GossipReceiver(
        links,
        logs,
        missing,
        validation,
        repair,
        sources,
        singleCopies,
        filters,
        wanted,
        joinTracker,
        plain,
        writer,
        policy,
        counters);
    this.registry = new LinkRegistry(
        scheduler,
        port,
        writer,
        logs,
        cache,
        joinTracker,
        publishing,
        receiver,
        sources,
        repair,
        singleCopies,
        filters,
        policy,
        replication,
        counters);
  }

  private long neededFrom(LogId id) {
    return subscriptions.neededFrom(id);
  }

  private boolean isAwaited(Batch batch) {
    return subscriptions.awaits(batch, now());
  }

  private boolean isSubscribed(String topic) {
    return subscriptions.has(topic);
  }

  /** The time of the current turn. */
  long now() {
    return turnAt;
  }

  LinkRegistry links() {
    return registry;
  }

  TopicFilterExchange filters() {
    return filters;
  }

  ValidationPipeline validation() {
    return validation;
  }

  ItemDeduplicator items() {
    return items;
  }

  FetchedBatchForwarder forwarder() {
    return forwarder;
  }

  RepairScheduler repair() {
    return repair;
  }

  SubscriptionRegistry subscriptions() {
    return subscriptions;
  }

  ReplicationEngine replication() {
    return replication;
  }

  /** Sets the storage rules. To be called before any batch is added. */
  void configure(StorageRules rules) {
    usage.configure(rules);
    wanted.configure(rules);
  }

  /** The network is private. What is restored from disk was judged by {@code applied}. */
  void authorize(PolicyState state, Authorizer applied) {
    policy.enable(state, applied);
    wanted.setScope(policy.ownScope());
    replication.copies().policyChanged(false);
  }

  private void applyPolicy(long now) {
    Authorizer before = policy.update();
    if (before != null) {
      publishing.flush(now); // so that the sweep sees it
      boolean mayVoid = policy.authorizer().mayVoid(before);
      if (mayVoid) {
        policy.sweep(logs, cache);
        subscriptions.dropReadAhead();
      }
      applyReadRights(now);
      replication.policyChanged(mayVoid);
      replication.backlogs().hubsChanged();
      replication.hubs().hubsChanged();
      receiver.retryDenied(now);
    }
    if (policy.takeHubsChanged()) {
      replication.copies().hubsChanged();
      replication.backlogs().hubsChanged();
      replication.hubs().hubsChanged();
    }
  }

  private void applyReadRights(long now) {
    boolean hasOwnChanged = wanted.setScope(policy.ownScope());
    registry.applyReadRights(hasOwnChanged, now);
    if (hasOwnChanged) {
      replication.ownRightsChanged();
    }
  }

  private void comesIntoUse(String topic) {
    cache.wants(logs.select(topic));
    port.use(topic);
    replication.retained(topic);
  }

  /**
   * Restores the batches stored before this start. They are forwarded like any others.
   *
   * @param used when topics were last in use, in milliseconds since 1970
   */
  void restore(RecoveredBatches before, Map<String, Long> used, long wall, long now) {
    used.forEach((topic, at) -> usage.wasUsed(topic, past(at, wall, now)));
    List<Map.Entry<LogId, LogInventory.Part>> known =
        new ArrayList<>(before.known().logs().entrySet());
    Collections.reverse(known); // so that the newest are forgotten last
    known.forEach(log -> logs.restore(log.getKey(), log.getValue(), now));
    known.forEach(log -> writer.observe(log.getKey()));
    long last = Long.MIN_VALUE;
    for (JournalRecord stored : before.newest()) {
      LogState log = logs.get(stored.batch().log());
      if (log != null && log.held(stored.batch().number()) == null) {
        long at = past(stored.time(), wall, now);
        last = last == Long.MIN_VALUE || at - last > 0 ? at : last; // clocks may have been set back
        Batch batch = replication.store().verdicts().apply(stored.batch());
        cache.restore(
            log,
            new JournalRecord(
                batch.aged(batch.age() + (last - at) / 1_000_000), stored.time(), stored.order()),
            items.use(batch),
            last,
            now);
      }
    }
  }

  /** Converts a wall time before this start to the monotonic clock. */
  private static long past(long millis, long wall, long now) {
    return now - Math.max(1, wall - millis) * 1_000_000;
  }

  /** Handles one event, and then runs each stage once for its consequences. */
  void turn(Runnable event, long now) {
    receiver.turnBegan(now - turnAt + cache.sleeps().advance(), now);
    turnAt = now;
    replication.setTime(now);
    applyPolicy(now);
    event.run();
    fetchNewTopics(now);
    filters.turn(now);
    validation.turn();
    singleCopies.turn(now);
    publishing.turn(registry.instanceCount(), now);
    sources.turn(now);
    scheduler.turn(now);
    subscriptions.turn(cache.takeAdvanced(), now);
    replication.run();
    policy.flush(replication.store().revocations());
  }

  // Edge nodes.

  private void fetchNewTopics(long now) {
    if (wanted.takeGrown()) {
      joinTracker.rejoin(now);
      replication.topicsAdded();
      for (GossipLink link : links) {
        link.reconsider(wanted::has).forEach(log -> repair.suspect(link, log, 0, now));
      }
    }
  }

  /** A gateway whose configuration names hubs tells its devices of no stranger. */
  void setConfiguredPeers(ConfiguredPeers known) {
    replication.handle(known, none -> {});
    filters.restrictHubs(known.namesHubs() ? replication::isKnown : any -> true);
  }

  /** Uses the uplinks that the refresher has chosen. Returns what speaks against them in this JVM. */
  UplinkFaults chooseUplinks(UplinkChoice choice, String jvm) {
    filters.choose(choice);
    replication.copies().choose(choice);

    Map<PeerId, String> faults = new LinkedHashMap<>();

    filters.gateways().forEach(link -> {
      String denied = link.scope().isAll()
          ? null
          : replication.cursors().uplinkRights().firstDenied(List.of(link.scope()));
      faults.put(
          Objects.requireNonNull(link.peer()),
          denied == null ? "" : "it may not read '" + denied + "'");
    });
    return new UplinkFaults(
        jvm, faults, replication.copies().bypassedHubs(), replication.isStalled());
  }

  /** Sets the topics of the stored readers and tables, and drops those that are long unused. */
  void refreshTopics(Set<String> stored, long now) {
    wanted.refresh(
        stored, topic -> subscriptions.has(topic) || replication.cursors().hasCursor(topic), now);
  }

  /** Whether this edge node wants more topics than a filter holds, and so is sent all. */
  boolean isFilterFull() {
    return wanted.isEdge() && wanted.ofNode().covers(TopicFilter.ALL);
  }

  // Applications.

  /**
   * Publishes messages, once they are validated and the cache has capacity.
   *
   * @param time the wall clock, in milliseconds since 1970
   */
  void publish(Publish command, long time, Consumer<Published> answer) {
    String obstacle = registry.isParting()
        ? CLOSING
        : replication.isDraining() && !TopicMessage.isInternal(command.topic())
            ? "can't publish: this hub is being drained"
            : "";
    publishing.publish(command, obstacle, time, answer, turnAt);
  }

  /** Signs in this turn what waits for a worker thread. */
  void flushSigning() {
    publishing.flush(turnAt);
  }

  /** Signs what has a number, and fails the publishes that still wait. */
  void closePublishing() {
    publishing.close(CLOSING, turnAt);
  }

  /** Adds or renews a subscription. */
  void subscribe(Subscribe asked, long now) {
    wanted.use(asked.topic(), now);
    fetchNewTopics(now);
    if (asked.kind() != Subscribe.Kind.LIVE) {
      replication.cursors().subscribe(asked);
    } else {
      subscriptions.subscribe(asked, now);
    }
  }

  /** Grants credit for what a subscriber has consumed; false if there is no such subscriber. */
  boolean taken(Took took, long now) {
    return subscriptions.taken(took, now) || replication.cursors().taken(took);
  }

  void unsubscribe(long subscriber) {
    subscriptions.unsubscribe(subscriber);
    replication.cursors().unsubscribe(subscriber);
  }

  /** Removes the subscribers of all JVMs but these. */
  void unsubscribeAllBut(Collection<String> jvms) {
    subscriptions.unsubscribeAllBut(jvms);
    replication.cursors().unsubscribeAllBut(jvms);
  }

  /** Drops the messages of a topic from memory. */
  void forget(String topic) {
    cache.forget(topic);
    subscriptions.forget(topic);
    replication.forget(topic);
  }

  /** Drops the messages that are too old from memory. */
  void expire(JournalOptions retention, long now) {
    cache.expire(retention, now);
  }

  // Time.

  /** Runs what is due at {@link #deadline()}. An early call is harmless. */
  void wake(long now) {
    validation.wake(now);
    repair.wake(now);
  }

  /** When {@link #wake} is to be called next. */
  OptionalLong deadline() {
    OptionalLong next = repair.deadline();
    next = earlier(next, publishing.deadline());
    next = earlier(next, validation.deadline());
    next = earlier(next, sources.deadline());
    next = earlier(next, singleCopies.deadline());
    next = earlier(next, filters.deadline());
    next = earlier(next, subscriptions.deadline());
    next = earlier(next, replication.deadline());
    return earlier(next, scheduler.deadline());
  }

  private static OptionalLong earlier(OptionalLong one, @Nullable Long other) {
    return other == null || (one.isPresent() && one.getAsLong() - other <= 0)
        ? one
        : OptionalLong.of(other);
  }

  // State and metrics.

  /** The start number of the logs that this instance writes. */
  long startNumber() {
    return writer.start();
  }

  /** See {@link BatchWriter#takeMisordered}. */
  List<String> takeMisordered() {
    return writer.takeMisordered();
  }

  /** How many of our batches and queued publishes were not sent to any peer yet. */
  long unheard() {
    return publishing.unheard();
  }

  /**
   * Whether a closing node should wait for its peers. Plain peers acknowledge
   * nothing, so for them it is enough that a server has the messages.
   */
  boolean hasUndelivered() {
    CopyTracker copies = replication.copies();
    boolean isUnreceived = copies.hasAcknowledgingPeer()
        ? publishing.waiting() > 0 || copies.isAwaitingReceipts()
        : unheard() > 0;
    return registry.hasPeer() && (isUnreceived || singleCopies.isUnfinished());
  }

  /** The gauges, by name. */
  Map<String, Long> gauges() {
    Map<String, Long> gauges = new LinkedHashMap<>();
    gauges.put("connections", (long) registry.peerCount());
    gauges.put("instances", (long) registry.instanceCount());
    gauges.put("journal", (long) cache.size());
    gauges.put("journal_bytes", cache.bytes());
    gauges.put("journal_wanted_bytes", cache.wantedBytes());
    gauges.put("logs", (long) logs.size());
    gauges.put("missing", (long) repair.size());
    gauges.put("unverified_bytes", validation.unverifiedBytes());
    gauges.put("pending", (long) validation.size() + items.pending());
    gauges.put(
        "subscriptions", (long) subscriptions.size() + replication.cursors().size());
    gauges.put("cursors", (long) replication.cursors().size());
    gauges.put("cursors_waiting", replication.cursors().waiting());
    gauges.put("waiting", publishing.waiting());
    gauges.put("unreplicated", replication.copies().uncopiedCount());
    gauges.put("unreplicated_age_seconds", replication.copies().uncopiedAgeMillis() / 1_000);
    gauges.put("unaccepted_losses", replication.copies().unacceptedLossCount());
    replication.backlogs().addGauges(gauges);
    return gauges;
  }

  TopicCounters topics() {
    return counters.topics();
  }

  /** The counters, by name. */
  Map<String, Long> counters() {
    Map<String, Long> named = counters.byName();
    named.put("unreplicated_evicted", replication.copies().lostCount());
    return named;
  }

  /** A subscriber has skipped messages that were past their time to live. */
  void countExpired(int messages) {
    counters.add(GossipCounter.TTL_EXPIRED, messages);
  }
}
