package io.fencewire.storage.journal;

import io.fencewire.common.RangeSet;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.storage.journal.BatchStore.BatchMark;
import io.fencewire.storage.journal.BatchStore.Inventory;
import io.fencewire.storage.journal.BatchStore.LogSummary;
import io.fencewire.storage.journal.BatchStore.OwnMessages;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads what a node needs of its journal at the start. */
final class StartupReader {
  /** Logs whose state gossip gets back: more than it has in memory at a time. */
  private static final int LOGS_MAX = 65_536;

  private final SegmentStore store;
  private final BatchIndex index;

  StartupReader(SegmentStore store) {
    this.store = store;
    this.index = store.index;
  }

  /** Those of these messages that have left the index since. */
  List<OwnMessages> discardedOf(List<OwnMessages> before) {
    return before.stream()
        .map(own -> new OwnMessages(
            own.log(),
            own.topic(),
            own.lastBatch(),
            own.numbers().minus(index.messages(own.log(), false))))
        .filter(own -> !own.numbers().isEmpty())
        .toList();
  }

  Inventory inventory(BatchReader reader, List<OwnMessages> discarded) throws IOException {
    index.takeRemoved(); // no other node knows of these batches
    index.takeVoided();
    List<LogSummary> logs = new ArrayList<>();
    for (LogLocations log : index.logs()) {
      LogSummary summary = summary(log, reader);
      if (summary != null) {
        logs.add(summary);
      }
    }
    store.saveEnds();

    return new Inventory(
        store.state.id(), logs, store.state.refused(), store.recovery.unprovenEnds(), discarded);
  }

  /** Null if the log has no batch left. */
  @Nullable
  LogSummary summary(LogLocations log, BatchReader reader) throws IOException {
    long time = log.firstTime;
    LogLocations.Location first = index.locate(log.id, 1);
    if (first != null && first.from() != log.firstNumber) {
      for (BatchReader.Found one :
          reader.read(new LogRange(log.id, 1, LogLocations.NUMBER_MAX), 0)) {
        time = one.stored().batch().time();
      }
    }
    BatchMark last = reader.lastUpTo(log.id, Long.MAX_VALUE);
    RangeSet batches = index.batches(log, kind -> true);
    return last == null || batches.isEmpty()
        ? null
        : new LogSummary(log.id, log.topic, time, batches, last.nextMessage(), last.order());
  }

  RecoveredBatches recover(long bytes) throws IOException {
    List<SegmentInfo> newestFirst = index.segments();
    newestFirst.removeIf(one -> one.kind.isFetched());
    Collections.reverse(newestFirst);
    ArrayDeque<JournalRecord> merged = merge(
        newest(newestFirst, RetentionClass.WANTED, bytes),
        newest(newestFirst, RetentionClass.OTHERS, bytes));
    List<RetentionClass> rules = store.options.rules().retentionClasses();
    for (RetentionClass retentionClass : rules) { // they share one budget
      long share = bytes / rules.size();
      ArrayDeque<JournalRecord> batches = newest(newestFirst, retentionClass, share);
      long size = batches.stream().mapToLong(one -> one.batch().size()).sum();
      while (size > share && batches.size() > 1) {
        size -= batches.remove().batch().size();
      }
      merged = merge(merged, batches);
    }
    return new RecoveredBatches(new ArrayList<>(merged), known(newestFirst));
  }

  /** Merges by time, and keeps the order of each. */
  private static ArrayDeque<JournalRecord> merge(
      ArrayDeque<JournalRecord> one, ArrayDeque<JournalRecord> other) {
    ArrayDeque<JournalRecord> merged = new ArrayDeque<>();
    while (!one.isEmpty() && !other.isEmpty()) {
      merged.add((other.element().time() < one.element().time() ? other : one).remove());
    }
    merged.addAll(one);
    merged.addAll(other);
    return merged;
  }

  private LogInventory known(List<SegmentInfo> newestFirst) {
    LogInventory known = new LogInventory();
    synchronized (index) {
      for (int i = 0; i < newestFirst.size() && known.logs().size() < LOGS_MAX; i++) {
        for (LogLocations log : index.logsOf(newestFirst.get(i))) {
          if (!known.logs().containsKey(log.id)) {
            log.extents().stream()
                .filter(one -> !one.segment().kind.isFetched())
                .forEach(one -> known.add(log, one));
          }
        }
      }
    }
    return known;
  }

  private ArrayDeque<JournalRecord> newest(
      List<SegmentInfo> newestFirst, RetentionClass retentionClass, long bytes) throws IOException {
    ArrayDeque<SegmentInfo> chosen = new ArrayDeque<>();
    long left = bytes;
    for (SegmentInfo segment : newestFirst) {
      if (segment.kind.retentionClass() == retentionClass && left > 0) {
        left -= segment.bytes;
        chosen.addFirst(segment);
      }
    }
    ArrayDeque<JournalRecord> batches = new ArrayDeque<>();
    for (SegmentInfo segment : chosen) {
      synchronized (store.fileLock) {
        read(segment, batches);
      }
    }
    return batches;
  }

  private void read(SegmentInfo segment, Collection<JournalRecord> into) throws IOException {
    try (SegmentReader reader = new SegmentReader(store.disk.open(segment.name()))) {
      while (reader.next()) {
        Batch batch = reader.batch();
        if (batch != null
            && index.extentAt(batch.log(), segment, batch.number()) != null
            && !store.authorizer.get().isVoid(batch)) {
          into.add(new JournalRecord(batch, reader.time(), reader.order()));
        }
      }
      if (reader.damaged() > segment.damaged && !segment.isOpen()) {
        store.rebuild(segment);
      }
    } catch (NoSuchFileException problem) {
      store.missing(segment, problem);
    }
  }
}
