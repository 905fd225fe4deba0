package io.fencewire.storage.replica;

import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.storage.journal.BatchStore;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The logs and cursors of one topic, and its arrival order. A pattern has one too, without logs. Its
 * cursors are also among those of each matching topic.
 */
public final class TopicIndex {
  private static final int LISTED_TABLES_MAX = 64;

  public final String name;
  public final Map<LogId, LogIndex> logs = new LinkedHashMap<>(2);
  private final Map<PeerId, AuthorRunIndex> byAuthor = new HashMap<>(2);
  public final List<TopicCursor> cursors = new ArrayList<>(0);

  /** The highest order key of earlier runs. */
  long restoredOrder;

  private long highestOrder;
  private long exposedOrder;

  TopicIndex(String name) {
    this.name = name;
  }

  /**
   * The order key of a new batch. Backfill sorts by its publish time, but after everything that an
   * application has seen. Otherwise {@code From.after} would skip it.
   */
  long nextOrder(long wallMillis, long age) {
    long order = Math.max(0, wallMillis - age) * BatchStore.ORDER_PER_MILLI;
    if (age == 0) {
      order = Math.max(order, highestOrder + 1);
    } else if (order <= exposedOrder) {
      order = ++exposedOrder;
    }
    highestOrder = Math.max(highestOrder, order);
    return order;
  }

  /** A new key that follows all others. */
  long lastOrder() {
    return ++highestOrder;
  }

  /** An application may have seen the batch with this key. */
  public void expose(long order) {
    exposedOrder = Math.max(exposedOrder, order);
    highestOrder = Math.max(highestOrder, order);
  }

  /** Whether a cursor has asked for this very name. */
  public boolean hasOwnCursor() {
    return cursors.stream().anyMatch(cursor -> cursor.topic() == this);
  }

  /** The open tables. */
  public List<TableCoverage> tables() {
    return cursors.stream()
        .filter(TableCoverage.class::isInstance)
        .map(TableCoverage.class::cast)
        .toList();
  }

  /** Of one name, a served one is listed. Any may answer pulls, so a key tag must show. */
  List<TableCoverage> listedTables() {
    List<TableCoverage> tables = new ArrayList<>(1);
    for (TopicCursor cursor : cursors) {
      if (cursor instanceof TableCoverage table && table.isListed()) {
        tables.add(table);
      }
    }
    if (tables.size() > 1) {
      Set<String> names = new HashSet<>();
      tables.sort(Comparator.comparing(TableCoverage::isStale)
          .thenComparing(TableCoverage::hasKeyFunction));
      tables.removeIf(table -> names.size() == LISTED_TABLES_MAX || !names.add(table.name()));
    }
    return tables;
  }

  /** Tells the cursors of a failure that is retried. */
  void report(String error) {
    cursors.forEach(cursor -> cursor.report(error));
  }

  /** Whether peers may hold back their notices of its live batches. */
  boolean hasManyLogs() {
    return logs.size() > ReplicaSet.PARTNERS_MAX;
  }

  void add(LogIndex log) {
    logs.put(log.id(), log);
    byAuthor.computeIfAbsent(log.id().author(), none -> new AuthorRunIndex()).add(log);
  }

  void remove(LogIndex log) {
    logs.remove(log.id());
    byAuthor.computeIfPresent(
        log.id().author(),
        (author, runs) -> runs.logs.remove(log) && runs.logs.isEmpty() ? null : runs);
  }

  /** The logs of one author. */
  public Set<LogIndex> logsOf(PeerId author) {
    AuthorRunIndex runs = byAuthor.get(author);
    return runs == null ? Set.of() : runs.logs;
  }

  /** See {@link AuthorRunIndex#reaching}. */
  void reaching(LogIndex log, long number) {
    AuthorRunIndex runs = byAuthor.get(log.id().author());
    if (runs != null) {
      runs.reaching(log, number);
    }
  }

  /** See {@link AuthorRunIndex#extensions}. */
  int extensionsOf(PeerId author) {
    AuthorRunIndex runs = byAuthor.get(author);
    return runs == null ? 0 : runs.extensions();
  }
}
