package io.fencewire.storage.replica;

import io.fencewire.bus.message.SyncMessage;
import io.fencewire.bus.message.SyncMessage.CatalogEntry;
import io.fencewire.bus.message.SyncMessage.CatalogPage;
import io.fencewire.bus.message.SyncMessage.CatalogRequest;
import io.fencewire.bus.message.SyncMessage.StoreKind;
import io.fencewire.common.RangeSet;
import io.fencewire.protocol.wire.LogRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Lists the local store for other nodes: once in pages, then only what has changed. */
final class StoreCatalog {
  /** A page ends after this many ranges. */
  private static final int PAGE_RANGES = 8 * SyncMessage.RANGES_MAX;

  /** Each batch that a validator refuses may split a range. */
  private static final int LOG_RANGES_MAX = 65_536;

  private static final int TABLES_MAX = 64;

  private final long epoch;
  private final TreeMap<Long, LogIndex> byCreation = new TreeMap<>();
  private final TreeMap<Long, LogIndex> byChange = new TreeMap<>();
  private long store;
  private long sequence;
  private long listedSequence;
  private StoreKind kind = StoreKind.MEMORY;

  StoreCatalog(long epoch) {
    this.epoch = epoch;
    this.store = epoch;
  }

  /** The node has the directory with this number. */
  void setFolder(long number) {
    store = number;
    kind = StoreKind.FOLDER;
  }

  long store() {
    return store;
  }

  StoreKind kind() {
    return kind;
  }

  /** The entry of a log has changed. Returns false if that is no news since the last page. */
  boolean changed(LogIndex log) {
    if (log.sequence > listedSequence) {
      return false;
    }
    byChange.remove(log.sequence);
    log.sequence = ++sequence;
    byChange.put(log.sequence, log);
    byCreation.put(log.createdTick, log);
    return true;
  }

  /** A peer has seen the present state, so the next change of any log needs a notice. */
  void markListed() {
    listedSequence = sequence;
  }

  void remove(LogIndex log) {
    byChange.remove(log.sequence);
    byCreation.remove(log.createdTick);
  }

  /** Pages follow the order of creation, so a listing ends also under constant publishing. */
  CatalogPage page(CatalogRequest request, Predicate<LogIndex> isWanted, boolean isToOwnJvm) {
    long since = request.epoch() == epoch ? request.sequence() : 0;
    long after = request.epoch() == epoch ? request.after() : 0;
    markListed();
    List<CatalogEntry> entries = new ArrayList<>();
    int ranges = 0;
    long last = 0;
    for (LogIndex log : candidates(since, after)) {
      if (log.sequence > since && log.createdTick > after && isWanted.test(log)) {
        List<CatalogEntry> next = entries(log, log.served(isToOwnJvm), since > 0);
        if (entries.size() + next.size() > SyncMessage.PAGE_ENTRIES || ranges > PAGE_RANGES) {
          return page(last, entries);
        }
        entries.addAll(next);
        ranges += next.stream().mapToInt(entry -> entry.ranges().size()).sum();
        last = log.createdTick;
      }
    }
    return page(0, entries);
  }

  private CatalogPage page(long next, List<CatalogEntry> entries) {
    return new CatalogPage(store, epoch, sequence, next, kind, entries);
  }

  /** A few changes are found without a scan of all logs. */
  private Collection<LogIndex> candidates(long since, long after) {
    List<LogIndex> few = new ArrayList<>();
    for (LogIndex log : byChange.tailMap(since, false).values()) {
      if (few.size() == SyncMessage.PAGE_ENTRIES) {
        return byCreation.tailMap(after, false).values();
      }
      few.add(log);
    }
    few.sort(Comparator.comparingLong(log -> log.createdTick));
    return few;
  }

  /** One page with all stored batches of these logs. */
  CatalogPage list(List<LogIndex> logs) {
    return page(
        0,
        logs.stream()
            .filter(log -> !log.served(false).isEmpty())
            .map(log -> entry(log, null, 0, log.served(false), SyncMessage.RANGES_MAX))
            .toList());
  }

  private static List<CatalogEntry> entries(LogIndex log, RangeSet served, boolean withEmpty) {
    List<CatalogEntry> entries = new ArrayList<>(1);
    if (withEmpty || !served.isEmpty()) {
      entries.add(entry(log, null, 0, served, LOG_RANGES_MAX));
    }
    if (log.keptEnd > log.stored.last()) {
      entries.add(new CatalogEntry(
          log.topic.name,
          log.id,
          log.time,
          LogEndFetcher.TABLE,
          0,
          List.of(new LogRange(log.id, log.keptEnd, log.keptEnd))));
    }
    Set<String> names = new HashSet<>();
    List<TableCursor> tables = new ArrayList<>(log.topic.tables());
    // Of one name, a served one is listed. Any may answer pulls, so a key tag must show.
    tables.sort(
        Comparator.comparing(TableCursor::isStale).thenComparing(TableCursor::hasKeyFunction));
    for (TableCursor table : tables) {
      if (table.isListed() && names.size() < TABLES_MAX && names.add(table.name())) {
        entries.add(entry(
            log,
            table.name(),
            table.isStale() ? CatalogEntry.NOT_SERVED : table.revision(log.id),
            table.coverage(log.id),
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
      ranges.add(new LogRange(log.id, from, to));
      from = numbers.next(to + 1);
    }
    return new CatalogEntry(log.topic.name, log.id, log.time, table, revision, ranges);
  }
}
