package io.fencewire.service.reader;

import io.fencewire.common.RangeSet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Ranges of numbers by key. Past its limit it drops the lowest range of the key that is unchanged
 * longest.
 */
final class BoundedRangeMap<K> {
  private final int rangesMax;
  private final Map<K, RangeSet> byKey = new LinkedHashMap<>();
  private int count;

  /** Makes a record of one range. */
  interface RangeFactory<K, R> {
    R create(K key, long from, long to);
  }

  BoundedRangeMap(int rangesMax) {
    this.rangesMax = rangesMax;
  }

  /** Adds a range; false if it was known. */
  boolean add(K key, long from, long to) {
    RangeSet known = byKey.get(key);
    if (known != null && known.nextAbsent(from) > to) {
      return false;
    }
    RangeSet ranges = known == null ? new RangeSet() : known;
    count -= ranges.rangeCount();
    ranges.add(from, to);
    count += ranges.rangeCount();
    byKey.remove(key);
    byKey.put(key, ranges);
    if (count > rangesMax) {
      dropOldest();
    }
    return true;
  }

  private void dropOldest() {
    Map.Entry<K, RangeSet> oldest = byKey.entrySet().iterator().next();
    RangeSet ranges = oldest.getValue();
    long first = ranges.next(0);
    ranges.remove(first, ranges.nextAbsent(first) - 1);
    count--;
    if (ranges.isEmpty()) {
      byKey.remove(oldest.getKey());
    }
  }

  boolean has(K key, long number) {
    RangeSet ranges = byKey.get(key);
    return ranges != null && ranges.has(number);
  }

  /** The ranges of these keys, or with null of all. */
  <R> List<R> list(@Nullable Collection<K> keys, RangeFactory<K, R> factory) {
    List<R> all = new ArrayList<>();
    for (K key : keys == null ? byKey.keySet() : keys) {
      RangeSet ranges = byKey.get(key);
      if (ranges != null) {
        ranges.all().forEach((from, to) -> all.add(factory.create(key, from, to)));
      }
    }
    return all;
  }

  /** The ranges that another table lacks. */
  <R> List<R> without(BoundedRangeMap<K> other, RangeFactory<K, R> factory) {
    List<R> all = new ArrayList<>();
    byKey.forEach((key, ranges) -> {
      RangeSet left = ranges.copy();
      left.removeAll(other.byKey.getOrDefault(key, new RangeSet()));
      left.all().forEach((from, to) -> all.add(factory.create(key, from, to)));
    });
    return all;
  }

  int rangeCount() {
    return count;
  }

  void clear() {
    byKey.clear();
    count = 0;
  }
}
