package io.fencewire.peer;

import io.fencewire.common.BoundedMap;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;

/**
 * How often something was tried with each IP address within a window of time. Loopback is not
 * counted: whatever comes from this machine comes from one address.
 */
public final class Attempts {
  /** Addresses that are remembered; the one that was tried longest ago is forgotten first. */
  public static final int REMEMBERED_MAX = 10_000;

  private final int max;
  private final long windowNanos;
  private final Map<String, ArrayDeque<Long>> times = new BoundedMap<>(REMEMBERED_MAX);

  /**
   * Nothing was tried yet.
   *
   * @param max how often an address may be tried within the window
   */
  public Attempts(int max, Duration window) {
    this.max = max;
    this.windowNanos = window.toNanos();
  }

  /** Whether this address has had all its attempts. */
  public boolean isSpent(ListenAddress address, long now) {
    return count(address, now) >= max;
  }

  /** How many there were within the window. */
  public int count(ListenAddress address, long now) {
    ArrayDeque<Long> past = times.get(address.ip());
    if (past == null) {
      return 0;
    }
    while (!past.isEmpty() && now - past.peekFirst() >= windowNanos) {
      past.removeFirst();
    }
    return past.size();
  }

  /** Counts one, if the address has one left; false if it has not. */
  public boolean take(ListenAddress address, long now) {
    boolean spent = isSpent(address, now);
    if (!spent) {
      add(address, now);
    } else {
      past(address); // it is not the one that was tried longest ago
    }
    return !spent;
  }

  /** Counts one, whether the address has one left or not. */
  public void add(ListenAddress address, long now) {
    if (!address.inetAddress().isLoopbackAddress()) {
      past(address).addLast(now);
    }
  }

  private ArrayDeque<Long> past(ListenAddress address) {
    ArrayDeque<Long> past = times.remove(address.ip());
    if (past == null) {
      past = new ArrayDeque<>();
    }
    times.put(address.ip(), past);
    return past;
  }

  /** Counts one attempt of this moment no more. */
  public void giveBack(ListenAddress address, long takenAt) {
    ArrayDeque<Long> past = times.get(address.ip());
    if (past != null) {
      past.removeLastOccurrence(takenAt);
    }
  }
}
