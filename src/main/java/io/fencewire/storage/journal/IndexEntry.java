package io.fencewire.storage.journal;

import io.fencewire.protocol.wire.Batch;

/**
 * Where a batch is in its segment.
 *
 * @param offset of its record
 * @param size of the batch
 * @param time the timestamp of its record
 */
record IndexEntry(
    long number, int offset, int size, int messages, long nextMessage, long time, long order) {
  /** Its size in an index file. */
  static final int BYTES = 36;

  static IndexEntry of(Batch batch, long offset, long time, long order) {
    return new IndexEntry(
        batch.number(),
        Math.toIntExact(offset),
        batch.size(),
        batch.count(),
        batch.first() + batch.count(),
        time,
        order);
  }

  static IndexEntry unpack(long number, long packed, long nextMessage, long time, long order) {
    return new IndexEntry(
        number,
        (int) packed,
        (int) (packed >>> 32) & 0xffffff,
        (int) (packed >>> 56) + 1,
        nextMessage,
        time,
        order);
  }

  /** Offset, size and the number of messages in eight bytes. */
  long packed() {
    return offset | ((long) size << 32) | ((messages - 1L) << 56);
  }

  /** The offset after its record. */
  long end() {
    return (long) offset + SegmentWriter.RECORD + size;
  }
}
