package io.fencewire.basics;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Numbers that are there, as ranges without holes: the first number of each, and its last. */
public final class Ranges {
  /** Higher than every number. */
  public static final long NONE = Long.MAX_VALUE;

  private final TreeMap<Long, Long> runs = new TreeMap<>();

  /** One more is there. */
  public void add(long number) {
    add(number, number);
  }

  /** All of these are there. */
  public void add(long from, long to) {
    Map.Entry<Long, Long> before = runs.floorEntry(from);
    boolean joins = before != null && before.getValue() >= from - 1;
    long first = joins ? before.getKey() : from;
    long last = joins ? Math.max(to, before.getValue()) : to;
    Map.Entry<Long, Long> after = runs.higherEntry(first);
    while (after != null && after.getKey() <= last + 1) {
      last = Math.max(last, after.getValue());
      runs.remove(after.getKey());
      after = runs.higherEntry(first);
    }
    runs.put(first, last);
  }

  /** These are there no more. */
  public void remove(long from, long to) {
    Map.Entry<Long, Long> run = runs.floorEntry(to);
    while (run != null && run.getValue() >= from) {
      runs.remove(run.getKey());
      if (run.getValue() > to) {
        runs.put(to + 1, run.getValue());
      }
      if (run.getKey() < from) {
        runs.put(run.getKey(), from - 1);
      }
      run = runs.lowerEntry(run.getKey());
    }
  }

  /** Whether this one is there. */
  public boolean has(long number) {
    Map.Entry<Long, Long> run = runs.floorEntry(number);
    return run != null && run.getValue() >= number;
  }

  public boolean isEmpty() {
    return runs.isEmpty();
  }

  /** The first number of each range, and its last. */
  public NavigableMap<Long, Long> all() {
    return java.util.Collections.unmodifiableNavigableMap(runs);
  }

  /** Adds all numbers of another set. */
  public void addAll(Ranges other) {
    other.runs.forEach(this::add);
  }

  /** Removes all numbers of another set. */
  public void removeAll(Ranges other) {
    other.runs.forEach(this::remove);
  }

  /** A set with the same numbers. */
  public Ranges copy() {
    Ranges copy = new Ranges();
    copy.runs.putAll(runs);
    return copy;
  }

  /** The lowest number from this one on that is there; {@link #NONE} if there is none. */
  public long next(long from) {
    if (has(from)) {
      return from;
    }
    Long later = runs.higherKey(from);
    return later == null ? NONE : later;
  }

  /** The lowest number from this one on that is not there. */
  public long nextAbsent(long from) {
    Map.Entry<Long, Long> run = runs.floorEntry(from);
    return run == null ? from : Math.max(from, run.getValue() + 1);
  }

  /** The highest number; 0 if there is none. */
  public long last() {
    return runs.isEmpty() ? 0 : runs.lastEntry().getValue();
  }

  /** How many numbers there are. */
  public long count() {
    return runs.entrySet().stream()
        .mapToLong(run -> run.getValue() - run.getKey() + 1)
        .sum();
  }
}
