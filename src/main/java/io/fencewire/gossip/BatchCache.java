package io.fencewire.gossip;

import io.fencewire.common.RangeSet;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.storage.journal.JournalOptions;
import io.fencewire.storage.journal.JournalRecord;
import io.fencewire.storage.journal.RetentionClass;
import io.fencewire.storage.replica.LocalStore;
import io.fencewire.storage.replica.SleepLedger;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory cache of accepted batches of all logs, in arrival order. The oldest are evicted
 * first, and topics in use get the larger quota. Topics with retention rules count as in use. Each
 * link and each subscriber has its own read position.
 */
final class BatchCache {
  private static final int PINNED_MAX = 256;

  private final long bytesMax;
  private final ItemFormat format;
  private final LogRegistry logs;
  private final JoinBacklogDetector joinTracker;
  private final TopicUsageTracker usage;
  private final GossipPort port;
  private final LocalStore store;
  private final Predicate<String> isSubscribed;
  private final Consumer<CachedBatch> onAccept;
  private final GossipCounters counters;
  private final Set<LogState> advanced = new LinkedHashSet<>();

  // The ring holds the newest batches without holes. Older ones that eviction has spared are kept
  // beside it, by retention class and position.
  private @Nullable CachedBatch[] ring = new CachedBatch[1_024];
  private long begin;
  private long end;
  private final Map<RetentionClass, TreeMap<Long, CachedBatch>> spared = new LinkedHashMap<>();
  private final long[] bytes = new long[2];
  private final Set<CachedBatch> pinned = new LinkedHashSet<>();
  private int size;

  // Where the ring's newest batches begin that fill half of the cache at most, and their bytes.
  private long half;
  private long newerBytes;

  // For each age limit in milliseconds, the position before which all is older.
  private final Map<Long, Long> expiredUpTo = new HashMap<>();

  /** Creates an empty cache. */
  BatchCache(
      long bytesMax,
      ItemFormat format,
      LogRegistry logs,
      JoinBacklogDetector joinTracker,
      TopicUsageTracker usage,
      GossipPort port,
      LocalStore store,
      Predicate<String> isSubscribed,
      Consumer<CachedBatch> onAccept,
      GossipCounters counters) {
    this.onAccept = onAccept;
    this.store = store;
    this.isSubscribed = isSubscribed;
    this.bytesMax = bytesMax;
    this.format = format;
    this.logs = logs;
    this.joinTracker = joinTracker;
    this.usage = usage;
    this.port = port;
    this.counters = counters;
    for (RetentionClass retention : List.of(RetentionClass.WANTED, RetentionClass.OTHERS)) {
      spared.put(retention, new TreeMap<>());
    }
  }

  /**
   * Accepts a batch: from now on links and subscribers find it here.
   *
   * @param holders the links that have sent it
   */
  CachedBatch accept(
      LogState log, Batch batch, List<GossipLink> holders, CachedBatch.Use use, long now) {
    CachedBatch entry = hold(log, batch, holders, use, now, now);
    onAccept.accept(entry);
    joinTracker.accepted(entry);
    advanced(log);
    counters.accepted(batch, use);
    port.accepted(batch);
    entry.setOrder(store
        .writer()
        .addLive(
            batch,
            usage.retention(log.topic(), now),
            log.introducer() == null || isSubscribed.test(log.topic())));
    return entry;
  }

  /** The same for a batch that the store has already, under this order key. The holders are not sent it. */
  void acceptStored(
      LogState log,
      Batch batch,
      List<GossipLink> holders,
      CachedBatch.Use use,
      long order,
      long now) {
    CachedBatch entry = hold(log, batch, holders, use, now, now);
    entry.handOver();
    entry.setOrder(order);
    onAccept.accept(entry);
    joinTracker.accepted(entry);
    advanced(log);
  }

  /** The validator has refused a correctly signed batch. */
  void refuse(LogState log, Batch batch) {
    log.refuse(batch);
    store.refuse(batch);
  }

  /** A message of this batch has no verdict. Unless that is final, cursors wait for a retry. */
  void unjudged(Batch batch, boolean isFinal) {
    store.writer().addUnjudged(batch, batch.age(), isFinal);
  }

  /** Restores a batch that this node stored before it started. */
  void restore(LogState log, JournalRecord stored, CachedBatch.Use use, long acceptedAt, long now) {
    CachedBatch entry = hold(log, stored.batch(), List.of(), use, acceptedAt, now);
    entry.handOver();
    entry.setOrder(stored.order());
  }

  private CachedBatch hold(
      LogState log,
      Batch batch,
      List<GossipLink> holders,
      CachedBatch.Use use,
      long acceptedAt,
      long now) {
    RetentionClass retention = usage.retention(log.topic(), now) == RetentionClass.OTHERS
        ? RetentionClass.OTHERS
        : RetentionClass.WANTED;
    CachedBatch entry =
        new CachedBatch(log, batch, end, acceptedAt, holders, use, format.items(batch), retention);
    add(entry);
    log.accept(entry, acceptedAt);
    logs.accepted(log, isSubscribed);
    return entry;
  }

  private void add(CachedBatch entry) {
    if (end - begin == ring.length) {
      grow();
    }
    ring[index(end++)] = entry;
    newerBytes += entry.cost();
    while (newerBytes > bytesMax / 2) {
      advanceHalf();
    }
    size++;
    bytes[slot(entry.retention())] += entry.cost();
    if (!pinned.isEmpty()) {
      pinned.removeIf(one -> !one.isUnsentEnd() || entry.cost() > bytesMax / 2);
    }
    while (bytes() > bytesMax && size > 1) {
      RetentionClass retention =
          RetentionClass.tooLarge(bytes[slot(RetentionClass.OTHERS)], bytesMax);
      if (retention == entry.retention() && bytes[slot(retention)] == entry.cost()) {
        break; // its log does not know it yet, so it can't be evicted
      }
      drop(oldest(retention));
      counters.add(GossipCounter.EXPIRED);
    }
  }

  /** How many bytes of topics in use are evicted at most, if so many are added to them. */
  long wantedExcess(long added) {
    long others = Math.min(bytes[slot(RetentionClass.OTHERS)], bytesMax / 4);
    return wantedBytes() + added + others - bytesMax;
  }

  /**
   * Keeps the first or last batch of a log until it is sent. From these two, a slow peer's
   * subscribers learn of the gap between them. Returns false for any other batch, and at the limit.
   */
  boolean pin(CachedBatch entry) {
    if (!entry.isUnsentEnd()) {
      return false;
    }
    if (pinned.size() < PINNED_MAX
        && !pinned.contains(entry)
        && pinned.stream().mapToLong(CachedBatch::cost).sum() + entry.cost() <= bytesMax / 4) {
      pinned.add(entry);
    }
    return pinned.contains(entry);
  }

  private static int slot(RetentionClass retention) {
    return retention == RetentionClass.WANTED ? 0 : 1;
  }

  /** Drops the batches that are too old for their retention class. */
  void expire(JournalOptions options, long now) {
    for (long keepMillis : options.retentionClasses().stream()
        .mapToLong(options::keepMillis)
        .distinct()
        .toArray()) {
      long keepNanos = TimeUnit.MILLISECONDS.toNanos(keepMillis);
      CachedBatch next = from(expiredUpTo.getOrDefault(keepMillis, 0L));
      while (next != null && now - next.acceptedAt() > keepNanos) {
        if (options.keepMillis(usage.retention(next.log().topic(), now)) == keepMillis) {
          remove(next);
        }
        expiredUpTo.put(keepMillis, next.position() + 1);
        next = from(next.position() + 1);
      }
    }
  }

  /** Drops the batches of a topic. */
  void forget(String topic) {
    logs.of(topic).stream().flatMap(LogState::all).toList().forEach(this::remove);
  }

  /** Drops void batches of a log. Subscribers step over them without a gap. */
  void removeVoid(LogState log, List<CachedBatch> entries) {
    RangeSet numbers = new RangeSet();
    for (CachedBatch entry : entries) {
      unlink(entry);
      release(entry);
      log.dropVoid(entry);
      numbers.add(entry.number());
    }
    store.removeVoid(log.id(), numbers);
    if (!log.isHeld()) {
      logs.emptied(log);
    }
  }

  private void remove(CachedBatch entry) {
    unlink(entry);
    drop(entry);
  }

  /** The ring has no holes, so the batches before this one leave it. */
  private void unlink(CachedBatch entry) {
    while (begin <= entry.position()) {
      CachedBatch next = takeFirst();
      sparedOf(next.retention()).put(next.position(), next);
    }
    sparedOf(entry.retention()).remove(entry.position());
  }

  /** Moves the batches of a topic that has come into use to the quota of such topics. */
  void wants(Iterable<LogState> topic) {
    for (LogState log : topic) {
      CachedBatch entry = log.heldFrom(0);
      while (entry != null) {
        if (entry.retention() == RetentionClass.OTHERS) {
          bytes[slot(RetentionClass.OTHERS)] -= entry.cost();
          bytes[slot(RetentionClass.WANTED)] += entry.cost();
          if (sparedOf(RetentionClass.OTHERS).remove(entry.position()) != null) {
            sparedOf(RetentionClass.WANTED).put(entry.position(), entry);
          }
          entry.isWanted();
        }
        entry = log.heldFrom(entry.number() + 1);
      }
    }
  }

  private NavigableMap<Long, CachedBatch> sparedOf(RetentionClass retention) {
    return spared.computeIfAbsent(retention, none -> new TreeMap<>());
  }

  /** Marks a log as readable: a batch was accepted, refused or given up. */
  void advanced(LogState log) {
    advanced.add(log);
  }

  /** Returns the logs marked as readable since the last call. */
  List<LogState> takeAdvanced() {
    if (advanced.isEmpty()) {
      return List.of();
    }
    List<LogState> taken = List.copyOf(advanced);
    advanced.clear();
    return taken;
  }

  /** The position of the next batch. */
  long end() {
    return end;
  }

  /** The batch at a position; null if it was evicted. */
  @Nullable
  CachedBatch at(long position) {
    if (position >= begin) {
      return position < end ? ring[index(position)] : null;
    }
    CachedBatch wanted = sparedOf(RetentionClass.WANTED).get(position);
    return wanted != null ? wanted : sparedOf(RetentionClass.OTHERS).get(position);
  }

  /** The first batch from a position on; null if there is none. */
  @Nullable
  CachedBatch from(long position) {
    if (position < begin) {
      Map.Entry<Long, CachedBatch> wanted = sparedOf(RetentionClass.WANTED).ceilingEntry(position);
      Map.Entry<Long, CachedBatch> other = sparedOf(RetentionClass.OTHERS).ceilingEntry(position);
      Map.Entry<Long, CachedBatch> first =
          wanted == null || (other != null && other.getKey() < wanted.getKey()) ? other : wanted;
      if (first != null) {
        return first.getValue();
      }
    }
    return at(Math.max(position, begin));
  }

  /** The first position whose batch was accepted at this time or later. */
  long since(long time) {
    long position = end;
    while (position > begin && accepted(position - 1) - time >= 0) {
      position--;
    }
    if (position == begin) {
      for (Map.Entry<RetentionClass, TreeMap<Long, CachedBatch>> retention : spared.entrySet()) {
        for (CachedBatch entry : retention.getValue().descendingMap().values()) {
          if (entry.acceptedAt() - time < 0) {
            break;
          }
          position = Math.min(position, entry.position());
        }
      }
    }
    return position;
  }

  private long accepted(long position) {
    CachedBatch entry = ring[index(position)];
    assert entry != null : "nothing at " + position;
    return entry.acceptedAt();
  }

  /** The position that a reader must have reached to be safe from the next evictions. */
  long halfway() {
    return bytes() < bytesMax / 2 ? 0 : half;
  }

  private void advanceHalf() {
    newerBytes -= Objects.requireNonNull(ring[index(half++)]).cost();
  }

  private CachedBatch takeFirst() {
    if (half == begin) {
      advanceHalf();
    }
    CachedBatch first = Objects.requireNonNull(ring[index(begin)]);
    ring[index(begin++)] = null;
    return first;
  }

  /** How many batches there are. */
  int size() {
    return size;
  }

  long bytesMax() {
    return bytesMax;
  }

  long bytes() {
    return bytes[0] + bytes[1];
  }

  /** The bytes of topics in use. */
  long wantedBytes() {
    return bytes[slot(RetentionClass.WANTED)];
  }

  /** Takes the oldest batch of a retention class; those before it in the ring are spared. */
  private CachedBatch oldest(RetentionClass retention) {
    for (Iterator<CachedBatch> older = sparedOf(retention).values().iterator(); older.hasNext(); ) {
      CachedBatch next = older.next();
      if (!isPinned(next)) {
        older.remove();
        return next;
      }
    }
    CachedBatch entry = null;
    while (entry == null) {
      CachedBatch next = takeFirst();
      if (next.retention() == retention && !isPinned(next)) {
        entry = next;
      } else {
        sparedOf(next.retention()).put(next.position(), next);
      }
    }
    return entry;
  }

  boolean isPinned(CachedBatch entry) {
    return !pinned.isEmpty() && pinned.contains(entry);
  }

  private void release(CachedBatch entry) {
    if (isPinned(entry)) {
      pinned.remove(entry);
    }
    size--;
    bytes[slot(entry.retention())] -= entry.cost();
  }

  private void drop(CachedBatch oldest) {
    release(oldest);
    oldest.log().drop(oldest);
    if (!oldest.isHandedOver()) {
      store.writer().markUnsent(oldest.log().id(), oldest.number());
    }
    store.evict(oldest.log().id(), oldest.number());
    if (!oldest.log().isHeld()) {
      logs.emptied(oldest.log());
    }
  }

  private void grow() {
    @Nullable CachedBatch[] larger = new CachedBatch[2 * ring.length];
    for (long position = begin; position < end; position++) {
      larger[(int) (position & (larger.length - 1))] = ring[index(position)];
    }
    ring = larger;
  }

  private int index(long position) {
    return (int) (position & (ring.length - 1));
  }

  SleepLedger sleeps() {
    return store.sleeps();
  }
}
