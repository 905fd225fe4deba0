package io.fencewire.service.reader;

import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.bus.message.Letter;
import io.fencewire.bus.message.ReaderMessage.ReaderProgress;
import io.fencewire.bus.message.ReaderMessage.ReaderStart;
import io.fencewire.bus.message.SyncMessage.OffsetsAtTime;
import io.fencewire.common.RangeMap;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.Gap;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.protocol.wire.LogRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Computes a reader's state after one seek. A seek whose target is at or before a message that the reader has passed
 * is a rewind: it moves no log forward, and still awaits the messages of gaps. Any other seek may skip.
 */
final class SeekPlanner {
  private final ReaderProgress before;
  private final Map<LogId, Position> ends;
  // Those that the seek may move.
  private final Set<LogId> logs = new LinkedHashSet<>();
  private final Map<LogId, Position> oldOffsets;
  private final Map<LogId, Position> oldStarts;
  private final RangeMap<LogId> oldFinished;
  private final Map<LogId, Position> starts = new LinkedHashMap<>();
  private final Map<LogId, Position> offsets = new LinkedHashMap<>();
  private final List<Position> limits = new ArrayList<>();
  private final List<Gap> gaps = new ArrayList<>();
  private final List<LogRange> finished = new ArrayList<>();
  // The logs whose gaps stay open, and the position from which each is read again anyway.
  private final Map<LogId, Position> openUntil = new HashMap<>();
  private long skipped;
  private long spared;

  /**
   * The result of a seek.
   *
   * @param progress the new state, without its generation
   * @param skipped how many known messages it passes unhandled
   * @param spared how many unhandled messages before the target a rewind leaves
   * @param skipsLate whether it also passes older messages that arrive later
   */
  record SeekPlan(ReaderProgress progress, long skipped, long spared, boolean skipsLate) {}

  /**
   * Prepares one seek.
   *
   * @param ends where the known logs of the reader's topics end
   * @param isOfOtherTopic the logs that no seek moves. A group needs their offsets if it gets their topic back
   */
  SeekPlanner(ReaderProgress before, List<Position> ends, Predicate<LogId> isOfOtherTopic) {
    this.before = before;
    this.ends = byLog(ends);

    this.oldOffsets = byLog(before.offsets());
    this.oldStarts = byLog(before.starts());
    this.oldFinished = RangeMap.of(before.finished());
    ReaderStart start = before.start();
    if (start != null && start.limits() != null) { // an earlier seek has yet to search these logs
      start.limits().forEach(limit -> oldOffsets.putIfAbsent(limit.log(), limit));
    }
    logs.addAll(this.ends.keySet());
    logs.addAll(oldOffsets.keySet());
    logs.addAll(oldStarts.keySet());
    logs.stream().filter(isOfOtherTopic).forEach(log -> keep(log, last(log)));
    logs.removeIf(isOfOtherTopic);
  }

  private static Map<LogId, Position> byLog(List<Position> positions) {
    Map<LogId, Position> all = new LinkedHashMap<>();
    positions.forEach(one -> all.put(one.log(), one));
    return all;
  }

  SeekPlan toStart() {
    return plan(null, false);
  }

  SeekPlan toEnd(ReaderStart now) {
    return skipAllBefore(now, ends);
  }

  /**
   * Moves the reader to a time.
   * @param time by the wall clock
   * @param start the same by the clock of the reader's start
   * @param hasHistory whether the node fetches all messages by itself, as a group's hub does
   */
  SeekPlan toTime(long time, ReaderStart start, OffsetsAtTime found, boolean hasHistory) {
    Map<LogId, Position> targets = byLog(found.starts());
    Map<LogId, Position> firstNew = byLog(found.firstNew());
    boolean isRewind = firstNew.values().stream().anyMatch(this::hasPassedFrom);
    if (!isRewind && !hasHistory && mayLackOldMessages(targets, firstNew)) {
      targets.values().forEach(this::addGaps);
      return skipAllBefore(start, targets);
    }
    for (LogId log : logs) {
      Position old = position(log);
      Position target = targets.getOrDefault(log, first(log));
      if (!isBefore(target, old)) {
        keep(log, target);
        if (isRewind) {
          spared += unhandledBefore(target).count();
        } else {
          addGaps(target);
          skipTo(target);
        }
      } else if (target.equals(firstNew.get(log))) {
        rewind(target);
      } else { // the cursor searches the replicas, among the messages that were passed
        starts.put(log, target);
        limits.add(old);
        openUntil.put(log, old);
      }
    }
    return plan(
        limits.isEmpty() ? null : new ReaderStart(time, start.age(), List.copyOf(limits)), false);
  }

  /**
   * Moves the reader to a message. It is a rewind only if the reader has passed that very message, because later ones of other keys may have overtaken it.
   *
   * @param isPattern whether a log without a target may be of another topic, and stays where it is. Otherwise it begins with its first message
   */
  SeekPlan toMessage(MessageId id, List<Position> found, boolean isPattern) {
    Map<LogId, Position> targets = byLog(found);
    boolean isRewind = isBefore(Objects.requireNonNull(targets.get(id.log())), position(id.log()))
        || oldFinished.get(id.log()).has(id.number());
    for (LogId log : logs) {
      Position target = targets.getOrDefault(log, first(log));
      if (isPattern && !targets.containsKey(log)) {
        keep(log, last(log));
      } else if (isBefore(target, position(log))) {
        rewind(target);
      } else {
        keep(log, target);
        if (isRewind) {
          spared += unhandledBefore(target).count();
        } else {
          skipTo(target);
        }
      }
    }
    ReaderStart start = before.start();
    return plan(isPattern && start != null && start.limits() == null ? start : null, false);
  }

  private static Position first(LogId log) {
    return new Position(log, 1, 1);
  }

  private static Position last(LogId log) {
    return new Position(log, LogRange.NUMBER_MAX, LogRange.NUMBER_MAX);
  }

  private Position position(LogId log) {
    return oldOffsets.getOrDefault(log, oldStarts.getOrDefault(log, first(log)));
  }

  /** A position may not know its message. */
  private static boolean isBefore(Position one, Position other) {
    return (one.message() > 0 && other.message() > 0)
        ? one.message() < other.message()
        : one.batch() < other.batch();
  }

  private boolean hasPassedFrom(Position message) {
    return isBefore(message, position(message.log()))
        || oldFinished.next(message.log(), message.message()) != RangeSet.NONE;
  }

  /** Whether only other nodes can tell how old the next unhandled messages are. */
  private boolean mayLackOldMessages(Map<LogId, Position> targets, Map<LogId, Position> firstNew) {
    return (oldOffsets.isEmpty() && oldStarts.isEmpty())
        || targets.values().stream().anyMatch(target -> {
          LogId log = target.log();
          Position next = isBefore(target, position(log)) ? position(log) : target;
          return isBefore(next, firstNew.getOrDefault(log, ends.getOrDefault(log, next)));
        });
  }

  private SeekPlan skipAllBefore(ReaderStart time, Map<LogId, Position> targets) {
    targets.values().forEach(target -> skipped += unhandledBefore(target).count());
    starts.putAll(targets);
    return plan(time, true);
  }

  /** The log stays where it is. What was handled from the target on is delivered again. */
  private void keep(LogId log, Position target) {
    starts.compute(log, (same, none) -> oldStarts.get(log));
    offsets.compute(log, (same, none) -> oldOffsets.get(log));
    openUntil.put(log, last(log));
    oldFinished.get(log).all().forEach((from, to) -> {
      if (from < target.message()) {
        finished.add(new LogRange(log, from, Math.min(to, target.message() - 1)));
      }
    });
  }

  /** What the reader has handled before the target still counts as handled, so the target is an offset and no start. */
  private void rewind(Position target) {
    LogId log = target.log();
    Position start = oldStarts.get(log);
    if (target.message() == 0 || (start != null && !isBefore(start, target))) {
      starts.put(log, target);
    } else if (target.message() > 1) {
      starts.compute(log, (same, none) -> start);
      offsets.put(log, target);
    }
    openUntil.put(log, target);
  }

  /** An operator may have meant a time as a step back, so what it skips leaves a trace. */
  private void addGaps(Position target) {
    unhandledBefore(target)
        .all()
        .forEach((from, to) -> gaps.add(new Gap(target.log(), from, to, Gap.Reason.TOO_LATE)));
  }

  private void skipTo(Position target) {
    if (isBefore(position(target.log()), target)) {
      offsets.remove(target.log());
      starts.put(target.log(), target);
      skipped += unhandledBefore(target).count();
    }
  }

  private RangeSet unhandledBefore(Position target) {
    LogId log = target.log();
    long from = Math.max(position(log).message(), position(log).batch());
    long to = Math.min(target.message(), ends.getOrDefault(log, target).message()) - 1;
    RangeSet numbers = new RangeSet();
    if (from <= to) {
      numbers.add(from, to);
    }
    return numbers.minus(oldFinished.get(log));
  }

  private SeekPlan plan(@Nullable ReaderStart start, boolean skipsLate) {
    RangeMap<LogId> missing = RangeMap.of(before.missed());
    before.recovered().forEach(missing::remove);
    missing.removeKeys(log -> !openUntil.containsKey(log));
    openUntil.forEach((log, until) -> missing.remove(log, until.batch(), LogRange.NUMBER_MAX));
    before.skipped().stream()
        .filter(gap ->
            gap.reason() != Gap.Reason.UNREADABLE && !missing.get(gap.log()).isEmpty())
        .forEach(gaps::add);
    return new SeekPlan(
        new ReaderProgress(
            before.topic(),
            before.name(),
            0,
            start,
            List.copyOf(starts.values()),
            List.copyOf(offsets.values()),
            gaps,
            missing.list(LogRange::new),
            List.of(),
            Letter.Changes.NONE,
            null,
            finished,
            List.of()),
        skipped,
        spared,
        skipsLate);
  }
}
