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
import io.fencewire.storage.file.AppendFile;
import io.fencewire.storage.file.DirectoryGuard;
import io.fencewire.storage.file.StorageDirectory;
import io.fencewire.storage.journal.BatchStore.LostEnd;
import io.fencewire.storage.journal.BatchStore.RefusedBatch;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * The store's id, its floors, its refused batches and its lost log ends. Changes are appended to a file, which is
 * compacted when half of it is outdated. Thread-safe; only the constructor and {@link #save} block.
 */
public final class StateFile {
  /** Its name in the directory. */
  public static final String NAME = "store.state";

  static final int FLOORS_MAX = 131_072;
  static final int REFUSED_MAX = 65_536;

  private static final int LOST_MAX = 65_536;
  private static final int OUTDATED_MIN = 1_024;
  private static final int ID = 1;
  private static final int FLOOR = 2;
  private static final int REFUSED = 3;
  private static final int VERDICTS = 8;
  private static final int FLOORS = 9;
  private static final int LOST_END = 10;
  private static final int END_FILE = 11;

  /** Fewer floors get a record each, which the third release can read. */
  private static final int PACKED_MIN = 1_024;

  private final AppendFile file;
  private final Object saving = new Object();
  private final PackedLogMap floors = new PackedLogMap();
  private final Map<BatchId, RefusedBatch> refused = new BoundedMap<>(REFUSED_MAX);
  private final Map<BatchId, RefusedBatch> mixed = new LinkedHashMap<>(); // the caller limits them
  private final Map<LogId, LostEnd> lost = new BoundedMap<>(LOST_MAX);
  private List<byte[]> unsaved = new ArrayList<>();
  private long id;
  private boolean hasEndFile;
  private long records;
  private boolean mustRewrite;

  StateFile(StorageDirectory disk, DirectoryGuard guard, RandomGenerator random)
      throws IOException {
    file = new AppendFile(disk, guard, NAME);
    file.read(this::apply);
    mustRewrite = file.needsRepair() || id == 0;
    id = id == 0 ? random.nextLong() | 1 : id;
  }

  private void apply(ByteReader in) throws WireException {
    records++;
    int kind = in.u8("kind");
    switch (kind) {
      case ID -> id = in.u64("store");
      case END_FILE -> hasEndFile = in.flag("has ends");
      case FLOORS ->
        PackedLogMap.decode(in.bytes(in.remaining(), "floors"))
            .forEach(one -> putFloor(
                one.log(),
                new LogFloor(Math.min(one.first(), LogLocations.NUMBER_MAX), one.second())));
      case FLOOR, REFUSED, VERDICTS, LOST_END -> {
        LogId log = in.log();
        long number = in.u64("batch");
        if (number < 1 || number > LogLocations.NUMBER_MAX) {
          throw new WireException("no batch has the number " + number);
        }
        if (kind == FLOOR) {
          putFloor(log, new LogFloor(number, in.remaining() > 0 ? in.u64("message") : 0));
        } else if (kind == LOST_END) {
          lost.put(
              log,
              new LostEnd(
                  log, TopicMessage.decode(in), in.u64("time"), number, in.u64("next message")));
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
      default -> {} // a kind of a later release
    }
  }

  long id() {
    return id;
  }

  synchronized boolean hasFloors() {
    return !floors.isEmpty();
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

  /** Whether {@link LogEndFile} should exist. Its loss would hide gaps, and nothing else shows it. */
  synchronized boolean hasEndFile() {
    return hasEndFile;
  }

  synchronized void setEndFile(boolean exists) {
    if (hasEndFile != exists) {
      hasEndFile = exists;
      append(endFileBody());
    }
  }

  private synchronized ByteWriter endFileBody() {
    return new ByteWriter(2).u8(END_FILE).u8(hasEndFile ? 1 : 0);
  }

  synchronized void addLost(LostEnd end) {
    LostEnd known = lost.get(end.log());
    if (known == null || known.number() < end.number()) {
      lost.put(end.log(), end);
      append(body(end));
    }
  }

  synchronized List<LostEnd> lost() {
    return List.copyOf(lost.values());
  }

  synchronized boolean hasLost() {
    return !lost.isEmpty();
  }

  synchronized boolean hasLost(LogId log) {
    return lost.containsKey(log);
  }

  /** A signed batch proves this end again. */
  synchronized void removeLost(LostEnd end) {
    mustRewrite |= lost.remove(end.log(), end);
  }

  /** Removes a topic's name from the file. Floors replace its refused batches. */
  synchronized void purge(String topic) {
    mustRewrite |= lost.values().removeIf(end -> end.topic().equals(topic));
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
        > 2L * (floors.chunkCount() + refused.size() + mixed.size() + lost.size())
            + floors.size() / 8
            + OUTDATED_MIN;
    if (!mustRewrite) {
      unsaved.add(body.toArray());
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

  private static ByteWriter body(LostEnd end) {
    ByteWriter out = body(LOST_END, end.log(), end.number());
    TopicMessage.encode(end.topic(), out);
    return out.u64(end.time()).u64(end.nextMessage());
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
    List<byte[]> changes;
    synchronized (this) {
      if (mustRewrite || unsaved.isEmpty()) {
        return !mustRewrite;
      }
      changes = unsaved;
      unsaved = new ArrayList<>();
    }
    if (!file.canAppend()) {
      return false;
    }
    file.append(changes);
    return true;
  }

  private void rewrite() throws IOException {
    List<ByteWriter> allFloors = new ArrayList<>();
    List<RefusedBatch> allRefused;
    List<LostEnd> allLost;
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
      allLost = lost();
      records = (long) allFloors.size() + refused.size() + mixed.size() + lost.size();
      unsaved = new ArrayList<>();
      mustRewrite = false;
    }
    List<byte[]> bodies = new ArrayList<>();
    bodies.add(new ByteWriter(16).u8(ID).u64(id).toArray());
    allFloors.forEach(body -> bodies.add(body.toArray()));
    allRefused.forEach(batch -> bodies.add(body(batch).toArray()));
    allLost.forEach(end -> bodies.add(body(end).toArray()));
    if (hasEndFile()) {
      bodies.add(endFileBody().toArray());
    }
    file.replace(bodies);
  }
}
