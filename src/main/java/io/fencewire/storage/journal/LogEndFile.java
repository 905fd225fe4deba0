package io.fencewire.storage.journal;

import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.storage.file.FailureLog;
import io.fencewire.storage.file.StorageDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/** The file of a {@link LogEndStore}. It blocks, and has one user at a time. */
final class LogEndFile {
  static final String NAME = "ends.state";

  private static final long MAGIC = 0x646e65676f6c7766L; // "fwlogend"
  private static final int FORMAT = 1;
  private static final int FRAME = Long.BYTES + 2 * Integer.BYTES;

  private final StorageDirectory disk;
  private final NetworkBatchFilter network;

  /** 0 if the next write must replace the file. */
  private long size;

  LogEndFile(StorageDirectory disk, NetworkBatchFilter network) {
    this.disk = disk;
    this.network = network;
  }

  /** The intact records of this network. Each has the magic, so damage to one loses no other. */
  List<JournalRecord> read(FailureLog failures) throws IOException {
    byte[] bytes = disk.has(NAME) ? disk.readAll(NAME) : new byte[0];
    ByteBuffer in = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    List<JournalRecord> records = new ArrayList<>();
    int at = 0;
    size = 0;
    while (at + FRAME < bytes.length) {
      int length = in.getInt(at + Long.BYTES);
      int body = at + FRAME;
      if (in.getLong(at) == MAGIC
          && length > 0
          && length <= bytes.length - body
          && in.getInt(body - Integer.BYTES) == IndexFile.checksum(bytes, body, length)
          && decode(new ByteReader(bytes, body, body + length), records)) {
        at = body + length;
        size += FRAME + length;
      } else {
        at++;
      }
    }
    if (size != bytes.length) {
      size = 0;
      failures.report("read all of " + NAME, new IOException("it is damaged; the rest is used"));
    }
    return records;
  }

  private boolean decode(ByteReader in, List<JournalRecord> into) {
    try {
      if (in.u8("format") == FORMAT) {
        Bytes id = in.bytes(in.u8("length"), "network");
        long time = in.u64("time");
        Batch batch = Batch.decode(in);
        if (network.accepts(batch, id.size() == 0 ? null : id)) {
          into.add(new JournalRecord(batch, time, 0));
        }
      }
      return true;
    } catch (WireException damaged) {
      return false;
    }
  }

  /** Appends and fsyncs. False if the file must be replaced, or would exceed this size. */
  boolean append(List<JournalRecord> records, long sizeMax) throws IOException {
    byte[] bytes = encode(records);
    if (size == 0 || size + bytes.length > sizeMax || !disk.has(NAME)) {
      return false;
    }
    try (StorageDirectory.Output file = disk.update(NAME)) {
      file.write(ByteBuffer.wrap(bytes), size);
      file.fsync();
    }
    size += bytes.length;
    return true;
  }

  void replace(List<JournalRecord> records) throws IOException {
    byte[] bytes = encode(records);
    if (!records.isEmpty()) {
      disk.replace(NAME, bytes);
    } else if (disk.has(NAME)) {
      disk.delete(NAME);
      disk.fsyncDirectory();
    }
    size = bytes.length;
  }

  private byte[] encode(List<JournalRecord> records) {
    ByteWriter out = new ByteWriter(64);
    for (JournalRecord record : records) {
      ByteWriter body = new ByteWriter(64 + record.batch().size());
      body.u8(FORMAT).u8(network.id().size()).bytes(network.id()).u64(record.time());
      record.batch().encode(body);
      byte[] bytes = body.toArray();
      out.u64(MAGIC)
          .u32(bytes.length)
          .u32(Integer.toUnsignedLong(IndexFile.checksum(bytes, 0, bytes.length)))
          .bytes(bytes);
    }
    return out.toArray();
  }
}
