package io.fencewire.storage.journal;

import io.fencewire.protocol.wire.Bytes;
import io.fencewire.storage.file.FileKind;
import io.fencewire.storage.file.StorageDirectory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/** The segments that are being written, one of each kind. Confined to the writer thread. */
final class ActiveSegments {
  private final StorageDirectory disk;
  private final SegmentStore store;
  private final JournalOptions options;
  private final LongSupplier wallMillis;
  private final long reserveBytes;
  private final Map<SegmentKind, Open> open = new LinkedHashMap<>();

  // Open segments without a stored item. A failure deletes them, or each retry would leave one.
  private final Set<SegmentInfo> empty = new HashSet<>();

  // The items that were fsynced during the current put.
  private final List<QueuedRecord> stored = new ArrayList<>();

  ActiveSegments(SegmentStore store) {
    this.disk = store.disk;
    this.store = store;
    this.options = store.options;
    this.wallMillis = store.context.wallMillis();
    this.reserveBytes =
        2 * options.retentionClasses().stream().mapToLong(options::segmentBytes).sum();
  }

  private record Open(
      SegmentInfo info,
      SegmentIndex entries,
      SegmentWriter segment,
      long sizeMax,
      long clockOffset,
      long begunUptime,
      List<QueuedRecord> unsynced) {
    private void put(QueuedRecord item) throws IOException {
      if (item.batch != null) {
        item.offset = segment.putBatch(item.batch, item.time, item.order);
      } else {
        segment.putMetadata(item.name, item.value, item.time);
      }
      unsynced.add(item);
    }
  }

  /** Writes and fsyncs these. After a failure, the list holds only those that need a retry. */
  void put(List<QueuedRecord> group) throws IOException {
    try {
      write(group);
    } catch (IOException | RuntimeException problem) {
      Set<QueuedRecord> done = Collections.newSetFromMap(new IdentityHashMap<>());
      done.addAll(stored);
      group.removeIf(done::contains);
      throw problem;
    } finally {
      stored.clear();
    }
  }

  private void write(List<QueuedRecord> group) throws IOException {
    for (Open file : open.values()) {
      if (!disk.has(file.info.name())) {
        throw new IOException("its files were deleted");
      }
    }
    rollOld();
    for (QueuedRecord item : group) {
      Open file = open(
          item.kind,
          item.batch == null
              ? store.retention.clockOffset()
              : item.queuedMillis - item.queuedUptimeMillis);
      file.put(item);
      if (file.segment.size() >= file.sizeMax) {
        roll(file);
      }
    }
    for (Open file : List.copyOf(open.values())) {
      fsync(file);
    }
  }

  /** Evicts early if the volume lacks space for one segment of each kind. */
  void reserveSpace() {
    store.evictIfFreeBelow(reserveBytes);
  }

  private void rollOld() throws IOException {
    for (Open file : List.copyOf(open.values())) {
      if (store.retention.isToRoll(file.info, file.clockOffset, file.begunUptime)) {
        roll(file);
      }
    }
  }

  /** Deletes expired segments, also while nothing is written. */
  void expire() throws IOException {
    rollOld();
    store.tidy();
    if (store.metadataBlocksExpiry()) {
      roll(open(SegmentKind.WANTED, store.retention.clockOffset()));
    }
    if (options.keepMillisMin() != Long.MAX_VALUE) {
      store
          .guard
          .quarantine()
          .eraseBefore(wallMillis.getAsLong() - options.keepMillisMin(), FileKind.SEGMENT::matches);
    }
  }

  /** The open segment of a kind, for records whose timestamps have this clock offset. A new one begins with all metadata records. */
  private Open open(SegmentKind kind, long clockOffset) throws IOException {
    Open known = open.get(kind);
    if (known != null) {
      if (!SegmentExpiryTracker.isStep(clockOffset - known.clockOffset)) {
        return known;
      }
      roll(known);
    }
    SegmentInfo info = new SegmentInfo(store.nextNumber(), kind);
    SegmentIndex entries = new SegmentIndex();
    entries.summary.syncMarker = store.newSyncMarker();
    entries.summary.isFetchedOthers = kind.isFetchedOthers();
    info.openIndex = entries;
    info.logs = entries.logs();
    SegmentWriter segment =
        new SegmentWriter(disk.create(info.name()), info.number, entries.summary.syncMarker);
    long now = wallMillis.getAsLong();
    Open file = new Open(
        info,
        entries,
        segment,
        options.segmentBytes(kind.retentionClass()),
        clockOffset,
        store.retention.uptimeMillis(),
        new ArrayList<>());
    open.put(kind, file);
    empty.add(info);
    segment.putPreamble(kind, store.context.network().id(), now);
    if (kind.equals(SegmentKind.WANTED)) {
      for (Map.Entry<String, Bytes> entry : store.metadata().entrySet()) {
        file.put(new QueuedRecord(now, entry.getKey(), entry.getValue()));
      }
    }
    fsync(file);
    disk.fsyncDirectory();
    return file;
  }

  /** Fsyncs the segment, and makes its new records visible to readers. */
  private void fsync(Open file) throws IOException {
    if (!file.unsynced.isEmpty() || file.info.bytes == 0) {
      file.segment.fsync();
      if (file.info.bytes > 0) {
        empty.remove(file.info);
      }
      store.retention.written(file.info, file.clockOffset);
      file.unsynced.forEach(item -> store.index.written(file.info, file.entries, item));
      file.entries.summary.bytes = file.segment.size();
      store.index.update(file.info, file.entries.summary);
      if (file.unsynced.stream().anyMatch(item -> item.batch != null)) {
        store.hasGrown = true;
      }
      stored.addAll(file.unsynced);
      file.unsynced.clear();
    }
  }

  private void roll(Open file) throws IOException {
    fsync(file);
    open.remove(file.info.kind);
    empty.remove(file.info);
    close(file);
    store.tidy();
    reserveSpace();
  }

  /**
   * Closes the segments as they are. After a failure their content is unknown, so nothing may be
   * appended.
   */
  void close() {
    List<Open> all = List.copyOf(open.values());
    open.clear();
    all.forEach(this::close);
  }

  private void close(Open file) {
    try {
      file.segment.close();
    } catch (IOException problem) {
      file.info.isTorn = true;
      store.failures.report("close a segment", problem);
    }
    if (empty.remove(file.info)) {
      store.remove(file.info, BatchIndex.Removal.LOST);
      store.tryDeleteRemoved();
    } else {
      file.entries.finish(file.info);
      store.replaceIndex(file.info, file.entries);
    }
  }
}
