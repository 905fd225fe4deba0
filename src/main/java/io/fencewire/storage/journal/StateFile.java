package io.fencewire.storage.journal;

import io.fencewire.common.BoundedMap;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.BatchId;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.PackedLogMap;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.VerdictMask;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.storage.file.FailureLog;
import io.fencewire.storage.file.StorageDirectory;
import io.fencewire.storage.journal.BatchStore.RefusedBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * The store's id, its floors and its refused batches. Changes are appended to a file, which is
 * compacted when half of it is outdated. Thread-safe; only the constructor and {@link #save} block.
 */
final class StateFile {
  static final String NAME = "store.state";
  static final int FLOORS_MAX = 131_072;
  static final int REFUSED_MAX = 65_536;

  private static final long MAGIC = 0x7365746174737766L; // "fwstates"
  private static final int FORMAT = 1;
  private static final int HEADER = 12;
  private static final int FRAME = Short.BYTES + Integer.BYTES;
  private static final int BODY_MAX = 512;
  private static final int OUTDATED_MIN = 1_024;
  private static final int ID = 1;
  private static final int FLOOR = 2;
  private static final int REFUSED = 3;
  private static final int VERDICTS = 8;
  private static final int FLOORS = 9;

  /** Fewer floors get a record each, which the third release can read. */
  private static final int PACKED_MIN = 1_024;

  private final StorageDirectory disk;
  private final Object saving = new Object();
  private final PackedLogMap floors = new PackedLogMap();
  private final Map<BatchId, RefusedBatch> refused = new BoundedMap<>(REFUSED_MAX);
  private final Map<BatchId, RefusedBatch> mixed = new LinkedHashMap<>(); // the caller limits them
  private ByteWriter unsaved = new ByteWriter(64);
  private long id;
  private long records;
  private long size;
  private boolean mustRewrite = true;

  StateFile(StorageDirectory disk, RandomGenerator random, FailureLog failures) throws IOException {
    this.disk = disk;
    if (disk.has(NAME)) {
      mustRewrite = !decode(disk.readAll(NAME)) || id == 0;
      if (mustRewrite) {
        failures.report("read all of " + NAME, new IOException("it is damaged; the rest is used"));
      }
    }
    id = id == 0 ? random.nextLong() | 1 : id;
  }

  /** Reads all intact records. False if there is anything else. */
  private boolean decode(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    boolean isIntact = bytes.length >= HEADER && in.getLong() == MAGIC && in.getInt() == FORMAT;
    int at = HEADER;
    while (at + FRAME < bytes.length) {
      int length = in.getShort(at);
      int body = at + FRAME;
      if (length > 0
          && length <= Math.min(BODY_MAX, bytes.length - body)
          && in.getInt(at + Short.BYTES) == IndexFile.checksum(bytes, body, length)) {
        at = body + length;
        isIntact &= apply(new ByteReader(bytes, body, at));
        records++;
      } else {
        isIntact = false;
        at++;
      }
    }
    size = bytes.length;
    return isIntact && at == size;
  }

  private boolean apply(ByteReader in) {
    try {
      int kind = in.u8("kind");
      if (kind == ID) {
        id = in.u64("store");
      } else if (kind == FLOORS) {
        PackedLogMap.decode(in.bytes(in.remaining(), "floors"))
            .forEach(one -> putFloor(
                one.log(),
                new LogFloor(Math.min(one.first(), LogLocations.NUMBER_MAX), one.second())));
      } else if (kind == FLOOR || kind == REFUSED || kind == VERDICTS) {
        LogId log = in.log();
        long number = in.u64("batch");
        if (number < 1 || number > LogLocations.NUMBER_MAX) {
          return false;
        }
        if (kind == FLOOR) {
          putFloor(log, new LogFloor(number, in.remaining() > 0 ? in.u64("message") : 0));
        } else {
          put(new RefusedBatch(
              log,
              TopicMessage.decode(in),
              number,
              in.u64("first message"),
              in.u64("next message"),
              kind == VERDICTS ? VerdictMask.decode(in) : VerdictMask.NONE));
        }
      }
      return true;
    } catch (WireException | IllegalArgumentException damaged) {
      return false;
    }
  }

  long id() {
    return id;
  }

  synchronized long floor(LogId log) {
    return floorOf(log).batch();
  }

  synchronized LogFloor floorOf(LogId log) {
    PackedLogMap.Entry floor = floors.get(log);
    return floor == null ? LogFloor.NONE : new LogFloor(floor.first(), floor.second());
  }

  private boolean putFloor(LogId log, LogFloor floor) {
    LogFloor raised = floorOf(log).max(floor);
    if (raised.equals(floorOf(log))) {
      return false;
    }
    floors.put(log, raised.batch(), raised.message());
    floors.trim(FLOORS_MAX, any -> false);
    return true;
  }

  void raiseFloor(LogId log, long number) {
    raiseFloor(log, new LogFloor(number, 0));
  }

  synchronized void raiseFloor(LogId log, LogFloor floor) {
    if (putFloor(log, floor)) {
      append(body(log, floorOf(log)));
    }
  }

  synchronized List<RefusedBatch> refused() {
    return Stream.concat(refused.values().stream(), mixed.values().stream()).toList();
  }

  private boolean put(RefusedBatch batch) {
    if (batch.isMixed()) {
      refused.remove(batch.id());
    }
    return !batch.equals((batch.isMixed() ? mixed : refused).put(batch.id(), batch));
  }

  /** The record stays in the file until the next compaction. */
  synchronized void removeMixed(BatchId batch) {
    mixed.remove(batch);
  }

  synchronized void addRefused(RefusedBatch batch) {
    if (put(batch)) {
      append(body(batch));
    }
  }

  /** Removes a topic's name from the file. Floors replace its refused batches. */
  synchronized void purge(String topic) {
    for (RefusedBatch batch : refused()) {
      if (batch.topic().equals(topic)) {
        refused.remove(batch.id());
        putFloor(batch.log(), new LogFloor(batch.number(), batch.nextMessage() - 1));
        mustRewrite = true;
      }
    }
  }

  /** The same for its mixed batches, once no file has them. */
  synchronized void purgeMixed(BatchId batch) {
    mustRewrite |= mixed.remove(batch) != null;
  }

  private void append(ByteWriter body) {
    records++;
    mustRewrite |= records
        > 2L * (floors.chunkCount() + refused.size() + mixed.size())
            + floors.size() / 8
            + OUTDATED_MIN;
    if (!mustRewrite) {
      frame(body, unsaved);
    }
  }

  private static ByteWriter body(int kind, LogId log, long number) {
    return new ByteWriter(64).u8(kind).log(log).u64(number);
  }

  private static ByteWriter body(LogId log, LogFloor floor) {
    return body(FLOOR, log, floor.batch()).u64(floor.message());
  }

  private static ByteWriter body(RefusedBatch batch) {
    ByteWriter out =
        body(batch.verdicts().isEmpty() ? REFUSED : VERDICTS, batch.log(), batch.number());
    TopicMessage.encode(batch.topic(), out);
    out.u64(batch.firstMessage()).u64(batch.nextMessage());
    if (!batch.verdicts().isEmpty()) {
      batch.verdicts().encode(out);
    }
    return out;
  }

  private static void frame(ByteWriter body, ByteWriter out) {
    byte[] bytes = body.toArray();
    out.u16(bytes.length)
        .u32(Integer.toUnsignedLong(IndexFile.checksum(bytes, 0, bytes.length)))
        .bytes(bytes);
  }

  /** The next save writes the whole file. */
  synchronized void invalidate() {
    mustRewrite = true;
  }

  /** Writes and fsyncs the changes, if there are any. */
  void save() throws IOException {
    synchronized (saving) {
      try {
        if (!appendChanges()) {
          rewrite();
        }
      } catch (IOException problem) {
        invalidate();
        throw problem;
      }
    }
  }

  private boolean appendChanges() throws IOException {
    byte[] changes;
    synchronized (this) {
      if (mustRewrite || unsaved.size() == 0) {
        return !mustRewrite;
      }
      changes = unsaved.toArray();
      unsaved = new ByteWriter(64);
    }
    try (StorageDirectory.Output file = disk.update(NAME)) {
      file.write(ByteBuffer.wrap(changes), size);
      file.fsync();
    } catch (NoSuchFileException deleted) {
      return false;
    }
    size += changes.length;
    return true;
  }

  private void rewrite() throws IOException {
    List<ByteWriter> allFloors = new ArrayList<>();
    List<RefusedBatch> allRefused;
    synchronized (this) {
      if (floors.size() < PACKED_MIN) {
        floors.forEach(
            one -> allFloors.add(body(one.log(), new LogFloor(one.first(), one.second()))));
      } else {
        floors
            .encodeChunks()
            .forEach(chunk ->
                allFloors.add(new ByteWriter(1 + chunk.size()).u8(FLOORS).bytes(chunk)));
      }
      allRefused = refused();
      records = (long) allFloors.size() + refused.size() + mixed.size();
      unsaved = new ByteWriter(64);
      mustRewrite = false;
    }
    ByteWriter out = new ByteWriter(64).u64(MAGIC).u32(FORMAT);
    frame(new ByteWriter(16).u8(ID).u64(id), out);
    allFloors.forEach(body -> frame(body, out));
    allRefused.forEach(batch -> frame(body(batch), out));
    disk.replace(NAME, out.toArray());
    size = out.size();
  }
}
