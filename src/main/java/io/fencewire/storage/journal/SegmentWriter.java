package io.fencewire.storage.journal;

import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * A file of the journal while it is written: a head, and records one behind the other.
 * docs/JOURNAL.md has the format.
 */
final class SegmentWriter implements Closeable {
  /** The version of the format. */
  static final int FORMAT = 1;

  /** A record with a batch: its age when it came, and then the batch as it came. */
  static final int BATCH = 1;

  /** A record with a note: the length of its name, the name, and what it says. */
  static final int NOTE = 2;

  /** A record with the id of the network to which the batches of the file belong. */
  static final int NETWORK = 3;

  /** A record with the order key of the batch directly after it. */
  static final int ORDER = 4;

  /** A record that says that the fetched batches of the file are of topics not in use. */
  static final int FETCHED_OTHERS = 5;

  /** How many bytes the head has. */
  static final int HEAD = 28;

  /** How many bytes a record has in front of its body. */
  static final int RECORD = 21;

  /** Records are written and read in pieces of up to so many bytes, unless one is longer. */
  static final int PIECE = 256 * 1024;

  /** The longest body. */
  static final int BODY_MAX = 4 * 1024 * 1024;

  private static final long MAGIC = 0x6c6e72756f6a7766L; // "fwjournl"

  private final StorageDirectory.Output out;
  private final int mark;
  private final OrderKeys keys = new OrderKeys();
  private ByteBuffer piece;

  // Where the piece begins in the file: at a block, whose begin may have been written before.
  private long base;
  private boolean isWritten;
  private long forced;

  /**
   * Begins one.
   *
   * @param number grows with each file
   * @param mark drawn at random, and not 0: it tells records of this file from all other bytes
   */
  SegmentWriter(StorageDirectory.Output out, long number, int mark) {
    this.out = out;
    this.mark = mark;
    this.piece = piece(PIECE / 64);
    piece.putLong(MAGIC).putInt(FORMAT).putInt(mark).putLong(number);
    piece.putInt(crc(piece, 0, piece.position()));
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

  /** The mark of the file with this head; 0 if it is none of ours. */
  static int mark(ByteBuffer head) {
    boolean ours = head.remaining() >= HEAD
        && head.getLong(0) == MAGIC
        && head.getInt(Long.BYTES) == FORMAT
        && head.getInt(HEAD - Integer.BYTES) == crc(head, 0, HEAD - Integer.BYTES);
    return ours ? head.getInt(Long.BYTES + Integer.BYTES) : 0;
  }

  /**
   * The check sum of a record: over its place in the file, so that old blocks which a crash has
   * brought back are not taken for records, and all behind the sum itself.
   */
  static int crc(long place, ByteBuffer bytes, int record, int body) {
    CRC32C crc = new CRC32C();
    for (int i = 0; i < Long.BYTES; i++) {
      crc.update((int) (place >>> (8 * i)));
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
    piece.putInt(mark).putInt(length).putInt(0).putLong(time).put((byte) kind);
    body.accept(piece);
    isWritten = false;
    piece.putInt(at + 8, crc(base + at, piece, at, length));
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

  /** Writes a batch, and its order key unless a reader can derive it. Returns the batch's offset. */
  long putBatch(Batch batch, long time, long order) throws IOException {
    if (order != keys.next(batch.topic(), time)) {
      put(ORDER, time, Long.BYTES, body -> body.putLong(order));
    }
    long offset = size();
    put(BATCH, time, batch.size(), batch::encode);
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

  /** All that was put here is on the disk from now on. */
  void force() throws IOException {
    flush();
    out.force();
    forced = size();
  }

  /** How long the file is. */
  long size() {
    return base + piece.position();
  }

  @Override
  public void close() throws IOException {
    try {
      out.truncate(forced); // the rest is written again, to another file
    } finally {
      out.close();
    }
  }
}
