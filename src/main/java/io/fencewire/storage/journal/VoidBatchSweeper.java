package io.fencewire.storage.journal;

import io.fencewire.common.RangeMap;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.policy.Authorizer;
import io.fencewire.policy.Manifest;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.storage.file.StorageDirectory;
import io.fencewire.storage.journal.BatchStore.LogSummary;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * Takes void batches out of the index, and puts them back if a later policy permits them. Their
 * records stay on disk: a stolen owner key must not be able to delete anything. It blocks.
 */
final class VoidBatchSweeper {
  private static final int READ_BYTES = 1 << 20;
  private static final int PAGE_RECORDS = 1_024;
  private static final int EVICTED_RANGES_MAX = 256;

  private final SegmentStore store;
  private final BatchIndex index;
  private final BatchReader reader;
  // Logs with restored batches. They outlast a sweep that fails.
  private final Set<LogId> unreported = new HashSet<>();
  private final RangeMap<LogId> evicted = RangeMap.bounded(EVICTED_RANGES_MAX);
  private Set<Manifest.Name> manifests = Set.of();

  VoidBatchSweeper(SegmentStore store, BatchReader reader) {
    this.store = store;
    this.index = store.index;
    this.reader = reader;
  }

  /** See {@link BatchStore#sweep}. */
  synchronized List<LogSummary> sweep(boolean mayVoid) throws IOException {
    Authorizer authorizer = store.authorizer.get();
    boolean hasNewManifest = !manifests.containsAll(authorizer.manifests().keySet());
    RangeMap<LogId> hidden = index.hidden((log, one) -> hasNewManifest
        || one.issuers().stream()
            .anyMatch(issuer -> authorizer.permits(log.author(), issuer, one.topic())));
    synchronized (store.fileLock) { // a read in between could hide a batch again
      for (SegmentInfo segment : hidden.isEmpty() ? List.<SegmentInfo>of() : index.segments()) {
        visit(segment, hidden, index::restore);
      }
      noteEvicted(hidden);
      index.unhide(hidden);
    }
    unreported.addAll(hidden.keys());
    List<LogSummary> restored = new ArrayList<>();
    for (LogLocations log :
        mayVoid || !unreported.isEmpty() ? index.logs() : List.<LogLocations>of()) {
      if (mayVoid || unreported.contains(log.id)) {
        check(log.id, authorizer);
      }
      LogSummary summary =
          unreported.contains(log.id) ? new StartupReader(store).summary(log, reader) : null;
      if (summary != null) {
        restored.add(summary);
      }
    }
    store.ends.sweep(mayVoid);
    store.saveEnds();
    unreported.clear();
    manifests = Set.copyOf(authorizer.manifests().keySet());
    return restored;
  }

  /** See {@link DiskJournal#evictedVoid}. */
  synchronized List<LogRange> evicted() throws IOException {
    synchronized (store.fileLock) {
      noteEvicted(index.hidden((log, one) -> true));
    }
    return evicted.list(LogRange::new);
  }

  /** Remembers those of the hidden batches that no segment has. */
  private void noteEvicted(RangeMap<LogId> hidden) throws IOException {
    RangeMap<LogId> gone = new RangeMap<>();
    hidden.forEach(gone::addAll);
    for (SegmentInfo segment : index.segments()) {
      if (segment.hasVoid && !gone.isEmpty()) {
        visit(
            segment,
            hidden,
            (log, topic, same, entries, slot, numbers) ->
                entries.forEach(entry -> gone.remove(log, entry.number(), entry.number())));
      }
    }
    gone.forEach(evicted::addAll);
  }

  /** See {@link DiskJournal#hideVoid}. */
  synchronized void hideAll() throws IOException {
    for (LogLocations log : index.logs()) {
      check(log.id, store.authorizer.get());
    }
  }

  /** See {@link DiskJournal#readVoid}. */
  synchronized List<Batch> readHidden(LogId fromLog, long fromNumber, int bytesMax)
      throws IOException {
    RangeMap<LogId> hidden = index.hidden((log, one) -> log.compareTo(fromLog) >= 0);
    List<Batch> batches = new ArrayList<>();
    synchronized (store.fileLock) {
      TreeSet<HiddenRecord> first = new TreeSet<>(HiddenRecord.ORDER);
      for (SegmentInfo segment :
          index.segments().stream().filter(one -> one.hasVoid).toList()) {
        visit(segment, hidden, (log, topic, same, entries, slot, numbers) -> {
          for (IndexEntry entry : entries) {
            if (numbers.has(entry.number())
                && entry.number() < LogRange.NUMBER_MAX
                && (entry.number() >= fromNumber || !log.equals(fromLog))
                && first.add(new HiddenRecord(log, segment, entry))
                && first.size() > PAGE_RECORDS) {
              first.pollLast();
            }
          }
        });
      }
      for (long bytes = 0; bytes < bytesMax && !first.isEmpty(); ) {
        Batch batch = read(Objects.requireNonNull(first.pollFirst()));
        batches.add(batch);
        bytes += batch.size();
      }
    }
    return batches;
  }

  private Batch read(HiddenRecord record) throws IOException {
    IndexEntry entry = record.entry;
    try (StorageDirectory.Input file = store.disk.open(record.segment.name())) {
      Batch batch = SegmentReader.batchAt(
          file.readAt(entry.offset(), (int) (entry.end() - entry.offset())),
          0,
          entry,
          record.segment.syncMarker);
      if (batch != null) {
        return batch;
      }
    }
    if (!record.segment.isOpen()) {
      store.rebuild(record.segment);
    }
    throw new IOException(record.segment.name() + " has a damaged record");
  }

  private record HiddenRecord(LogId log, SegmentInfo segment, IndexEntry entry) {
    static final Comparator<HiddenRecord> ORDER = Comparator.comparing(HiddenRecord::log)
        .thenComparingLong(one -> one.entry.number())
        .thenComparingLong(one -> one.segment.number)
        .thenComparingLong(one -> one.entry.offset());
  }

  /** Takes index entries of a log, and the numbers that are hidden in that log. */
  private interface EntryVisitor {
    void visit(
        LogId log,
        String topic,
        SegmentInfo segment,
        List<IndexEntry> entries,
        int slot,
        RangeSet numbers);
  }

  private void visit(SegmentInfo segment, RangeMap<LogId> hidden, EntryVisitor visitor)
      throws IOException {
    SegmentIndex open = segment.openIndex;
    if (open != null) {
      synchronized (index) {
        hidden.forEach((log, numbers) -> {
          if (open.logs().contains(log)) {
            visitor.visit(
                log,
                open.topic(log),
                segment,
                open.entries(log),
                SegmentBatchRange.UNSAVED,
                numbers);
          }
        });
      }
      return;
    }
    SegmentSummary summary = index.isListed(segment) ? store.readSummary(segment) : null;
    if (summary == null && index.isListed(segment)) {
      store.rebuild(segment);
      throw new IOException("the index file of " + segment.name() + " had to be rebuilt");
    }
    for (SegmentSummary.LogExtents one :
        summary == null ? List.<SegmentSummary.LogExtents>of() : summary.logs) {
      RangeSet numbers = hidden.get(one.log());
      for (SegmentBatchRange extent :
          numbers.isEmpty() ? List.<SegmentBatchRange>of() : one.extents()) {
        List<IndexEntry> entries = store.entries(one.log(), extent, extent.from(), extent.to());
        if (entries == null) {
          throw new IOException("the index file of " + segment.name() + " had to be rebuilt");
        }
        visitor.visit(
            one.log(),
            one.topic(),
            segment,
            entries,
            extent.slot(),
            Objects.requireNonNull(numbers));
      }
    }
  }

  /**
   * A read hides what is void. An honest author has one certificate in a log, so a permitted batch
   * ends the check. Any other void batch is hidden when a cursor or a peer asks for it.
   */
  private void check(LogId log, Authorizer authorizer) throws IOException {
    List<BatchReader.Found> found = reader.read(new LogRange(log, 1, LogLocations.NUMBER_MAX), 0);
    while (!found.isEmpty()) {
      Batch last = found.get(found.size() - 1).stored().batch();
      if (authorizer.permits(last) || last.number() >= LogRange.NUMBER_MAX) {
        return;
      }
      found =
          reader.read(new LogRange(log, last.number() + 1, LogLocations.NUMBER_MAX), READ_BYTES);
    }
  }
}
