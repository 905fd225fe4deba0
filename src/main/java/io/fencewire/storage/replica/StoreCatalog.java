package io.fencewire.storage.replica;

import io.fencewire.bus.message.SyncMessage;
import io.fencewire.bus.message.SyncMessage.CatalogEntry;
import io.fencewire.bus.message.SyncMessage.CatalogPage;
import io.fencewire.bus.message.SyncMessage.CatalogRequest;
import io.fencewire.bus.message.SyncMessage.CatalogSection;
import io.fencewire.bus.message.SyncMessage.SectionDigest;
import io.fencewire.bus.message.SyncMessage.StoreKind;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.TopicFilter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Lists the local store for other nodes: once in pages, then only what has changed. */
public final class StoreCatalog {
  /** A page ends after this many ranges. */
  private static final int PAGE_RANGES = 8 * SyncMessage.RANGES_MAX;

  /** Each batch that a validator refuses may split a range. */
  private static final int LOG_RANGES_MAX = 65_536;

  private final long epoch;
  private final TreeMap<Long, LogIndex> byCreation = new TreeMap<>();
  private final TreeMap<Long, LogIndex> byChange = new TreeMap<>();
  private final Map<PeerId, Set<LogIndex>> byAuthor = new HashMap<>();
  private final TreeMap<String, Set<LogIndex>> byTopic = new TreeMap<>();
  private long store;
  // Not 0, which asks for a first listing. That has no entries for logs that have become empty.
  private long sequence = 1;
  private long listedSequence;
  private long salt;
  private StoreKind kind = StoreKind.MEMORY;

  public StoreCatalog(long epoch) {
    this.epoch = epoch;
    this.store = epoch;
  }

  /** The node has the directory with this number. */
  public void setFolder(long number) {
    store = number;
    kind = StoreKind.FOLDER;
  }

  public long store() {
    return store;
  }

  public StoreKind kind() {
    return kind;
  }

  /** The entry of a log has changed. It needs a new sequence number only if a page has had the last one. */
  public void changed(LogIndex log) {
    long number = log.sequence();
    if (number <= listedSequence) {
      byChange.remove(number);
      number = ++sequence;
      byChange.put(number, log);
      if (byCreation.put(log.createdTick(), log) == null) {
        byAuthor.computeIfAbsent(log.id().author(), none -> new HashSet<>(2)).add(log);
        byTopic.computeIfAbsent(log.topic().name, none -> new HashSet<>(2)).add(log);
      }
    }
    log.catalogued(number);
  }

  public void remove(LogIndex log) {
    byChange.remove(log.sequence());
    byCreation.remove(log.createdTick());
    byAuthor.computeIfPresent(log.id().author(), (author, logs) -> without(logs, log));
    byTopic.computeIfPresent(log.topic().name, (topic, logs) -> without(logs, log));
  }

  private static @Nullable Set<LogIndex> without(Set<LogIndex> logs, LogIndex log) {
    return logs.remove(log) && logs.isEmpty() ? null : logs;
  }

  /**
   * Pages follow the order of creation, so a listing ends also under constant publishing. An edge node is told of its topics and of
   * its own logs.
   */
  public CatalogPage page(CatalogRequest request, PeerId asker, boolean isToOwnJvm) {
    TopicFilter topics = request.topics();
    Predicate<LogIndex> isWanted = log ->
        topics == null || topics.matches(log.topic().name) || log.id().author().equals(asker);
    long since = request.epoch() == epoch ? request.sequence() : 0;
    long after = request.epoch() == epoch ? request.after() : 0;
    listedSequence = sequence;
    Collection<LogIndex> few = topics == null ? null : wanted(topics, asker, sequence - since);
    Collection<LogIndex> candidates = few != null ? few : changes(since, after);
    if (request.after() == CatalogRequest.DIGESTS && candidates.size() >= SectionDigest.BUCKETS) {
      List<SectionDigest> digests = digests(candidates, since, isWanted, isToOwnJvm);
      if (!digests.isEmpty()) {
        return new CatalogPage(
            store,
            epoch,
            sequence,
            CatalogRequest.DIGESTS,
            kind,
            List.of(),
            List.of(),
            false,
            digests);
      }
    }
    Map<CatalogSection, Long> skips = new HashMap<>();
    if (request.epoch() == epoch) {
      request.skips().forEach(skip -> skips.put(skip.section(), skip.buckets()));
    }
    List<CatalogEntry> entries = new ArrayList<>();
    int ranges = 0;
    long last = 0;
    for (LogIndex log : candidates) {
      if (log.sequence() > since && log.createdTick() > after && isWanted.test(log)) {
        List<CatalogEntry> next = entries(log, isToOwnJvm, since > 0);
        next.removeIf(entry -> !skips.isEmpty()
            && CatalogDigests.isIn(entry, skips.getOrDefault(entry.section(), 0L))
            && CatalogDigests.includes(log, entry));
        if (entries.size() + next.size() > SyncMessage.PAGE_ENTRIES || ranges > PAGE_RANGES) {
          return page(last, entries);
        }
        entries.addAll(next);
        ranges += next.stream().mapToInt(entry -> entry.ranges().size()).sum();
        last = log.createdTick();
      }
    }
    return page(0, entries);
  }

  /** Those of the large topics in which most logs are to be listed. */
  private List<SectionDigest> digests(
      Collection<LogIndex> candidates,
      long since,
      Predicate<LogIndex> isWanted,
      boolean isToOwnJvm) {
    Map<TopicIndex, Integer> changes = new LinkedHashMap<>();
    candidates.stream()
        .filter(log -> log.sequence() > since && isWanted.test(log))
        .forEach(log -> changes.merge(log.topic(), 1, Integer::sum));
    salt = 31 * salt + epoch + sequence;
    CatalogDigests digests = new CatalogDigests(salt);
    changes.forEach((topic, count) -> {
      if (count >= SectionDigest.BUCKETS
          && (since == 0
              || 2L * count
                  > topic.logs.values().stream()
                      .filter(log -> log.sequence() != 0)
                      .count())) {
        topic.logs.values().stream().filter(isWanted).forEach(log -> digests.add(log, isToOwnJvm));
      }
    });
    return digests.list();
  }

  private CatalogPage page(long next, List<CatalogEntry> entries) {
    return new CatalogPage(store, epoch, sequence, next, kind, entries);
  }

  /**
   * The logs that an edge node is told of, in the order of creation. So its request costs nothing for the rest of a fleet.
   *
   * @return null if they are more than a page, or more than the changes since its last request
   */
  private @Nullable List<LogIndex> wanted(TopicFilter topics, PeerId asker, long changes) {
    long limit = Math.min(changes, SyncMessage.PAGE_ENTRIES);
    Set<LogIndex> found = new HashSet<>();
    Predicate<Set<LogIndex>> fits = logs -> {
      if (found.size() + logs.size() > limit) {
        return false;
      }
      found.addAll(logs);
      return true;
    };
    return fits.test(byAuthor.getOrDefault(asker, Set.of()))
            && topics.select(byTopic.navigableKeySet()).map(byTopic::get).allMatch(fits)
        ? found.stream().sorted(Comparator.comparingLong(LogIndex::createdTick)).toList()
        : null;
  }

  /** A few changes are found without a scan of all logs. */
  private Collection<LogIndex> changes(long since, long after) {
    List<LogIndex> few = new ArrayList<>();
    for (LogIndex log : byChange.tailMap(since, false).values()) {
      if (few.size() == SyncMessage.PAGE_ENTRIES) {
        return byCreation.tailMap(after, false).values();
      }
      few.add(log);
    }
    few.sort(Comparator.comparingLong(log -> log.createdTick()));
    return few;
  }

  /** The logs that have changed after a sequence number. The next call may name {@link #sequence}. */
  public Collection<LogIndex> changedAfter(long since) {
    listedSequence = sequence;
    return byChange.tailMap(since, false).values();
  }

  public long sequence() {
    return sequence;
  }

  /** A page that only names this store. */
  public CatalogPage emptyPage() {
    return page(0, List.of());
  }

  static List<CatalogEntry> entries(LogIndex log, boolean isToOwnJvm, boolean withEmpty) {
    RangeSet served = log.served(isToOwnJvm);
    List<CatalogEntry> entries = new ArrayList<>(1);
    if ((withEmpty && log.wasListed()) || !served.isEmpty()) {
      entries.add(entry(log, null, 0, served, LOG_RANGES_MAX));
    }
    if (log.keptEnd() > log.stored().last()) {
      entries.add(new CatalogEntry(
          log.topic().name,
          log.id(),
          log.time(),
          LogEndFetcher.TABLE,
          0,
          List.of(new LogRange(log.id(), log.keptEnd(), log.keptEnd()))));
    }
    for (TableCoverage table : log.topic().listedTables()) {
      RangeSet covered = table.listed(log.id());
      if (log.tableListed(!covered.isEmpty()) && (withEmpty || !covered.isEmpty())) {
        entries.add(entry(
            log,
            table.name(),
            table.isStale() ? CatalogEntry.NOT_SERVED : table.revision(log.id()),
            covered,
            SyncMessage.RANGES_MAX));
      }
    }
    return entries;
  }

  /** Beyond the limit, the last range includes holes. A pull then reports them as absent. */
  private static CatalogEntry entry(
      LogIndex log, @Nullable String table, long revision, RangeSet numbers, int rangesMax) {
    List<LogRange> ranges = new ArrayList<>(1);
    long from = numbers.next(1);
    while (from != RangeSet.NONE) {
      long to = ranges.size() == rangesMax - 1 ? numbers.last() : numbers.nextAbsent(from) - 1;
      ranges.add(new LogRange(log.id(), from, to));
      from = numbers.next(to + 1);
    }
    return new CatalogEntry(log.topic().name, log.id(), log.time(), table, revision, ranges);
  }

  public long epoch() {
    return epoch;
  }
}
