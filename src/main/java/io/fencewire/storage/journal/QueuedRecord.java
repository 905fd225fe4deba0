package io.fencewire.storage.journal;

import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A batch or a metadata record in the write queue. */
final class QueuedRecord {
  final SegmentKind kind;
  final long time;
  final @Nullable Batch batch;
  final long order;
  final String name;
  final Bytes value;

  /** Fetched batches have their own part of the queue. */
  final boolean isBackfill;

  /** Its offset in the segment that it was last put into. */
  long offset;

  /** The wall clock and the uptime when it was queued. */
  long queuedMillis;

  long queuedUptimeMillis;

  QueuedRecord(SegmentKind kind, JournalRecord stored, boolean isBackfill) {
    this.kind = kind;
    this.time = stored.time();
    this.batch = stored.batch();
    this.order = stored.order();
    this.name = "";
    this.value = Bytes.EMPTY;
    this.isBackfill = isBackfill;
  }

  QueuedRecord(long time, String name, Bytes value) {
    this.kind = SegmentKind.WANTED;
    this.time = time;
    this.batch = null;
    this.order = 0;
    this.name = name;
    this.value = value;
    this.isBackfill = false;
  }

  int size() {
    return batch == null ? name.length() + value.size() : batch.size();
  }

  /** The most that a batch takes in a segment, with its order key. */
  int diskBytes() {
    return size() + BatchStore.BATCH_OVERHEAD;
  }

  IndexEntry entry() {
    return IndexEntry.of(Objects.requireNonNull(batch), offset, time, order);
  }
}
