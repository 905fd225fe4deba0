package io.fencewire.storage.journal;

import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.VerdictMask;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.storage.file.DirectoryVersion;
import io.fencewire.storage.file.FileKind;
import io.fencewire.storage.file.StorageDirectory;
import io.fencewire.storage.file.TornWrite;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the intact records of a segment in order, and skips damage. Each batch has its own
 * signature, so the records after damaged bytes are as trustworthy as those before.
 */
final class SegmentReader implements Closeable {
  /** After a kill, the last block of a file ends with zeros where nothing was written yet. */
  private static final int UNWRITTEN_MAX = 4_096;

  private final StorageDirectory.Input in;
  private final long end;
  private final int syncMarker;
  private final boolean hasHeader;
  private byte[] bytes; // a long record makes it longer
  private ByteBuffer view;
  private long base; // the file offset of the buffer's first byte
  private int at;
  private int limit;
  private int body;
  private int length;
  private long good;
  private long damaged;
  private long torn;
  private final List<Batch> unverified = new ArrayList<>();
  private long dataEnd; // after the last skipped byte that is not zero
  private boolean over;
  private @Nullable Bytes network;
  private final BatchOrderKeys keys = new BatchOrderKeys();
  private @Nullable Batch batch;
  private long order;
  private long orderFor; // the offset of the batch whose key the last order record had

  /** Reads a file up to its present end. */
  SegmentReader(StorageDirectory.Input in) throws IOException {
    this.in = in;
    try {
      this.end = in.size();
      bytes = new byte[(int) Math.min(end, SegmentWriter.PIECE / 4)];
      view = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
      fill(SegmentWriter.HEADER_SIZE);
      int stated = SegmentWriter.syncMarker(view.slice(0, limit).order(ByteOrder.LITTLE_ENDIAN));
      this.hasHeader = stated != 0;
      this.syncMarker = hasHeader ? stated : recoverSyncMarker();
    } catch (IOException problem) {
      in.close();
      throw problem;
    }
    this.at = syncMarker == 0 ? 0 : SegmentWriter.HEADER_SIZE;
    this.good = at;
  }

  private int recoverSyncMarker() throws IOException {
    DirectoryVersion.refuseNewer(
        "a segment", FileKind.SEGMENT.magic(), Arrays.copyOf(bytes, SegmentWriter.HEADER_SIZE));
    return SyncMarkerSearch.find(in.readAt(0, (int) Math.min(end, SyncMarkerSearch.BYTES_MAX)));
  }

  /** Advances to the next record; false if there is none. */
  boolean next() throws IOException {
    while (syncMarker != 0 && !over) {
      if (limit - at < SegmentWriter.RECORD) {
        if (!fill(SegmentWriter.RECORD)) {
          break;
        }
        continue;
      }
      int size = view.getInt(at + 4);
      boolean mayBe = view.getInt(at) == syncMarker && size > 0 && size <= SegmentWriter.BODY_MAX;
      if (mayBe && limit - at < SegmentWriter.RECORD + size && fill(SegmentWriter.RECORD + size)) {
        continue;
      }
      if (mayBe
          && limit - at >= SegmentWriter.RECORD + size
          && view.getInt(at + 8) == SegmentWriter.crc(base + at, view, at, size)) {
        damaged += base + at - good;
        body = at + SegmentWriter.RECORD;
        length = size;
        at = body + size;
        good = base + at;
        decode();
        return true;
      }
      if (mayBe && limit - at >= SegmentWriter.RECORD + size) {
        int from = at + SegmentWriter.RECORD;
        Stream.ofNullable(decode(SegmentWriter.BATCH, new ByteReader(bytes, from, from + size)))
            .forEach(unverified::add);
      }
      dataEnd = bytes[at] == 0 ? dataEnd : base + at + 1;
      at++;
    }
    if (!over) {
      over = true;
      countTail();
    }
    return false;
  }

  /** Decides whether the bytes after the last record are unwritten, torn or damaged. */
  private void countTail() throws IOException {
    for (int i = at; i < limit; i++) {
      dataEnd = bytes[i] == 0 ? dataEnd : base + i + 1;
    }
    if (syncMarker == 0) { // the header is fsynced before the first batch
      damaged = dataEnd == 0 && end <= UNWRITTEN_MAX ? 0 : end;
      torn = end < SegmentWriter.HEADER_SIZE ? damaged : 0;
    } else if (dataEnd > good || end - good >= UNWRITTEN_MAX) {
      ByteBuffer header = in.readAt(good, SegmentWriter.RECORD).clear();
      int size = header.getInt(4);
      boolean hasSize =
          header.getInt(0) == syncMarker && size > 0 && size <= SegmentWriter.BODY_MAX;
      damaged += end - good;
      torn =
          TornWrite.explains(good, good + SegmentWriter.RECORD + (hasSize ? size : 0), dataEnd, end)
              ? end - good
              : 0;
    }
  }

  /**
   * Compacts the buffer and reads more; false at the end of the file.
   *
   * @param need how many bytes the buffer must hold
   */
  private boolean fill(int need) throws IOException {
    byte[] other = need > bytes.length ? new byte[need] : bytes;
    System.arraycopy(bytes, at, other, 0, limit - at);
    if (other.length > bytes.length) {
      bytes = other;
      view = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }
    base += at;
    limit -= at;
    at = 0;
    int free = (int) Math.min(bytes.length - limit, end - base - limit);
    int read = free <= 0 ? -1 : in.read(view.limit(limit + free).position(limit), base + limit);
    view.clear();
    limit += Math.max(0, read);
    return read > 0;
  }

  private void decode() {
    batch = hasBatch() ? decode(kind(), body()) : null;
    if (batch != null) {
      long derived = keys.next(batch.topic(), time());
      order = orderFor == offset() ? order : derived;
    } else if (kind() == SegmentWriter.ORDER && length == Long.BYTES) {
      order = view.getLong(body);
      orderFor = good;
    } else if (kind() == SegmentWriter.NETWORK) {
      network = Bytes.wrap(Arrays.copyOfRange(bytes, body, at));
    }
  }

  private boolean hasBatch() {
    return kind() == SegmentWriter.BATCH || kind() == SegmentWriter.MIXED_BATCH;
  }

  /** A mixed batch is a gap unless it gets its saved verdicts. */
  private static @Nullable Batch decode(int kind, ByteReader body) {
    try {
      Batch batch = Batch.decode(body);
      return kind == SegmentWriter.MIXED_BATCH
          ? batch.withVerdicts(VerdictMask.unknown(batch.count()))
          : batch;
    } catch (WireException later) {
      return null; // a later version wrote it
    }
  }

  /** The batch of an entry, whose record should be at this index; null if it is damaged. */
  static @Nullable Batch batchAt(ByteBuffer bytes, int at, IndexEntry entry, int syncMarker) {
    int body = at + SegmentWriter.RECORD;
    boolean isIntact = body + entry.size() <= bytes.limit()
        && bytes.getInt(at) == syncMarker
        && bytes.getInt(at + 4) == entry.size()
        && bytes.getInt(at + 8) == SegmentWriter.crc(entry.offset(), bytes, at, entry.size());
    int from = bytes.arrayOffset() + body;
    return isIntact
        ? decode(bytes.get(body - 1), new ByteReader(bytes.array(), from, from + entry.size()))
        : null;
  }

  /** The record's batch; null if it has none. */
  @Nullable
  Batch batch() {
    return batch;
  }

  /** The order key of that batch. */
  long order() {
    return order;
  }

  /** The record's offset in the file. */
  long offset() {
    return base + body - SegmentWriter.RECORD;
  }

  int syncMarker() {
    return syncMarker;
  }

  long size() {
    return end;
  }

  /** The network that the file has named so far, or null. */
  @Nullable
  Bytes network() {
    return network;
  }

  /** What kind of record it is. */
  int kind() {
    return bytes[body - 1];
  }

  /** When it came, in milliseconds since 1970. */
  long time() {
    return view.getLong(body - 9);
  }

  /** The body of the current record. */
  ByteReader body() {
    return new ByteReader(bytes, body, body + length);
  }

  /** Whether it is a batch on this topic, in UTF-8. */
  boolean isBatch(byte[] topic) {
    return hasBatch() && Batch.isOn(topic, bytes, body, length);
  }

  /** How many bytes so far were no records; 0 if the file is whole. */
  long damaged() {
    return damaged;
  }

  /** What the records with a wrong checksum seem to hold. Any field may be wrong. */
  List<Batch> unverified() {
    return unverified;
  }

  /** How many of those are at the end, and are explained by a crash. */
  long torn() {
    return torn;
  }

  /** Whether the header is damaged, and the records have supplied the sync marker. */
  boolean isRecovered() {
    return !hasHeader && syncMarker != 0;
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
