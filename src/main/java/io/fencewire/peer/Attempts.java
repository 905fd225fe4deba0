package io.fencewire.peer;

import io.fencewire.common.BoundedMap;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;

/**
 * A sliding-window rate limiter per IP address. Loopback is not counted, because all local
 * processes share one address.
 */
public final class Attempts {
  /** The number of tracked addresses. The least recently used one is evicted first. */
  public static final int REMEMBERED_MAX = 10_000;

  private final int max;
  private final long windowNanos;
  private final Map<String, ArrayDeque<Long>> times = new BoundedMap<>(REMEMBERED_MAX);

  /**
   * Creates an empty limiter.
   *
   * @param max the attempts per address and window
   */
  public Attempts(int max, Duration window) {
    this.max = max;
    this.windowNanos = window.toNanos();
  }

  /** Whether this address has reached the limit. */
  public boolean isSpent(ListenAddress address, long now) {
    return count(address, now) >= max;
  }

  /** The number of this address's attempts within the window. */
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

  /** Counts an attempt if the address is below the limit; otherwise returns false. */
  public boolean take(ListenAddress address, long now) {
    boolean spent = isSpent(address, now);
    if (!spent) {
      add(address, now);
    } else {
      past(address); // marks it as recently used
    }
    return !spent;
  }

  /** Counts an attempt, even beyond the limit. */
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

  /** Refunds an attempt that was counted at this time. */
  public void giveBack(ListenAddress address, long takenAt) {
    ArrayDeque<Long> past = times.get(address.ip());
    if (past != null) {
      past.removeLastOccurrence(takenAt);
    }
  }
}
