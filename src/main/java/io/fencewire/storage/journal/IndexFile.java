package io.fencewire.storage.journal;

import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.storage.file.StorageDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** The index file beside a closed segment. It is never fsynced, because it can be rebuilt. */
final class IndexFile {
  private static final int ENTRY = IndexEntry.BYTES;
  private static final int HEADER = 20;
  private static final long MAGIC = 0x7864696765737766L; // "fwsegidx"

  /** Release 3 rebuilds such a file. With its entries, it would deliver the refused messages of mixed batches. */
  private static final int FORMAT = 3;

  /** The same layout, from release 3, which leaves mixed batches out. */
  private static final int FORMAT_WITHOUT_MIXED = 2;

  private IndexFile() {}

  static byte[] encode(SegmentIndex index, Bytes network) {
    ByteWriter summary = new ByteWriter(256);
    index.summary.encode(summary);
    byte[] tail = summary.bytes(network).toArray();
    int count = index.logs().stream().mapToInt(log -> index.entries(log).size()).sum();
    ByteBuffer out =
        ByteBuffer.allocate(HEADER + count * ENTRY + tail.length).order(ByteOrder.LITTLE_ENDIAN);
    out.putLong(MAGIC).putInt(FORMAT).putInt(count).putInt(checksum(tail, 0, tail.length));
    for (LogId log : index.logs()) {
      for (IndexEntry entry : index.entries(log)) {
        int at = out.position();
        out.putLong(entry.packed())
            .putLong(entry.nextMessage())
            .putLong(entry.time())
            .putLong(entry.order());
        out.putInt(entryChecksum(out, at, index.summary.syncMarker, at));
      }
    }
    return out.put(tail).array();
  }

  /**
   * Null if the file is damaged, was made for another network, or may lack mixed batches of the store.
   *
   * @param network null for any
   */
  static @Nullable SegmentSummary readSummary(
      StorageDirectory.Input file, SegmentInfo segment, @Nullable Bytes network, boolean hasMixed)
      throws IOException {
    ByteBuffer header = file.readAt(0, HEADER);
    if (header.limit() < HEADER || header.getLong() != MAGIC) {
      return null;
    }
    int format = header.getInt();
    if (format != FORMAT && (format != FORMAT_WITHOUT_MIXED || hasMixed)) {
      return null;
    }
    long at = HEADER + Integer.toUnsignedLong(header.getInt()) * ENTRY;
    long size = file.size() - at;
    if (size <= 0 || size > Integer.MAX_VALUE / 2) {
      return null;
    }
    byte[] tail = file.readAt(at, (int) size).array();
    if (header.getInt() != checksum(tail, 0, tail.length)) {
      return null;
    }
    try {
      ByteReader in = new ByteReader(tail, 0, tail.length);
      SegmentSummary summary = SegmentSummary.decode(segment, in);
      return network == null || in.bytes(in.remaining(), "network").equals(network)
          ? summary
          : null;
    } catch (WireException damaged) {
      return null;
    }
  }

  /** The entries of a part of an extent; null if one is damaged. */
  static @Nullable List<IndexEntry> readEntries(
      StorageDirectory.Input file, SegmentBatchRange extent, long from, long to)
      throws IOException {
    int count = (int) (to - from + 1);
    long position = HEADER + (extent.slot() + from - extent.from()) * ENTRY;
    ByteBuffer in = file.readAt(position, count * ENTRY);
    List<IndexEntry> entries = new ArrayList<>(count);
    while (in.remaining() >= ENTRY) {
      int at = in.position();
      IndexEntry entry = IndexEntry.unpack(
          from + entries.size(), in.getLong(), in.getLong(), in.getLong(), in.getLong());
      if (in.getInt() != entryChecksum(in, at, extent.segment().syncMarker, position + at)
          || entry.offset() < 0
          || entry.end() > extent.segment().bytes) {
        return null;
      }
      entries.add(entry);
    }
    return entries.size() == count ? entries : null;
  }

  /**
   * The sync marker and the position expose blocks of another file, which a power cut may leave.
   */
  private static int entryChecksum(ByteBuffer bytes, int at, int syncMarker, long position) {
    return checksum(bytes.array(), bytes.arrayOffset() + at, ENTRY - Integer.BYTES)
        + syncMarker
        + (int) position;
  }

  static int checksum(byte[] bytes, int from, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, from, length);
    return (int) crc.getValue();
  }
}
