package io.fencewire.journal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides what is older than {@code gossip.keepFor}. At a start, a long downtime and a clock that is
 * ahead look the same. So the wall clock may hide messages, which the next start can undo, but only
 * time without jumps deletes them. docs/JOURNAL.md has the rules.
 */
final class RetentionPolicy {
  /** A larger step of the wall clock is a jump. */
  private static final long JUMP_MILLIS = 600_000;

  /** 1 January 2026. An earlier timestamp comes from a clock that was not set. */
  private static final long EARLIEST_MILLIS = 1_767_225_600_000L;

  private final long keepMillis;
  private final LongSupplier wallMillis;
  private final LongSupplier nanoTime;
  private final long startNanos;
  private final long startMillis;

  // The time of this start, as far as the stored timestamps confirm it.
  private long confirmedMillis;

  RetentionPolicy(@Nullable Duration keepFor, LongSupplier wallMillis, LongSupplier nanoTime) {
    this.keepMillis = keepFor == null ? Long.MAX_VALUE : keepFor.toMillis();
    this.wallMillis = wallMillis;
    this.nanoTime = nanoTime;
    this.startNanos = nanoTime.getAsLong();
    this.startMillis = wallMillis.getAsLong();
    this.confirmedMillis = startMillis;
  }

  /** Examines the segments found at the start, oldest first. True if the clock hides them all. */
  boolean start(Collection<SegmentInfo> segments) {
    Map<SegmentKind, Long> ends = new EnumMap<>(SegmentKind.class);
    long begun = EARLIEST_MILLIS;
    long newest = 0;
    long beforeGap = 0;
    long afterGap = 0;
    for (SegmentInfo one : segments) {
      if (one.kind.isFetched || one.to - startMillis > JUMP_MILLIS) {
        continue;
      }
      one.isBackdated = Math.max(begun, ends.getOrDefault(one.kind, 0L)) - one.to > JUMP_MILLIS;
      if (newest > 0 && one.to - newest > Math.max(keepMillis, JUMP_MILLIS)) {
        beforeGap = newest;
        afterGap = one.to;
      }
      begun = Math.max(begun, one.from);
      ends.merge(one.kind, one.to, Math::max);
      newest = Math.max(newest, one.to);
    }
    if (newest > 0) { // several starts with the same wrong clock don't confirm it
      confirmedMillis = newest - afterGap < keepMillis ? beforeGap + newest - afterGap : newest;
    }
    return startMillis - confirmedMillis > Math.max(keepMillis, JUMP_MILLIS);
  }

  long uptimeMillis() {
    return (nanoTime.getAsLong() - startNanos) / 1_000_000;
  }

  /** The wall clock, unless it has jumped ahead of a clock that showed this time at the start. */
  private long now(long atStart) {
    long steady = atStart + uptimeMillis();
    long wall = wallMillis.getAsLong();
    return wall - steady > JUMP_MILLIS ? steady : wall;
  }

  /** Whether a segment begun at these times must be closed: it is old, or the clock has jumped. */
  boolean isToRoll(long begunMillis, long begunUptimeMillis) {
    long age = uptimeMillis() - begunUptimeMillis;
    return age > keepMillis / 10
        || Math.abs(wallMillis.getAsLong() - begunMillis - age) > JUMP_MILLIS;
  }

  /** Notes a write to a segment. */
  void written(SegmentInfo segment) {
    segment.writtenUptimeMillis = uptimeMillis();
    segment.writtenMillis = wallMillis.getAsLong();
    segment.isBackdated |= startMillis + uptimeMillis() - wallMillis.getAsLong() > JUMP_MILLIS;
  }

  long keepMillis() {
    return keepMillis;
  }

  /** The time since a record's timestamp, without the jumps of the clock that are known. */
  long age(SegmentInfo segment, long time) {
    long sinceWrite = uptimeMillis() - segment.writtenUptimeMillis;
    Long written = segment.writtenMillis;
    if (written != null) {
      return sinceWrite + Math.max(0, written - time);
    }
    long age = now(startMillis) - time;
    return segment.isBackdated && age > keepMillis ? sinceWrite : Math.max(sinceWrite, age);
  }

  long age(QueuedRecord record) {
    return uptimeMillis()
        - record.queuedUptimeMillis
        + Math.max(0, record.queuedMillis - record.time);
  }

  /** Whether a record with this timestamp is no longer delivered. */
  boolean isExpired(SegmentInfo segment, long time) {
    return keepMillis != Long.MAX_VALUE && isExpired(segment, time, now(startMillis));
  }

  private boolean isExpired(SegmentInfo segment, long time, long now) {
    return uptimeMillis() - segment.writtenUptimeMillis > keepMillis
        || (!segment.isBackdated && now - time > keepMillis);
  }

  /** The segments to delete. One with future timestamps goes with the next one of its row. */
  List<SegmentInfo> deletable(Collection<SegmentInfo> newestFirst) {
    long now = Math.min(now(startMillis), now(confirmedMillis));
    Set<SegmentKind> kinds = EnumSet.noneOf(SegmentKind.class);
    List<SegmentInfo> expired = new ArrayList<>();
    for (SegmentInfo one : newestFirst) {
      if (!one.isOpen()
          && ((one.to > now && kinds.contains(one.kind)) || isExpired(one, one.to, now))) {
        expired.add(one);
        if (!one.kind.isFetched && one.hasMessages()) {
          kinds.add(one.kind);
        }
      }
    }
    return expired;
  }
}
