package io.fencewire.storage.journal;

import io.fencewire.common.RangeMap;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.storage.journal.BatchStore.VoidRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Maps batches to segments. Thread-safe. Event loops take its lock, so no disk I/O is done while it
 * is held.
 */
final class BatchIndex {
  /** Why batches leave the index. */
  enum Removal {
    /** Evicted, expired or purged. This raises the floor. */
    DISCARDED,
    /** Damaged or never written. They may be fetched again. */
    LOST,
    /** Void under the policy. {@link #voided} reports them. */
    VOID
  }

  /** The void batches of one log, and what their author's right depends on. */
  record HiddenLog(String topic, Set<@Nullable Issuer> issuers, RangeSet numbers) {}

  private final @Nullable PeerId self;
  private final BiConsumer<LogId, LogFloor> raiseFloor;
  private final TreeMap<Long, SegmentInfo> segments = new TreeMap<>();
  private final Map<LogId, LogLocations> logs = new LinkedHashMap<>();
  private final Map<String, List<LogLocations>> topics = new LinkedHashMap<>();
  private final Map<RetentionClass, Long> written = new HashMap<>();
  private final Map<RetentionClass, Long> queued = new HashMap<>();
  private Map<LogId, RangeSet> removed = new LinkedHashMap<>();
  private final Map<LogId, HiddenLog> hidden = new LinkedHashMap<>();
  private Map<SegmentInfo, Map<LogId, Long>> discardedEnds = new LinkedHashMap<>();
  private List<VoidRange> voided = new ArrayList<>();
  private Runnable removedListener = () -> {};

  BatchIndex(@Nullable PeerId self, BiConsumer<LogId, LogFloor> raiseFloor) {
    this.self = self;
    this.raiseFloor = raiseFloor;
  }

  // Adding.

  private LogLocations logFor(LogId id, String topic, long number, long time) {
    LogLocations log = logs.get(id);
    if (log == null) {
      List<LogLocations> others = topics.computeIfAbsent(topic, none -> new ArrayList<>(1));
      log = new LogLocations(id, others.isEmpty() ? topic : others.get(0).topic);
      log.position = others.size();
      others.add(log);
      logs.put(id, log);
    }
    if (number < log.firstNumber) {
      log.firstNumber = number;
      log.firstTime = time;
    }
    return log;
  }

  private LogLocations logFor(Batch batch) {
    RangeSet untaken = removed.get(batch.log());
    if (untaken != null) {
      untaken.remove(batch.number(), batch.number());
    }
    return logFor(batch.log(), batch.topic(), batch.number(), batch.time());
  }

  /** Lists a segment that was found at the start. Its logs share the ids in {@code authors}. */
  synchronized void load(SegmentInfo segment, SegmentSummary summary, Map<PeerId, PeerId> authors) {
    List<LogId> ids = new ArrayList<>(summary.logs.size());
    for (SegmentSummary.LogExtents one : summary.logs) {
      LogId id = new LogId(
          authors.computeIfAbsent(one.log().author(), first -> first), one.log().run());
      LogLocations log = logFor(id, one.topic(), one.extents().get(0).from(), one.time());
      ids.add(log.id);
      for (SegmentBatchRange extent : one.extents()) {
        log.add(extent);
        segment.oldestIndexed = Math.min(segment.oldestIndexed, extent.oldest());
      }
    }
    update(segment, summary);
    close(segment, summary, ids);
  }

  /** Lists a segment with its present size. */
  synchronized void update(SegmentInfo segment, SegmentSummary summary) {
    long before = segments.put(segment.number, segment) == null ? 0 : segment.bytes;
    written.merge(segment.kind.retentionClass(), summary.bytes - before, Long::sum);
    segment.update(summary);
  }

  private void close(SegmentInfo segment, SegmentSummary summary, List<LogId> ids) {
    segment.logs = List.copyOf(ids);
    segment.ownLogs =
        segment.logs.stream().filter(log -> log.author().equals(self)).toList();
    segment.close(summary);
  }

  synchronized void enqueue(QueuedRecord record) {
    Batch batch = record.batch;
    if (batch != null) {
      logFor(batch).enqueue(batch.number(), record);
      queued.merge(record.kind.retentionClass(), (long) record.diskBytes(), Long::sum);
    }
  }

  /** Moves a record from the queue to the open segment in which it was fsynced. */
  synchronized void written(SegmentInfo segment, SegmentIndex entries, QueuedRecord record) {
    Batch batch = record.batch;
    if (batch == null) {
      entries.summary.addTime(record.time);
      entries.summary.metadata.put(record.name, record.value);
      return;
    }
    IndexEntry entry = record.entry();
    entries.add(batch, entry);
    if (hidden.containsKey(batch.log())) {
      segment.hasVoid = true;
    }
    LogLocations log = logs.get(batch.log());

    if (log != null && log.has(batch.number())) { // else it has expired in the queue
      log.append(segment, entries, entry);
      log.dequeue(batch.number(), record);
    }
    queued.merge(record.kind.retentionClass(), (long) -record.diskBytes(), Long::sum);
    segment.oldestIndexed = Math.min(segment.oldestIndexed, record.time);
    entries.summary.bytes = entry.end();
    update(segment, entries.summary);
  }

  /** Points to a segment's new index file. What that lacks is lost; nothing is added. */
  synchronized void reindex(SegmentInfo segment, SegmentIndex entries) {
    if (!isListed(segment)) {
      return;
    }
    Map<LogId, Integer> slots = new HashMap<>();
    entries.summary.logs.forEach(
        one -> slots.put(one.log(), one.extents().get(0).slot()));
    for (LogLocations log : logsOf(segment)) {
      RangeSet before = log.removeAll(segment);
      Integer slot = slots.get(log.id);
      if (slot != null) {
        SegmentBatchRange.of(
                segment, entries.entries(log.id), slot, entry -> before.has(entry.number()))
            .forEach(log::add);
      }
      report(log, before, 0, Removal.LOST);
    }
    update(segment, entries.summary);
    List<LogId> ids = entries.summary.logs.stream()
        .map(one -> logs.get(one.log()))
        .filter(Objects::nonNull)
        .map(log -> log.id)
        .toList();
    close(segment, entries.summary, ids);
  }

  // Removing.

  /** A queued record will not be written. */
  synchronized void drop(QueuedRecord record, Removal why) {
    if (record.batch != null) {
      queued.merge(record.kind.retentionClass(), (long) -record.diskBytes(), Long::sum);
      hide(record, why);
    }
  }

  /** A queued batch is not read any more. */
  synchronized void hide(QueuedRecord record, Removal why) {
    Batch batch = Objects.requireNonNull(record.batch);
    LogLocations log = logs.get(batch.log());
    if (log != null && log.has(batch.number())) {
      log.dequeue(batch.number(), record);
      RangeSet numbers = new RangeSet();
      numbers.add(batch.number());
      report(log, numbers, batch.first() + batch.count() - 1, why);
    }
  }

  /** Replaces an extent with parts of it, unless it has changed meanwhile. */
  synchronized void shrink(
      LogId id, SegmentBatchRange extent, List<SegmentBatchRange> parts, Removal why) {
    LogLocations log = logs.get(id);
    if (log != null && log.remove(extent)) {
      parts.forEach(log::add);
      RangeSet numbers = new RangeSet();
      numbers.add(extent.from(), extent.to());
      long nextMessage = parts.stream()
          .filter(part -> part.to() == extent.to())
          .mapToLong(SegmentBatchRange::firstMessage)
          .findAny()
          .orElse(extent.nextMessage());
      report(log, numbers, nextMessage - 1, why, extent.segment());
    }
  }

  /** Removes a segment's batches. The segment stays listed. */
  synchronized void clear(SegmentInfo segment, Removal why) {
    for (LogLocations log : logsOf(segment)) {
      long last = lastMessage(log.extents(segment));
      report(log, log.removeAll(segment), last, why, segment);
    }
    segment.oldestIndexed = Long.MAX_VALUE;
  }

  synchronized void remove(SegmentInfo segment, Removal why) {
    if (segments.remove(segment.number, segment)) {
      written.merge(segment.kind.retentionClass(), -segment.bytes, Long::sum);
      clear(segment, why);
    }
  }

  /** Evicts a segment's batches of all other topics. It then counts for the topics in use. */
  synchronized void reserve(SegmentInfo segment, Set<String> kept) {
    for (LogLocations log : logsOf(segment)) {
      if (!kept.contains(log.topic)) {
        long last = lastMessage(log.extents(segment));
        report(log, log.removeAll(segment), last, Removal.DISCARDED, segment);
      }
    }
    written.merge(segment.kind.retentionClass(), -segment.bytes, Long::sum);
    segment.kind = new SegmentKind(RetentionClass.WANTED, segment.kind.isFetched());
    written.merge(RetentionClass.WANTED, segment.bytes, Long::sum);
  }

  /** Removes a topic's batches in closed segments. */
  synchronized void purge(String topic) {
    for (LogLocations log : logsOf(topic)) {
      RangeSet before = log.batches(1, LogLocations.NUMBER_MAX, kind -> true);
      long last = lastMessage(log.extents());
      log.extents().removeSegments(segment -> !segment.isOpen());
      report(log, before, last, Removal.DISCARDED);
    }
  }

  private static long lastMessage(List<SegmentBatchRange> extents) {
    return extents.stream().mapToLong(extent -> extent.nextMessage() - 1).max().orElse(0);
  }

  /** Reports those of these batches that have no copy left. */
  private void report(LogLocations log, RangeSet numbers, long lastMessage, Removal why) {
    if (numbers.isEmpty()) {
      return;
    }
    numbers.removeAll(log.batches(numbers.next(1), numbers.last(), kind -> true));
    if (log.isEmpty()) {
      forget(log);
    }
    if (!numbers.isEmpty() && why != Removal.VOID) {
      if (why == Removal.DISCARDED) {
        raiseFloor.accept(log.id, new LogFloor(numbers.last(), lastMessage));
      }
      boolean isFirst = removed.isEmpty();
      removed.computeIfAbsent(log.id, none -> new RangeSet()).addAll(numbers);
      if (isFirst) {
        removedListener.run();
      }
    }
  }

  /** The same for batches whose records are still in this segment. */
  private void report(
      LogLocations log, RangeSet numbers, long lastMessage, Removal why, SegmentInfo segment) {
    if (why == Removal.DISCARDED && !numbers.isEmpty() && !log.hasWrittenFrom(numbers.last())) {
      discardedEnds
          .computeIfAbsent(segment, none -> new LinkedHashMap<>())
          .merge(log.id, numbers.last(), Math::max);
    }
    report(log, numbers, lastMessage, why);
  }

  /** The last batches of logs that were evicted or have expired since the last call, by segment. */
  synchronized Map<SegmentInfo, Map<LogId, Long>> takeDiscardedEnds() {
    Map<SegmentInfo, Map<LogId, Long>> all = discardedEnds;
    discardedEnds = new LinkedHashMap<>();
    return all;
  }

  synchronized void notifyListener() {
    removedListener.run();
  }

  private void forget(LogLocations log) {
    logs.remove(log.id);
    List<LogLocations> others = Objects.requireNonNull(topics.get(log.topic));
    LogLocations last = others.get(others.size() - 1);
    last.position = log.position;
    others.set(log.position, last);
    others.remove(others.size() - 1);
    if (others.isEmpty()) {
      topics.remove(log.topic);
    }
  }

  synchronized List<LogRange> takeRemoved() {
    List<LogRange> all = new ArrayList<>();
    removed.forEach((log, numbers) ->
        numbers.all().forEach((from, to) -> all.add(new LogRange(log, from, to))));
    removed = new LinkedHashMap<>();
    return all;
  }

  synchronized void onRemoved(Runnable listener) {
    removedListener = listener;
    listener.run(); // for what has changed before
  }

  // Void batches.

  /** These batches of one log, in their order, have left the index as {@link Removal#VOID}. */
  synchronized void voided(List<VoidRange> ranges, Set<@Nullable Issuer> issuers) {
    boolean isFirst = voided.isEmpty();
    for (VoidRange range : ranges) {
      HiddenLog one = hidden.computeIfAbsent(
          range.batches().log(),
          log -> new HiddenLog(range.topic(), new HashSet<>(2), new RangeSet()));
      one.issuers.addAll(issuers);
      one.numbers.add(range.batches().from(), range.batches().to());
      VoidRange.append(voided, range);
    }
    if (isFirst) {
      removedListener.run();
    }
  }

  /** A queued batch is void. It is still written. */
  synchronized void hideVoid(QueuedRecord record) {
    Batch batch = Objects.requireNonNull(record.batch);
    hide(record, Removal.VOID);
    voided(List.of(VoidRange.of(batch)), Collections.singleton(batch.issuer()));
  }

  synchronized List<VoidRange> takeVoided() {
    if (voided.isEmpty()) {
      return List.of();
    }
    List<VoidRange> all = voided;
    voided = new ArrayList<>();
    return all;
  }

  /** Copies of the hidden batch numbers of some logs. */
  synchronized RangeMap<LogId> hidden(BiPredicate<LogId, HiddenLog> filter) {
    RangeMap<LogId> some = new RangeMap<>();
    hidden.forEach((log, one) -> {
      if (filter.test(log, one)) {
        some.addAll(log, one.numbers);
      }
    });
    return some;
  }

  /** These batches are in the index again, or their segments are gone. */
  synchronized void unhide(RangeMap<LogId> restored) {
    restored.forEach((log, numbers) -> hidden.computeIfPresent(log, (same, one) -> {
      one.numbers.removeAll(numbers);
      return one.numbers.isEmpty() ? null : one;
    }));
  }

  /** Indexes those of a segment's entries again that have one of these numbers. */
  synchronized void restore(
      LogId id,
      String topic,
      SegmentInfo segment,
      List<IndexEntry> entries,
      int slot,
      RangeSet numbers) {
    List<SegmentBatchRange> extents = SegmentBatchRange.of(
        segment,
        entries,
        slot,
        entry -> numbers.has(entry.number()) && extentAt(id, segment, entry.number()) == null);
    if (extents.isEmpty() || !isListed(segment)) {
      return;
    }
    LogLocations log = logFor(id, topic, Long.MAX_VALUE, 0);
    for (SegmentBatchRange extent : extents) {
      log.add(extent);
      segment.oldestIndexed = Math.min(segment.oldestIndexed, extent.oldest());
    }
    if (!segment.logs.contains(id)) {
      segment.logs = Stream.concat(segment.logs.stream(), Stream.of(id)).toList();
      segment.ownLogs =
          segment.logs.stream().filter(one -> one.author().equals(self)).toList();
    }
  }

  synchronized RangeSet batches(LogId id) {
    LogLocations log = logs.get(id);
    return log == null ? new RangeSet() : batches(log, kind -> true);
  }

  // Own batches.

  synchronized void markReplicated(LogId id, RangeSet batches) {
    LogLocations log = logs.get(id);
    if (log != null) {
      RangeSet all = Objects.requireNonNullElseGet(log.replicated, RangeSet::new);
      batches
          .all()
          .forEach((from, to) ->
              all.addAll(log.batches(from, Math.min(to, LogLocations.NUMBER_MAX), kind -> true)));
      log.replicated = all;
    }
  }

  synchronized void clearReplicated(LogId id) {
    LogLocations log = logs.get(id);
    if (log != null) {
      log.replicated = null;
    }
  }

  /** Whether a closed segment has an own batch that no other directory lists. */
  synchronized boolean hasUnreplicated(SegmentInfo segment) {
    return !unreplicated(List.of(segment)).isEmpty();
  }

  /** The own batches in these closed segments that no other directory lists. */
  synchronized RangeMap<LogId> unreplicated(List<SegmentInfo> closed) {
    RangeMap<LogId> found = new RangeMap<>();
    for (SegmentInfo segment : closed) {
      for (LogId id : segment.ownLogs) {
        LogLocations log = logs.get(id);
        if (log != null && !segment.kind.isFetched()) {
          RangeSet batches = new RangeSet();
          log.extents(segment).forEach(one -> batches.add(one.from(), one.to()));
          if (log.replicated != null) {
            batches.removeAll(log.replicated);
          }
          found.addAll(id, batches);
        }
      }
    }
    return found;
  }

  // Queries. Changing parts of a returned log are read under this lock.

  synchronized LogLocations.@Nullable Location locate(LogId id, long number) {
    LogLocations log = logs.get(id);
    return log == null ? null : log.locate(number);
  }

  synchronized boolean has(Batch batch) {
    LogLocations log = logs.get(batch.log());
    return log != null && log.has(batch.number());
  }

  synchronized RangeSet messages(LogId id, boolean withQueued) {
    LogLocations log = logs.get(id);
    return log == null ? new RangeSet() : log.messages(withQueued);
  }

  synchronized @Nullable SegmentBatchRange extentAt(LogId id, SegmentInfo segment, long number) {
    LogLocations log = logs.get(id);
    return log == null ? null : log.extentAt(segment, number);
  }

  synchronized List<SegmentBatchRange> extents(LogId id, SegmentInfo segment) {
    LogLocations log = logs.get(id);
    return log == null ? List.of() : log.extents(segment);
  }

  synchronized RangeSet batches(LogLocations log, Predicate<SegmentKind> kinds) {
    return log.batches(1, LogLocations.NUMBER_MAX, kinds);
  }

  synchronized List<BatchStore.OwnMessages> ownMessages() {
    return logs.values().stream()
        .filter(log -> log.id.author().equals(self))
        .map(log -> new BatchStore.OwnMessages(
            log.id, log.topic, batches(log, kind -> true).last(), log.messages(false)))
        .toList();
  }

  synchronized List<LogLocations> logs() {
    return List.copyOf(logs.values());
  }

  synchronized List<LogLocations> logsOf(Set<LogId> ids) {
    return ids.stream().map(logs::get).filter(Objects::nonNull).toList();
  }

  synchronized List<LogLocations> logsOf(String topic) {
    return List.copyOf(topics.getOrDefault(topic, List.of()));
  }

  synchronized List<LogLocations> logsOf(SegmentInfo segment) {
    return segment.logs.stream().map(logs::get).filter(Objects::nonNull).toList();
  }

  /** What a segment should hold: its size, its known damage, and its batches that are in the index. */
  synchronized SegmentSummary summaryOf(SegmentInfo segment) {
    SegmentSummary summary = new SegmentSummary();
    summary.syncMarker = segment.syncMarker;
    summary.bytes = segment.bytes;
    summary.damaged = segment.damaged;
    for (LogLocations log : logsOf(segment)) {
      List<SegmentBatchRange> extents = log.extents(segment);
      if (!extents.isEmpty()) {
        summary.logs.add(new SegmentSummary.LogExtents(log.id, log.topic, log.firstTime, extents));
      }
    }
    return summary;
  }

  /** All segments, in the order in which they were begun. */
  synchronized List<SegmentInfo> segments() {
    return new ArrayList<>(segments.values());
  }

  synchronized boolean isListed(SegmentInfo segment) {
    return segments.containsKey(segment.number);
  }

  /** The segment with the current metadata records. It stays until there is a newer one. */
  synchronized @Nullable SegmentInfo metadataSegment() {
    return segments.descendingMap().values().stream()
        .filter(one -> one.hasMetadata)
        .findFirst()
        .orElse(null);
  }

  synchronized long bytes(RetentionClass retentionClass) {
    return written.getOrDefault(retentionClass, 0L);
  }

  synchronized long queuedBytes(RetentionClass retentionClass) {
    return queued.getOrDefault(retentionClass, 0L);
  }
}
