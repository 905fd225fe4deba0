package io.fencewire.service.reader;

import io.fencewire.bus.RevocationRecorder.RevokedRange;
import io.fencewire.bus.message.Attempts;
import io.fencewire.bus.message.CursorOptions;
import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.bus.message.FinishedRuns;
import io.fencewire.bus.message.Letter;
import io.fencewire.bus.message.OffsetArchive;
import io.fencewire.bus.message.ReaderMessage.GapList;
import io.fencewire.bus.message.ReaderMessage.MessageProgress;
import io.fencewire.bus.message.ReaderMessage.MessageProgress.Stage;
import io.fencewire.bus.message.ReaderMessage.ReaderPosition;
import io.fencewire.bus.message.ReaderMessage.ReaderProgress;
import io.fencewire.bus.message.ReaderMessage.ReaderStart;
import io.fencewire.bus.message.RevocationMark;
import io.fencewire.common.RangeMap;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.Gap;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.PackedLogMap;
import io.fencewire.protocol.wire.StateFileCodec;
import io.fencewire.protocol.wire.WireException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A named reader's offsets, start, gaps and revoked messages in one generation. All but the offsets are encoded for
 * its state file.
 */
final class ReaderState {
  private static final String HEAD = "fwcursor";
  private static final long FROM_BEGINNING = Long.MIN_VALUE;

  /** Beyond this, a restart or a hub that takes over repeats some finished messages. */
  static final int FINISHED_RANGES_MAX = 100_000;

  /** An author chooses its numbers, and an application is told of revoked messages one by one. */
  private static final long PASSED_MAX = 1_000_000;

  /** In the order of their codes in the file. */
  private static final List<Gap.Reason> REASONS =
      List.of(Gap.Reason.LOST, Gap.Reason.TOO_LATE, Gap.Reason.UNREADABLE);

  private final Map<LogId, Position> offsets = new LinkedHashMap<>();
  private final Map<LogId, Position> starts = new LinkedHashMap<>();
  private final SkippedRanges skipped = new SkippedRanges();
  // The batches of the gaps, and those of them that have become dead letters.
  private final RangeMap<LogId> missed = RangeMap.bounded(SkippedRanges.MAX);
  private final RangeMap<LogId> recovered = RangeMap.bounded(SkippedRanges.MAX);
  // The numbers of finished messages after the offsets.
  private final RangeMap<LogId> finished = RangeMap.bounded(FINISHED_RANGES_MAX);
  // The messages say what is redelivered, and the batches what is fetched for that.
  private final RevokedRanges revokedMessages = new RevokedRanges(false);
  private final RevokedRanges revokedBatches = new RevokedRanges(true);
  // The position after the furthest message that the handler has got, until the offset reaches it.
  // It is not saved.
  private final Map<LogId, Position> called = new HashMap<>();
  private final long generation;
  // An entry of the offsets overrides it.
  private OffsetArchive archive = new OffsetArchive(FinishedRuns.NONE);
  private int offsetsMax = OffsetArchive.RUNS_MIN;
  private long startId = FROM_BEGINNING;
  private long startMillis;
  // They are not saved, because neither is the age that they limit.
  private @Nullable Map<LogId, Position> startLimits;
  private ReaderRole role = ReaderRole.PLAIN;
  private StartAge startAge = StartAge.OF_THIS_RUN;
  private Attempts attempts = Attempts.NONE;

  /** Only the wall clock can carry the age of a start over a restart, so that is a last resort. */
  private enum StartAge {
    /** It is unknown after a restart. */
    OF_THIS_RUN,
    /** It is saved: the reader has never been in sync, and would take all history for new. */
    SAVED,
    /** The same after a restart. */
    RESTORED
  }

  /** A new reader; without a start, it begins with the oldest message. */
  ReaderState(long generation, @Nullable ReaderStart start, long wallMillis) {
    this.generation = generation;
    setStart(start, wallMillis);
  }

  /** Two JVMs have two clocks, and an age lacks its transit time. The earlier estimate counts. */
  private void setStart(@Nullable ReaderStart start, long wallMillis) {
    startId = id(start);
    startMillis = start == null || start.age() < 0
        ? Long.MAX_VALUE
        : Math.min(start.limits() == null ? start.id() : Long.MAX_VALUE, wallMillis - start.age());
    startLimits = start == null || start.limits() == null
        ? null
        : start.limits().stream()
            .collect(Collectors.toMap(
                Position::log, one -> one, (one, other) -> one, LinkedHashMap::new));
    startAge =
        generation == 0 && startMillis != Long.MAX_VALUE ? StartAge.SAVED : StartAge.OF_THIS_RUN;
    starts.clear();
  }

  /** From now on the age of the start outlasts no restart. Returns whether it did. */
  boolean dropSavedAge() {
    boolean wasSaved = startAge != StartAge.OF_THIS_RUN;
    if (startAge == StartAge.RESTORED) {
      startMillis = Long.MAX_VALUE;
    }
    startAge = StartAge.OF_THIS_RUN;
    return wasSaved;
  }

  boolean startsAfter(long wallMillis) {
    return startId > wallMillis;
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

  void restore(OffsetArchive saved) {
    archive = saved;
  }

  private @Nullable Position offset(LogId log) {
    Position offset = offsets.get(log);
    return offset != null ? offset : archive.get(log);
  }

  boolean advance(Position offset) {
    if (offsets.size() > offsetsMax) {
      PackedLogMap.allButLastRuns(offsets.keySet())
          .forEach(log -> archive.put(Objects.requireNonNull(offsets.remove(log))));
      offsetsMax = 2 * offsets.size() + OffsetArchive.RUNS_MIN;
    }
    Position before = offset(offset.log());
    boolean isLater = before == null || before.message() < offset.message();
    if (isLater) {
      offsets.put(offset.log(), offset);
      called.computeIfPresent(
          offset.log(), (log, end) -> end.message() > offset.message() ? end : null);
      if (!finished.isEmpty() && offset.message() > 1) {
        finished.remove(offset.log(), 1, offset.message() - 1);
      }
    }
    return isLater;
  }

  /** These messages need no further call. False if that was known, or if the offset has passed them. */
  boolean finish(LogRange messages) {
    Position offset = offset(messages.log());
    long from = Math.max(messages.from(), offset == null ? 1 : offset.message());
    return from <= messages.to() && finished.add(messages.log(), from, messages.to());
  }

  List<LogRange> finished() {
    return finished.list(LogRange::new);
  }

  /** The first finished message of each log. One that stays is behind a message that fails or hangs. */
  Set<MessageId> firstFinished() {
    return finished.keys().stream()
        .map(log -> new MessageId(log, finished.next(log, 0)))
        .collect(Collectors.toSet());
  }

  int finishedRangeCount() {
    return finished.rangeCount();
  }

  /** One of them may have been a dead letter that is lost. */
  void forgetFinished() {
    finished.clear();
  }

  ReaderRole role() {
    return role;
  }

  void setRole(ReaderRole next) {
    role = next;
  }

  /** The messages that were skipped, or whose handling a seek has made unknown. */
  RangeSet beforeStart(LogId log) {
    RangeSet numbers = new RangeSet();
    Position start = starts.get(log);
    if (start != null && start.message() != 1) {
      numbers.add(
          1,
          start.message() == 0
              ? LogRange.NUMBER_MAX
              : Math.min(start.message() - 1, LogRange.NUMBER_MAX));
    }
    return numbers;
  }

  Attempts attempts() {
    return attempts;
  }

  /** Takes the later revision; returns whether that is the other one. */
  boolean mergeAttempts(@Nullable Attempts other) {
    if (other == null || other.revision() <= attempts.revision()) {
      return false;
    }
    attempts = other;
    return true;
  }

  /** Drops the attempts of the messages that the offsets have passed, unless they are retried. */
  void dropPassedAttempts(Predicate<MessageId> isRetried) {
    List<Attempts.Count> counts = attempts.counts().stream()
        .filter(count -> {
          Position at = offset(count.id().log());
          return at == null || at.message() <= count.id().number() || isRetried.test(count.id());
        })
        .toList();
    attempts = new Attempts(attempts.revision(), attempts.isOpen(), counts);
  }

  /** The offset from which this message is the next; null if it is passed. */
  @Nullable
  Position before(MessageId id) {
    Position now = Objects.requireNonNullElse(offset(id.log()), new Position(id.log(), 1, 1));
    return now.message() > id.number() ? null : new Position(id.log(), now.batch(), id.number());
  }

  void rewind(Position to) {
    Position now = offset(to.log());
    if (now != null && to.message() < now.message()) {
      offsets.put(to.log(), to);
    }
  }

  SkippedRanges skipped() {
    return skipped;
  }

  /** The batches of a gap; false if they were known. */
  boolean miss(LogRange batches) {
    return missed.add(batches.log(), batches.from(), batches.to());
  }

  /** Missed batches have become dead letters; false if that was known. */
  boolean recover(LogRange batches) {
    return recovered.add(batches.log(), batches.from(), batches.to());
  }

  /** The missed batches of a log that have not arrived since. */
  RangeSet missing(LogId log) {
    return missed.get(log).minus(recovered.get(log));
  }

  boolean isMissing(LogId log, long batch) {
    return missed.has(log, batch) && !recovered.has(log, batch);
  }

  /** The batches that were a gap here or at another hub, while the other of the two has passed them without one. They are not late if they arrive. */
  List<LogRange> handledByOneSide(ReaderProgress other) {
    if (other.generation() != generation || (missed.isEmpty() && other.missed().isEmpty())) {
      return List.of();
    }
    RangeMap<LogId> theirs = RangeMap.of(other.missed());
    RangeMap<LogId> handled = new RangeMap<>();
    other
        .offsets()
        .forEach(at ->
            handled.addAll(at.log(), before(at, missed.get(at.log()).minus(theirs.get(at.log())))));
    other.missed().stream()
        .map(LogRange::log)
        .distinct()
        .map(this::offset)
        .filter(Objects::nonNull)
        .forEach(at ->
            handled.addAll(at.log(), before(at, theirs.get(at.log()).minus(missed.get(at.log())))));
    return handled.list(LogRange::new);
  }

  private static RangeSet before(Position offset, RangeSet batches) {
    batches.remove(offset.batch(), RangeSet.NONE - 1);
    return batches;
  }

  /** The handler gets the message before this position. */
  void call(Position next) {
    called.merge(next.log(), next, (one, other) -> one.message() > other.message() ? one : other);
  }

  List<Position> calls() {
    return List.copyOf(called.values());
  }

  /**
   * Marks those of the revoked messages that the handler may have got. Returns whether that is news.
   *
   * @param isRemote whether the handler runs in another JVM, so that its calls are unknown
   */
  boolean revoke(RevokedRange range, boolean isRemote) {
    LogId log = range.messages().log();
    Position start = starts.getOrDefault(log, new Position(log, 1, 1));
    Position end = Stream.of(offset(log), called.get(log))
        .filter(Objects::nonNull)
        .max(Comparator.comparingLong(Position::message))
        .orElse(start);
    boolean isEndKnown = !isRemote && finished.get(log).last() < Math.max(1, end.message());
    LogRange messages =
        clip(range.messages(), start.message(), isEndKnown ? end.message() - 1 : Long.MAX_VALUE);
    LogRange batches =
        clip(range.batches(), start.batch(), isEndKnown ? end.batch() : Long.MAX_VALUE);
    if (messages == null || batches == null) {
      return false;
    }
    boolean hasNewBatches = revokedBatches.revoke(batches);
    return revokedMessages.revoke(messages) || hasNewBatches;
  }

  private static @Nullable LogRange clip(LogRange range, long min, long max) {
    long from = Math.max(range.from(), min);
    long to = Math.min(range.to(), max);
    return from <= to ? new LogRange(range.log(), from, to) : null;
  }

  RevokedRanges revokedMessages() {
    return revokedMessages;
  }

  RevokedRanges revokedBatches() {
    return revokedBatches;
  }

  /** Takes in a mark of another JVM or hub; false if it changes nothing. */
  boolean mergeRevocation(RevocationMark mark) {
    return (mark.isBatches() ? revokedBatches : revokedMessages).merge(mark);
  }

  /** The marks of these logs, or with null of all. */
  List<RevocationMark> revocations(@Nullable Set<LogId> logs) {
    return Stream.concat(revokedMessages.marks(logs).stream(), revokedBatches.marks(logs).stream())
        .toList();
  }

  /** The gaps, and the batches that the reader still needs though it has passed them. */
  GapList gaps() {
    List<LogRange> needed = new ArrayList<>(missed.without(recovered, LogRange::new));
    needed.addAll(revokedBatches.pending(null));
    return new GapList(skipped.all(), needed, revokedMessages.redelivered());
  }

  long generation() {
    return generation;
  }

  /** Whether it has nothing that the state file would hold. */
  boolean hasOnlyOffsets() {
    return role == ReaderRole.PLAIN && starts.isEmpty() && isUnchanged();
  }

  private boolean isUnchanged() {
    return generation == 0
        && finished.isEmpty()
        && !isFromNow()
        && skipped.all().isEmpty()
        && attempts.revision() == 0
        && revocations(null).isEmpty();
  }

  /** Whether it has neither passed a message, nor been moved. */
  boolean isUnused() {
    return isUnchanged() && starts.isEmpty() && offsets().isEmpty();
  }

  List<Position> offsets() {
    Map<LogId, Position> all = new LinkedHashMap<>();
    archive.forEach(offset -> all.put(offset.log(), offset));
    all.putAll(offsets);
    return List.copyOf(all.values());
  }

  /** The messages that the handler may have got, in this generation or an earlier one; of a long log only the last. */
  List<LogRange> passed() {
    RangeMap<LogId> passed = RangeMap.of(finished());
    Stream.concat(starts.values().stream(), offsets().stream())
        .filter(at ->
            at.message() > 1 && at.message() < Math.min(LogRange.NUMBER_MAX, RangeSet.NONE / 2))
        .forEach(
            at -> passed.add(at.log(), Math.max(1, at.message() - PASSED_MAX), at.message() - 1));
    skipped.all().stream()
        .filter(gap -> gap.reason() == Gap.Reason.LOST)
        .forEach(gap -> passed.remove(gap.log(), gap.from(), gap.to()));
    return passed.list(LogRange::new);
  }

  /** What the offsets and the gaps show of a message of this batch; 0 if the batch is not known. */
  MessageProgress progressOf(MessageId id, long batch) {
    Position offset = offset(id.log());
    Position start = starts.get(id.log());
    Stage stage;
    if (start != null
        && (start.message() == 0 ? batch < start.batch() : id.number() < start.message())) {
      stage = Stage.BEFORE_START;
    } else if (skipped.wasMissing(id.log(), id.number())
        && (batch == 0 || !recovered.has(id.log(), batch))) {
      stage = Stage.GAP;
    } else {
      stage =
          (offset != null && id.number() < offset.message()) || finished.has(id.log(), id.number())
              ? Stage.PASSED
              : Stage.WAITING;
    }
    Position next = offsetOrStart(id.log());
    return new MessageProgress(stage, next == null ? 0 : next.message(), 0, "");
  }

  /** Where it continues in a log; null at its beginning. */
  @Nullable
  Position offsetOrStart(LogId log) {
    Position offset = offset(log);
    return offset != null ? offset : starts.get(log);
  }

  boolean hasStart(ReaderStart start) {
    return startId == start.id();
  }

  private boolean isFromNow() {
    return startId != FROM_BEGINNING;
  }

  /** Where a cursor continues. If the clock is before the start, it skips nothing for its age. */
  ReaderPosition position(long wallMillis) {
    return new ReaderPosition(
        generation,
        new CursorOptions(
            age(wallMillis),
            List.copyOf(starts.values()),
            null,
            List.of(),
            new CursorOptions.StartTime(
                startId, generation > 0, startAge == StartAge.RESTORED, limits(null)),
            archive.encode()),
        List.copyOf(offsets.values()),
        attempts);
  }

  private long age(long wallMillis) {
    return wallMillis < startMillis ? -1 : wallMillis - startMillis + 1; // rounded up
  }

  /** The state in these logs, or with null in all, for another JVM. */
  ReaderProgress progress(
      String topic,
      String name,
      @Nullable Set<LogId> logs,
      Letter.Changes letters,
      long wallMillis) {
    return new ReaderProgress(
        topic,
        name,
        generation,
        isFromNow()
            ? new ReaderStart(
                startId, startAge == StartAge.RESTORED ? -1 : age(wallMillis), limits(logs))
            : null,
        select(starts, logs),
        logs == null
            ? offsets()
            : logs.stream().map(this::offset).filter(Objects::nonNull).toList(),
        skipped.all().stream()
            .filter(gap -> logs == null || logs.contains(gap.log()))
            .toList(),
        missed.list(logs, LogRange::new),
        recovered.list(logs, LogRange::new),
        letters,
        attempts,
        logs == null ? finished() : List.of(),
        revocations(logs));
  }

  private @Nullable List<Position> limits(@Nullable Set<LogId> logs) {
    return startLimits == null ? null : select(startLimits, logs);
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
      Position at = offsetOrStart(end.log());
      if (at == null || at.batch() < end.batch()) {
        // Where the message is unknown, each earlier batch had at least one.
        lag += Math.max(0, end.message() - (at == null ? 1 : Math.max(at.message(), at.batch())));
      }
    }
    return lag;
  }

  byte[] encode() {
    ByteWriter out = StateFileCodec.begin(HEAD).u64(generation).u64(startId);
    out.u64(startAge == StartAge.OF_THIS_RUN ? Long.MAX_VALUE : startMillis);
    out.u32(starts.size());
    starts.values().forEach(one -> out.log(one.log()).u64(one.batch()).u64(one.message()));
    List<Gap> gaps = skipped.all();
    out.u32(gaps.size());
    gaps.forEach(
        gap -> out.log(gap.log()).u64(gap.from()).u64(gap.to()).u8(REASONS.indexOf(gap.reason())));
    for (RangeMap<LogId> table : List.of(missed, recovered)) {
      out.u32(table.rangeCount());
      table
          .list(LogRange::new)
          .forEach(range -> out.log(range.log()).u64(range.from()).u64(range.to()));
    }
    List<RevocationMark> marks = revocations(null);
    boolean hasTail = role != ReaderRole.PLAIN || !finished.isEmpty();
    if (attempts.revision() > 0 || !marks.isEmpty() || hasTail) {
      out.u64(attempts.revision())
          .u8(attempts.isOpen() ? 1 : 0)
          .u32(attempts.counts().size());
      for (Attempts.Count count : attempts.counts()) {
        out.log(count.id().log()).u64(count.id().number());
        out.u32(count.failures()).u32(count.doubts()).constant(count.phase());
      }
    }
    RevocationMark.writeAll(marks, hasTail, out);
    if (hasTail) {
      out.constant(role).u32(finished.rangeCount());
      finished().forEach(range -> out.log(range.log()).u64(range.from()).u64(range.to()));
    }
    return StateFileCodec.finish(out);
  }

  static ReaderState decode(byte[] file) throws WireException {
    ByteReader in = StateFileCodec.open(file, HEAD);
    ReaderState state = new ReaderState(in.u64("generation"), null, 0);
    state.startId = in.u64("start id");
    long saved = in.u64("start time");
    if (saved != Long.MAX_VALUE) {
      state.startMillis = saved;
      state.startAge = StartAge.RESTORED;
    }
    for (long left = in.u32("offsets"); left > 0; left--) {
      state.moveStart(new Position(in.log(), in.u64("batch"), in.u64("message")));
    }
    for (long left = in.u32("gaps"); left > 0; left--) {
      LogId log = in.log();
      long from = in.u64("first message");
      long to = in.u64("last message");
      int reason = in.u8("reason");
      if (reason >= REASONS.size()) {
        throw new WireException("unknown gap reason " + reason);
      }
      state.skipped.add(new Gap(log, from, to, REASONS.get(reason)));
    }
    for (RangeMap<LogId> table : List.of(state.missed, state.recovered)) {
      for (long left = in.u32("ranges"); left > 0; left--) {
        table.add(in.log(), in.u64("first batch"), in.u64("last batch"));
      }
    }
    if (in.remaining() > 0) {
      state.attempts = decodeAttempts(in);
    }
    RevocationMark.readAll(in).forEach(state::mergeRevocation);
    if (in.remaining() > 0) {
      state.role = in.constant(ReaderRole.values(), "role");
      for (long left = in.u32("finished ranges"); left > 0; left--) {
        state.finished.add(in.log(), in.u64("first message"), in.u64("last message"));
      }
    }
    return state;
  }

  private static Attempts decodeAttempts(ByteReader in) throws WireException {
    long revision = in.u64("revision");
    boolean isOpen = in.flag("open");
    List<Attempts.Count> counts = new ArrayList<>();
    for (long left = in.u32("counts"); left > 0; left--) {
      MessageId id = new MessageId(in.log(), in.u64("message"));
      int failures = (int) in.u32("failures");
      int doubts = (int) in.u32("doubts");
      int phase = in.u8("phase");
      if (phase >= Attempts.Phase.values().length) {
        throw new WireException("unknown phase " + phase);
      }
      counts.add(new Attempts.Count(id, failures, doubts, Attempts.Phase.values()[phase]));
    }
    return new Attempts(revision, isOpen, counts);
  }
}
