package io.fencewire.common;

import java.util.HashMap;
import java.util.Map;

/**
 * Slots or bytes that several keys share, with a reserve that no key can take alone. Any key may fill the
 * shared part. Beyond that, a key may hold an eighth of what is free. A key that holds nothing may take three
 * quarters of it in one piece.
 */
public final class ReservedPool<K> {
  private final int shared;
  private final int total;
  private final Map<K, Integer> held = new HashMap<>();
  private int used;

  /** The reserve is the difference of the two limits. */
  public ReservedPool(int shared, int total) {
    this.shared = shared;
    this.total = total;
  }

  /** Whether a key may take this amount. */
  public boolean admits(K key, int amount) {
    if (used + amount <= shared) {
      return true;
    }
    int free = total - used;
    int own = held.getOrDefault(key, 0);
    return own == 0 ? amount <= free - free / 4 : own + amount <= free / 8;
  }

  /** Whether an amount is within the upper bounds. All that was admitted fits, in any order. */
  public boolean fits(K key, int amount) {
    return used + amount <= total && held.getOrDefault(key, 0) + amount <= shared;
  }

  /** Counts an amount as taken, or a negative one as returned. */
  public void add(K key, int amount) {
    used += amount;
    if (held.merge(key, amount, Integer::sum) == 0) {
      held.remove(key);
    }
  }

  /** What all keys hold together. */
  public int used() {
    return used;
  }
}
