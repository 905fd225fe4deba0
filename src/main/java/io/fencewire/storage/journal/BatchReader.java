package io.fencewire.storage.journal;

import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.policy.Authorizer;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.storage.file.StorageDirectory;
import io.fencewire.storage.journal.BatchIndex.Removal;
import io.fencewire.storage.journal.BatchStore.BatchMark;
import io.fencewire.storage.journal.BatchStore.VoidRange;
import io.fencewire.storage.journal.LogLocations.Location;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads batches through the index, and removes those that have expired, are damaged or are void. It blocks.
 */
final class BatchReader {
  /** How many index entries are read at a time. */
  private static final int ENTRIES_MAX = 512;

  /** No batch is smaller. */
  private static final int BATCH_MIN = 128;

  /** Records this close to each other are read in one call. */
  private static final int GAP_MAX = 512;

  /** A batch as its record has it, and the time since it was published. */
  record Found(JournalRecord stored, long age) {}

  private final SegmentStore store;
  private final BatchIndex index;
  private final SegmentExpiryTracker retention;

  BatchReader(SegmentStore store) {
    this.store = store;
    this.index = store.index;
    this.retention = store.retention;
  }

  /** The first stored batches of a range that fit into this many bytes, and at least one. */
  List<Found> read(LogRange range, long bytes) throws IOException {
    RangeRead read = new RangeRead(range, bytes);
    synchronized (store.fileLock) {
      read.run();
    }
    return read.found;
  }

  private final class RangeRead {
    private final LogId log;
    private final long last;
    private final List<Found> found = new ArrayList<>();

    // Each segment is checked once, or a read would never catch up with a log that is expiring.
    private final Set<SegmentInfo> checked = new HashSet<>();
    private final Authorizer authorizer = store.authorizer.get();
    private boolean hasMetVoid;
    private long next;
    private long bytesLeft;

    private RangeRead(LogRange range, long bytes) {
      log = range.log();
      next = range.from();
      last = range.to();
      bytesLeft = bytes;
    }

    private void run() throws IOException {
      while (found.isEmpty() || bytesLeft >= BATCH_MIN) {
        Location at = index.locate(log, next);
        if (at == null || at.from() > last) {
          return;
        }
        SegmentBatchRange extent = at.extent();
        if (extent == null) {
          readQueued(Objects.requireNonNull(at.queued()));
        } else if (retention.isExpired(extent.segment(), extent.oldest())
            && checked.add(extent.segment())) {
          expire(log, extent.segment());
        } else {
          long more = Math.min(ENTRIES_MAX, Math.max(0, bytesLeft) / BATCH_MIN);
          List<IndexEntry> entries = store.entries(
              log, extent, at.from(), Math.min(Math.min(last, at.to()), at.from() + more));
          if (entries != null) {
            readFitting(extent.segment(), entries);
          }
        }
      }
    }

    private void readQueued(QueuedRecord record) {
      long age = retention.age(record);
      if (age > store.options.keepMillis(record.kind.retentionClass())) {
        index.hide(record, Removal.DISCARDED);
      } else if (authorizer.isVoid(Objects.requireNonNull(record.batch))) {
        index.hideVoid(record);
      } else if (found.isEmpty() || record.size() <= bytesLeft) {
        add(Objects.requireNonNull(record.batch), record.entry(), record.kind, age);
      } else {
        bytesLeft = 0;
      }
    }

    private void add(Batch batch, IndexEntry entry, SegmentKind kind, long age) {
      found.add(new Found(
          new JournalRecord(batch, entry.time(), entry.order()),
          kind.isFetched() ? age : age + batch.age()));
      next = batch.number() + 1;
      bytesLeft -= batch.size();
    }

    private void readFitting(SegmentInfo segment, List<IndexEntry> entries) throws IOException {
      int count = 0;
      for (long left = bytesLeft; count < entries.size(); count++) {
        left -= entries.get(count).size();
        if (left < 0 && count + found.size() > 0) {
          break;
        }
      }
      IndexEntry damaged;
      try (StorageDirectory.Input file = store.disk.open(segment.name())) {
        damaged = readRecords(file, segment, entries.subList(0, count), (batch, entry) -> {
          hasMetVoid |= authorizer.isVoid(batch);
          if (!hasMetVoid) {
            add(batch, entry, segment.kind, retention.age(segment, entry.time()));
          }
        });
        if (hasMetVoid && damaged == null) {
          damaged = hideVoid(file, segment, entries.get(0).number());
        }
      } catch (NoSuchFileException problem) {
        store.missing(segment, problem);
        return;
      }
      if (damaged != null) {
        removeDamaged(log, segment, damaged);
      } else if (count < entries.size() && !hasMetVoid) {
        bytesLeft = 0;
      }
      hasMetVoid = false;
    }

    /** Judges the whole extent of a batch, up to a damaged record, whose entry it returns. */
    private @Nullable IndexEntry hideVoid(
        StorageDirectory.Input file, SegmentInfo segment, long number) throws IOException {
      SegmentBatchRange extent = index.extentAt(log, segment, number);
      List<IndexEntry> entries =
          extent == null ? null : store.entries(log, extent, extent.from(), extent.to());
      List<VoidRange> ranges = new ArrayList<>();
      RangeSet numbers = new RangeSet();
      Set<@Nullable Issuer> issuers = new LinkedHashSet<>();
      IndexEntry damaged =
          readRecords(file, segment, entries == null ? List.of() : entries, (batch, entry) -> {
            if (authorizer.isVoid(batch)) {
              VoidRange.append(ranges, VoidRange.of(batch));
              numbers.add(batch.number());
              issuers.add(batch.issuer());
            }
          });
      if (!ranges.isEmpty()) {
        remove(
            log,
            segment,
            one -> numbers.next(one.from()) <= one.to(),
            entry -> numbers.has(entry.number()),
            Removal.VOID);
        index.voided(ranges, issuers);
        segment.hasVoid = true;
      }
      return damaged;
    }

    /** Reads up to the first damaged record, and returns its entry. */
    private @Nullable IndexEntry readRecords(
        StorageDirectory.Input file,
        SegmentInfo segment,
        List<IndexEntry> entries,
        BiConsumer<Batch, IndexEntry> taker)
        throws IOException {
      int from = 0;
      while (from < entries.size()) {
        int base = entries.get(from).offset();
        int to = from + 1;
        while (to < entries.size()
            && isNear(entries.get(to - 1), entries.get(to))
            && entries.get(to).end() - base <= SegmentWriter.PIECE) {
          to++;
        }
        ByteBuffer bytes = file.readAt(base, (int) (entries.get(to - 1).end() - base));
        for (IndexEntry entry : entries.subList(from, to)) {
          Batch batch =
              SegmentReader.batchAt(bytes, entry.offset() - base, entry, segment.syncMarker);
          if (batch == null || batch.number() != entry.number() || !batch.log().equals(log)) {
            return entry;
          }
          taker.accept(batch, entry);
        }
        from = to;
      }
      return null;
    }
  }

  private static boolean isNear(IndexEntry one, IndexEntry next) {
    return next.offset() >= one.end() && next.offset() - one.end() <= GAP_MAX;
  }

  /** A scan finds all damage of a closed segment, and the new index file remembers it. */
  private void removeDamaged(LogId log, SegmentInfo segment, IndexEntry entry) throws IOException {
    if (segment.isOpen()) {
      store.recovery.lostRecord(segment, log, entry);
    } else {
      store.rebuild(segment);
    }
    remove(
        log,
        segment,
        extent -> extent.from() <= entry.number() && entry.number() <= extent.to(),
        entry::equals,
        Removal.LOST);
  }

  /** Removes all expired batches from the index. */
  void expire() throws IOException {
    for (SegmentInfo segment : index.segments()) {
      synchronized (index) {
        if (segment.oldestIndexed == Long.MAX_VALUE
            || !retention.isExpired(segment, segment.oldestIndexed)) {
          continue;
        }
        if (retention.isExpired(segment, segment.newestBatch)) {
          index.clear(segment, Removal.DISCARDED);
          continue;
        }
      }
      long oldest = Long.MAX_VALUE;
      for (LogLocations log : index.logsOf(segment)) {
        synchronized (store.fileLock) {
          expire(log.id, segment);
        }
        for (SegmentBatchRange extent : index.extents(log.id, segment)) {
          oldest = Math.min(oldest, extent.oldest());
        }
      }
      synchronized (index) { // only the writer's thread, which runs this, lowers it
        segment.oldestIndexed = oldest;
      }
    }
  }

  private void expire(LogId log, SegmentInfo segment) throws IOException {
    remove(
        log,
        segment,
        extent -> retention.isExpired(segment, extent.oldest()),
        entry -> retention.isExpired(segment, entry.time()),
        Removal.DISCARDED);
  }

  /** Removes some entries of some extents. Needs the file lock. */
  private void remove(
      LogId log,
      SegmentInfo segment,
      Predicate<SegmentBatchRange> extents,
      Predicate<IndexEntry> entries,
      Removal why)
      throws IOException {
    // The writer changes the extents of an open segment, whose entries are in memory.
    synchronized (segment.isOpen() ? index : store.fileLock) {
      for (SegmentBatchRange extent : index.extents(log, segment)) {
        if (extents.test(extent)) {
          List<IndexEntry> all = store.entries(log, extent, extent.from(), extent.to());
          if (all == null) {
            remove(log, segment, extents, entries, why);
            return;
          }
          index.shrink(
              log,
              extent,
              SegmentBatchRange.of(segment, all, extent.slot(), entries.negate()),
              why);
        }
      }
    }
  }

  @Nullable
  BatchMark find(MessageId message) throws IOException {
    Prefix prefix = prefix(message.log(), message.number(), Long.MAX_VALUE);
    IndexEntry entry = prefix.next;
    return entry == null || entry.nextMessage() - entry.messages() > message.number()
        ? null
        : extend(prefix.last, entry.number(), entry.nextMessage(), entry.order());
  }

  /** The end of the longest prefix of a log without a higher order key. */
  @Nullable
  BatchMark lastUpTo(LogId log, long order) throws IOException {
    return prefix(log, Long.MAX_VALUE, order).last;
  }

  private record Prefix(@Nullable BatchMark last, @Nullable IndexEntry next) {}

  /** The longest prefix within both limits. Whole extents are passed without reading them. */
  private Prefix prefix(LogId log, long nextMessageMax, long orderMax) throws IOException {
    BatchMark last = null;
    synchronized (store.fileLock) {
      for (Location at = index.locate(log, 1);
          at != null;
          at = index.locate(log, last == null ? 1 : last.number() + 1)) {
        SegmentBatchRange extent = at.extent();
        if (extent != null
            && at.to() - at.from() + 1 == extent.count()
            && extent.nextMessage() <= nextMessageMax
            && extent.maxOrder() <= orderMax) {
          last = extend(last, extent.to(), extent.nextMessage(), extent.maxOrder());
          continue;
        }
        List<IndexEntry> entries = extent == null
            ? List.of(Objects.requireNonNull(at.queued()).entry())
            : store.entries(log, extent, at.from(), Math.min(at.to(), at.from() + ENTRIES_MAX));
        for (IndexEntry entry : entries == null ? List.<IndexEntry>of() : entries) {
          if (entry.nextMessage() > nextMessageMax || entry.order() > orderMax) {
            return new Prefix(last, entry);
          }
          last = extend(last, entry.number(), entry.nextMessage(), entry.order());
        }
      }
    }
    return new Prefix(last, null);
  }

  private static BatchMark extend(
      @Nullable BatchMark before, long number, long nextMessage, long order) {
    return new BatchMark(
        number, nextMessage, before == null ? order : Math.max(order, before.order()));
  }
}
