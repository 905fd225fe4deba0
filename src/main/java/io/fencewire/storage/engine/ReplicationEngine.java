package io.fencewire.storage.engine;

import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.bus.message.SyncMessage;
import io.fencewire.bus.message.SyncMessage.AckMode;
import io.fencewire.bus.message.SyncMessage.AckRequest;
import io.fencewire.bus.message.SyncMessage.AskDeliverableEnds;
import io.fencewire.bus.message.SyncMessage.AskEnds;
import io.fencewire.bus.message.SyncMessage.AskOffsets;
import io.fencewire.bus.message.SyncMessage.AskOffsetsAtTime;
import io.fencewire.bus.message.SyncMessage.AwaitCopies;
import io.fencewire.bus.message.SyncMessage.CatalogPage;
import io.fencewire.bus.message.SyncMessage.CatalogRequest;
import io.fencewire.bus.message.SyncMessage.ChangeNotice;
import io.fencewire.bus.message.SyncMessage.ConfiguredPeers;
import io.fencewire.bus.message.SyncMessage.DialFailed;
import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.GroupsRequest;
import io.fencewire.bus.message.SyncMessage.HolderRequest;
import io.fencewire.bus.message.SyncMessage.LogEnds;
import io.fencewire.bus.message.SyncMessage.NoticeReceipt;
import io.fencewire.bus.message.SyncMessage.OffsetRequest;
import io.fencewire.bus.message.SyncMessage.PullRequest;
import io.fencewire.bus.message.SyncMessage.ReplicaAddress;
import io.fencewire.bus.message.SyncMessage.ReplicaFound;
import io.fencewire.bus.message.SyncMessage.ServeRequest;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.bus.message.SyncMessage.SyncReply;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.ReadScope;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.TopicSelector;
import io.fencewire.storage.copy.AckServer;
import io.fencewire.storage.copy.BacklogRegistry;
import io.fencewire.storage.copy.CopyTracker;
import io.fencewire.storage.copy.HubStateTracker;
import io.fencewire.storage.copy.MirrorMonitor;
import io.fencewire.storage.cursor.CursorRegistry;
import io.fencewire.storage.cursor.SeekResolver;
import io.fencewire.storage.journal.BatchStore;
import io.fencewire.storage.journal.BatchStore.Inventory;
import io.fencewire.storage.journal.ContentIndex;
import io.fencewire.storage.journal.JournalOptions;
import io.fencewire.storage.replica.CatalogFetcher;
import io.fencewire.storage.replica.ChangeNotifier;
import io.fencewire.storage.replica.CompletenessPolicy;
import io.fencewire.storage.replica.GossipView;
import io.fencewire.storage.replica.HolderResolver;
import io.fencewire.storage.replica.HolderServer;
import io.fencewire.storage.replica.LinkView;
import io.fencewire.storage.replica.LocalStore;
import io.fencewire.storage.replica.LogEndFetcher;
import io.fencewire.storage.replica.LogIndex;
import io.fencewire.storage.replica.PullScheduler;
import io.fencewire.storage.replica.PullServer;
import io.fencewire.storage.replica.PushMonitor;
import io.fencewire.storage.replica.ReplicaContext;
import io.fencewire.storage.replica.ReplicaSet;
import io.fencewire.storage.replica.ReplicaState;
import io.fencewire.storage.replica.ReplicaTopology;
import io.fencewire.storage.replica.ReplicationPort;
import io.fencewire.storage.replica.RoundScheduler;
import io.fencewire.storage.replica.SiteLogNeed;
import io.fencewire.storage.replica.StoreCatalog;
import io.fencewire.storage.replica.StoreSweeper;
import io.fencewire.storage.replica.TaskScheduler;
import io.fencewire.storage.replica.TopicCursor;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Replicates in the background, and reads locally:
 *
 * <ol>
 *   <li>{@link LocalStore} indexes what the node has. {@link StoreCatalog} and {@link PullServer}
 *       offer it to others.
 *   <li>{@link CatalogFetcher} reads what the replicas have, and {@link PullScheduler} fetches the
 *       difference. A failed transfer leaves a difference, so it is retried.
 *   <li>A {@link TopicCursor} reads the store for a replay, a reader or a table. {@link
 *       CompletenessPolicy} tells it when it is caught up, and when a hole is a gap.
 * </ol>
 */
public final class ReplicationEngine {
  /** A table has applied a live batch by then. */
  private static final long APPLY_MILLIS = 5_000;

  private final TaskScheduler clock;
  private final ReplicationPort port;
  private final GossipView gossip;
  private final LocalStore store;
  private final StoreCatalog catalog;
  private final ReplicaSet replicas;
  private final ReplicaTopology topology;
  private final ChangeNotifier notifier;
  private final PullServer server;
  private final PullScheduler pulls;
  private final CatalogFetcher catalogs;
  private final RoundScheduler rounds;
  private final ReplicaContext context;
  private final MirrorMonitor mirror;
  private final CopyTracker copies;
  private final AckServer acks;
  private final HubStateTracker hubs;
  private final PushMonitor pushes;
  private final HolderResolver holders;
  private final HolderServer holderServer;
  private final StoreSweeper sweeper;
  private final CursorRegistry cursors;
  private final BacklogRegistry backlogs;

  /**
   * Whether the application has waited for copies at any node, which have to be found. Or whether
   * another JVM of this node uses its store: peers learn of that from this catalog.
   */
  private boolean needsReplicas;

  private ObjLongConsumer<Batch> batchListener = (batch, age) -> {};

  /**
   * An empty store without a directory.
   *
   * @param epoch differs between all starts, and is not 0
   * @param givePerSecond how many bytes other nodes may pull in a second
   * @param cacheBytes the size of the message cache
   */
  public ReplicationEngine(
      PeerId self,
      long epoch,
      long givePerSecond,
      long cacheBytes,
      GossipView gossip,
      ReplicationPort port,
      ContentIndex contents,
      long nowNanos) {
    this.clock = new TaskScheduler(nowNanos);
    this.port = port;
    this.gossip = gossip;
    this.backlogs = new BacklogRegistry(self, clock, this::store, port);
    this.store = new LocalStore(clock, port, gossip, self, new StoreObserver(), backlogs);
    this.catalog = new StoreCatalog(epoch);
    this.replicas = new ReplicaSet(clock, store, gossip);
    this.topology = replicas.topology();
    this.notifier = new ChangeNotifier(clock, store, replicas, gossip, port);
    this.server = new PullServer(clock, store, port, givePerSecond);
    this.pulls = new PullScheduler(clock, store, replicas, gossip, port, cacheBytes, this::fetched);
    this.holders = new HolderResolver(clock, store, replicas, port);
    this.rounds = new RoundScheduler(clock, store, replicas, holders, port);
    this.context = new ReplicaContext(
        clock,
        store,
        gossip,
        port,
        replicas,
        topology,
        holders,
        rounds,
        pulls,
        new LogEndFetcher(clock, store, replicas, gossip, port),
        contents);
    this.cursors = new CursorRegistry(context, new CursorObserver());
    this.copies = new CopyTracker(self, context);
    this.mirror = new MirrorMonitor(context, copies);
    this.holderServer = new HolderServer(context);
    this.catalogs = new CatalogFetcher(context, copies.client());
    this.pushes = new PushMonitor(context, catalogs::noticed);

    this.sweeper = new StoreSweeper(clock, store, port);
    this.acks = new AckServer(context, backlogs, catalog, this::fetchFrom);
    this.hubs = new HubStateTracker(context, catalog, backlogs);
  }

  /** An author waits for messages to arrive here that gossip does not bring. */
  private void fetchFrom(ReplicaAddress author) {
    if (store.disk() != null) {
      catalogs.noticed(
          replicas.isConnected(author)
              ? replicas.noticed(author)
              : replicas.found(author, true, false));
    }
  }

  /** Edge nodes ask for holders after a notice. */
  private void fetched(LogIndex log) {
    SiteLogNeed.check(context, log);
    if (store.hasFolder() && holderServer.hasNews(log)) {

      notifier.changed(log);
    }
  }

  private final class StoreObserver implements LocalStore.Observer {
    @Override
    public void changed(LogIndex log, boolean hasLost) {
      list(log, hasLost || log.keptEnd() == log.highest() || log.liveAt() == clock.now());
      if (hasLost) {
        pulls.check(log);
        copies.evicted(log.id());
        hubs.lost(log);
        notifier.evicted();
      }
    }

    @Override
    public void added(LogIndex log, Batch batch, long age) {
      batchListener.accept(batch, age);
      pulls.gained(log, batch.number());
      if (batch.number() < log.highest()) {
        notifier.changed(log);
      }

      if (store.isOwn(log)) {
        copies.added(log, batch);
        if (batch.number() == 1) {
          cursors.uplinkRights().topicsChanged();
        }
      } else {
        acks.changed(log.id());
      }
    }

    @Override
    public void retry(LogIndex log) {
      pulls.check(log);
    }

    @Override
    public void written(LogIndex log) {
      acks.changed(log.id());
    }

    @Override
    public void forgotten(LogIndex log) {
      catalog.remove(log);
      backlogs.forgotten(log);
      context.contents().forget(log.id());
      pulls.forget(log);
    }
  }

  private void list(LogIndex log, boolean followsGossip) {
    mirror.changed();
    catalog.changed(log);
    if (followsGossip && topology.mayHoldNotices()) {
      notifier.changedLive(log);
    } else {
      notifier.changed(log);
    }
  }

  private final class CursorObserver implements CursorRegistry.Observer {
    @Override
    public void opening(String topic) {
      replicas.setActive(true);
      notifier.flush();
      catalogs.use(topic);
    }

    @Override
    public void closed(String topic, boolean wasLast) {
      if (wasLast) {
        catalogs.release(topic);
      }
      updateActive();
    }

    @Override
    public void tableChanged(LogIndex log) {
      list(log, clock.now() - log.liveAt() < APPLY_MILLIS);
    }
  }

  /** The node has a directory. To be called before any batch is added. */
  public void open(BatchStore disk, Inventory inventory) {
    catalog.setFolder(inventory.store());
    store.open(disk, inventory);
    replicas.setActive(true);
    hubs.hubsChanged();
  }

  /** Starts the refusing rules, with the parts of {@link BacklogRegistry#FILE}. */
  public void openBacklogs(JournalOptions options, List<byte[]> parts) {
    backlogs.open(context, copies, options, parts);
    backlogs.onNeeded(hubs::lost);
  }

  /** Sets what is called with each verified batch that is new in the store, and its age in milliseconds. */
  public void onAdded(ObjLongConsumer<Batch> listener) {
    batchListener = listener;
  }

  /** Whether a node is a member, or in the configuration. */
  public boolean isKnown(PeerId peer) {
    return replicas.isKnown(peer);
  }

  /** The index that gossip reports its batches to. */
  public LocalStore store() {
    return store;
  }

  /** What other nodes have of the own messages. */
  public CopyTracker copies() {
    return copies;
  }

  /** What this hub and the others have of each other's data. */
  public HubStateTracker hubs() {
    return hubs;
  }

  /** Whether this store is being drained, and so takes no publish. */
  public boolean isDraining() {
    return context.contents().isDraining();
  }

  /** The file service has other facts of a log's content. */
  public void contentChanged(LogId log) {
    copies.evicted(log);
    acks.changed(log);
  }

  /** The rules that refuse new messages when they are full. */
  public BacklogRegistry backlogs() {
    return backlogs;
  }

  /** Whether the directory fails or hangs, so that another node should do this one's work. */
  public boolean isStalled() {
    BatchStore disk = store.disk();
    return disk != null && disk.isStalled();
  }

  /** The nodes at the configured addresses that store every topic, connected or not. */
  public List<PeerId> configuredHubs() {
    return replicas.configuredHubs();
  }

  /** The replays, readers and tables. */
  public CursorRegistry cursors() {
    return cursors;
  }

  /** A topic has come into use, so copies of it count from now on. */
  public void retained(String topic) {
    notifier.retained(store.select(topic));
  }

  /** This edge node wants more topics, so it reads all catalogs again. */
  public void topicsAdded() {
    pulls.restartGatewayWait();
    catalogs.relistAll();
    cursors.uplinkRights().topicsChanged();
  }

  /** Sets this device's gateways, with their hubs. */
  public void gatewaysChanged(Map<PeerId, List<PeerId>> hubs) {
    holders.gatewaysChanged(replicas.gatewaysChanged(hubs));
    pulls.restartGatewayWait();
    uplinksChanged();
  }

  /** Either end of a link has put it in reserve, or uses it again. */
  public void useChanged(ReplicaAddress address) {
    ReplicaState replica = replicas.peer(address);
    if (replica != null) {
      catalogs.relist(replica);
      notifier.notifyWatcher(address);
      copies.client().sawStore(address.peer());
      replicas.changed();
      uplinksChanged();
    }
  }

  /** A link that {@link LinkView#uplinkScopes} depends on has begun or ended. */
  public void uplinksChanged() {
    cursors.uplinkRights().uplinksChanged();
  }

  /** Logs that this gateway lacks a right of one of its devices. */
  public void reportDeniedDevice(String cause) {
    port.report("forward a device's topics", cause);
  }

  /** Either end of a link has other read rights now. It may have become an edge link, or be one no more. */
  public void rightsChanged(ReplicaAddress address) {
    ReplicaState replica = replicas.peer(address);
    if (replica != null) {
      replicas.linkChanged(replica);
      notifier.notifyWatcher(address);
      catalogs.noticed(replica);
      replicas.changed();
      uplinksChanged();
    }
  }

  /** This node has other read rights now. It stops fetching and awaiting what it may not read. */
  public void ownRightsChanged() {
    for (LogIndex log : store.logs()) {
      log.holesChanged(clock.tick());
      if (!gossip.readScope().allows(log.id(), log.topic().name)) {
        List.copyOf(log.listings()).forEach(one -> log.list(one.with(new RangeSet())));
        pulls.check(log);
        store.touch(log);
      }
    }
    cursors.rightsChanged();
    replicas.all().forEach(holders::noticed);
    replicas.changed();
  }

  /**
   * The policy has changed. What was denied is fetched again.
   *
   * @param mayVoid whether stored batches may have become void
   */
  public void policyChanged(boolean mayVoid) {
    if (mayVoid) {
      store.cache().clear();
      store.forgetDoubtfulEnds();
    }
    boolean hasOtherReplicas = replicas.updateExpelled();
    copies.policyChanged(hasOtherReplicas);
    hubs.hubsChanged();
    cursors.policyChanged(mayVoid || hasOtherReplicas);
    catalogs.relistDenied();
    sweeper.request(mayVoid);
  }

  // Time.

  /** Starts a turn, which is one event-loop task of the gossip verticle. */
  public void setTime(long nowNanos) {
    clock.setNanos(nowNanos);
  }

  /** Ends the turn: runs the work that its events have scheduled. */
  public void run() {
    clock.run();
    cursors.turnEnded();
  }

  /** When it needs the next turn, in nanoseconds; null if it needs none. */
  public @Nullable Long deadline() {
    return clock.deadlineNanos();
  }

  // Other stores.

  /** Gossip has a new link. */
  public void connected(ReplicaAddress address, boolean canSync) {
    boolean hadLinks = replicas.hasLinks();
    replicas.connected(address, canSync);
    rounds.linksChanged(hadLinks);
    if (canSync && !address.isOwnJvm()) {
      copies.client().connected(address.peer());
      backlogs.connected(address.peer());
      hubs.connected(address.peer());
      holders.noticed(Objects.requireNonNull(replicas.peer(address)));
    }
  }

  /** A link has become unresponsive, or is so no more. Gaps and rounds still wait for its store. */
  public void setResponsive(ReplicaAddress address, boolean isResponsive) {
    replicas.setResponsive(address, isResponsive);
  }

  /** A peer has pushed or announced a batch, and may send no notice of it. */
  public void named(ReplicaAddress address, LogId log, long number) {
    ReplicaState replica = replicas.peer(address);
    if (replica != null) {
      pushes.named(replica, log, number);
    }
  }

  /** A server or the bus has dropped frames of a link. They may have stood for notices. */
  public void framesLost(ReplicaAddress address) {
    ReplicaState replica = replicas.peer(address);
    if (replica != null
        && (topology.isListedByGossip(replica) || topology.checksAnnouncements(address.peer()))) {
      notifier.notifyWatcher(address);
      catalogs.noticed(replica);
    }
  }

  /** A link has ended. */
  public void disconnected(ReplicaAddress address) {
    replicas.disconnected(address);
    notifier.disconnected(address);
    rounds.linksChanged(true);
  }

  /** Handles a message from the bus. */
  public void handle(SyncMessage message, Consumer<SyncMessage> reply) {
    store.applyRemovals();
    if (message instanceof ServeRequest request) {
      serve(request, reply::accept);
    } else if (message instanceof AwaitCopies command) {
      needsReplicas |= !command.namesReplicas();
      updateActive();
      copies.await(command, reply::accept);
    } else if (message instanceof SyncMessage.AskRedundancy) {
      reply.accept(new SyncMessage.RedundancyFindings(
          Stream.concat(hubs.findings().stream(), copies.findings().stream()).toList()));
    } else if (message instanceof ReplicaFound found) {
      replicas.offered(found);
    } else if (message instanceof ConfiguredPeers known) {
      replicas.configured(known.peers());
    } else if (message instanceof SyncMessage.AwaitedHub hub) {
      backlogs.awaitHub(hub.group(), hub.selector());
      replicas.changed();
    } else if (message instanceof DialFailed dial) {
      replicas.dialFailed(dial.mayBeBusy());
    } else if (message instanceof SyncMessage.AskStoreId) {
      reply.accept(catalog.emptyPage());
    } else if (message instanceof AskOffsets ask) {
      new SeekResolver(context, reply).find(ask);
    } else if (message instanceof AskOffsetsAtTime ask) {
      new SeekResolver(context, reply).find(ask);
    } else if (message instanceof AskEnds ask) {
      reply.accept(ends(ask.topic(), LogIndex::end));
    } else if (message instanceof SyncMessage.AskChangedEnds ask) {
      reply.accept(changedEnds(ask));
    } else if (message instanceof AskDeliverableEnds ask) {
      reply.accept(ends(ask.topic(), log -> log.deliverableEnd(store.verdicts())));
    }
  }

  private SyncMessage.ChangedEnds changedEnds(SyncMessage.AskChangedEnds ask) {
    TopicSelector selector = TopicSelector.of(ask.topic());
    Collection<LogIndex> changed = catalog.changedAfter(ask.sequence());
    return new SyncMessage.ChangedEnds(
        catalog.epoch(),
        catalog.sequence(),
        (ask.epoch() == catalog.epoch() ? changed : store.select(ask.topic()))
            .stream()
                .filter(log -> log.highest() > 0 && selector.matches(log.topic().name))
                .map(log -> log.deliverableEnd(store.verdicts()))
                .toList());
  }

  private LogEnds ends(String topic, Function<LogIndex, Position> end) {
    return new LogEnds(
        store.select(topic).stream().filter(log -> log.highest() > 0).map(end).toList());
  }

  private void serve(ServeRequest asked, Consumer<SyncReply> reply) {
    ReplicaAddress from = asked.from();
    ReadScope scope = from.isOwnJvm()
        ? ReadScope.ALL
        : gossip.authorizer().readScope(from.peer(), asked.issuer());
    if (scope.isAll()) {
      serve(from, scope, asked.request(), reply);
    } else {
      new SyncReadGuard(store, gossip.authorizer(), asked, scope)
          .serve((request, answer) -> serve(from, scope, request, answer), reply);
    }
  }

  private void serve(
      ReplicaAddress from,
      ReadScope scope,
      SyncMessage.SyncRequest request,
      Consumer<SyncReply> reply) {
    if (!from.isOwnJvm()
        && (request instanceof CatalogRequest || request instanceof ChangeNotice)) {
      copies.client().sawStore(from.peer());
    }
    switch (request) {
      case PullRequest pull -> server.serve(from, pull, reply);
      case AckRequest ack -> {
        if (ack.mode() == AckMode.NOW && !ack.logs().isEmpty()) {
          notifier.watchOwnLogs(from);
        }
        acks.serve(from, ack, reply);
      }
      case HolderRequest ask -> reply.accept(holderServer.serve(from.peer(), scope, ask));
      case GroupsRequest _ ->
        reply.accept(
            context.gossip().otherHubs().contains(from.peer())
                ? backlogs.groups()
                : new SyncFailure(FailureKind.TEMPORARY, "it does not know this node as a hub"));
      case SyncMessage.HubStateRequest ask -> reply.accept(hubs.serve(from.peer(), ask));
      case OffsetRequest offsets -> backlogs.serve(offsets, reply);
      case CatalogRequest list -> {
        if (list.topics() != null) {
          topology.listedByEdge(from.peer(), replicas.isConnected(from));
        }
        needsReplicas |= from.isOwnJvm();
        updateActive();
        CatalogPage page = catalog.page(list, from.peer(), from.isOwnJvm());
        if (page.next() == 0) {
          notifier.watch(from, list.topics());
        }
        reply.accept(
            page.withSiblings(replicas.siblingStores()).withMirrored(topology.isStoredUpstream()));
      }
      default -> {
        ReplicaState replica = replicas.noticed(from);
        catalogs.noticed(replica);
        holders.noticed(replica);
        reply.accept(new NoticeReceipt());
      }
    }
  }

  private void updateActive() {
    replicas.setActive(store.disk() != null || cursors.size() > 0 || needsReplicas);
  }

  /** A topic is purged. The background does not fetch it again, and read-ahead is dropped. */
  public void forget(String name) {
    copies.forget(name);
    store.logs(name).forEach(store::purge);
    cursors.purged(name);
  }

  /** The revoked messages of a topic or pattern; null while some may be about to become valid again. */
  public @Nullable List<LogRange> revoked(String selector) {
    return sweeper.isBehind() ? null : store.revocations().list(TopicSelector.of(selector));
  }
}
