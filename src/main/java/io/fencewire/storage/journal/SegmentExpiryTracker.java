package io.fencewire.storage.journal;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Decides what is too old for its retention class. At a start, a long downtime and a clock that is
 * ahead look the same. So the wall clock may hide messages, which the next start can undo, but only
 * time without jumps deletes them. docs/internals/formats.md has the rules.
 */
final class SegmentExpiryTracker {
  /** A larger step of the wall clock is a jump. */
  private static final long JUMP_MILLIS = 600_000;

  /** A larger step closes the open segments: ages within one are differences of its timestamps. */
  private static final long STEP_MILLIS = 1_000;

  /** 1 January 2026. An earlier timestamp comes from a clock that was not set. */
  private static final long EARLIEST_MILLIS = 1_767_225_600_000L;

  private final JournalOptions options;
  private final LongSupplier wallMillis;
  private final LongSupplier nanoTime;
  private final LongSupplier sleptNanos;
  private final long sleptAtStart;
  private final long startNanos;
  private final long startMillis;

  // For each retention class, the time of this start, as far as the stored timestamps confirm it.
  private final Map<RetentionClass, Long> confirmedMillis = new HashMap<>();

  SegmentExpiryTracker(
      JournalOptions options,
      LongSupplier wallMillis,
      LongSupplier nanoTime,
      LongSupplier sleptNanos) {
    this.options = options;
    this.wallMillis = wallMillis;
    this.nanoTime = nanoTime;
    this.sleptNanos = sleptNanos;
    this.sleptAtStart = sleptNanos.getAsLong();
    this.startNanos = nanoTime.getAsLong();
    this.startMillis = wallMillis.getAsLong();
  }

  /**
   * Examines the segments found at the start, oldest first. True if the clock hides a whole class.
   */
  boolean start(Collection<SegmentInfo> segments) {
    Map<SegmentKind, Long> ends = new HashMap<>();
    long begun = EARLIEST_MILLIS;
    List<SegmentInfo> dated = segments.stream()
        .filter(one -> !one.kind.isFetched() && one.to - startMillis <= JUMP_MILLIS)
        .toList();
    for (SegmentInfo one : dated) {
      one.isBackdated = Math.max(begun, ends.getOrDefault(one.kind, 0L)) - one.to > JUMP_MILLIS;
      begun = Math.max(begun, one.from);
      if (one.kind.retentionClass().rule()
          == null) { // a rule's segments overlap if they came from both classes
        ends.merge(one.kind, one.to, Math::max);
      }
    }
    boolean hides = false;
    for (RetentionClass retentionClass : options.retentionClasses()) {
      long keepMillis = options.keepMillis(retentionClass);
      long confirmed = confirmedStart(dated, keepMillis);
      confirmedMillis.put(retentionClass, confirmed);
      hides |= startMillis - confirmed > Math.max(keepMillis, JUMP_MILLIS);
    }
    return hides;
  }

  private long confirmedStart(List<SegmentInfo> segments, long keepMillis) {
    long newest = 0;
    long beforeGap = 0;
    long afterGap = 0;
    for (SegmentInfo one : segments) {
      if (newest > 0 && one.to - newest > Math.max(keepMillis, JUMP_MILLIS)) {
        beforeGap = newest;
        afterGap = one.to;
      }
      newest = Math.max(newest, one.to);
    }
    if (newest == 0) {
      return startMillis;
    }
    // Several starts with the same wrong clock don't confirm it.
    return newest - afterGap < keepMillis ? beforeGap + newest - afterGap : newest;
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

  /** How far the wall clock is ahead of the uptime. */
  long clockOffset() {
    return wallMillis.getAsLong() - uptimeMillis();
  }

  static boolean isStep(long millis) {
    return Math.abs(millis) > STEP_MILLIS;
  }

  /** Whether a segment must be closed: it is old, or the clock has stepped. */
  boolean isToRoll(SegmentInfo segment, long clockOffset, long begunUptimeMillis) {
    long age = uptimeMillis() - begunUptimeMillis;
    return age > keepMillis(segment) / 10 || isStep(clockOffset() - clockOffset);
  }

  /** Records a write to a segment. The clock may have stepped while its records waited for the disk. */
  void written(SegmentInfo segment, long clockOffset) {
    segment.writtenUptimeMillis = uptimeMillis();
    segment.writtenMillis = isStep(clockOffset() - clockOffset)
        ? segment.writtenUptimeMillis + clockOffset
        : wallMillis.getAsLong();
    segment.isBackdated |= startMillis + uptimeMillis() - wallMillis.getAsLong() > JUMP_MILLIS;
  }

  private long keepMillis(SegmentInfo segment) {
    return options.keepMillis(segment.kind.retentionClass());
  }

  /** The time since a record's timestamp, without sleep and the known jumps of the clock. */
  long age(SegmentInfo segment, long time) {
    long sinceWrite = uptimeMillis() - segment.writtenUptimeMillis;
    Long written = segment.writtenMillis;
    if (written != null) {
      return sinceWrite + Math.max(0, written - time);
    }
    long now = now(startMillis);
    long steady = startMillis + uptimeMillis();
    long awake = now - (sleptNanos.getAsLong() - sleptAtStart) / 1_000_000;
    // A jump back corrects a start with a wrong clock. A smaller step must not make a message
    // younger.
    long age = (steady - now > JUMP_MILLIS ? now : Math.max(awake, steady)) - time;
    return segment.isBackdated && age > keepMillis(segment)
        ? sinceWrite
        : Math.max(sinceWrite, age);
  }

  long age(QueuedRecord record) {
    return uptimeMillis()
        - record.queuedUptimeMillis
        + Math.max(0, record.queuedMillis - record.time);
  }

  /** Whether a record with this timestamp is no longer delivered. */
  boolean isExpired(SegmentInfo segment, long time) {
    return keepMillis(segment) != Long.MAX_VALUE && isExpired(segment, time, now(startMillis));
  }

  private boolean isExpired(SegmentInfo segment, long time, long now) {
    long keepMillis = keepMillis(segment);
    return uptimeMillis() - segment.writtenUptimeMillis > keepMillis
        || (!segment.isBackdated && now - time > keepMillis);
  }

  /** The segments to delete. One with future timestamps expires with the next one of its class. */
  List<SegmentInfo> deletable(Collection<SegmentInfo> newestFirst) {
    Set<SegmentKind> kinds = new HashSet<>();
    List<SegmentInfo> expired = new ArrayList<>();
    for (SegmentInfo one : newestFirst) {
      long now = Math.min(
          now(startMillis),
          now(confirmedMillis.getOrDefault(one.kind.retentionClass(), startMillis)));
      if (!one.isOpen()
          && ((one.to > now && kinds.contains(one.kind)) || isExpired(one, one.to, now))) {
        expired.add(one);
        if (!one.kind.isFetched() && one.hasMessages()) {
          kinds.add(one.kind);
        }
      }
    }
    return expired;
  }
}
