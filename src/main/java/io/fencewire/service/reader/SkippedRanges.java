package io.fencewire.service.reader;

import io.fencewire.peer.Gap;
import io.fencewire.peer.LogId;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The gaps that a reader has passed, oldest first. Adjacent gaps of one reason are merged. */
final class SkippedRanges {
  /** Beyond this many, the oldest is dropped. Unreadable ones go first: they can't arrive late. */
  static final int MAX = 10_000;

  private final Set<Gap> byAge = new LinkedHashSet<>();
  private final Set<Gap> unreadableByAge = new LinkedHashSet<>();
  private final TreeSet<Gap> byLog = new TreeSet<>(
      Comparator.comparing(Gap::log).thenComparing(Gap::reason).thenComparingLong(Gap::from));

  /** Adds a gap; false if it was known. */
  boolean add(Gap gap) {
    Gap before = byLog.floor(gap);
    Gap merged = gap;
    if (before != null && touches(before, gap)) {
      if (before.to() >= gap.to()) {
        return false;
      }
      merged = absorb(merged, before);
    }
    for (Gap after = byLog.higher(merged);
        after != null && touches(merged, after);
        after = byLog.higher(merged)) {
      merged = absorb(merged, after);
    }
    byLog.add(merged);
    byAge.add(merged);
    if (merged.reason() == Gap.Reason.UNREADABLE) {
      unreadableByAge.add(merged);
    }
    if (byAge.size() > MAX) {
      remove((unreadableByAge.isEmpty() ? byAge : unreadableByAge).iterator().next());
    }
    return true;
  }

  private static boolean touches(Gap first, Gap second) {
    return first.log().equals(second.log())
        && first.reason() == second.reason()
        && second.from() <= first.to() + 1;
  }

  private Gap absorb(Gap gap, Gap known) {
    remove(known);
    return new Gap(
        gap.log(),
        Math.min(gap.from(), known.from()),
        Math.max(gap.to(), known.to()),
        gap.reason());
  }

  private void remove(Gap gap) {
    byLog.remove(gap);
    byAge.remove(gap);
    unreadableByAge.remove(gap);
  }

  /** Whether a message was in a gap because it was missing. */
  boolean wasMissing(LogId log, long number) {
    return Stream.of(Gap.Reason.LOST, Gap.Reason.TOO_LATE).anyMatch(reason -> {
      Gap one = new Gap(log, number, number, reason);
      Gap before = byLog.floor(one);
      return before != null && touches(before, one) && before.to() >= number;
    });
  }

  List<Gap> all() {
    return List.copyOf(byAge);
  }
}
