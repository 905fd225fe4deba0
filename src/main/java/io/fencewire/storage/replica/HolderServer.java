package io.fencewire.storage.replica;

import io.fencewire.bus.message.SyncMessage.CatalogSection;
import io.fencewire.bus.message.SyncMessage.HolderReply;
import io.fencewire.bus.message.SyncMessage.HolderRequest;
import io.fencewire.bus.message.SyncMessage.ReplicaAddress;
import io.fencewire.bus.message.SyncMessage.SectionDigest;
import io.fencewire.common.BoundedMap;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.ReadScope;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.LogRunNumber;
import io.fencewire.protocol.wire.TopicSelector;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Names the nodes that have what this store can't give. A hub has read their catalogs, so its edge
 * nodes need neither offer themselves nor search the network.
 */
public final class HolderServer {
  /** Spreads the runs of an author's logs, which are consecutive numbers. */
  private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

  /** Holders of one log, beside its author. Most have the same. */
  private static final int COPIES_MAX = 3;

  /** How long a device may take to be known at its next uplink. */
  private static final long MOVE_MILLIS = 5_000;

  private static final int NOTICED_LOGS_MAX = 4_096;

  private final ReplicaContext node;
  private final ReplicaTopology topology;
  private final Map<LogId, Long> noticed = new BoundedMap<>(NOTICED_LOGS_MAX);

  public HolderServer(ReplicaContext node) {
    this.node = node;
    this.topology = node.topology();
  }

  /** Whether a log has grown elsewhere, beyond what the catalog shows. True once for each end. */
  public boolean hasNews(LogIndex log) {
    long last = log.lastKnown();
    return last > log.stored().last()
        && log.listings().stream().anyMatch(one -> isUnshown(log, one, one.table()))
        && !Objects.equals(noticed.put(log.id(), last), last);
  }

  /**
   * Whether a listing reaches beyond what the catalog shows to a table of this name, or to a reader. A
   * kept end shows a hole, and the client asks for that if it needs it. Tables skip many ends.
   */
  private boolean isBeyondCatalog(LogIndex log, LogIndex.Listing listing, @Nullable String table) {
    long last = listing.ranges().last();
    if (last <= log.served(false).last()) {
      return false;
    }
    if (table == null) {
      return last
          > Math.max(
              log.keptEnd(),
              topology.answersFor(listing.replica()) ? node.store().floor(log) : 0);
    }
    TableCoverage own = servedTable(log.topic(), table);
    return (own == null || last > own.covered(log.id()).last())
        && (last > log.keptEnd() || log.topic().logs.size() >= SectionDigest.BUCKETS);
  }

  /** The same, unless gossip is about to bring those batches. */
  private boolean isUnshown(LogIndex log, LogIndex.Listing listing, @Nullable String table) {
    return !log.isInFlight(listing.ranges().last(), node.clock().now())
        && isBeyondCatalog(log, listing, table);
  }

  private static @Nullable TableCoverage servedTable(TopicIndex topic, String name) {
    return topic.listedTables().stream()
        .filter(one -> one.name().equals(name) && !one.isStale())
        .findFirst()
        .orElse(null);
  }

  public HolderReply serve(PeerId asker, ReadScope scope, HolderRequest request) {
    Predicate<LogIndex> isReadable = log -> scope.allows(log.id(), log.topic().name);
    Query query = new Query(asker, request);
    if (node.replicas().isActive()) {
      if (request.lacking().isEmpty()) {
        node.store().select(request.topic()).stream()
            .filter(isReadable)
            .forEach(query::findUnshown);
        query.findUnlisted();
        query.findSkipped();
      } else if (request.isForEarlierRuns()) {
        query.findEarlierRuns(isReadable);
      } else {
        Map<LogId, LogIndex> logs = logsOf(request.topic(), isReadable);
        request.lacking().forEach(range -> query.findRange(range, logs.get(range.log())));
      }
      query.findOtherHubs();
    }
    return new HolderReply(query.holders, query.isPending);
  }

  private Map<LogId, LogIndex> logsOf(String name, Predicate<LogIndex> isReadable) {
    if (TopicSelector.isPattern(name)) {
      return node.store().select(name).stream()
          .filter(isReadable)
          .collect(Collectors.toMap(
              log -> log.id(), log -> log, (one, other) -> other.highest() > 0 ? other : one));
    }
    TopicIndex topic = node.store().findTopic(name);
    return topic == null ? Map.of() : topic.logs;
  }

  private final class Query {
    private final PeerId asker;
    private final HolderRequest request;
    private final boolean findsHubs;
    private final Map<PeerId, Long> holders = new LinkedHashMap<>();
    private boolean isPending;
    private boolean hasUnknownHolders;

    private Query(PeerId asker, HolderRequest request) {
      this.asker = asker;
      this.request = request;
      this.findsHubs = topology.findsHubs(asker) && !request.isForEarlierRuns();
    }

    /** A node that carries all finds the other such nodes by itself. */
    private boolean mayName(ReplicaState replica) {
      return replica.isTrusted()
          && !replica.isDown()
          && !replica.isOwnJvm()
          && !replica.peer().equals(asker)
          && (!findsHubs || topology.answersFor(replica));
    }

    private boolean mayName(LogIndex.Listing listing) {
      return mayName(listing.replica())
          && (listing.table() == null
              ? !isInMemory(listing)
                  || (topology.isListedByGossip(listing.replica()) && lacksTable())
              : Objects.equals(listing.table(), request.table()));
    }

    /** It counts only as a hint: an edge link shows a table's new ranges minutes after the log's. */
    private static boolean isInMemory(LogIndex.Listing listing) {
      return listing.table() == null && listing.replica().isMemoryOnly();
    }

    private boolean lacksTable() {
      String table = request.table();
      TopicIndex topic = node.store().findTopic(request.topic());
      return table != null && (topic == null || servedTable(topic, table) == null);
    }

    private void findUnshown(LogIndex log) {

      List<LogIndex.Listing> found = new ArrayList<>(0);
      for (LogIndex.Listing listing : log.listings()) {
        if (isUnshown(log, listing, request.table())
            && (mayName(listing) || provesLoss(log, listing))) {
          String table = request.table();
          if (!node.pulls().isFetching(log)
              && (table == null || servedTable(log.topic(), table) == null)) {
            found.add(listing);
          } else if (!topology.answersFor(listing.replica())) {
            awaitOrName(listing.replica());
          }
        }
      }
      name(log, found);
    }

    /** A gateway or another hub has only the end of a log that this store lacks. A reader needs that for its gap. */
    private boolean provesLoss(LogIndex log, LogIndex.Listing listing) {
      return request.table() == null
          && LogEndFetcher.TABLE.equals(listing.table())
          && (topology.isOfFleet(listing.replica())
              || (log.highest() > 0 && !topology.answersFor(listing.replica())))
          && mayName(listing.replica())
          && !node.replicas().isConnected(new ReplicaAddress(log.id().author(), ""));
    }

    private void findUnlisted() {
      if (findsHubs) {
        return;
      }
      isPending |= node.rounds().lookup() == CompletenessPolicy.Lookup.PENDING;
      for (ReplicaState replica : node.replicas().beyondEdge()) {
        if (topology.isListedByGossip(replica)
            || topology.answersFor(replica)
            || !mayName(replica)) {
          continue;
        }
        if (replica.catalog().isTruncated()) {
          name(replica, 0); // this node does not know all that it has
        } else if (!replica.catalog().isListed()) {
          awaitOrName(replica);
        }
      }
    }

    /** This store does not read the entries of a large table that it lacks. */
    private void findSkipped() {
      String table = request.table();
      TopicIndex topic = node.store().findTopic(request.topic());
      if (lacksTable()) {
        CatalogSection section = new CatalogSection(request.topic(), table);
        List<ReplicaState> found = node.replicas().all().stream()
            .filter(one -> one.catalog().hasSkipped(section) && mayName(one))
            .sorted(Comparator.comparing(topology::answersFor))
            .limit(COPIES_MAX)
            .toList();
        found.forEach(one -> name(one, 0));
        // The client skips so many ends, and sees no holes.
        hasUnknownHolders |= found.isEmpty()
            && topic != null
            && topic.logs.size() >= SectionDigest.BUCKETS
            && topic.logs.values().stream()
                .anyMatch(log -> log.keptEnd() > log.stored().last());
      }
    }

    /** Only they know what their edge nodes have. A node that carries all finds them by itself. */
    private void findOtherHubs() {
      if (hasUnknownHolders && (request.table() == null || lacksTable())) {
        node.replicas().beyondEdge().stream()
            .filter(one -> !topology.answersFor(one) && one.isPersistent() && mayName(one))
            .limit(ReplicaSet.PARTNERS_MAX)
            .forEach(one -> name(one, 0));
      }
    }

    private void findRange(LogRange range, @Nullable LogIndex log) {
      PeerId author = range.log().author();
      if ((topology.isAskedDirectly(author) || (log != null && hasAuthorJustLeft(log, range)))
          && !author.equals(asker)
          && holders.size() < HolderReply.HOLDERS_MAX) {
        holders.putIfAbsent(author, 0L); // its gateway may have lost them
      }

      RangeSet rest = new RangeSet();
      rest.add(range.from(), range.to());
      if (log != null) {
        List<LogIndex.Listing> found = log.listings().stream()
            .filter(one -> one.ranges().next(range.from()) <= range.to() && mayName(one))
            .toList();
        name(log, found);
        found.stream().filter(one -> !isInMemory(one)).forEach(one -> rest.removeAll(one.ranges()));
        findUnconfirmed(log, rest);
      }
      hasUnknownHolders |= !rest.isEmpty();
    }

    /** An author that moves to its gateway is neither a peer nor known as a site's device for a moment. */
    private static boolean hasAuthorJustLeft(LogIndex log, LogRange range) {
      return log.listings().stream()
          .anyMatch(one -> one.table() == null
              && one.ranges().next(range.from()) <= range.to()
              && one.replica().peer().equals(log.id().author())
              && one.replica().isTrusted()
              && one.replica().isDown()
              && one.replica().wasUpWithin(MOVE_MILLIS));
    }

    /** An edge peer does not announce the batches that it has from this node, and its notice of them takes minutes. */
    private void findUnconfirmed(LogIndex log, RangeSet unlisted) {
      if (unlisted.isEmpty()) {
        return;
      }
      node.replicas().all().stream()
          .filter(one -> topology.isListedByGossip(one)
              && one.isPersistent()
              && one.catalog().readSince() <= log.liveAt()
              && mayName(one)
              && unlisted.next(lastListed(log, one) + 1)
                  <= node.gossip().lastTold(one.peer(), log.id()))
          .limit(COPIES_MAX)
          .forEach(one -> name(one, 0));
    }

    private static long lastListed(LogIndex log, ReplicaState replica) {
      return log.listings().stream()
          .filter(one -> one.replica() == replica)
          .mapToLong(one -> one.ranges().last())
          .max()
          .orElse(0);
    }

    /** Pending until this node knows the authors' earlier runs, and has fetched what it can of them. */
    private void findEarlierRuns(Predicate<LogIndex> isReadable) {
      Map<TopicIndex, Map<PeerId, LogId>> runs = new LinkedHashMap<>();
      boolean isUnsure = false;
      for (LogRange range : request.lacking()) {
        LogIndex log = node.store().signedLog(range.log());
        if (log != null && isReadable.test(log)) {
          PeerId author = log.id().author();
          runs.computeIfAbsent(log.topic(), none -> new LinkedHashMap<>()).put(author, log.id());
          ReplicaState source = node.holders().awaitedSource(log);
          if (source != null && mayName(source)) {
            awaitOrName(source);
          }
          isUnsure |= !log.isOrderKnown();
        }
      }
      // Without a source, any new peer may have them. None is named: an overloaded hub must not
      // send its readers to every new peer.
      isPending |= isUnsure
          && request.mayWait()
          && node.replicas().all().stream()
              .anyMatch(one -> one.isConnected()
                  && one.isAvailable()
                  && !one.catalog().isListed()
                  && mayName(one)
                  && topology.mayForward(one));
      runs.forEach((topic, later) -> later.forEach((author, run) -> topic.logsOf(author).stream()
          .filter(log -> LogRunNumber.isEarlier(log.id(), run))
          .forEach(this::findUnfetched)));
    }

    private void findUnfetched(LogIndex log) {
      List<LogIndex.Listing> found = log.listings().stream()
          .filter(one ->
              one.table() == null && isBeyondCatalog(log, one, null) && mayName(one.replica()))
          .toList();
      boolean isArriving = log.isInFlight(log.lastKnown(), node.clock().now());
      if (request.mayWait() && (isArriving || node.pulls().willFetch(log))) {
        isPending |= !found.isEmpty();
      } else {
        name(log, found);
      }
    }

    /** What this store is about to get is worth no connection, unless that takes too long. */
    private void awaitOrName(ReplicaState replica) {
      isPending |= request.mayWait();
      if (!request.mayWait()) {
        name(replica, 0);
      }
    }

    /** The author, and a few that add something. Nodes that carry all come first, then tables. */
    private void name(LogIndex log, List<LogIndex.Listing> listings) {
      RangeSet known = new RangeSet();
      Set<ReplicaState> copies = new HashSet<>();
      for (LogIndex.Listing one : listings.stream()
          .sorted(Comparator.comparing((LogIndex.Listing one) -> topology.answersFor(one.replica()))
              .thenComparing(one -> one.table() == null)
              .thenComparing(Query::isInMemory))
          .toList()) {
        if (one.replica().peer().equals(log.id().author())
            || copies.size() < COPIES_MAX
            || !one.ranges().minus(known).isEmpty()) {
          copies.add(one.replica());
          known.addAll(one.ranges());
          name(one.replica(), revision(log.id(), one.ranges().last()));
        }
      }
    }

    /** A holder's revision is the sum of these. Each log has a weight, so that other logs' ends give another sum. */
    private static long revision(LogId log, long last) {
      return last * Integer.toUnsignedLong(Long.hashCode(log.run() * GOLDEN_RATIO) | 1);
    }

    private void name(ReplicaState replica, long revision) {
      if (holders.size() < HolderReply.HOLDERS_MAX || holders.containsKey(replica.peer())) {
        holders.merge(replica.peer(), revision, Long::sum);
      }
    }
  }
}
