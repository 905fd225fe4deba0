package io.fencewire.common;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A {@link RangeSet} for each key, such as the batch numbers of each log. Keys are in the order of
 * their insertion. A key goes with its last number.
 */
public final class RangeMap<K> {
  private static final int UNBOUNDED = Integer.MAX_VALUE;

  private final Map<K, RangeSet> byKey = new LinkedHashMap<>();
  private final int rangesMax;
  private int rangeCount;

  /** An inclusive range of one key's numbers. */
  public interface KeyedRange<K> {
    K key();

    long from();

    long to();
  }

  /** Makes a record of one range. */
  public interface RangeFactory<K, R> {
    R create(K key, long from, long to);
  }

  /** An empty map without a limit. */
  public RangeMap() {
    this(UNBOUNDED);
  }

  private RangeMap(int rangesMax) {
    this.rangesMax = rangesMax;
  }

  /** A map of these ranges, without a limit. */
  public static <K> RangeMap<K> of(Collection<? extends KeyedRange<K>> ranges) {
    RangeMap<K> map = new RangeMap<>();
    ranges.forEach(map::add);
    return map;
  }

  /** A map in which a key moves to the end when it grows. An addition past the limit drops the lowest range of the first key. */
  public static <K> RangeMap<K> bounded(int rangesMax) {
    return new RangeMap<>(rangesMax);
  }

  /** Adds a range; false if it was known. */
  public boolean add(KeyedRange<K> range) {
    return add(range.key(), range.from(), range.to());
  }

  /** Adds an inclusive range; false if it was known. */
  public boolean add(K key, long from, long to) {
    if (nextAbsent(key, from) > to) {
      return false;
    }
    RangeSet numbers = byKey.computeIfAbsent(key, none -> new RangeSet());
    rangeCount -= numbers.rangeCount();
    numbers.add(from, to);
    rangeCount += numbers.rangeCount();
    if (rangesMax != UNBOUNDED) {
      byKey.remove(key);
      byKey.put(key, numbers);
    }
    if (rangeCount > rangesMax) {
      K oldest = byKey.keySet().iterator().next();
      long first = next(oldest, 0);
      remove(oldest, first, nextAbsent(oldest, first) - 1);
    }
    return true;
  }

  public void addAll(K key, RangeSet numbers) {
    numbers.all().forEach((from, to) -> add(key, from, to));
  }

  public void remove(KeyedRange<K> range) {
    remove(range.key(), range.from(), range.to());
  }

  /** Removes an inclusive range. */
  public void remove(K key, long from, long to) {
    RangeSet numbers = byKey.get(key);
    if (numbers != null) {
      rangeCount -= numbers.rangeCount();
      numbers.remove(from, to);
      rangeCount += numbers.rangeCount();
      if (numbers.isEmpty()) {
        byKey.remove(key);
      }
    }
  }

  public void removeKey(K key) {
    RangeSet numbers = byKey.remove(key);
    rangeCount -= numbers == null ? 0 : numbers.rangeCount();
  }

  public void removeKeys(Predicate<K> filter) {
    byKey.keySet().stream().filter(filter).toList().forEach(this::removeKey);
  }

  public void clear() {
    byKey.clear();
    rangeCount = 0;
  }

  public boolean has(K key, long number) {
    RangeSet numbers = byKey.get(key);
    return numbers != null && numbers.has(number);
  }

  /** Whether it has every number of this range. */
  public boolean has(KeyedRange<K> range) {
    return nextAbsent(range.key(), range.from()) > range.to();
  }

  /** A key's lowest number from this one on; {@link RangeSet#NONE} if there is none. */
  public long next(K key, long from) {
    RangeSet numbers = byKey.get(key);
    return numbers == null ? RangeSet.NONE : numbers.next(from);
  }

  /** The lowest number from this one on that a key lacks. */
  public long nextAbsent(K key, long from) {
    RangeSet numbers = byKey.get(key);
    return numbers == null ? from : numbers.nextAbsent(from);
  }

  /** The smallest range that has this one and all numbers of its key. */
  public <R> R span(KeyedRange<K> range, RangeFactory<K, R> factory) {
    RangeSet numbers = get(range.key());
    return factory.create(
        range.key(), Math.min(range.from(), numbers.next(0)), Math.max(range.to(), numbers.last()));
  }

  /** A key's numbers, perhaps none. The caller must not change them. */
  public RangeSet get(K key) {
    RangeSet numbers = byKey.get(key);
    return numbers == null ? new RangeSet() : numbers;
  }

  /** Visits each key with its numbers. The visitor must not change them. */
  public void forEach(BiConsumer<K, RangeSet> visitor) {
    byKey.forEach(visitor);
  }

  public Set<K> keys() {
    return Collections.unmodifiableSet(byKey.keySet());
  }

  public boolean isEmpty() {
    return byKey.isEmpty();
  }

  public int rangeCount() {
    return rangeCount;
  }

  /** All ranges, ascending within each key. */
  public <R> List<R> list(RangeFactory<K, R> factory) {
    return list(null, factory);
  }

  /** The ranges of these keys, or with null of all. */
  public <R> List<R> list(@Nullable Collection<K> keys, RangeFactory<K, R> factory) {
    List<R> all = new ArrayList<>();
    for (K key : keys == null ? byKey.keySet() : keys) {
      get(key).all().forEach((from, to) -> all.add(factory.create(key, from, to)));
    }
    return all;
  }

  /** The ranges that another map lacks. */
  public <R> List<R> without(RangeMap<K> other, RangeFactory<K, R> factory) {
    List<R> all = new ArrayList<>();
    byKey.forEach((key, numbers) -> numbers
        .minus(other.get(key))
        .all()
        .forEach((from, to) -> all.add(factory.create(key, from, to))));
    return all;
  }
}
