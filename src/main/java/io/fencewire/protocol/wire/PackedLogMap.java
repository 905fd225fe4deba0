package io.fencewire.protocol.wire;

import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Two numbers for each of many logs, in five to twelve bytes a log. Neighbouring runs of an author share
 * a chunk, which is the same on the heap and in files. docs/internals/formats.md has its layout.
 */
public final class PackedLogMap {
  /** With its author, a chunk fits into a record of the state file. */
  private static final int CHUNK_BYTES_MAX = 440;

  private static final Comparator<LogId> BY_AUTHOR =
      Comparator.comparing(LogId::author).thenComparingLong(LogId::run);

  // By their first logs. The second map is in the order of their last changes.
  private final TreeMap<LogId, byte[]> chunks = new TreeMap<>(BY_AUTHOR);
  private final Map<LogId, Integer> counts = new LinkedHashMap<>();
  private int size;

  /** A log's numbers. The first is not negative. */
  public record Entry(LogId log, long first, long second) {}

  /**
   * Reads what {@link #encode} has written.
   *
   * @throws IllegalArgumentException if it is malformed
   */
  public static PackedLogMap decode(Bytes bytes) {
    PackedLogMap map = new PackedLogMap();
    ByteReader in = ByteReader.of(bytes);
    try {
      while (in.remaining() > 0) {
        PeerId author = PeerId.of(in.array(PeerId.SIZE, "author"));
        map.store(unpack(author, in.array(in.u16("length"), "chunk")));
      }
    } catch (WireException malformed) {
      throw new IllegalArgumentException(malformed.getMessage(), malformed);
    }
    return map;
  }

  /** All chunks, the least recently changed first. */
  public Bytes encode() {
    ByteWriter out = new ByteWriter(6 * size);
    encodeChunks().forEach(out::bytes);
    return Bytes.wrap(out.toArray());
  }

  /** The same in parts, each of which can be decoded alone. */
  public List<Bytes> encodeChunks() {
    List<Bytes> all = new ArrayList<>();
    for (LogId key : counts.keySet()) {
      byte[] chunk = Objects.requireNonNull(chunks.get(key));
      all.add(Bytes.wrap(new ByteWriter(PeerId.SIZE + Short.BYTES + chunk.length)
          .bytes(key.author().toBytes())
          .u16(chunk.length)
          .bytes(chunk)
          .toArray()));
    }
    return all;
  }

  /** Those logs that another of the same author follows in this collection. */
  public static List<LogId> allButLastRuns(Collection<LogId> logs) {
    Map<PeerId, LogId> last = new HashMap<>();
    logs.forEach(log -> last.put(log.author(), log));
    return logs.stream().filter(log -> !log.equals(last.get(log.author()))).toList();
  }

  public int size() {
    return size;
  }

  public int chunkCount() {
    return chunks.size();
  }

  public boolean isEmpty() {
    return size == 0;
  }

  /** Null if it lacks the log. */
  public @Nullable Entry get(LogId log) {
    LogId key = keyOf(log);
    if (key != null) {
      ChunkReader in = new ChunkReader(Objects.requireNonNull(chunks.get(key)));
      while (in.next() && in.run <= log.run()) {
        if (in.run == log.run()) {
          return new Entry(log, in.first, in.second);
        }
      }
    }
    return null;
  }

  /** Adds a log, or replaces its numbers. */
  public void put(LogId log, long first, long second) {
    LogId key = keyOf(log);
    List<Entry> entries = take(key != null ? key : ofAuthor(chunks.higherKey(log), log));
    entries.removeIf(entry -> entry.log.run() == log.run());
    entries.add(new Entry(log, first, second));
    entries.sort(Comparator.comparingLong(entry -> entry.log.run()));
    store(entries);
  }

  /** Returns what it had of the log. */
  public @Nullable Entry remove(LogId log) {
    Entry old = get(log);
    if (old != null) {
      List<Entry> entries = take(keyOf(log));
      entries.remove(old);
      store(entries);
    }
    return old;
  }

  /** Drops the logs of the least recently changed chunks, down to this size. Returns them. */
  public List<LogId> trim(int sizeMax, Predicate<LogId> isKept) {
    List<LogId> dropped = new ArrayList<>();
    for (int left = counts.size(); left > 0 && size > sizeMax; left--) {
      List<Entry> entries = take(counts.keySet().iterator().next());
      entries.stream().map(Entry::log).filter(isKept.negate()).forEach(dropped::add);
      store(entries.stream().filter(entry -> isKept.test(entry.log)).toList());
    }
    return dropped;
  }

  /** Visits all logs. The visitor must not change the map. */
  public void forEach(Consumer<Entry> visitor) {
    for (LogId key : counts.keySet()) {
      unpack(key.author(), Objects.requireNonNull(chunks.get(key))).forEach(visitor);
    }
  }

  private @Nullable LogId keyOf(LogId log) {
    return ofAuthor(chunks.floorKey(log), log);
  }

  private static @Nullable LogId ofAuthor(@Nullable LogId key, LogId log) {
    return key != null && key.author().equals(log.author()) ? key : null;
  }

  private List<Entry> take(@Nullable LogId key) {
    if (key == null) {
      return new ArrayList<>();
    }
    size -= Objects.requireNonNull(counts.remove(key));
    return unpack(key.author(), Objects.requireNonNull(chunks.remove(key)));
  }

  private void store(List<Entry> entries) {
    byte[] chunk = pack(entries);
    if (chunk.length > CHUNK_BYTES_MAX) {
      int split = entries.size() * 3 / 4; // most logs are appended
      store(entries.subList(0, split));
      store(entries.subList(split, entries.size()));
    } else if (!entries.isEmpty()) {
      chunks.put(entries.get(0).log, chunk);
      counts.put(entries.get(0).log, entries.size());
      size += entries.size();
    }
  }

  private static byte[] pack(List<Entry> entries) {
    ByteWriter out = new ByteWriter(8 * entries.size() + 8);
    long run = 0;
    for (Entry entry : entries) {
      long step = entry.log.run() - run;
      run = entry.log.run();
      if (step != 0 && step >>> Integer.SIZE == 0) {
        out.u32(step);
      } else {
        out.u32(0).u64(run);
      }
      writeNumber(out, (entry.first << 1) | (entry.second == 0 ? 0 : 1));
      if (entry.second != 0) {
        writeNumber(out, entry.second);
      }
    }
    return out.toArray();
  }

  private static void writeNumber(ByteWriter out, long value) {
    long rest = value;
    while (rest >>> 7 != 0) {
      out.u8((int) rest | 0x80);
      rest >>>= 7;
    }
    out.u8((int) rest);
  }

  private static List<Entry> unpack(PeerId author, byte[] chunk) {
    List<Entry> entries = new ArrayList<>();
    ChunkReader in = new ChunkReader(chunk);
    while (in.next()) {
      entries.add(new Entry(new LogId(author, in.run), in.first, in.second));
    }
    return entries;
  }

  private static final class ChunkReader {
    private final ByteReader in;
    private long run;
    private long first;
    private long second;

    private ChunkReader(byte[] chunk) {
      in = new ByteReader(chunk, 0, chunk.length);
    }

    private boolean next() {
      if (in.remaining() == 0) {
        return false;
      }
      try {
        long step = in.u32("step");
        run = step == 0 ? in.u64("run") : run + step;
        long flagged = number();
        first = flagged >>> 1;
        second = (flagged & 1) == 0 ? 0 : number();
        return true;
      } catch (WireException malformed) {
        throw new IllegalArgumentException(malformed.getMessage(), malformed);
      }
    }

    private long number() throws WireException {
      long value = 0;
      for (int shift = 0, next = 0x80; next >= 0x80; shift += 7) {
        next = in.u8("number");
        value |= (next & 0x7fL) << shift;
      }
      return value;
    }
  }
}
