package io.fencewire.service.table;

import io.fencewire.bus.TableService.Coverage;
import io.fencewire.bus.TableService.Kept;
import io.fencewire.bus.TableService.Mark;
import io.fencewire.bus.TableService.Saved;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.StateFileCodec;
import io.fencewire.protocol.wire.WireException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The snapshot file of a last-value table. docs/internals/formats.md has the format. If it is missing or
 * damaged, the table is rebuilt from the journal and from other nodes.
 */
final class TableFile {
  /** What the names of these files end with. */
  static final String ENDING = ".table";

  private static final String HEAD = "fwtables";

  /** A trailer of this size is only the network id. */
  private static final int NETWORK_SIZE = 32;

  /** The length of a name is a u16. */
  private static final int NAME_BYTES_MAX = 65_535;

  private TableFile() {}

  /**
   * A table, and the network and the table name that its file has, if any.
   *
   * @param mayHaveSkipped whether release 3 or an earlier one wrote it. They pass a message that they can't decode,
   *     such as one with headers, and count its batch as applied
   */
  record Content(
      Saved table, @Nullable Bytes network, @Nullable String name, boolean mayHaveSkipped) {}

  /** A name that is empty or too long is not written. */
  static byte[] encode(Saved table, Bytes network, String name) {
    byte[] trailer = trailer(Objects.requireNonNull(table.coverage()), network, name);
    ByteWriter out = StateFileCodec.begin(
        HEAD, Math.toIntExact(Integer.BYTES + size(table.batches()) + trailer.length));
    out.u32(0); // no offsets, so a released node replays the topic
    writeBatches(out, table.batches());
    return StateFileCodec.finish(out.bytes(trailer));
  }

  /** The checksum at the end of a file. */
  static long checksum(byte[] file) {
    return Integer.toUnsignedLong(
        ByteBuffer.wrap(file).order(ByteOrder.LITTLE_ENDIAN).getInt(file.length - Integer.BYTES));
  }

  /** How many bytes {@link #writeBatches} writes. */
  static long size(List<Kept> batches) {
    long size = Integer.BYTES;
    for (Kept kept : batches) {
      size += Integer.BYTES + kept.batch().size() + Short.BYTES;
      for (Mark mark : kept.marks()) {
        size += 2 + Short.BYTES + mark.key().getBytes(StandardCharsets.UTF_8).length;
      }
    }
    return size;
  }

  static void writeBatches(ByteWriter out, List<Kept> batches) {
    out.u32(batches.size());
    for (Kept kept : batches) {
      out.u32(kept.batch().size());
      kept.batch().encode(out);
      out.u16(kept.marks().size());
      for (Mark mark : kept.marks()) {
        writeKey(out.u8(mark.index()).u8(mark.isRemoved() ? 1 : 0), mark.key());
      }
    }
  }

  private static byte[] trailer(Coverage coverage, Bytes network, String name) {
    ByteWriter out = new ByteWriter(256);
    out.u8(network.size()).bytes(network);
    for (List<LogRange> ranges : List.of(
        coverage.applied(),
        coverage.covered(),
        coverage.refused(),
        coverage.forgotten(),
        coverage.dropped())) {
      writeRanges(out, ranges);
    }
    writeTimes(out, coverage.dropTimes());
    out.u64(coverage.horizon()).u64(coverage.coveredAt());
    writeKeys(out, coverage.staleKeys());
    boolean hasName =
        !name.isEmpty() && name.getBytes(StandardCharsets.UTF_8).length <= NAME_BYTES_MAX;
    writeKey(out, hasName ? name : "");
    writeRanges(out, coverage.lacking());
    writeRanges(out, coverage.dismissed());
    if (coverage.finished().size() > 0) {
      out.data(coverage.finished());
    }
    return out.toArray();
  }

  static void writeTimes(ByteWriter out, Map<LogId, Long> times) {
    out.u32(times.size());
    times.forEach((log, time) -> out.log(log).u64(time));
  }

  static void writeKeys(ByteWriter out, List<String> keys) {
    out.u32(keys.size());
    keys.forEach(key -> writeKey(out, key));
  }

  static void writeRanges(ByteWriter out, List<LogRange> ranges) {
    out.u32(ranges.size());
    ranges.forEach(range -> out.log(range.log()).u64(range.from()).u64(range.to()));
  }

  private static void writeKey(ByteWriter out, String key) {
    byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
    out.u16(bytes.length).bytes(bytes);
  }

  static Content decode(byte[] all) throws WireException {
    ByteReader in = StateFileCodec.open(all, HEAD);
    skipOffsets(in); // a released node's offsets may have passed missing messages
    List<Kept> batches = readBatches(in);
    if (in.remaining() <= NETWORK_SIZE) {
      return new Content(
          new Saved(batches, null),
          in.remaining() == 0 ? null : in.bytes(in.remaining(), "network"),
          null,
          true);
    }
    return readTrailer(in, batches);
  }

  /** The topic that the first batch of a damaged file names; null if that is unreadable too. */
  static @Nullable String topicOf(byte[] all) {
    try {
      ByteReader in =
          new ByteReader(all, Math.min(all.length, StateFileCodec.HEADER_SIZE), all.length);
      skipOffsets(in);
      in.u32("batches");
      return Batch.decode(in.part(in.u32("length"), "batch")).topic();
    } catch (WireException damaged) {
      return null;
    }
  }

  /** The ranges of a damaged file, which follow the network's id; null if they are unreadable too. */
  static @Nullable Coverage coverageOf(byte[] all, Bytes network) {
    byte[] start = new ByteWriter(64).u8(network.size()).bytes(network).toArray();
    int end = all.length - Integer.BYTES;
    for (int at = end - start.length; at >= 0; at--) {
      if (Arrays.equals(all, at, at + start.length, start, 0, start.length)) {
        try {
          return readTrailer(new ByteReader(all, at, end), List.of()).table().coverage();
        } catch (WireException | IllegalArgumentException damaged) {
          return null;
        }
      }
    }
    return null;
  }

  private static Content readTrailer(ByteReader in, List<Kept> batches) throws WireException {
    Bytes network = in.bytes(in.u8("length"), "network");
    List<LogRange> applied = readRanges(in);
    List<LogRange> covered = readRanges(in);
    List<LogRange> refused = readRanges(in);
    List<LogRange> forgotten = readRanges(in);
    List<LogRange> dropped = readRanges(in);
    Map<LogId, Long> dropTimes = readTimes(in);
    long horizon = in.u64("horizon");
    long coveredAt = in.u64("time");
    List<String> staleKeys = readKeys(in);
    String name = in.remaining() == 0 ? "" : readKey(in);
    boolean mayHaveSkipped = in.remaining() == 0;
    List<LogRange> lacking = mayHaveSkipped ? List.of() : readRanges(in);
    List<LogRange> dismissed = in.remaining() == 0 ? List.of() : readRanges(in);
    Coverage coverage = new Coverage(
        applied,
        covered,
        refused,
        forgotten,
        dropped,
        dropTimes,
        horizon,
        coveredAt,
        staleKeys,
        lacking,
        dismissed,
        in.remaining() == 0 ? Bytes.EMPTY : in.data("finished logs"));
    return new Content(
        new Saved(batches, coverage),
        network.size() == 0 ? null : network,
        name.isEmpty() ? null : name,
        mayHaveSkipped);
  }

  static List<LogRange> readRanges(ByteReader in) throws WireException {
    List<LogRange> ranges = new ArrayList<>();
    for (long left = in.u32("ranges"); left > 0; left--) {
      ranges.add(new LogRange(in.log(), in.u64("first"), in.u64("last")));
    }
    return ranges;
  }

  static Map<LogId, Long> readTimes(ByteReader in) throws WireException {
    Map<LogId, Long> times = new LinkedHashMap<>();
    for (long left = in.u32("logs"); left > 0; left--) {
      times.put(in.log(), in.u64("time"));
    }
    return times;
  }

  static List<String> readKeys(ByteReader in) throws WireException {
    List<String> keys = new ArrayList<>();
    for (long left = in.u32("keys"); left > 0; left--) {
      keys.add(readKey(in));
    }
    return keys;
  }

  private static String readKey(ByteReader in) throws WireException {
    return new String(in.array(in.u16("length of a key"), "key"), StandardCharsets.UTF_8);
  }

  static List<Kept> readBatches(ByteReader in) throws WireException {
    List<Kept> batches = new ArrayList<>();
    for (int left = in.room(in.u32("batches"), 6, "batches"); left > 0; left--) {
      batches.add(readBatch(in));
    }
    return batches;
  }

  static Kept readBatch(ByteReader in) throws WireException {
    Batch batch = Batch.decode(in.part(in.u32("length"), "batch"));
    List<Mark> marks = new ArrayList<>();
    for (int more = in.u16("marks"); more > 0; more--) {
      int index = in.u8("index");
      boolean isRemoved = in.flag("removal");
      marks.add(new Mark(index, readKey(in), isRemoved));
    }
    return new Kept(batch, marks);
  }

  private static void skipOffsets(ByteReader in) throws WireException {
    for (long left = in.u32("offsets"); left > 0; left--) {
      in.log();
      in.u64("batch");
      in.u64("message");
    }
  }
}
