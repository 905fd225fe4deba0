package io.fencewire.api.group;

import io.fencewire.bus.message.Attempts;
import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.bus.message.Letter;
import io.fencewire.bus.message.ReaderMessage.ReaderProgress;
import io.fencewire.bus.message.ReaderMessage.ReaderStart;
import io.fencewire.bus.message.RevocationMark;
import io.fencewire.peer.Gap;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.WireException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The bytes of the offsets, gaps, attempts and dead letters that one hub of a group sends to another. */
final class GroupStateCodec {

  private static final int VERSION = 1;

  /** In the order of their codes. */
  private static final List<Gap.Reason> REASONS =
      List.of(Gap.Reason.LOST, Gap.Reason.TOO_LATE, Gap.Reason.UNREADABLE);

  private GroupStateCodec() {}

  /** Reads one element of a list. */
  private interface ElementReader<T> {
    T read(ByteReader in) throws WireException;
  }

  static Bytes encode(ReaderProgress state) {
    ByteWriter out = new ByteWriter(256).u8(VERSION).u64(state.generation());
    ReaderStart start = state.start();
    writeFlag(out, start != null);
    if (start != null) {
      out.u64(start.id()).u64(start.age());
    }
    writePositions(out, state.starts());
    writePositions(out, state.offsets());
    writeList(
        out,
        state.skipped(),
        gap -> out.log(gap.log()).u64(gap.from()).u64(gap.to()).u8(REASONS.indexOf(gap.reason())));
    writeRanges(out, state.missed());
    writeRanges(out, state.recovered());
    writeList(out, state.letters().letters(), letter -> writeLetter(out, letter));
    writeList(
        out,
        state.letters().removed(),
        one -> out.u64(one.origin()).u64(one.from()).u64(one.to()));
    Attempts attempts = state.attempts();
    writeFlag(out, attempts != null);
    if (attempts != null) {
      writeFlag(out.u64(attempts.revision()), attempts.isOpen());
      writeList(
          out,
          attempts.counts(),
          one -> out.log(one.id().log())
              .u64(one.id().number())
              .u32(one.failures())
              .u32(one.doubts())
              .constant(one.phase()));
    }
    writeRanges(out, state.finished());
    List<Position> limits = start == null ? null : start.limits();
    RevocationMark.writeAll(state.revocations(), limits != null, out);
    if (limits != null) {
      writePositions(out, limits);
    }
    return Bytes.wrap(out.toArray());
  }

  private static void writeLetter(ByteWriter out, Letter letter) {
    Letter.Status status = letter.status();
    out.u64(letter.key().origin()).u64(letter.key().serial()).u64(letter.revision());
    out.log(letter.id().log()).u64(letter.id().number()).u64(letter.time());
    out.u32(letter.body().size()).bytes(letter.body());
    writeText(out.constant(status.reason()), status.cause());
    writeFlag(out.u32(status.attempts()), status.isRetrying());
    Long published = letter.publishedMillis();
    writeFlag(out, published != null);
    if (published != null) {
      out.u64(published);
    }
    writeText(out, letter.topic());
    Letter.Proof proof = letter.proof();
    writeFlag(out, proof != null);
    if (proof != null) {
      Issuer.encode(proof.issuer(), out.u8(proof.digest().size()).bytes(proof.digest()));
    }
  }

  private static void writePositions(ByteWriter out, List<Position> positions) {
    writeList(out, positions, one -> out.log(one.log()).u64(one.batch()).u64(one.message()));
  }

  private static void writeRanges(ByteWriter out, List<LogRange> ranges) {
    writeList(out, ranges, one -> out.log(one.log()).u64(one.from()).u64(one.to()));
  }

  private static void writeFlag(ByteWriter out, boolean flag) {
    out.u8(flag ? 1 : 0);
  }

  private static void writeText(ByteWriter out, String text) {
    byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
    out.u16(utf8.length).bytes(utf8);
  }

  private static <T> void writeList(ByteWriter out, List<T> all, Consumer<T> writer) {
    out.u32(all.size());
    all.forEach(writer);
  }

  /** Reads the state of the group with this selector and name. */
  static ReaderProgress decode(String selector, String group, Bytes bytes) throws WireException {
    try {
      ByteReader in = ByteReader.of(bytes);
      ReaderProgress state = read(selector, group, in);
      ReaderStart start = state.start();
      return start == null || in.remaining() == 0
          ? state
          : state.withStart(new ReaderStart(
              start.id(), start.age(), readList(in, GroupStateCodec::readPosition)));
    } catch (IllegalArgumentException wrong) {
      throw new WireException("the group's state has a wrong value: " + wrong.getMessage());
    }
  }

  private static ReaderProgress read(String selector, String group, ByteReader in)
      throws WireException {
    WireException.within(in.u8("version"), VERSION, VERSION, "the version of the group's state");
    return new ReaderProgress(
        selector,
        group,
        WireException.within(in.u64("generation"), 0, Long.MAX_VALUE - 1, "generation"),
        in.flag("start") ? new ReaderStart(in.u64("start id"), in.u64("start age")) : null,
        readList(in, GroupStateCodec::readPosition),
        readList(in, GroupStateCodec::readPosition),
        readList(in, GroupStateCodec::readGap),
        readList(in, GroupStateCodec::readRange),
        readList(in, GroupStateCodec::readRange),
        new Letter.Changes(
            readList(in, GroupStateCodec::readLetter), readList(in, GroupStateCodec::readKeys)),
        in.flag("attempts")
            ? new Attempts(
                readNumber(in, 0, "revision"),
                in.flag("open"),
                readList(in, GroupStateCodec::readCount))
            : null,
        readList(in, GroupStateCodec::readRange),
        RevocationMark.readAll(in));
  }

  private static <T> List<T> readList(ByteReader in, ElementReader<T> reader) throws WireException {
    List<T> all = new ArrayList<>();
    for (long left = in.u32("count"); left > 0; left--) {
      all.add(reader.read(in));
    }
    return all;
  }

  private static long readNumber(ByteReader in, long min, String field) throws WireException {
    return WireException.within(in.u64(field), min, Long.MAX_VALUE - 1, field);
  }

  private static int readCounter(ByteReader in, String field) throws WireException {
    return (int) WireException.within(in.u32(field), 0, Integer.MAX_VALUE, field);
  }

  private static Position readPosition(ByteReader in) throws WireException {
    return new Position(in.log(), readNumber(in, 0, "batch"), readNumber(in, 0, "message"));
  }

  private static LogRange readRange(ByteReader in) throws WireException {
    LogId log = in.log();
    long from = readNumber(in, 1, "first");
    return new LogRange(log, from, readNumber(in, from, "last"));
  }

  private static Gap readGap(ByteReader in) throws WireException {
    LogId log = in.log();
    long from = readNumber(in, 0, "first");
    long to = readNumber(in, from, "last");
    int reason = (int) WireException.within(in.u8("reason"), 0, REASONS.size() - 1L, "reason");
    return new Gap(log, from, to, REASONS.get(reason));
  }

  private static Letter.KeyRange readKeys(ByteReader in) throws WireException {
    long origin = in.u64("origin");
    long from = readNumber(in, 1, "first");
    return new Letter.KeyRange(origin, from, readNumber(in, from, "last"));
  }

  private static MessageId readId(ByteReader in) throws WireException {
    return new MessageId(in.log(), readNumber(in, 1, "message"));
  }

  private static Attempts.Count readCount(ByteReader in) throws WireException {
    return new Attempts.Count(
        readId(in),
        readCounter(in, "failures"),
        readCounter(in, "doubts"),
        in.constant(Attempts.Phase.values(), "phase"));
  }

  private static Letter readLetter(ByteReader in) throws WireException {
    return new Letter(
        new Letter.Key(in.u64("origin"), readNumber(in, 1, "serial")),
        readNumber(in, 0, "revision"),
        readId(in),
        in.u64("time"),
        in.bytes(in.u32("length"), "body"),
        new Letter.Status(
            in.constant(Letter.Reason.values(), "reason"),
            readText(in),
            readCounter(in, "attempts"),
            in.flag("retry")),
        in.flag("expires") ? (Long) in.u64("publish time") : null,
        readText(in),
        in.flag("proof")
            ? new Letter.Proof(in.bytes(in.u8("length"), "digest"), Issuer.decode(in))
            : null);
  }

  private static String readText(ByteReader in) throws WireException {
    return new String(in.array(in.u16("length"), "text"), StandardCharsets.UTF_8);
  }
}
