package io.fencewire.storage.replica;

import io.fencewire.bus.message.SyncMessage;
import io.fencewire.common.BoundedMap;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.storage.journal.RetentionClass;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * Decides what to pull from whom. What an author waits for comes first, and then what a cursor needs. With a directory, all else above the floors
 * follows in the background. Logs that lack only a few batches get every other pull, so they pass a backlog.
 * Each log has one source at a time.
 */
public final class PullScheduler {
  /** Beyond these bytes in flight from all replicas, each gets one pull at a time. */
  private static final int PIPELINED_BYTES = 4 * SyncMessage.PULL_BYTES;

  private static final int BACKGROUND_RANGES_PER_LOG = 64;
  /** A log that lacks no more than so many batches passes longer ones. */
  private static final int SHORT_BATCHES = 4;

  private static final long DEFER_MILLIS = 500;
  private static final long BACKOFF_MAX = 30_000;

  /** A log is fetched first for so long after its author has asked for it. */
  private static final long PREFERRED_MILLIS = 20_000;

  private static final int PREFERRED_MAX = 16_384;

  /** A log is left to gossip for no longer without progress. */
  private static final long GOSSIP_MILLIS = 120_000;

  /** A peer in reserve is pulled from only after this time, so that a batch crosses the uplink once. */
  private static final long RESERVE_MILLIS = 8_000;

  private static final Comparator<SourceQueue> BEST_FIRST = Comparator.comparing(
          (SourceQueue one) -> !one.replica.isTrusted())
      .thenComparing(one -> !one.replica.isConnected())
      .thenComparingInt(one -> -one.pipeline.window());

  private final TaskScheduler clock;
  private final LocalStore store;
  private final ReplicaSet replicas;
  private final GossipView gossip;
  private final ReplicationPort port;
  private final long cacheBytes;

  /** Gets a log of which the background fetches no more. */
  private final Consumer<LogIndex> onComplete;

  private final TaskScheduler.Task task;
  private final TaskScheduler.Task retry;
  private final GatewayStallDetector gateway;
  private final Map<Lane, SourceQueue> sources = new HashMap<>();
  // The sources that may have queued logs or pulls, the oldest first. Most of a fleet has neither.
  private final Set<SourceQueue> active =
      new TreeSet<>(Comparator.comparingLong(one -> one.createdTick));

  // The logs that are being pulled, and their sources.
  private final Map<LogIndex, SourceQueue> inFlight = new HashMap<>();

  // Logs whose pulls are not continued: a better source is free, or a cursor needs other batches.
  private final Set<LogIndex> contended = new HashSet<>();

  // Logs with something to pull later: gossip is bringing it, or it can't be taken now.
  private final Map<LogIndex, Deferral> deferred = new LinkedHashMap<>();

  // Logs of which the background still lacks listed batches.
  private final Set<LogIndex> incomplete = new LinkedHashSet<>();
  // The logs whose authors wait for a copy, and when they last asked.
  private final Map<LogId, Long> preferred = new BoundedMap<>(PREFERRED_MAX, true);

  /** Replies are validated in order. So topics with a slow validator have pulls of their own, one at a time. */
  private record Lane(ReplicaState replica, boolean isSlow) {}

  /** The logs to pull in one lane of a replica. */
  private static final class SourceQueue {
    private final Set<LogIndex> awaited = new LinkedHashSet<>();
    private final Set<LogIndex> demanded = new LinkedHashSet<>();
    private final Set<LogIndex> background = new LinkedHashSet<>();
    // Those of the awaited and background logs that lack only a few batches, by that number.
    private final TreeMap<Long, Set<LogIndex>> shortLogs = new TreeMap<>();
    private final ReplicaState replica;
    private final PullPipeline pipeline;
    private final boolean isSlow;
    private final long createdTick;
    private boolean isShortTurn = true;

    private SourceQueue(Lane lane, long cacheBytes, long createdTick) {
      this.createdTick = createdTick;
      replica = lane.replica;
      isSlow = lane.isSlow;
      pipeline =
          new PullPipeline(isSlow ? Math.min(cacheBytes, SyncMessage.PULL_BYTES / 2) : cacheBytes);
    }

    private boolean hasQueuedLogs() {
      return !awaited.isEmpty()
          || !demanded.isEmpty()
          || !background.isEmpty()
          || !shortLogs.isEmpty();
    }
  }

  private static final class Deferral {
    private long since;
    private long demandAt;
    private long backgroundAt;
    private long leftToGateway;
    private boolean isRenewed;
  }

  public PullScheduler(
      TaskScheduler clock,
      LocalStore store,
      ReplicaSet replicas,
      GossipView gossip,
      ReplicationPort port,
      long cacheBytes,
      Consumer<LogIndex> onComplete) {
    this.onComplete = onComplete;
    this.clock = clock;
    this.store = store;
    this.replicas = replicas;
    this.gossip = gossip;
    this.port = port;
    this.cacheBytes = cacheBytes;
    replicas.onChange(() -> sources.keySet().removeIf(lane -> lane.replica.isRemoved()));
    this.task = replicas.onChange(this::run);
    this.retry = clock.task(this::retry);
    this.gateway = new GatewayStallDetector(clock);
  }

  /** This node has other gateways or more topics. The gateways get time to fetch what their hubs list. */
  public void restartGatewayWait() {
    gateway.restart();
  }

  /** A cursor waits for a batch of this log. */
  public void demand(LogIndex log) {
    for (LogIndex.Listing listing : log.listings()) {
      if (queue(log, listing.replica()).demanded.add(log)) {
        task.soon();
      }
    }
  }

  /** The author of a log waits for this store's copy. */
  public void prefer(LogIndex log) {
    preferred.put(log.id(), clock.now());
    if (incomplete.contains(log)) {
      check(log);
    }
  }

  /** Queues a log for the background, if a replica lists something that the directory lacks. */
  public void check(LogIndex log) {
    boolean lacks = false;
    for (LogIndex.Listing listing :
        store.disk() == null ? List.<LogIndex.Listing>of() : log.listings()) {
      List<LogRange> first = lacking(log, listing, 2);
      if (!first.isEmpty()) {
        lacks |= !log.isInFlight(first.get(0).from(), clock.now());
        SourceQueue source = queue(log, listing.replica());
        boolean isAwaited =
            clock.now() - preferred.getOrDefault(log.id(), TaskScheduler.NEVER) < PREFERRED_MILLIS;
        (isAwaited ? source.awaited : source.background).add(log);
        long count = first.get(0).to() - first.get(0).from() + 1;
        if (first.size() == 1 && count <= SHORT_BATCHES) {
          source.shortLogs.computeIfAbsent(count, none -> new LinkedHashSet<>()).add(log);
        }
        task.soon();
      }
    }
    if (lacks ? incomplete.add(log) : incomplete.remove(log)) {
      replicas.changed();
    }
    if (!lacks) {
      onComplete.accept(log);
    }
  }

  /** Whether a pass of {@link LogIndex#fetchLate} still lacks batches that this node lists. */
  public boolean isFetchingLate(LogIndex log, PeerId source) {
    return log.late() != null
        && log.listings().stream()
            .anyMatch(one ->
                one.replica().peer().equals(source) && !lacking(log, one, 1).isEmpty());
  }

  /** Whether the background still lacks listed batches of a log. */
  boolean isFetching(LogIndex log) {
    return incomplete.contains(log);
  }

  /** Whether the directory lacks listed batches of a log. Unlike {@link #isFetching}, this counts those that are left to gossip for now. */
  boolean willFetch(LogIndex log) {
    return store.disk() != null
        && log.listings().stream().anyMatch(listing -> !lacking(log, listing, 1).isEmpty());
  }

  /** Gossip may complete a log long before its turn. Each status update would visit it till then. */
  public void gained(LogIndex log, long number) {
    SourceQueue source = inFlight.get(log);
    if ((source == null || !isFar(source.replica))
        && !replicas.topology().storesBehindCaches().isEmpty()
        && log.listings().stream()
            .anyMatch(one -> isFar(one.replica()) && one.ranges().has(number))) {
      gateway.progressed();
    }
    if (incomplete.contains(log)
        && log.listings().stream().allMatch(listing -> lacking(log, listing, 1).isEmpty())) {
      incomplete.remove(log);
      replicas.changed();
    }
  }

  private boolean isFar(ReplicaState replica) {
    return !replica.isConnected() || replicas.topology().isFetchedByGateway(replica);
  }

  /** There is space for a log again, so its backoff ends. */
  public void resume(LogIndex log) {
    deferred.computeIfPresent(log, (same, known) -> {
      known.backgroundAt = known.demandAt;
      return known;
    });
    check(log);
  }

  public void forget(LogIndex log) {
    incomplete.remove(log);
    deferred.remove(log);
  }

  /** For each log that the directory lacks something of, the number of listed batches. */
  public LongStream missing() {
    return incomplete.stream().mapToLong(log -> log.missingFrom(store.floor(log) + 1));
  }

  /** The same for the logs of one topic. */
  public LongStream missing(TopicIndex topic) {
    return incomplete.stream()
        .filter(log -> log.topic().equals(topic))
        .mapToLong(log -> log.missingFrom(store.floor(log) + 1));
  }

  private SourceQueue queue(LogIndex log, ReplicaState replica) {
    SourceQueue source = sources.computeIfAbsent(
        new Lane(replica, gossip.hasSlowValidator(log.topic().name)),
        lane -> new SourceQueue(lane, cacheBytes, clock.tick()));
    active.add(source);
    return source;
  }

  private List<LogRange> lacking(LogIndex log, LogIndex.Listing listing, int max) {
    if (listing.table() != null
        || !(gossip.wants(log.topic().name) || store.isOwn(log))
        || replicas.topology().usesOtherGateway(listing.replica())) {
      return List.of();
    }
    List<LogRange> ranges = new ArrayList<>(0);
    long floor = Math.max(store.writer().fetchFloor(log), listing.tooOld());
    RangeSet needed = store.writer().toRestore(log);
    if (!needed.isEmpty()) {
      needed.intersect(listing.ranges()).minus(log.stored()).all().entrySet().stream()
          .filter(range -> range.getKey() <= floor)
          .limit(max)
          .forEach(range -> ranges.add(
              new LogRange(log.id(), range.getKey(), Math.min(floor, range.getValue()))));
    }
    long from = listing.ranges().next(floor + 1);
    while (from != RangeSet.NONE && ranges.size() < max) {
      long next = log.nextAwaited(from);
      if (next == from) {
        next = Math.min(listing.ranges().nextAbsent(from), log.nextLocal(from));
        ranges.add(new LogRange(log.id(), from, next - 1));
      }
      from = listing.ranges().next(next);
    }
    return Collections.unmodifiableList(ranges);
  }

  /** The best source chooses first: reachable, trusted, connected, fast. */
  private void run() {
    active.removeIf(
        one -> one.replica.isRemoved() || (!one.hasQueuedLogs() && one.pipeline.isEmpty()));
    active.stream()
        .filter(this::isStalled)
        .flatMap(one -> release(one).stream())
        .toList()
        .forEach(this::requeue);
    List<SourceQueue> idle = active.stream()
        .filter(SourceQueue::hasQueuedLogs)
        .filter(one -> replicas.mayAsk(one.replica) && !isStalled(one))
        .sorted(BEST_FIRST)
        .toList();
    for (SourceQueue source : idle) {
      ReplicaState replica = source.replica;
      if (replica.retryAt() > clock.now()) {
        task.at(replica.retryAt());
      } else if (!replica.isDown() && hasRoom(source)) {
        pullNext(source);
      }
    }
    active.stream()
        .filter(one -> !isStalled(one))
        .forEach(one -> task.at(one.pipeline.overdueAt()));
  }

  private void pullNext(SourceQueue source) {
    if (source.isShortTurn && pullShort(source)) {
      source.isShortTurn = false;
      return;
    }
    source.isShortTurn = true;
    if (!pull(source, source.awaited, false)
        && !pull(source, source.demanded, true)
        && !pull(source, source.background, false)) {
      source.shortLogs.clear(); // each of them was in one of those queues
    }
  }

  /** Sends one pull for the logs that lack the fewest batches. Returns false if they need none. */
  private boolean pullShort(SourceQueue source) {
    boolean isSent = source.shortLogs.values().stream().anyMatch(logs -> pull(source, logs, false));
    source.shortLogs.values().removeIf(Set::isEmpty);
    return isSent;
  }

  /** Its pulls stay in flight, but keep no log from other sources. */
  private boolean isStalled(SourceQueue source) {
    return source.replica.isUnresponsive() || clock.now() >= source.pipeline.overdueAt();
  }

  private boolean hasRoom(SourceQueue source) {
    return source.pipeline.isEmpty()
        || (!source.isSlow && source.pipeline.hasRoom() && bytesInFlight() < PIPELINED_BYTES);
  }

  private long bytesInFlight() {
    return active.stream()
        .filter(one -> !isStalled(one))
        .mapToLong(one -> one.pipeline.bytesInFlight())
        .sum();
  }

  /** Lets other sources pull the logs of this one's pulls. Returns them. */
  private List<LogIndex> release(SourceQueue source) {
    return source.pipeline.logs().filter(log -> inFlight.remove(log, source)).toList();
  }

  /** Sends one pull for the first logs of a queue. Returns false if they need none. */
  private boolean pull(SourceQueue source, Set<LogIndex> logs, boolean isDemand) {
    ReplicaState replica = source.replica;
    PullTransfer transfer = new PullTransfer(
        clock,
        store,
        replicas.topology(),
        gossip,
        port,
        replica,
        log -> !source.isSlow && gossip.hasSlowValidator(log.topic().name));
    Iterator<LogIndex> queue = logs.iterator();
    // Logs that need another kind of request stay in the queue. The search for more is bounded.
    int skipped = 0;
    while (queue.hasNext()
        && Math.max(transfer.size(), skipped) < source.pipeline.rangesMax(transfer)) {
      LogIndex log = queue.next();
      boolean isDone = changesLane(log, source, isDemand)
          || isLeftToAnother(log, source)
          || isBackingOff(log, isDemand)
          || (isDemand ? addDemand(log, replica, transfer) : addBackground(log, replica, transfer));
      if (isDone) {
        queue.remove();
      } else {
        skipped++;
      }
    }
    if (transfer.size() == 0) {
      return false;
    }
    transfer.logs().forEach(log -> inFlight.put(log, source));
    source.pipeline.send(transfer, () -> finished(source, transfer));
    if (hasRoom(source)) {
      logs.addAll(transfer.logs());
      task.soon();
    }
    return true;
  }

  /** Queues a log in the other lane, if its validator has become slow or has recovered. */
  private boolean changesLane(LogIndex log, SourceQueue source, boolean isDemand) {
    if (gossip.hasSlowValidator(log.topic().name) == source.isSlow) {
      return false;
    }
    SourceQueue other = queue(log, source.replica);
    (isDemand ? other.demanded : other.background).add(log);
    task.soon();
    return true;
  }

  private boolean isLeftToAnother(LogIndex log, SourceQueue source) {
    SourceQueue current = inFlight.getOrDefault(log, source);
    return current != source && BEST_FIRST.compare(current, source) <= 0;
  }

  private boolean isBackingOff(LogIndex log, boolean isDemand) {
    Deferral known = deferred.get(log);
    return known != null && clock.now() < (isDemand ? known.demandAt : known.backgroundAt);
  }

  private boolean addDemand(LogIndex log, ReplicaState replica, PullTransfer transfer) {
    for (LogIndex.Listing listing : log.listings()) {
      for (TopicCursor cursor :
          listing.replica() == replica ? log.topic().cursors : List.<TopicCursor>of()) {
        List<LogRange> ranges = cursor.wanted(log, listing);
        if (listing.table() == null) {
          ranges = beforeGossip(log, ranges);
        }
        if (!ranges.isEmpty()) {
          TableCoverage table = listing.table() != null ? (TableCoverage) cursor : null;
          ranges = afterPulls(log, listing, ranges, true);
          return ranges.isEmpty() || transfer.add(log, listing, ranges, null, table);
        }
      }
    }
    return true;
  }

  private boolean addBackground(LogIndex log, ReplicaState replica, PullTransfer transfer) {
    for (LogIndex.Listing listing : log.listings()) {
      List<LogRange> ranges = listing.replica() != replica
          ? List.of()
          : afterPulls(
              log,
              listing,
              beforeGossip(log, lacking(log, listing, BACKGROUND_RANGES_PER_LOG)),
              false);
      if (!ranges.isEmpty()) {
        RetentionClass retentionClass = store.writer().retentionClass(log);
        long ageMax = store.writer().fetchAgeMax(log, replicas.topology().answersFor(replica));
        if (ageMax >= 0 && store.backlogs().mayFetch(log, ranges.get(0).from())) {
          transfer.acceptAge(retentionClass, ageMax);
          return transfer.add(log, listing, ranges, retentionClass, null);
        }
        defer(log);
      }
    }
    return true;
  }

  /** Leaves out what the pulls in flight are bringing, or a gateway. */
  private List<LogRange> afterPulls(
      LogIndex log, LogIndex.Listing listing, List<LogRange> ranges, boolean isDemand) {
    if (!ranges.isEmpty() && isLeftToGateway(log, listing, ranges.get(0).from())) {
      return List.of();
    }
    if (!ranges.isEmpty() && isLeftToUsedHub(log, listing.replica())) {
      return List.of();
    }
    if (!ranges.isEmpty()
        && isLeftToUplink(log, listing.replica(), ranges.get(0).from())) {
      return List.of();
    }
    if (!ranges.isEmpty() && awaitsAnnouncement(log, listing)) {
      return List.of();
    }
    SourceQueue source = queue(log, listing.replica());
    if (!ranges.isEmpty() && inFlight.getOrDefault(log, source) != source) {
      contended.add(log);
      return List.of();
    }
    if (ranges.isEmpty() || !source.pipeline.has(log)) {
      return ranges;
    }
    LogRange first = ranges.get(0);
    long from =
        listing.table() == null ? source.pipeline.continuation(log, first.from()) : RangeSet.NONE;
    if (from == RangeSet.NONE && isDemand) {
      contended.add(log);
    }
    return from > first.to() || contended.contains(log)
        ? List.of()
        : List.of(new LogRange(log.id(), from, first.to()));
  }

  /** Leaves out what gossip is bringing, so that each batch crosses the link once. */
  private List<LogRange> beforeGossip(LogIndex log, List<LogRange> ranges) {
    if (ranges.isEmpty()) {
      return ranges;
    }
    long first = ranges.get(0).from();
    long end = log.isInFlight(first, clock.now()) ? first : gossip.fetchingFrom(log.id(), first);
    if (end == first && clock.now() - Math.max(defer(log).since, log.liveAt()) > GOSSIP_MILLIS) {
      return ranges;
    }
    return ranges.stream()
        .filter(range -> range.from() < end)
        .map(range -> new LogRange(log.id(), range.from(), Math.min(range.to(), end - 1)))
        .toList();
  }

  private boolean isLeftToGateway(LogIndex log, LogIndex.Listing listing, long first) {
    ReplicaTopology topology = replicas.topology();
    boolean isFetched = topology.isFetchedByGateway(listing.replica())
        || (topology.isBeyondGateway(listing.replica())
            && log.listings().stream()
                .anyMatch(one ->
                    topology.isFetchedByGateway(one.replica()) && one.ranges().has(first)));
    if (listing.table() != null || !isFetched) {
      return false;
    }
    Deferral deferral = defer(log);
    long before = deferral.leftToGateway;
    deferral.leftToGateway = Math.max(before, first);
    // What the hub has evicted meanwhile is no progress of the gateway.
    return gateway.defersPull(first > before && listing.ranges().has(before));
  }

  /** The hub in use may be dead. A request shows that in time, and gossip then moves to the reserve. */
  private boolean isLeftToUsedHub(LogIndex log, ReplicaState source) {
    ReplicaTopology topology = replicas.topology();
    if (!topology.isInReserve(source.peer())) {
      return false;
    }
    long since = defer(log).since;
    for (ReplicaState hub : topology.copyHubs()) {
      if (!topology.isInReserve(hub.peer())
          && hub.catalog().readSince() < since
          && !hub.catalog().isRequested()) {
        hub.catalog().requested();
        replicas.changed();
      }
    }
    return clock.now() - since < RESERVE_MILLIS;
  }

  /** What is queued for a slow uplink is announced late or never. Only the arrivals show that it is on its way. */
  private boolean isLeftToUplink(LogIndex log, ReplicaState source, long first) {
    boolean isLeft = log.followsLive(first, clock.now() - RESERVE_MILLIS)
        && replicas.topology().mayQueueForUplink(source);
    if (isLeft) {
      defer(log);
    }
    return isLeft;
  }

  /** A hub announces the recent batches of a gateway's new topic, but its catalog may arrive first. A pull would then repeat them. */
  private boolean awaitsAnnouncement(LogIndex log, LogIndex.Listing listing) {
    boolean awaits = log.createdAt() > clock.now() - DEFER_MILLIS
        && log.highest() == 0
        && listing.table() == null
        && replicas.topology().isHubOfThisGateway(listing.replica());
    if (awaits) {
      defer(log);
    }
    return awaits;
  }

  private Deferral defer(LogIndex log) {
    Deferral deferral = deferred.get(log);
    if (deferral == null) {
      deferral = new Deferral();
      deferral.since = clock.now();
      deferred.put(log, deferral);
    }
    deferral.isRenewed = true;
    retry.after(DEFER_MILLIS + deferred.size() / 10);
    return deferral;
  }

  private void retry() {
    deferred
        .entrySet()
        .removeIf(one -> !one.getValue().isRenewed && !inFlight.containsKey(one.getKey()));
    deferred.forEach((log, deferral) -> {
      deferral.isRenewed = clock.now() < deferral.backgroundAt;
      requeue(log);
    });
    if (!deferred.isEmpty()) {
      retry.after(DEFER_MILLIS + deferred.size() / 10);
    }
  }

  private void requeue(LogIndex log) {
    check(log);
    if (!log.topic().cursors.isEmpty()) {
      demand(log);
    }
  }

  private void finished(SourceQueue source, PullTransfer transfer) {
    for (LogIndex log : transfer.logs()) {
      if (!source.pipeline.has(log)) {
        inFlight.remove(log, source);
        contended.remove(log);
      }
      if (transfer.hasTimedOut(log) || transfer.lackedSpace(log)) {
        Deferral deferral = defer(log);
        deferral.backgroundAt =
            clock.now() + Math.min(BACKOFF_MAX, DEFER_MILLIS + (clock.now() - deferral.since) / 2);
        deferral.demandAt = transfer.hasTimedOut(log) ? deferral.backgroundAt : 0;
      }
      store.touch(log);
      requeue(log);
    }
    task.soon();
    replicas.changed();
  }
}
