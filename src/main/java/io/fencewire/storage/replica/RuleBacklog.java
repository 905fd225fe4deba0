package io.fencewire.storage.replica;

import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.bus.message.SyncMessage.OffsetQuery;
import io.fencewire.bus.message.SyncMessage.OffsetReport;
import io.fencewire.common.BoundedMap;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.LogRunNumber;
import io.fencewire.storage.journal.Backpressure;
import io.fencewire.storage.journal.BatchStore;
import io.fencewire.storage.journal.LogBacklog;
import io.fencewire.storage.journal.RetentionClass;
import io.fencewire.storage.journal.RetentionRule;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The backlog of one refusing rule: what its readers have not passed, and own messages without a
 * copy. It admits batches while there is space, and has all but the backlog freed.
 */
final class RuleBacklog {
  private static final long SWEEP_MILLIS = 1_000;

  /** A refusal rests on a sweep that is no older. */
  private static final long FRESH_MILLIS = 50;

  private static final int FORGOTTEN_MAX = 4_096;

  final List<OffsetClient> readers;

  private final PeerId self;
  private final CursorContext node;
  private final LocalStore store;
  private final BatchStore disk;
  private final CopyTracker copies;
  private final RetentionClass retentionClass;
  private final RetentionRule rule;
  private final RuleQuota quota;
  private final boolean isWorkQueue;
  private final Runnable onOffset;
  private final TaskScheduler.Task sweep;
  // The logs of which a batch has found no space, and its size.
  private final Map<LogIndex, Long> deferred = new LinkedHashMap<>();
  // Freed logs whose authors still ask for a copy, and their topics.
  private final Map<LogId, String> forgotten = new BoundedMap<>(FORGOTTEN_MAX, true);
  private boolean isSweeping;
  private boolean isUrgent;
  private boolean isOutdated = true;
  // The number of own batches so far, and of those that the last finished sweep has seen.
  private long ownBatches;
  private long sweptOwnBatches;
  private long sweptAt = TaskScheduler.NEVER;
  private long sweptBytes;
  private long pauseMillis;

  RuleBacklog(
      PeerId self,
      CursorContext node,
      CopyTracker copies,
      RetentionClass retentionClass,
      long segmentBytes,
      OffsetClient.OffsetPort port,
      Runnable onOffset) {
    this.self = self;
    this.node = node;
    this.store = node.store();
    this.disk = Objects.requireNonNull(store.disk());
    this.copies = copies;
    this.retentionClass = retentionClass;
    this.onOffset = onOffset;
    this.rule = Objects.requireNonNull(retentionClass.rule());
    Backpressure backpressure = Objects.requireNonNull(rule.backpressure());
    this.isWorkQueue = backpressure.isWorkQueue();
    this.quota = new RuleQuota(rule.keepBytes(), segmentBytes, backpressure.authorBytes());
    this.sweep = node.clock().task(this::sweep);
    this.readers = backpressure.readers().stream()
        .map(reader -> new OffsetClient(self, node, this, reader, port))
        .toList();
    sweep.soon();
  }

  String pattern() {
    return rule.topic();
  }

  boolean isHalfFull() {
    return !deferred.isEmpty() || quota.percent() >= 50;
  }

  private List<LogIndex> logs() {
    return store.logs(rule::matches);
  }

  private long usedBytes() {
    return disk.usedBytes(retentionClass);
  }

  // Admission.

  /** Whether a batch of another node may be stored now. If not, its log is retried. */
  boolean admit(LogIndex log, Batch batch) {
    long bytes = (long) batch.size() + BatchStore.BATCH_OVERHEAD;
    if (deferred.containsKey(log) && firstUnwritten(log) < batch.number()) {
      return false; // else a small batch would be acknowledged behind a hole
    }
    if (!fits(log, batch.number(), bytes)) {
      if (deferred.put(log, bytes) == null) {
        sweepSoon();
      }
      return false;
    }
    add(batch);
    return true;
  }

  /** Whether a pull from this batch on would find space. */
  boolean mayFetch(LogIndex log, long number) {
    Long bytes = deferred.get(log);
    return bytes == null || (number <= firstUnwritten(log) && fits(log, number, bytes));
  }

  boolean isDeferred(LogIndex log) {
    return deferred.containsKey(log);
  }

  private boolean fits(LogIndex log, long number, long bytes) {
    long used = usedBytes();
    if (readers.isEmpty()) { // others' batches must not take the space of a publish
      return used + bytes <= quota.limitBytes() - quota.marginBytes();
    }
    return quota.fits(used, log.id.author(), bytes)
        || (quota.fitsReserve(used, log.id.author()) && isAwaited(log, number));
  }

  /** The first batch that the disk lacks, and that memory or a reachable replica has. */
  private long firstUnwritten(LogIndex log) {
    long from = store.floor(log);
    for (LogIndex.Listing listing : log.listings) {
      from = Math.max(from, listing.tooOld());
    }
    RangeSet available = log.listed();
    available.addAll(log.stored);
    available.removeAll(log.onDisk);
    if (log.unjudged != null) {
      available.removeAll(log.unjudged);
    }
    long first = available.next(from + 1);
    while (log.refused.containsKey(first)) {
      first = available.next(first + 1);
    }
    return first;
  }

  /** Whether the readers need this batch first, before they can pass later ones of its author here. */
  private boolean isAwaited(LogIndex log, long number) {
    boolean hasLater = log.onDisk.last() > number;
    for (LogIndex other : log.topic.logs.values()) {
      if (other.id.author().equals(log.id.author())) {
        if (LogRunNumber.isEarlier(other.id, log.id) && firstUnwritten(other) != RangeSet.NONE) {
          return false;
        }
        hasLater |= LogRunNumber.isEarlier(log.id, other.id) && !other.onDisk.isEmpty();
      }
    }
    return hasLater && number <= firstUnwritten(log) && !hasHoleBefore(log, number);
  }

  /** Whether a reader waits at an earlier batch. It may be listed only later, and then needs the reserve. */
  private boolean hasHoleBefore(LogIndex log, long number) {
    long from = readers.stream()
        .mapToLong(one -> one.report(log.id).offset().batch())
        .min()
        .orElse(number);
    for (LogIndex.Listing listing : log.listings) {
      from = Math.max(from, listing.tooOld() + 1);
    }
    RangeSet settled = gone(log);
    settled.addAll(log.stored);
    if (log.unjudged != null) {
      settled.addAll(log.unjudged);
    }
    return settled.nextAbsent(Math.max(1, from)) < number;
  }

  /** A batch is being stored. */
  void add(Batch batch) {
    quota.add(batch.log().author(), batch.size() + BatchStore.BATCH_OVERHEAD);
    ownBatches += batch.log().author().equals(self) ? 1 : 0;
    isOutdated = true;
    if (usedBytes() > quota.limitBytes() - quota.marginBytes()) {
      sweepSoon();
    }
  }

  boolean fitsOwn(long bytes) {
    return quota.fits(usedBytes(), self, bytes);
  }

  /** Why so many own bytes don't fit; null while a sweep may still free them. */
  @Nullable
  String refusal(long bytes) {
    if (sweptOwnBatches < ownBatches || node.clock().now() - sweptAt > FRESH_MILLIS + pauseMillis) {
      sweepSoon();
      return null;
    }
    List<LogIndex> logs = logs();
    List<String> causes = new ArrayList<>();
    for (OffsetClient one : readers) {
      long lag = logs.stream().mapToLong(one::lag).sum();
      if (lag > 0) {
        causes.add("reader '" + one.reader + "' is " + lag + " messages behind");
      }
    }
    long uncopied = logs.stream().mapToLong(log -> uncopied(log).count()).sum();
    if (uncopied > 0) {
      causes.add(uncopied + " own messages have no copy");
    }
    return (quota.fitsShare(self, bytes)
            ? "retention rule '" + pattern() + "' is full (keep is " + rule.keepBytes() + " bytes)"
            : "this node has used its keepPerAuthor of retention rule '" + pattern() + "'")
        + (causes.isEmpty() ? "" : ": " + String.join("; ", causes));
  }

  /** Whether it is an own log that only the readers keep. */
  private boolean needsNoCopy(LogIndex log) {
    return isWorkQueue && store.isOwn(log) && !copies.wantsCopies(log.id);
  }

  private void untrackFreed() {
    for (LogIndex log : logs()) {
      RangeSet freed =
          needsNoCopy(log) && disk.floor(log.id) > 0 ? handled(log.topic.name, log.id) : null;
      if (freed != null) {
        copies.untrack(log.id, freed);
      }
    }
  }

  private RangeSet uncopied(LogIndex log) {
    return store.isOwn(log) && !needsNoCopy(log)
        ? copies.withoutCopy(log.id, disk.storedMessages(log.id))
        : new RangeSet();
  }

  // Freeing.

  void offsetChanged() {
    isOutdated = true;
    onOffset.run();
    if (!deferred.isEmpty()) {
      sweepSoon();
    }
  }

  private void sweepSoon() {
    isOutdated = true;
    if (!isUrgent && !isSweeping) { // a second call would postpone a sweep that is due
      sweep.at(sweptAt + pauseMillis);
    }
    isUrgent = true;
  }

  private void sweep() {
    isUrgent = false;
    if (!isOutdated && usedBytes() == sweptBytes) {
      resume();
      return;
    }
    isSweeping = true;
    sweep.cancel();
    isOutdated = false;
    long seenOwnBatches = ownBatches;
    Map<LogId, LogBacklog> backlogs = new HashMap<>();
    for (LogIndex log : logs()) {
      if (!log.onDisk.isEmpty()) {
        backlogs.put(log.id, backlog(log));
      }
    }
    long begunAt = node.clock().now();
    long largest = deferred.values().stream().mapToLong(Long::longValue).max().orElse(0);
    long targetBytes = Math.min(quota.targetBytes(), quota.limitBytes() - largest);
    quota.beginMeasuring();
    node.port()
        .readDisk(
            () -> disk.free(retentionClass, backlogs, targetBytes),
            authors -> {
              quota.measured(authors);
              sweptOwnBatches = seenOwnBatches;
              swept(Math.min(SWEEP_MILLIS, 10 + 2 * (node.clock().now() - begunAt)));
            },
            logged -> {
              isOutdated = true;
              swept(SWEEP_MILLIS);
            });
  }

  private LogBacklog backlog(LogIndex log) {
    List<Position> offsets =
        new ArrayList<>(List.of(log.end())); // what comes during the sweep stays
    RangeSet missed = new RangeSet();
    for (OffsetClient reader : readers) {
      OffsetReport report = reader.report(log.id);
      offsets.add(report.offset());
      missed.addAll(MessageRanges.toSet(report.missed()));
    }
    RangeSet uncopied = uncopied(log);
    if (!uncopied.isEmpty()) {
      isOutdated = true;
      copies.askAgain(log.id);
    }
    return new LogBacklog(offsets, missed, uncopied);
  }

  private void swept(long pause) {
    isSweeping = false;
    sweptAt = node.clock().now();
    sweptBytes = usedBytes();
    pauseMillis = pause;
    if (isWorkQueue) {
      untrackFreed();
    }
    store.applyRemovals();
    resume();
  }

  /** Retries the deferred logs. Each goes first in its turn, so that a busy author starves none. */
  private void resume() {
    sweep.after(isUrgent ? pauseMillis : SWEEP_MILLIS + 4 * pauseMillis);
    boolean isFirst = true;
    for (LogIndex log : List.copyOf(deferred.keySet())) {
      long first = firstUnwritten(log);
      if (first == RangeSet.NONE) {
        deferred.remove(log);
      } else if (mayFetch(log, first)) {
        if (isFirst) {
          deferred.put(log, Objects.requireNonNull(deferred.remove(log)));
        }
        isFirst = false;
        store.retryWrites(log);
        node.pulls().resume(log);
      }
    }
  }

  // Readers.

  /** The questions about some of its logs. */
  List<OffsetQuery> queries(Predicate<LogIndex> filter) {
    List<OffsetQuery> queries = new ArrayList<>();
    forgotten.forEach((id, topic) -> queries.add(new OffsetQuery(
        topic, id, List.of(new LogRange(id, 1, Math.max(1, disk.floor(id)))))));
    for (LogIndex log : logs()) {
      if (!forgotten.containsKey(log.id) && filter.test(log)) {
        queries.add(
            new OffsetQuery(log.topic.name, log.id, MessageRanges.toList(log.id, gone(log), 1)));
      }
    }
    return queries;
  }

  /** The batches that were freed or refused here, or that their author no longer has. */
  private RangeSet gone(LogIndex log) {
    PeerId author = log.id.author();
    long last =
        store.isOwn(log) || node.gossip().isExpelled(author) ? log.highest : store.floor(log);
    RangeSet expected = log.stored.copy();
    for (LogIndex.Listing listing : log.listings) {
      if (listing.table() == null && listing.replica().peer().equals(author)) {
        last = Math.max(last, listing.ranges().last());
        expected.addAll(listing.ranges());
      }
    }
    expected.removeAll(upTo(store.floor(log)).minus(log.stored));
    RangeSet gone = upTo(last).minus(expected);
    if (log.lastKnown() > last && hasEnded(log)) { // a crash has cut off what the author had sent
      gone.addAll(upTo(log.lastKnown()).minus(expected).minus(log.listed()));
    }
    log.refused.keySet().forEach(gone::add);
    gone.addAll(log.stored.minus(log.served(false)));
    return gone;
  }

  /** Whether its end was evicted somewhere, and its author lists a later run. */
  private static boolean hasEnded(LogIndex log) {
    PeerId author = log.id.author();
    return (log.endPublishedAt != Long.MAX_VALUE
            || log.listings.stream().anyMatch(one -> LogEndFetcher.TABLE.equals(one.table())))
        && log.topic.logs.values().stream()
            .filter(other ->
                other.id.author().equals(author) && LogRunNumber.isEarlier(log.id, other.id))
            .flatMap(other -> other.listings.stream())
            .anyMatch(one -> one.replica().peer().equals(author));
  }

  private static RangeSet upTo(long last) {
    RangeSet numbers = new RangeSet();
    if (last > 0) {
      numbers.add(1, last);
    }
    return numbers;
  }

  /** The freed messages of a log that all readers have handled. Null until each has reported. */
  @Nullable
  RangeSet handled(String topic, LogId log) {
    RangeSet handled = upTo(disk.floorOf(log).message());
    for (OffsetClient reader : readers) {
      if (!reader.reports.containsKey(log)) {
        forgotten.put(log, topic);
        return null;
      }
      OffsetReport report = reader.report(log);
      handled = handled
          .intersect(upTo(report.offset().message() - 1))
          .minus(MessageRanges.toSet(report.gaps()));
    }
    forgotten.remove(log);
    return handled;
  }

  /** Adds its gauges. After the dot come the rule, and after a line feed the reader. */
  void addGauges(Map<String, Long> gauges) {
    gauges.put("backlog_bytes." + pattern(), quota.backlogBytes());
    gauges.put("backlog_percent." + pattern(), quota.percent());
    gauges.put("backlog_deferred_logs." + pattern(), (long) deferred.size());
    List<LogIndex> logs = logs();
    for (OffsetClient one : readers) {
      String labels = pattern() + "\n" + one.reader;
      gauges.put(
          "backlog_reader_lag." + labels, logs.stream().mapToLong(one::lag).sum());
      gauges.put("backlog_reader_dead_letters." + labels, one.deadLetters());
      gauges.put("backlog_reader_report_age_seconds." + labels, one.silentMillis() / 1_000);
    }
  }
}
