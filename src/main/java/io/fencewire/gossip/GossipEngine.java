package io.fencewire.gossip;

import io.fencewire.bus.message.GossipCommand.Publish;
import io.fencewire.bus.message.GossipCommand.Subscribe;
import io.fencewire.bus.message.GossipCommand.Took;
import io.fencewire.bus.message.Holding;
import io.fencewire.bus.message.LinkStatus;
import io.fencewire.bus.message.RoleAnswer.Published;
import io.fencewire.bus.message.RoleMessage.Refused;
import io.fencewire.bus.message.StoreMessage.TopicSize;
import io.fencewire.common.BoundedMap;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Lease;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.RoleInstance;
import io.fencewire.peer.ServerId;
import io.fencewire.policy.Authorizer;
import io.fencewire.policy.PolicyState;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Frame;
import io.fencewire.protocol.wire.TopicFilter;
import io.fencewire.protocol.wire.WireMessage;
import io.fencewire.storage.journal.BatchStore.StoredBatch;
import io.fencewire.storage.journal.BatchStore.VoidRange;
import io.fencewire.storage.journal.JournalOptions;
import io.fencewire.storage.journal.JournalRecord;
import io.fencewire.storage.journal.LogInventory;
import io.fencewire.storage.journal.RecoveredBatches;
import io.fencewire.storage.journal.RetentionClass;
import io.fencewire.storage.journal.StorageRules;
import io.fencewire.storage.replica.CopyTracker;
import io.fencewire.storage.replica.GossipView;
import io.fencewire.storage.replica.ReplicationEngine;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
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
 * <p>Every event is handled in one {@link #turn}.
 */
final class GossipEngine {
  private static final String CLOSING = "can't publish: the node is closing";

  /** Peers without extensions are sent all batches younger than this: they can't request any. */
  static final long RECENT_NANOS = 10_000_000_000L;

  /** A log is announced again after this idle time, after twice that, four times and so on. */
  private static final long ANNOUNCE_AGAIN_NANOS = 4_000_000_000L;

  /** For how many servers the time of the last snapshot is kept. */
  private static final int SERVERS_MAX = 64;

  private final GossipPort port;
  private final BatchWriter writer;
  private final GossipCounters counters = new GossipCounters();
  private final LogRegistry logs = new LogRegistry();
  private final JoinBacklogDetector joinTracker = new JoinBacklogDetector();
  private final TopicUsageTracker usage;
  private final BatchCache cache;
  private final Map<ConnectionToken, GossipLink> peers = new LinkedHashMap<>();
  private final Map<RoleInstance, GossipLink> instances = new LinkedHashMap<>();
  private final Set<GossipLink> links = new LinkedHashSet<>();
  private final Map<ServerId, Long> listedAt = new BoundedMap<>(SERVERS_MAX, true);
  private final ItemDeduplicator items;
  private final ValidationPipeline validation;
  private final SourceSelector sources;
  private final RepairScheduler repair;
  private final PublishPipeline publishing;
  private final SingleCopyScheduler singleCopies;
  private final WantedTopics wanted;
  private final TopicFilterExchange filters;
  private final AleoItemRelay plain;
  private final SubscriptionRegistry subscriptions;
  private final PolicyEnforcer policy;
  private final BatchValidator validator;
  private final GossipReceiver receiver;
  private final ReplicationEngine replication;
  private long turnAt;
  private boolean parting;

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
    this.turnAt = now;
    this.wanted = new WantedTopics(options.carry() == GossipOptions.Carry.WANTED);
    this.filters = new TopicFilterExchange(wanted, links, logs, now);
    this.policy = new PolicyEnforcer(port, counters);
    writer.certify(policy::certificate);
    this.validator = new BatchValidator(port, policy, counters);
    this.replication = engine.apply(new View());
    this.cache = new BatchCache(
        options.journalBytes(),
        format,
        logs,
        joinTracker,
        usage,
        port,
        replication.store(),
        this::isSubscribed,
        counters);
    this.items = new ItemDeduplicator(format);
    this.validation =
        new ValidationPipeline(format, validator, policy, logs, cache, items, counters);
    this.sources = new SourceSelector(links);
    MissingBatchIndex missing =
        new MissingBatchIndex(logs, cache, validation, wanted, this::neededFrom);
    this.repair = new RepairScheduler(missing, links, counters);
    this.singleCopies = new SingleCopyScheduler(links, cache);
    this.publishing = new PublishPipeline(
        format,
        writer,
        policy,
        port,
        logs,
        cache,
        replication.store(),
        items,
        links,
        singleCopies,
        usage,
        counters);
    this.plain =
        new AleoItemRelay(format, writer.self(), port, items, publishing, counters, wall, now);
    this.subscriptions =
        new SubscriptionRegistry(logs, cache, repair, joinTracker, usage, port, replication);
    this.receiver = new GossipReceiver(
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
  }

  private long neededFrom(LogId id) {
    return subscriptions.neededFrom(id);
  }

  private boolean isSubscribed(String topic) {
    return subscriptions.has(topic);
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
      replication.policyChanged(mayVoid);
      receiver.retryDenied(now);
    }
  }

  private void comesIntoUse(String topic) {
    cache.wants(logs.of(topic));
    port.use(topic);
    replication.retained();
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
        cache.restore(log, stored, items.use(stored.batch()), last, now);
      }
    }
  }

  /** Converts a wall time before this start to the monotonic clock. */
  private static long past(long millis, long wall, long now) {
    return now - Math.max(1, wall - millis) * 1_000_000;
  }

  /** Handles one event, and then runs each stage once for its consequences. */
  void turn(Runnable event, long now) {
    turnAt = now;
    replication.setTime(now);
    applyPolicy(now);
    event.run();
    fetchNewTopics(now);
    filters.turn(now);
    validation.turn();
    singleCopies.turn(now);
    publishing.turn(instances.size(), now);
    sources.turn(now);
    links.forEach(link -> link.turn(now));
    subscriptions.turn(cache.takeAdvanced(), now);
    replication.run();
    policy.flush();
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

  /** Sets the topics of the stored readers and tables, and drops those that are long unused. */
  void refreshTopics(Set<String> stored, long now) {
    wanted.refresh(stored, topic -> subscriptions.has(topic) || replication.hasCursor(topic), now);
  }

  /** Whether this edge node wants more topics than a filter holds, and so is sent all. */
  boolean isFilterFull() {
    return wanted.isEdge() && wanted.ofNode().covers(TopicFilter.ALL);
  }

  // Links.

  /** A connection is being prepared, or another lease is given on one that is known. */
  void prepared(PeerConnection connection, Lease lease) {
    parting = false;
    peers
        .computeIfAbsent(
            connection.token(), token -> new GossipLink(connection, port, cache, counters))
        .renew(lease);
  }

  /** The peer of a connection that is being prepared is an edge node. */
  void preparedEdge(ConnectionToken token) {
    GossipLink link = peers.get(token);
    if (link != null && link.filter() == null) {
      link.setFilter(TopicFilter.NONE);
    }
  }

  /** A connection is LIVE. */
  void promoted(ConnectionToken token, long now) {
    GossipLink link = peers.get(token);
    if (link != null && !link.isLive()) {
      begin(link, now);
    }
  }

  private void begin(GossipLink link, long now) {
    if (link.isOurs()) {
      writer.sawSibling();
    }
    links.add(link);
    publishing.met(link, now);
    joinTracker.met(now);
    link.begin(link.isPlain() ? cache.since(now - RECENT_NANOS) : cache.end(), now);
    filters.send(link);
    if (link.isPlain()) {
      link.sender().wantsUnheard(); // it can't ask
    } else {
      link.announce(logs.held(), now);
    }
    replication.connected(link.replica(writer.self()), writer.signs() && !link.isPlain());
  }

  /** A peer has become unresponsive, or responds again. */
  void setResponsive(ConnectionToken token, boolean isResponsive) {
    GossipLink link = peers.get(token);
    if (link != null && link.isLive() && link.isResponsive() != isResponsive) {
      link.setResponsive(isResponsive);
      replication.setResponsive(link.replica(writer.self()), isResponsive);
    }
  }

  /** A connection has closed. */
  void ended(ConnectionToken token, long now) {
    setResponsive(token, true); // replication counts the unresponsive links
    GossipLink link = peers.remove(token);
    if (link != null) {
      end(link, now);
    }
  }

  private void end(GossipLink link, long now) {
    link.end();
    if (links.remove(link)) {
      replication.disconnected(link.replica(writer.self()));
    }
    repair.left(link, now);
    singleCopies.left(link, now);
    filters.left(link);
    policy.left(link);
    sources.left(link, logs.all(), now);
  }

  /** Reconciles the links with a server's snapshot of the connections leased to us. */
  void reconciled(ServerId server, List<Holding> holdings, long now) {
    Set<ConnectionToken> listed = new LinkedHashSet<>();
    long before = Objects.requireNonNullElse(listedAt.put(server, now), now);
    List<LogState> announcedAgain = logs.held()
        .filter(log -> isAnnouncedAgain(before - log.activeAt(), now - log.activeAt()))
        .toList();
    for (Holding holding : holdings) {
      if (!holding.lease().equals(Lease.NONE)) {
        listed.add(holding.connection().token());
        prepared(holding.connection(), holding.lease());
        GossipLink link = Objects.requireNonNull(peers.get(holding.connection().token()));
        link.align(holding.traffic(), now);
        filters.reconcile(link, holding);
        announcedAgain.forEach(log -> link.announceAgain(log, now));
        if (holding.isLive()) {
          promoted(holding.connection().token(), now);
          setResponsive(holding.connection().token(), holding.isResponsive());
        }
      }
    }
    List.copyOf(peers.keySet()).stream()
        .filter(token -> token.serverId().equals(server) && !listed.contains(token))
        .forEach(token -> ended(token, now));
  }

  /** The last batch of a log, or its announcement, may be lost: no later batch reveals that. */
  private static boolean isAnnouncedAgain(long restBefore, long rest) {
    return Long.numberOfLeadingZeros(Math.max(0, restBefore) / ANNOUNCE_AGAIN_NANOS)
        != Long.numberOfLeadingZeros(rest / ANNOUNCE_AGAIN_NANOS);
  }

  /** Another gossip instance of this node has joined. */
  void met(RoleInstance instance, long now) {
    if (!instances.containsKey(instance)) {
      GossipLink link = new GossipLink(instance, port, cache, counters);
      instances.put(instance, link);
      begin(link, now);
    }
  }

  /** The bus may have lost the topic filter that another instance was sent. */
  void repeatFilter(RoleInstance instance) {
    GossipLink link = instances.get(instance);
    if (link != null) {
      filters.send(link);
    }
  }

  /** Another gossip instance of this node is gone. */
  void lost(RoleInstance instance, long now) {
    GossipLink link = instances.remove(instance);
    if (link != null) {
      end(link, now);
    }
  }

  /** Updates the total bytes written to this peer. */
  void arrived(ConnectionToken token, long bytes) {
    GossipLink link = peers.get(token);
    if (link != null) {
      link.arrived(bytes);
    }
  }

  /** Takes what the server has measured of this connection. */
  void measured(ConnectionToken token, LinkStatus status, long now) {
    GossipLink link = peers.get(token);
    if (link != null) {
      link.measured(status, now);
    }
  }

  /** Updates the total bytes that another instance has consumed. */
  void arrived(RoleInstance instance, long bytes) {
    GossipLink link = instances.get(instance);
    if (link != null) {
      link.arrived(bytes);
    }
  }

  /** The server could not write something to a peer. */
  void refused(Refused what, long now) {
    GossipLink link = peers.get(what.token());
    if (link != null) {
      counters.add(GossipCounter.REFUSED);
      long position = what.position();
      if (position < 0) {
        link.refusedControl(position, what.isForGood(), now);
      } else {
        link.sender().refused(what.size(), cache.at(position), what.isForGood(), now);
      }
    }
  }

  // Incoming messages.

  /**
   * Handles a peer's message.
   *
   * @param total the total bytes received from the peer
   */
  void received(ConnectionToken token, WireMessage message, long total, long now) {
    GossipLink link = peers.get(token);
    if (link == null) {
      counters.add(
          GossipCounter.STRANGERS); // the next snapshot names it, and Have tells what was missed
    } else {
      link.brought(total);
      receiver.received(link, message, now);
    }
  }

  /** Handles a message from another instance of this node. */
  void received(RoleInstance instance, WireMessage message, long now) {
    met(instance, now);
    GossipLink link = instances.get(instance);
    if (link != null) {
      link.broughtMore(message instanceof Batch ? Frame.length(message) : 0);
      receiver.received(link, message, now);
    }
  }

  /** The engine as replication sees it. */
  private final class View implements GossipView {
    @Override
    public @Nullable StoredBatch heldFrom(LogId id, long number) {
      LogState log = logs.get(id);
      CachedBatch entry = log == null ? null : log.heldFrom(number);
      return entry == null ? null : entry.stored(turnAt);
    }

    @Override
    public TopicSize heldSize(LogId id, long wallMillis) {
      LogState log = logs.get(id);
      return log == null ? TopicSize.EMPTY : log.heldSize(turnAt, wallMillis);
    }

    @Override
    public long fetchingFrom(LogId id, long number) {
      return Math.min(
          Objects.requireNonNullElse(validation.firstValidating(id, number), RangeSet.NONE),
          repair.firstOffered(id, number));
    }

    @Override
    public boolean isPending(LogId id, long number) {
      LogState log = logs.get(id);
      return (log == null || !log.isSettled(number))
          && (repair.isSearching(id) || validation.isValidating(id, number));
    }

    @Override
    public boolean awaitsEarlierRun(LogId id) {
      LogState log = logs.get(id);
      LogState before = log == null ? null : logs.before(log);
      return joinTracker.isGathering(turnAt)
          || (log != null && before != null && repair.isAwaited(before, log, turnAt));
    }

    @Override
    public boolean isCatchingUp(long ageMillis) {
      return joinTracker.isGathering(turnAt)
          || repair.hasBegunBy(turnAt - (ageMillis - 1) * 1_000_000);
    }

    @Override
    public boolean isMuted(LogId id) {
      LogState log = logs.get(id);
      return log != null && log.isMuted();
    }

    @Override
    public boolean isRepeat(Batch batch) {
      LogState log = logs.get(batch.log());
      CachedBatch entry = log == null ? null : log.held(batch.number());
      return entry != null && !entry.use().isForSubscribers();
    }

    @Override
    public RetentionClass retentionClass(String topic) {
      return usage.retention(topic, turnAt);
    }

    @Override
    public void use(String topic) {
      usage.use(topic, turnAt);
    }

    @Override
    public boolean wants(String topic) {
      return wanted.has(topic);
    }

    @Override
    public @Nullable TopicFilter filter() {
      return wanted.isEdge() ? wanted.ofNode() : null;
    }

    @Override
    public @Nullable TopicFilter filterOf(PeerId peer) {
      for (GossipLink link : peers.values()) {
        if (peer.equals(link.peer())) {
          return link.filter();
        }
      }
      return null;
    }

    @Override
    public void validate(Batch batch, PeerId from, Consumer<Validity> result) {
      validator.validateFetched(batch, from, from.equals(writer.self()), validity -> {
        if (validity != Validity.FORGED) {
          writer.observe(batch.log());
        }
        result.accept(validity);
      });
    }

    @Override
    public Authorizer authorizer() {
      return policy.authorizer();
    }

    @Override
    public boolean isExpelled(PeerId node) {
      return policy.isRemoved(node);
    }

    @Override
    public void voided(VoidRange range) {
      policy.voided(range);
    }

    @Override
    public void stored(LogId id) {
      subscriptions.stored(id);
    }
  }

  // Applications.

  /**
   * Publishes messages, once they are validated and the cache has capacity.
   *
   * @param time the wall clock, in milliseconds since 1970
   */
  void publish(Publish command, long time, Consumer<Published> answer) {
    String obstacle = parting && instances.isEmpty() ? CLOSING : "";
    publishing.publish(command, obstacle, time, answer);
  }

  /** Signs in this turn what waits for a worker thread. */
  void flushSigning() {
    publishing.flush(turnAt);
  }

  /** Signs what has a number, and fails the publishes that still wait. */
  void closePublishing() {
    publishing.close(CLOSING, turnAt);
  }

  /** Refuses further publishes: all connections are about to close. */
  void part() {
    parting = true;
  }

  /** Adds or renews a subscription. */
  void subscribe(Subscribe asked, long now) {
    wanted.use(asked.topic(), now);
    fetchNewTopics(now);
    if (asked.all()) {
      replication.subscribe(asked);
    } else {
      subscriptions.subscribe(asked, now);
    }
  }

  /** Grants credit for what a subscriber has consumed; false if there is no such subscriber. */
  boolean taken(Took took, long now) {
    return subscriptions.taken(took, now) || replication.taken(took);
  }

  void unsubscribe(long subscriber) {
    subscriptions.unsubscribe(subscriber);
    replication.unsubscribe(subscriber);
  }

  /** Removes the subscribers of all JVMs but these. */
  void unsubscribeAllBut(Collection<String> jvms) {
    subscriptions.unsubscribeAllBut(jvms);
    replication.unsubscribeAllBut(jvms);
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
    repair.wake(now);
  }

  /** When {@link #wake} is to be called next. */
  OptionalLong deadline() {
    OptionalLong next = repair.deadline();
    next = earlier(next, publishing.deadline());
    next = earlier(next, sources.deadline());
    next = earlier(next, singleCopies.deadline());
    next = earlier(next, filters.deadline());
    next = earlier(next, subscriptions.deadline());
    next = earlier(next, replication.deadline());
    for (GossipLink link : links) {
      next = earlier(next, link.deadline());
    }
    return next;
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

  /** How many of our batches and queued publishes were not sent to any peer yet. */
  long unheard() {
    return publishing.unheard();
  }

  /**
   * Whether a closing node should wait for its peers. Peers of earlier releases acknowledge
   * nothing, so for them it is enough that a server has the messages.
   */
  boolean hasUndelivered() {
    CopyTracker copies = replication.copies();
    boolean isUnreceived = copies.hasAcknowledgingPeer()
        ? publishing.waiting() > 0 || copies.isAwaitingReceipts()
        : unheard() > 0;
    return hasPeer() && (isUnreceived || singleCopies.isUnfinished());
  }

  /** Whether any peer is LIVE. */
  boolean hasPeer() {
    return peers.values().stream().anyMatch(GossipLink::isLive);
  }

  /** The gauges, by name. */
  Map<String, Long> gauges() {
    Map<String, Long> gauges = new LinkedHashMap<>();
    gauges.put("connections", (long) peers.size());
    gauges.put("instances", (long) instances.size());
    gauges.put("journal", (long) cache.size());
    gauges.put("journal_bytes", cache.bytes());
    gauges.put("journal_wanted_bytes", cache.wantedBytes());
    gauges.put("logs", (long) logs.size());
    gauges.put("missing", (long) repair.size());
    gauges.put("pending", (long) validation.size() + items.pending());
    gauges.put("subscriptions", (long) subscriptions.size() + replication.cursors());
    gauges.put("cursors", (long) replication.cursors());
    gauges.put("cursors_waiting", replication.waitingCursors());
    gauges.put("waiting", publishing.waiting());
    gauges.put("unreplicated", replication.copies().uncopiedCount());
    gauges.put("unreplicated_age_seconds", replication.copies().uncopiedAgeMillis() / 1_000);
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
}
