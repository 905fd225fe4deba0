package io.fencewire.storage.replica;

import io.fencewire.bus.message.SyncMessage;
import io.fencewire.common.RangeSet;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.storage.journal.RetentionClass;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.LongStream;

/**
 * Decides what to pull from whom. Cursors come first. With a directory, all else above the floors
 * follows in the background. Each replica has one pull in flight, and each log one source.
 */
final class PullScheduler {
  private static final int WINDOW_MIN = 32 * 1024;
  private static final int BACKGROUND_RANGES_PER_LOG = 64;
  private static final long DEFER_MILLIS = 500;
  private static final long BACKOFF_MAX = 30_000;

  /** A log is left to gossip for no longer without progress. */
  private static final long GOSSIP_MILLIS = 120_000;

  private final TaskScheduler clock;
  private final LocalStore store;
  private final ReplicaSet replicas;
  private final GossipView gossip;
  private final ReplicationPort port;
  private final TaskScheduler.Task task;
  private final TaskScheduler.Task retry;
  private final Map<ReplicaState, SourceQueue> sources = new LinkedHashMap<>();
  private final Set<LogIndex> inFlight = new HashSet<>();

  // Logs with something to pull later: gossip is bringing it, or it can't be taken now.
  private final Map<LogIndex, Deferral> deferred = new LinkedHashMap<>();

  // Logs of which the background still lacks listed batches.
  private final Set<LogIndex> incomplete = new LinkedHashSet<>();

  /** The logs to pull from one replica. */
  private static final class SourceQueue {
    private final Set<LogIndex> demanded = new LinkedHashSet<>();
    private final Set<LogIndex> background = new LinkedHashSet<>();
    private int window = 2 * WINDOW_MIN;
    private int rangesMax = 64;
    private boolean isBusy;
    private List<LogIndex> reserved = List.of();
  }

  private static final class Deferral {
    private long since;
    private long demandAt;
    private long backgroundAt;
    private boolean isRenewed;
  }

  PullScheduler(
      TaskScheduler clock,
      LocalStore store,
      ReplicaSet replicas,
      GossipView gossip,
      ReplicationPort port) {
    this.clock = clock;
    this.store = store;
    this.replicas = replicas;
    this.gossip = gossip;
    this.port = port;
    this.task = replicas.onChange(this::run);
    this.retry = clock.task(this::retry);
  }

  /** A cursor waits for a batch of this log. */
  void demand(LogIndex log) {
    for (LogIndex.Listing listing : log.listings) {
      if (queue(listing).demanded.add(log)) {
        task.soon();
      }
    }
  }

  /** Queues a log for the background, if a replica lists something that the directory lacks. */
  void check(LogIndex log) {
    boolean lacks = false;
    for (LogIndex.Listing listing :
        store.disk() == null ? List.<LogIndex.Listing>of() : log.listings) {
      List<LogRange> first = lacking(log, listing, 1);
      if (!first.isEmpty()) {
        lacks |= !log.isInFlight(first.get(0).from(), clock.now());
        queue(listing).background.add(log);
        task.soon();
      }
    }
    if (lacks ? incomplete.add(log) : incomplete.remove(log)) {
      replicas.changed();
    }
  }

  /** Gossip may complete a log long before its turn. Each status update would visit it till then. */
  void gained(LogIndex log) {
    if (incomplete.contains(log)
        && log.listings.stream().allMatch(listing -> lacking(log, listing, 1).isEmpty())) {
      incomplete.remove(log);
      replicas.changed();
    }
  }

  void forget(LogIndex log) {
    incomplete.remove(log);
    deferred.remove(log);
  }

  /** For each log that the directory lacks something of, the number of listed batches. */
  LongStream missing() {
    return incomplete.stream().mapToLong(log -> log.missingFrom(store.floor(log) + 1));
  }

  /** The same for the logs of one topic. */
  LongStream missing(TopicIndex topic) {
    return topic.logs.values().stream()
        .filter(incomplete::contains)
        .mapToLong(log -> log.missingFrom(store.floor(log) + 1));
  }

  private SourceQueue queue(LogIndex.Listing listing) {
    return sources.computeIfAbsent(listing.replica(), none -> new SourceQueue());
  }

  private List<LogRange> lacking(LogIndex log, LogIndex.Listing listing, int max) {
    if (listing.table() != null
        || gossip.isMuted(log.id)
        || !(gossip.wants(log.topic.name) || store.isOwn(log))) {
      return List.of();
    }
    List<LogRange> ranges = new ArrayList<>(0);
    long from = listing.ranges().next(Math.max(store.floor(log), listing.tooOld()) + 1);
    while (from != RangeSet.NONE && ranges.size() < max) {
      long next = log.nextLacking(from);
      if (next == from) {
        next = Math.min(listing.ranges().nextAbsent(from), log.nextLocal(from));
        ranges.add(new LogRange(log.id, from, next - 1));
      }
      from = listing.ranges().next(next);
    }
    return ranges;
  }

  /** The best source chooses first: reachable, trusted, connected, fast. */
  private void run() {
    sources.keySet().removeIf(replica -> replica.isRemoved);
    sources.entrySet().stream()
        .filter(one -> one.getKey().isUnresponsive())
        .flatMap(one -> release(one.getValue()).stream())
        .toList()
        .forEach(this::requeue);
    List<Map.Entry<ReplicaState, SourceQueue>> idle = sources.entrySet().stream()
        .filter(one -> !one.getValue().isBusy && replicas.mayAsk(one.getKey()))
        .filter(one -> !one.getKey().isUnresponsive())
        .filter(one ->
            !one.getValue().demanded.isEmpty() || !one.getValue().background.isEmpty())
        .sorted(Comparator.comparing(
                (Map.Entry<ReplicaState, SourceQueue> one) -> !one.getKey().isTrusted())
            .thenComparing(one -> !one.getKey().isConnected())
            .thenComparingInt(one -> -one.getValue().window))
        .toList();
    for (Map.Entry<ReplicaState, SourceQueue> source : idle) {
      ReplicaState replica = source.getKey();
      if (replica.retryAt > clock.now()) {
        task.at(replica.retryAt);
      } else if (!replica.isDown() && !pull(replica, source.getValue(), true)) {
        pull(replica, source.getValue(), false);
      }
    }
  }

  /** Sends one pull for the first logs of a queue. Returns false if they need none. */
  private boolean pull(ReplicaState replica, SourceQueue source, boolean isDemand) {
    PullTransfer transfer = new PullTransfer(clock, store, gossip, port, replica);
    Iterator<LogIndex> queue = (isDemand ? source.demanded : source.background).iterator();
    // Logs that need another kind of request stay in the queue. The search for more is bounded.
    int skipped = 0;
    while (queue.hasNext() && transfer.size() < source.rangesMax && skipped < source.rangesMax) {
      LogIndex log = queue.next();
      boolean isDone = inFlight.contains(log)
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
    source.isBusy = true;
    source.reserved = transfer.logs();
    inFlight.addAll(source.reserved);
    transfer.send(source.window, () -> finished(source, transfer));
    return true;
  }

  /** Lets other sources pull the logs of this one's pull. Returns them. */
  private List<LogIndex> release(SourceQueue source) {
    List<LogIndex> logs = source.reserved;
    source.reserved = List.of();
    logs.forEach(inFlight::remove);
    return logs;
  }

  private boolean isBackingOff(LogIndex log, boolean isDemand) {
    Deferral known = deferred.get(log);
    return known != null && clock.now() < (isDemand ? known.demandAt : known.backgroundAt);
  }

  private boolean addDemand(LogIndex log, ReplicaState replica, PullTransfer transfer) {
    for (LogIndex.Listing listing : log.listings) {
      for (StoreCursor cursor :
          listing.replica() == replica ? log.topic.cursors : List.<StoreCursor>of()) {
        List<LogRange> ranges = cursor.wanted(log, listing);
        if (listing.table() == null) {
          ranges = beforeGossip(log, ranges);
        }
        if (!ranges.isEmpty()) {
          TableCursor table = listing.table() != null ? (TableCursor) cursor : null;
          return transfer.add(log, listing, ranges, null, table);
        }
      }
    }
    return true;
  }

  private boolean addBackground(LogIndex log, ReplicaState replica, PullTransfer transfer) {
    for (LogIndex.Listing listing : log.listings) {
      List<LogRange> ranges = listing.replica() != replica
          ? List.of()
          : beforeGossip(log, lacking(log, listing, BACKGROUND_RANGES_PER_LOG));
      if (!ranges.isEmpty()) {
        RetentionClass retentionClass = gossip.retentionClass(log.topic.name);
        long ageMax = Objects.requireNonNull(store.disk()).fetchAgeMax(retentionClass);
        if (ageMax >= 0) {
          transfer.acceptAge(retentionClass, ageMax);
          return transfer.add(log, listing, ranges, retentionClass, null);
        }
        defer(log);
      }
    }
    return true;
  }

  /** Leaves out what gossip is bringing, so that each batch crosses the link once. */
  private List<LogRange> beforeGossip(LogIndex log, List<LogRange> ranges) {
    if (ranges.isEmpty()) {
      return ranges;
    }
    long first = ranges.get(0).from();
    long end = log.isInFlight(first, clock.now()) ? first : gossip.fetchingFrom(log.id, first);
    if (end == first && clock.now() - Math.max(defer(log).since, log.liveAt) > GOSSIP_MILLIS) {
      return ranges;
    }
    return ranges.stream()
        .filter(range -> range.from() < end)
        .map(range -> new LogRange(log.id, range.from(), Math.min(range.to(), end - 1)))
        .toList();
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
        .removeIf(one -> !one.getValue().isRenewed && !inFlight.contains(one.getKey()));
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
    if (!log.topic.cursors.isEmpty()) {
      demand(log);
    }
  }

  private void finished(SourceQueue source, PullTransfer transfer) {
    source.isBusy = false;
    release(source);
    if (transfer.millis() > 8_000 || transfer.answers() == 0) {
      source.window = Math.max(WINDOW_MIN, source.window / 2);
    } else if (transfer.millis() < 4_000 && transfer.bytes() > source.window / 8) {
      int factor = transfer.millis() < 2_000 ? 4 : 2;
      source.window = Math.min(SyncMessage.PULL_BYTES, factor * source.window);
    }
    // Ranges that the reply has no space for only make the request longer.
    source.rangesMax = Math.max(16, Math.min(SyncMessage.RANGES_MAX, 2 * transfer.answers()));
    for (LogIndex log : transfer.logs()) {
      if (transfer.hasTimedOut(log) || transfer.lackedSpace(log)) {
        Deferral deferral = defer(log);
        deferral.backgroundAt =
            clock.now() + Math.min(BACKOFF_MAX, DEFER_MILLIS + (clock.now() - deferral.since) / 2);
        deferral.demandAt = transfer.hasTimedOut(log) ? deferral.backgroundAt : 0;
      }
      store.touch(log);
      requeue(log);
    }
    replicas.changed();
  }
}
