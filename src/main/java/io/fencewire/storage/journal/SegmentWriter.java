package io.fencewire.storage.journal;

import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.storage.file.DirectoryVersion;
import io.fencewire.storage.file.StorageDirectory;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/** Writes one segment file: a header, then appended records. docs/internals/formats.md has the format. */
final class SegmentWriter implements Closeable {
  /** The version of the format. */
  static final int FORMAT = 1;

  /** A record with a batch: its age on arrival, then the batch as received. */
  static final int BATCH = 1;

  /** A metadata record: the length of its name, the name, and the value. */
  static final int METADATA = 2;

  /** A record with the id of the network to which the batches of the file belong. */
  static final int NETWORK = 3;

  /** A record with the order key of the batch directly after it. */
  static final int ORDER = 4;

  /** A record that says that the fetched batches of the file are of topics not in use. */
  static final int FETCHED_OTHERS = 5;

  /** As {@link #BATCH}, but some of its messages are refused. The state file says which. */
  static final int MIXED_BATCH = 6;

  /** The size of the file header. */
  static final int HEADER_SIZE = DirectoryVersion.SEGMENT_HEADER_SIZE;

  /** The size of a record's header. */
  static final int RECORD = 21;

  /** Records are written and read in chunks of up to this size, unless one is longer. */
  static final int PIECE = 256 * 1024;

  /** The longest body. */
  static final int BODY_MAX = 4 * 1024 * 1024;

  private static final long MAGIC = 0x6c6e72756f6a7766L; // "fwjournl"

  private final StorageDirectory.Output out;
  private final int syncMarker;
  private final BatchOrderKeys keys = new BatchOrderKeys();
  private ByteBuffer piece;

  // The chunk's file offset. It is block-aligned, so its first bytes may have been written before.
  private long base;
  private boolean isWritten;
  private long fsyncedSize;

  /**
   * Starts a segment.
   *
   * @param number grows with each file
   * @param syncMarker random, and not 0; it distinguishes this file's records from all other bytes
   */
  SegmentWriter(StorageDirectory.Output out, long number, int syncMarker) {
    this.out = out;
    this.syncMarker = syncMarker;
    this.piece = piece(PIECE / 64);
    piece.put(header(number, syncMarker));
  }

  static ByteBuffer header(long number, int syncMarker) {
    ByteBuffer header = ByteBuffer.allocate(HEADER_SIZE).order(ByteOrder.LITTLE_ENDIAN);
    header.putLong(MAGIC).putInt(FORMAT).putInt(syncMarker).putLong(number);
    return header.putInt(crc(header, 0, header.position())).flip();
  }

  private ByteBuffer piece(int least) {
    int block = out.block();
    int size = (least + 2 * block - 1) / block * block;
    return ByteBuffer.allocateDirect(size + block)
        .alignedSlice(block)
        .slice(0, size)
        .order(ByteOrder.LITTLE_ENDIAN);
  }

  private static int crc(ByteBuffer bytes, int from, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.slice(from, length));
    return (int) crc.getValue();
  }

  /** The sync marker in this file header; 0 if it is no valid segment header. */
  static int syncMarker(ByteBuffer header) {
    boolean ours = header.remaining() >= HEADER_SIZE
        && header.getLong(0) == MAGIC
        && header.getInt(Long.BYTES) == FORMAT
        && header.getInt(HEADER_SIZE - Integer.BYTES)
            == crc(header, 0, HEADER_SIZE - Integer.BYTES);
    return ours ? header.getInt(Long.BYTES + Integer.BYTES) : 0;
  }

  /**
   * The checksum of a record. It covers all bytes after the checksum field, and the record's file
   * offset, so that stale blocks after a crash are not taken for records.
   */
  static int crc(long offset, ByteBuffer bytes, int record, int body) {
    CRC32C crc = new CRC32C();
    for (int i = 0; i < Long.BYTES; i++) {
      crc.update((int) (offset >>> (8 * i)));
    }
    crc.update(bytes.slice(record + 12, RECORD - 12 + body));
    return (int) crc.getValue();
  }

  /**
   * Writes a record.
   *
   * @param time the wall clock, in milliseconds since 1970
   * @param length how many bytes the body writes
   */
  void put(int kind, long time, int length, Consumer<ByteBuffer> body) throws IOException {
    if (length > BODY_MAX) {
      throw new IllegalArgumentException(
          "a journal record of " + length + " bytes exceeds the limit of " + BODY_MAX);
    }
    if (piece.remaining() < RECORD + length && piece.capacity() >= PIECE) {
      flush();
    }
    if (piece.remaining() < RECORD + length) {
      ByteBuffer before = piece.flip();
      int grown = Math.min(PIECE, 4 * before.capacity());
      piece = piece(Math.max(grown, before.remaining() + RECORD + length)).put(before);
    }
    int at = piece.position();
    piece.putInt(syncMarker).putInt(length).putInt(0).putLong(time).put((byte) kind);
    body.accept(piece);
    isWritten = false;
    piece.putInt(at + 8, crc(base + at, piece, at, length));
  }

  void putMetadata(String name, Bytes value, long time) throws IOException {
    ByteWriter encoded = new ByteWriter(Long.BYTES + name.length() + value.size());
    SegmentSummary.encodeMetadata(name, value, encoded);
    put(METADATA, time, encoded.size(), body -> body.put(encoded.toArray()));
  }

  /** Writes the records with which a segment of this kind begins. */
  void putPreamble(SegmentKind kind, Bytes network, long time) throws IOException {
    if (network.size() > 0) {
      put(NETWORK, time, network.size(), body -> body.put(network.toArray()));
    }
    if (kind.isFetchedOthers()) {
      put(FETCHED_OTHERS, time, 1, body -> body.put((byte) 0));
    }
  }

  /**
   * Writes a batch, and its order key unless a reader can derive it. Returns the batch's offset.
   */
  long putBatch(Batch batch, long time, long order) throws IOException {
    if (order != keys.next(batch.topic(), time)) {
      put(ORDER, time, Long.BYTES, body -> body.putLong(order));
    }
    long offset = size();
    put(batch.verdicts().isEmpty() ? BATCH : MIXED_BATCH, time, batch.size(), batch::encode);
    return offset;
  }

  /** Writes whole blocks. The last one is filled with zeros, and is written again with more. */
  private void flush() throws IOException {
    if (isWritten) {
      return;
    }
    int size = piece.position();
    int begun = size % out.block();
    while (piece.position() % out.block() != 0) {
      piece.put((byte) 0);
    }
    out.write(piece.flip(), base);
    piece.clear().put(0, piece, size - begun, begun).position(begun);
    base += size - begun;
    isWritten = true;
  }

  /** Writes and fsyncs all records appended so far. */
  void fsync() throws IOException {
    flush();
    out.fsync();
    fsyncedSize = size();
  }

  /** The size of the file. */
  long size() {
    return base + piece.position();
  }

  @Override
  public void close() throws IOException {
    try {
      out.truncate(fsyncedSize); // the rest is written again, to another file
    } finally {
      out.close();
    }
  }
}
