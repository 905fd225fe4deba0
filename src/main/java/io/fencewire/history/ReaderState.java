package io.fencewire.history;

import io.fencewire.message.CursorOptions;
import io.fencewire.message.Delivery.Position;
import io.fencewire.message.ReaderMessage.ReaderProgress;
import io.fencewire.message.ReaderMessage.ReaderStart;
import io.fencewire.peer.Gap;
import io.fencewire.peer.LogId;
import io.fencewire.wire.ByteReader;
import io.fencewire.wire.ByteWriter;
import io.fencewire.wire.WireException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A named reader's offsets, start and gaps. All but the offsets are encoded for its state file. */
final class ReaderState {
  private static final String HEAD = "fwcursor";
  private static final long FROM_BEGINNING = Long.MIN_VALUE;

  /** In the order of their codes in the file. */
  private static final List<Gap.Reason> REASONS =
      List.of(Gap.Reason.LOST, Gap.Reason.TOO_LATE, Gap.Reason.UNREADABLE);

  private final Map<LogId, Position> offsets = new LinkedHashMap<>();
  private final Map<LogId, Position> starts = new LinkedHashMap<>();
  private final SkippedRanges skipped = new SkippedRanges();
  private long startId = FROM_BEGINNING;
  private long startMillis;

  /** A new reader; without a start, it begins with the oldest message. */
  ReaderState(@Nullable ReaderStart start, long wallMillis) {
    setStart(start, wallMillis);
  }

  /** Two JVMs have two clocks, and an age lacks its transit time. The earlier estimate counts. */
  private void setStart(@Nullable ReaderStart start, long wallMillis) {
    startId = id(start);
    startMillis = start == null || start.age() < 0
        ? Long.MAX_VALUE
        : Math.min(start.id(), wallMillis - start.age());
    starts.clear();
  }

  private static long id(@Nullable ReaderStart start) {
    return start == null ? FROM_BEGINNING : start.id();
  }

  /** Takes the earlier of two starts; returns whether anything has changed. */
  boolean mergeStart(@Nullable ReaderStart other, List<Position> otherStarts, long wallMillis) {
    boolean hasChanged = id(other) < startId;
    if (hasChanged) {
      setStart(other, wallMillis);
    }
    if (id(other) == startId) {
      for (Position start : otherStarts) {
        hasChanged |= moveStart(start);
      }
    }
    return hasChanged;
  }

  boolean moveStart(Position start) {
    Position before = starts.get(start.log());
    boolean isLater = before == null
        || before.batch() < start.batch()
        || (before.batch() == start.batch() && before.message() < start.message());
    if (isLater) {
      starts.put(start.log(), start);
    }
    return isLater;
  }

  boolean advance(Position offset) {
    Position before = offsets.get(offset.log());
    boolean isLater = before == null || before.message() < offset.message();
    if (isLater) {
      offsets.put(offset.log(), offset);
    }
    return isLater;
  }

  SkippedRanges skipped() {
    return skipped;
  }

  List<Position> offsets() {
    return List.copyOf(offsets.values());
  }

  boolean isFromNow() {
    return startId != FROM_BEGINNING;
  }

  /** What a cursor skips. If the clock is before the start, it skips nothing for its age. */
  CursorOptions start(long wallMillis) {
    return new CursorOptions(age(wallMillis), List.copyOf(starts.values()), null);
  }

  private long age(long wallMillis) {
    return wallMillis < startMillis ? -1 : wallMillis - startMillis + 1; // rounded up
  }

  /** The state in these logs, or with null in all, for another JVM. */
  ReaderProgress progress(String topic, String name, @Nullable Set<LogId> logs, long wallMillis) {
    return new ReaderProgress(
        topic,
        name,
        isFromNow() ? new ReaderStart(startId, age(wallMillis)) : null,
        select(starts, logs),
        select(offsets, logs),
        skipped.all().stream()
            .filter(gap -> logs == null || logs.contains(gap.log()))
            .toList());
  }

  private static List<Position> select(Map<LogId, Position> all, @Nullable Set<LogId> logs) {
    return logs == null
        ? List.copyOf(all.values())
        : logs.stream().map(all::get).filter(Objects::nonNull).toList();
  }

  /** How many messages lie between the offsets, or else the starts, and these ends. */
  long lag(List<Position> ends) {
    long lag = 0;
    for (Position end : ends) {
      Position at = offsets.getOrDefault(end.log(), starts.get(end.log()));
      if (at == null || at.batch() < end.batch()) {
        // Where the message is unknown, each earlier batch had at least one.
        lag += Math.max(0, end.message() - (at == null ? 1 : Math.max(at.message(), at.batch())));
      }
    }
    return lag;
  }

  byte[] encode() {
    ByteWriter out = StateCodec.begin(HEAD).u64(startId).u64(startMillis);
    StateCodec.writeOffsets(out, starts.values());
    List<Gap> gaps = skipped.all();
    out.u32(gaps.size());
    gaps.forEach(gap -> StateCodec.writeLog(out, gap.log())
        .u64(gap.from())
        .u64(gap.to())
        .u8(REASONS.indexOf(gap.reason())));
    return StateCodec.finish(out);
  }

  static ReaderState decode(byte[] file) throws WireException {
    ByteReader in = StateCodec.open(file, HEAD);
    ReaderState state = new ReaderState(null, 0);
    state.startId = in.u64("start id");
    state.startMillis = in.u64("start time");
    StateCodec.readOffsets(in).forEach(state::moveStart);
    for (long left = in.u32("gaps"); left > 0; left--) {
      LogId log = StateCodec.readLog(in);
      long from = in.u64("first message");
      long to = in.u64("last message");
      int reason = in.u8("reason");
      if (reason >= REASONS.size()) {
        throw new WireException("unknown gap reason " + reason);
      }
      state.skipped.add(new Gap(log, from, to, REASONS.get(reason)));
    }
    return state;
  }
}
