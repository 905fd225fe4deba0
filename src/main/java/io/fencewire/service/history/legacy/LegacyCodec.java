package io.fencewire.service.history.legacy;

import io.fencewire.bus.message.SyncMessage.AgedBatch;
import io.fencewire.common.RangeMap;
import io.fencewire.common.Sha256;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Service;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.WireException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/**
 * The history protocol of the second release: frames with a length prefix, on one stream per topic.
 */
final class LegacyCodec {
  /** Reset code: too many streams are open. */
  static final int BUSY = 1;

  /** A released node ignores further ranges of a list. */
  static final int RANGES_MAX = 65_536;

  static final int FRAME_MAX = 8 * 1024 * 1024;

  private static final int LIST = 1;
  private static final int GIVE = 2;
  private static final int KEEPALIVE_BYTES = 2;

  private LegacyCodec() {}

  /** Batches of one log, and the author's time of the first. */
  record LogListing(LogId log, long time, List<LogRange> ranges) {}

  /** What a released node asks. */
  sealed interface Query {}

  /** Requests a list that covers the given number of newest messages; 0 for all. */
  record ListQuery(long newest) implements Query {}

  /** Asks for batches. */
  record GiveQuery(List<LogListing> logs) implements Query {}

  /** The service of a node that stores this topic. */
  static Service logService(String topic) {
    return service("old.", topic);
  }

  /** The service of a node that has a table of this topic. */
  static Service tableService(String topic) {
    return service("now.", topic);
  }

  private static Service service(String kind, String topic) {
    byte[] hash = Sha256.of(topic.getBytes(StandardCharsets.UTF_8));
    return new Service(
        TopicMessage.OF_KEEPERS + kind + HexFormat.of().formatHex(hash, 0, 16), true);
  }

  static Bytes encodeQuery(Query query) {
    ByteWriter out = new ByteWriter(64);
    if (query instanceof GiveQuery give) {
      out.u8(GIVE).bytes(encodeList(give.logs));
    } else {
      out.u8(LIST).u64(((ListQuery) query).newest);
    }
    return Bytes.wrap(out.toArray());
  }

  static Query decodeQuery(Bytes frame) throws WireException {
    ByteReader in = reader(frame);
    int kind = in.u8("kind");
    return switch (kind) {
      case LIST -> new ListQuery(in.u64("newest"));
      case GIVE -> new GiveQuery(readList(in));
      default -> throw new WireException("unknown history query " + kind);
    };
  }

  static Bytes encodeList(List<LogListing> logs) {
    ByteWriter out = new ByteWriter(256).u32(logs.size());
    for (LogListing one : logs) {
      out.log(one.log).u64(one.time).u32(one.ranges.size());
      one.ranges.forEach(range -> out.u64(range.from()).u64(range.to()));
    }
    return Bytes.wrap(out.toArray());
  }

  /** Each log occurs once in the result, with ascending and disjoint ranges. */
  static List<LogListing> decodeList(Bytes frame) throws WireException {
    return readList(reader(frame));
  }

  private static List<LogListing> readList(ByteReader in) throws WireException {
    RangeMap<LogId> logs = new RangeMap<>();
    Map<LogId, Long> times = new HashMap<>();
    int count = 0;
    for (int left = in.room(in.u32("logs"), PeerId.SIZE + 20, "logs"); left > 0; left--) {
      LogId log = in.log();
      times.putIfAbsent(log, in.u64("time"));
      for (int ranges = in.room(in.u32("ranges"), 16, "ranges"); ranges > 0; ranges--) {
        long from = in.u64("first number");
        long to = in.u64("last number");
        if (from < 1 || to < from || to > LogRange.NUMBER_MAX) {
          throw new WireException("batches are numbered from 1 upwards, not " + from + " to " + to);
        }
        if (++count > RANGES_MAX) {
          throw new WireException("a list has more than " + RANGES_MAX + " ranges");
        }
        logs.add(log, from, to);
      }
    }
    List<LogListing> all = new ArrayList<>();
    logs.forEach((log, ranges) -> all.add(new LogListing(
        log,
        times.getOrDefault(log, 0L),
        ranges.all().entrySet().stream()
            .map(one -> new LogRange(log, one.getKey(), one.getValue()))
            .toList())));
    return all;
  }

  static Bytes encodeBatch(AgedBatch one) {
    ByteWriter out = new ByteWriter(one.batch().size() + Long.BYTES).u64(one.age());
    one.batch().encode(out);
    return Bytes.wrap(out.toArray());
  }

  static AgedBatch decodeBatch(Bytes frame) throws WireException {
    ByteReader in = reader(frame);
    long age = in.u64("age");
    if (age < 0 || age > LogRange.NUMBER_MAX) {
      throw new WireException("a batch has the age " + age);
    }
    return new AgedBatch(Batch.decodeWithinLimit(in), age);
  }

  /** Says that a table is not complete, so that the receiver also reads the logs. */
  static Bytes tableHeader() {
    return Bytes.wrap(new byte[1]);
  }

  static Bytes keepalive() {
    return Bytes.wrap(new byte[KEEPALIVE_BYTES]);
  }

  /** Puts its length in front of each frame. */
  static byte[] join(List<Bytes> frames) {
    ByteWriter out = new ByteWriter(
        frames.stream().mapToInt(one -> Integer.BYTES + one.size()).sum());
    frames.forEach(frame -> out.u32(frame.size()).bytes(frame));
    return out.toArray();
  }

  private static ByteReader reader(Bytes frame) {
    return new ByteReader(frame.unwrap(), 0, frame.size());
  }

  /** Cuts a stream into frames, and drops keepalives. */
  static final class FrameSplitter {
    private ByteWriter partial = new ByteWriter(0);
    private boolean isInPrefix = true;
    private long needed = Integer.BYTES;

    /** The frames that these bytes complete. */
    List<Bytes> add(Bytes chunk) throws WireException {
      List<Bytes> frames = new ArrayList<>();
      ByteReader in = reader(chunk);
      while (partial.size() + in.remaining() >= needed) {
        Bytes part =
            Bytes.wrap(partial.bytes(in.array(needed - partial.size(), "frame")).toArray());
        partial = new ByteWriter(0);
        if (!isInPrefix && part.size() != KEEPALIVE_BYTES) {
          frames.add(part);
        }
        needed = isInPrefix ? reader(part).u32("length") : Integer.BYTES;
        isInPrefix = !isInPrefix;
        if (needed > FRAME_MAX) {
          throw new WireException("a frame has " + needed + " bytes; the limit is " + FRAME_MAX);
        }
      }
      partial.bytes(in.array(in.remaining(), "frame"));
      return frames;
    }
  }
}
