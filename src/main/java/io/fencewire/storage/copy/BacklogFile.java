package io.fencewire.storage.copy;

import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.bus.message.SyncMessage.OffsetReport;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.StateFileCodec;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.storage.journal.Backpressure;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The file with what a node knows of other nodes' readers and rules. docs/internals/formats.md describes it.
 *
 * @param rules see {@link OffsetServer#rules}
 * @param readers the last reports of each awaited reader
 * @param coverage what the nodes of each awaited reader have said that they read
 */
record BacklogFile(
    Map<String, Long> rules,
    Map<Backpressure.AwaitedReader, List<OffsetClient.NodeReport>> readers,
    Map<RuleReader, List<ReaderCoverage.NodeAnswer>> coverage) {
  private static final String HEAD = "fwbacklg";

  /** One reader of one rule. */
  record RuleReader(String rule, Backpressure.AwaitedReader reader) {
    /** The key of the nodes on which it has yet to start. No rule has such a name, so release 5 skips it. */
    RuleReader ofUnstarted() {
      return new RuleReader("\0unstarted " + rule, reader);
    }
  }

  byte[] encode() {
    ByteWriter out = StateFileCodec.begin(HEAD).u32(rules.size());
    rules.forEach((rule, askedAt) -> write(rule, out).u64(askedAt));
    out.u32(readers.size());
    readers.forEach((reader, reports) -> {
      write(reader.name(), out);
      write(reader.node(), out).u32(reports.size());
      for (OffsetClient.NodeReport one : reports) {
        Position offset = one.report().offset();
        out.bytes(one.node().toBytes()).log(offset.log()).u64(offset.batch()).u64(offset.message());
        for (List<LogRange> ranges : List.of(one.report().missed(), one.report().gaps())) {
          out.u8(ranges.size());
          ranges.forEach(range -> out.u64(range.from()).u64(range.to()));
        }
      }
    });
    List<OffsetClient.NodeReport> all =
        readers.values().stream().flatMap(List::stream).toList();
    if (coverage.isEmpty()
        && all.stream().allMatch(one -> one.report().letters().isEmpty())) {
      return StateFileCodec.finish(out);
    }
    for (OffsetClient.NodeReport one : all) {
      out.u32(one.report().letters().size());
      one.report().letters().forEach(range -> out.u64(range.from()).u64(range.to()));
    }
    coverage.forEach((key, answers) -> {
      Stream.of(key.rule, key.reader.name(), key.reader.node()).forEach(text -> write(text, out));
      out.u32(answers.size());
      for (ReaderCoverage.NodeAnswer one : answers) {
        out.bytes(one.node().toBytes())
            .u64(one.seenMillis())
            .u16(one.selectors().size());
        one.selectors().forEach(selector -> write(selector, out));
      }
    });
    return StateFileCodec.finish(out);
  }

  private static ByteWriter write(String text, ByteWriter out) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    return out.u16(bytes.length).bytes(bytes);
  }

  /** The reports of all parts in their order, and all else from the last one. There is at least one. */
  static BacklogFile decode(List<byte[]> parts) throws WireException {
    BacklogFile last = decode(parts.get(0));
    Map<Backpressure.AwaitedReader, List<OffsetClient.NodeReport>> readers = last.readers;
    for (byte[] part : parts.subList(1, parts.size())) {
      last = decode(part);
      last.readers.forEach((reader, reports) ->
          readers.computeIfAbsent(reader, none -> new ArrayList<>()).addAll(reports));
    }
    return new BacklogFile(last.rules, readers, last.coverage);
  }

  static BacklogFile decode(byte[] content) throws WireException {
    ByteReader in = StateFileCodec.open(content, HEAD);
    BacklogFile file =
        new BacklogFile(new LinkedHashMap<>(), new LinkedHashMap<>(), new LinkedHashMap<>());
    for (long left = in.u32("rules"); left > 0; left--) {
      file.rules.put(text(in), in.u64("time"));
    }
    for (long left = in.u32("readers"); left > 0; left--) {
      List<OffsetClient.NodeReport> reports = new ArrayList<>();
      file.readers.put(new Backpressure.AwaitedReader(text(in), text(in)), reports);
      for (long logs = in.u32("logs"); logs > 0; logs--) {
        PeerId node = PeerId.of(in.array(PeerId.SIZE, "node"));
        Position offset = new Position(in.log(), in.u64("batch"), in.u64("message"));
        reports.add(new OffsetClient.NodeReport(
            node,
            new OffsetReport(
                offset,
                ranges(offset.log(), in.u8("ranges"), in),
                ranges(offset.log(), in.u8("ranges"), in))));
      }
    }
    if (in.remaining() > 0) { // release 4 ends here
      for (List<OffsetClient.NodeReport> reports : file.readers.values()) {
        for (int i = 0; i < reports.size(); i++) {
          OffsetReport report = reports.get(i).report();
          reports.set(
              i,
              new OffsetClient.NodeReport(
                  reports.get(i).node(),
                  report.withLetters(ranges(report.offset().log(), in.u32("dead letters"), in))));
        }
      }
    }
    while (in.remaining() > 0) {
      file.coverage.put(
          new RuleReader(text(in), new Backpressure.AwaitedReader(text(in), text(in))),
          answers(in));
    }
    return file;
  }

  private static List<ReaderCoverage.NodeAnswer> answers(ByteReader in) throws WireException {
    List<ReaderCoverage.NodeAnswer> answers = new ArrayList<>();
    for (long nodes = in.u32("nodes"); nodes > 0; nodes--) {
      List<String> selectors = new ArrayList<>();
      answers.add(new ReaderCoverage.NodeAnswer(
          PeerId.of(in.array(PeerId.SIZE, "node")), selectors, in.u64("time")));
      for (int left = in.u16("selectors"); left > 0; left--) {
        selectors.add(text(in));
      }
    }
    return answers;
  }

  private static String text(ByteReader in) throws WireException {
    return new String(in.array(in.u16("length"), "text"), StandardCharsets.UTF_8);
  }

  private static List<LogRange> ranges(LogId log, long count, ByteReader in) throws WireException {
    List<LogRange> ranges = new ArrayList<>();
    for (long left = count; left > 0; left--) {
      ranges.add(new LogRange(log, in.u64("first"), in.u64("last")));
    }
    return ranges;
  }
}
