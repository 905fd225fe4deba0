package io.fencewire.common;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A set of numbers, stored as disjoint inclusive ranges. */
public final class RangeSet {
  /** Higher than every number. */
  public static final long NONE = Long.MAX_VALUE;

  // A node has several sets for each log, and most have one range or none. Those need no tree:
  // their numbers are low to high.
  private @Nullable NavigableMap<Long, Long> tree;
  private long low = 1;
  private long high;

  /** Adds a number. */
  public void add(long number) {
    add(number, number);
  }

  /** Adds an inclusive range. */
  public void add(long from, long to) {
    if (isEmpty()) {
      low = from;
      high = to;
    } else if (tree == null && from - 1 <= high && low - 1 <= to) {
      low = Math.min(low, from);
      high = Math.max(high, to);
    } else {
      addToTree(from, to);
    }
  }

  private void addToTree(long from, long to) {
    NavigableMap<Long, Long> runs = asTree();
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
    set(runs);
  }

  /** Removes an inclusive range. */
  public void remove(long from, long to) {
    if (tree != null || (from > low && from <= high)) {
      removeFromTree(from, to);
    } else if (from <= low && to >= high) {
      low = 1;
      high = 0;
    } else if (from <= low && to >= low) {
      low = to + 1;
    }
  }

  private void removeFromTree(long from, long to) {
    NavigableMap<Long, Long> runs = asTree();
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
    set(runs);
  }

  private NavigableMap<Long, Long> asTree() {
    if (tree != null) {
      return tree;
    }
    NavigableMap<Long, Long> runs = new TreeMap<>();
    if (low <= high) {
      runs.put(low, high);
    }
    return runs;
  }

  private void set(NavigableMap<Long, Long> runs) {
    tree = runs.size() > 1 ? runs : null;
    Map.Entry<Long, Long> only = tree == null ? runs.firstEntry() : null;
    low = only == null ? 1 : only.getKey();
    high = only == null ? 0 : only.getValue();
  }

  /** Whether the set contains this number. */
  public boolean has(long number) {
    if (tree == null) {
      return low <= number && number <= high;
    }
    Map.Entry<Long, Long> run = tree.floorEntry(number);
    return run != null && run.getValue() >= number;
  }

  public boolean isEmpty() {
    return tree == null && low > high;
  }

  /** How many ranges there are. */
  public int rangeCount() {
    if (tree != null) {
      return tree.size();
    }
    return isEmpty() ? 0 : 1;
  }

  /** The first number of each range, and its last. Valid until the next change. */
  public NavigableMap<Long, Long> all() {
    return java.util.Collections.unmodifiableNavigableMap(asTree());
  }

  /** Adds all numbers of another set. */
  public void addAll(RangeSet other) {
    if (other.tree != null) {
      other.tree.forEach(this::add);
    } else if (!other.isEmpty()) {
      add(other.low, other.high);
    }
  }

  /** Removes all numbers of another set. */
  public void removeAll(RangeSet other) {
    if (other.tree != null) {
      other.tree.forEach(this::remove);
    } else if (!other.isEmpty()) {
      remove(other.low, other.high);
    }
  }

  /** A new set of the numbers that the other one lacks. */
  public RangeSet minus(RangeSet other) {
    RangeSet rest = copy();
    rest.removeAll(other);
    return rest;
  }

  /** A new set of the numbers that both have. */
  public RangeSet intersect(RangeSet other) {
    return minus(minus(other));
  }

  /** A set with the same numbers. */
  public RangeSet copy() {
    RangeSet copy = new RangeSet();
    copy.tree = tree == null ? null : new TreeMap<>(tree);
    copy.low = low;
    copy.high = high;
    return copy;
  }

  /** The lowest member from this number on; {@link #NONE} if there is none. */
  public long next(long from) {
    if (has(from)) {
      return from;
    }
    if (tree == null) {
      return isEmpty() || from > high ? NONE : low;
    }
    Long later = tree.higherKey(from);
    return later == null ? NONE : later;
  }

  /** The lowest number from this one on that is not a member. */
  public long nextAbsent(long from) {
    if (tree == null) {
      return has(from) ? high + 1 : from;
    }
    Map.Entry<Long, Long> run = tree.floorEntry(from);
    return run == null ? from : Math.max(from, run.getValue() + 1);
  }

  /** The highest number; 0 if there is none. */
  public long last() {
    if (tree == null) {
      return isEmpty() ? 0 : high;
    }
    return tree.lastEntry().getValue();
  }

  /** How many numbers there are. */
  public long count() {
    return asTree().entrySet().stream()
        .mapToLong(run -> run.getValue() - run.getKey() + 1)
        .sum();
  }
}
