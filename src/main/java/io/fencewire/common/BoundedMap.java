package io.fencewire.common;

import java.util.LinkedHashMap;
import java.util.Map;

/** A map with a size limit; it evicts its eldest entry. */
public final class BoundedMap<K, V> extends LinkedHashMap<K, V> {
  private static final long serialVersionUID = 1;

  private int max;
  private long forgotten;

  /** The eldest entry is the one that came first. */
  public BoundedMap(int max) {
    this(max, false);
  }

  /**
   * A map for so many entries.
   *
   * @param byUse whether the eldest entry is the one that was used longest ago: read or put
   */
  public BoundedMap(int max, boolean byUse) {
    super(16, 0.75f, byUse);
    this.max = max;
  }

  @Override
  protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
    boolean isOver = size() > max;
    forgotten += isOver ? 1 : 0;
    return isOver;
  }

  /** Raises its limit, unless that is higher. */
  public void growTo(int limit) {
    max = Math.max(max, limit);
  }

  /** How many entries were evicted. */
  public long forgotten() {
    return forgotten;
  }
}
