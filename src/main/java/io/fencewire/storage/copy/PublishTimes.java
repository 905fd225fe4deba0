package io.fencewire.storage.copy;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * When the messages of one own log were published. Only some have a mark; the others get the time
 * of the mark before them.
 */
final class PublishTimes {
  static final int MARKS_MAX = 64;
  private static final long SPACING_MILLIS = 1_000;

  private record Mark(long number, long millis) {}

  private final List<Mark> marks = new ArrayList<>(1);

  /**
   * The messages from this number on are published now.
   *
   * @param oldestNeeded the first message whose time matters; only called at the limit
   */
  void add(long number, long nowMillis, LongSupplier oldestNeeded) {
    if (!marks.isEmpty()) {
      Mark last = marks.get(marks.size() - 1);
      if (number <= last.number || nowMillis - last.millis < SPACING_MILLIS) {
        return;
      }
    }
    marks.add(new Mark(number, nowMillis));
    if (marks.size() > MARKS_MAX) {
      int unneeded = indexOf(oldestNeeded.getAsLong());
      if (unneeded > 0) {
        marks.subList(0, unneeded).clear();
      } else {
        marks.remove(leastUseful(nowMillis));
      }
    }
  }

  /** The time of a message, after the first {@link #add}. One before all marks gets the first. */
  long timeOf(long number) {
    return marks.get(indexOf(number)).millis;
  }

  private int indexOf(long number) {
    int index = 0;
    while (index + 1 < marks.size() && marks.get(index + 1).number <= number) {
      index++;
    }
    return index;
  }

  /** The inner mark whose removal leaves the smallest gap, relative to its age. */
  private int leastUseful(long nowMillis) {
    int least = 1;
    double smallest = Double.MAX_VALUE;
    for (int i = 1; i < marks.size() - 1; i++) {
      double gap = (double) (marks.get(i + 1).millis - marks.get(i - 1).millis)
          / (nowMillis - marks.get(i).millis);
      if (gap < smallest) {
        smallest = gap;
        least = i;
      }
    }
    return least;
  }
}
