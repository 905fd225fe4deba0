package io.fencewire.api;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.LongSupplier;

/**
 * Requests that a handler works on at a time. As many more wait, so that it never has to; but only
 * where places become free so often that another node would not begin earlier.
 */
final class HandlerLimiter {
  private static final long SOON_NANOS = 100_000_000L;

  private final int count;
  private final LongSupplier nanoTime;
  private final Queue<Waiting> waiting = new ArrayDeque<>();
  private int taken;
  private long freedAt;

  private record Waiting(Runnable work, Runnable handBack) {}

  HandlerLimiter(int count, LongSupplier nanoTime) {
    this.count = count;
    this.nanoTime = nanoTime;
    this.freedAt = nanoTime.getAsLong() - SOON_NANOS;
  }

  /** Runs one of these, now or later. After {@code work}, {@link #free} has to follow. */
  void take(Runnable work, Runnable refusal, Runnable handBack) {
    Runnable now = null;
    synchronized (this) {
      if (taken < count) {
        taken++;
        now = work;
      } else if (waiting.size() < count && nanoTime.getAsLong() - freedAt < SOON_NANOS) {
        waiting.add(new Waiting(work, handBack));
      } else {
        now = refusal;
      }
    }
    if (now != null) {
      now.run();
    }
  }

  /** One has ended, on any thread; the next one begins. */
  void free() {
    Waiting next;
    synchronized (this) {
      freedAt = nanoTime.getAsLong();
      next = waiting.poll();
      taken -= next == null ? 1 : 0;
    }
    if (next != null) {
      next.work.run();
    }
  }

  /** Hands back all that wait. */
  void handBack() {
    List<Waiting> all;
    synchronized (this) {
      all = List.copyOf(waiting);
      waiting.clear();
    }
    all.forEach(one -> one.handBack.run());
  }

  /** The text of a refusal. */
  String whyFull() {
    return "the handler is at its limit of " + count + " concurrent requests";
  }
}
