package io.fencewire.storage.journal;

import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.WireException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/** The part of a segment's index that is read at the start. */
final class SegmentSummary {
  /** A log's batches in the segment, and the author's time of the first. */
  record LogExtents(LogId log, String topic, long time, List<SegmentBatchRange> extents) {}

  final List<LogExtents> logs = new ArrayList<>();
  final Map<String, Bytes> metadata = new LinkedHashMap<>();
  int syncMarker;
  long bytes;
  long from = Long.MAX_VALUE;
  long to;
  long newestBatch;
  long foreign;
  long damaged;
  boolean isFetchedOthers;

  void addTime(long time) {
    from = Math.min(from, time);
    to = Math.max(to, time);
  }

  /** The logs with a batch that is neither stored elsewhere nor evicted. */
  List<LogExtents> lacking(Function<LogId, RangeSet> stored, ToLongFunction<LogId> floor) {
    return logs.stream()
        .filter(log -> {
          RangeSet present = stored.apply(log.log());
          long first = floor.applyAsLong(log.log()) + 1;
          return log.extents().stream()
              .anyMatch(one -> present.nextAbsent(Math.max(first, one.from())) <= one.to());
        })
        .toList();
  }

  void encode(ByteWriter out) {
    out.u32(Integer.toUnsignedLong(syncMarker)).u64(bytes).u64(from).u64(to).u64(newestBatch);
    out.u64(foreign).u64(damaged).u8(isFetchedOthers ? 1 : 0).u32(metadata.size());
    metadata.forEach((name, value) -> encodeMetadata(name, value, out));
    out.u32(logs.size());
    for (LogExtents one : logs) {
      out.log(one.log);
      TopicMessage.encode(one.topic, out);
      out.u64(one.time).u32(one.extents.size());
      for (SegmentBatchRange extent : one.extents) {
        out.u64(extent.from())
            .u32(extent.count())
            .u64(extent.firstMessage())
            .u64(extent.nextMessage());
        out.u64(extent.oldest()).u64(extent.maxOrder());
      }
    }
  }

  static SegmentSummary decode(SegmentInfo segment, ByteReader in) throws WireException {
    SegmentSummary summary = new SegmentSummary();
    summary.syncMarker = (int) in.u32("mark");
    summary.bytes = in.u64("size");
    summary.from = in.u64("first time");
    summary.to = in.u64("last time");
    summary.newestBatch = in.u64("time of the newest batch");
    summary.foreign = in.u64("batches of other networks");
    summary.damaged = in.u64("damaged bytes");
    summary.isFetchedOthers = in.flag("row");
    for (int left = in.room(in.u32("metadata records"), 6, "metadata records"); left > 0; left--) {
      summary.decodeMetadata(in);
    }
    int slot = 0;
    for (int left = in.room(in.u32("logs"), PeerId.SIZE, "logs"); left > 0; left--) {
      LogId log = in.log();
      LogExtents one =
          new LogExtents(log, TopicMessage.decode(in), in.u64("time"), new ArrayList<>(1));
      long last = 0;
      for (long extents = in.u32("extents"); extents > 0; extents--) {
        long from = in.u64("first batch");
        long count = in.u32("batches");
        if (from <= last
            || count == 0
            || from > LogLocations.NUMBER_MAX - count + 1
            || slot + count > Math.min(Integer.MAX_VALUE, summary.bytes) / IndexEntry.BYTES) {
          throw new WireException("the segment can't have " + count + " batches from " + from);
        }
        one.extents.add(new SegmentBatchRange(
            segment,
            from,
            (int) count,
            slot,
            in.u64("first message"),
            in.u64("next message"),
            in.u64("time"),
            in.u64("order")));
        slot += (int) count;
        last = from + count - 1;
      }
      if (last == 0) {
        throw new WireException("a log has no batch");
      }
      summary.logs.add(one);
    }
    return summary;
  }

  static void encodeMetadata(String name, Bytes value, ByteWriter out) {
    byte[] utf8 = name.getBytes(StandardCharsets.UTF_8);
    out.u16(utf8.length).bytes(utf8).u32(value.size()).bytes(value);
  }

  void decodeMetadata(ByteReader in) throws WireException {
    byte[] name = in.array(in.u16("metadata name length"), "metadata name");
    Bytes value = in.bytes(in.u32("metadata length"), "metadata");
    metadata.put(new String(name, StandardCharsets.UTF_8), value);
  }
}
