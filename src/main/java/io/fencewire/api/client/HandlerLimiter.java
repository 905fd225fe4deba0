package io.fencewire.api.client;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.LongSupplier;

/**
 * Limits a handler's concurrent requests. As many again may queue, so that the handler is never
 * idle. They queue only while permits are released so often that another node would not start
 * sooner.
 */
public final class HandlerLimiter {
  private static final long SOON_NANOS = 100_000_000L;

  private final LongSupplier nanoTime;
  private final Queue<Waiting> waiting = new ArrayDeque<>();
  private int permits;
  private int inUse;
  private long releasedAt;

  private record Waiting(Runnable work, Runnable handBack) {}

  public HandlerLimiter(int permits, LongSupplier nanoTime) {
    this.permits = permits;
    this.nanoTime = nanoTime;
    this.releasedAt = nanoTime.getAsLong() - SOON_NANOS;
  }

  /** Runs one of these, now or later. After {@code work}, the caller must call {@link #free}. */
  public void take(Runnable work, Runnable refusal, Runnable handBack) {
    Runnable now = null;
    synchronized (this) {
      if (inUse < permits) {
        inUse++;
        now = work;
      } else if (waiting.size() < permits && nanoTime.getAsLong() - releasedAt < SOON_NANOS) {
        waiting.add(new Waiting(work, handBack));
      } else {
        now = refusal;
      }
    }
    if (now != null) {
      now.run();
    }
  }

  /** Releases a permit, and starts the next queued request. May be called on any thread. */
  public void free() {
    Waiting next;
    synchronized (this) {
      releasedAt = nanoTime.getAsLong();
      next = inUse > permits ? null : waiting.poll();
      inUse -= next == null ? 1 : 0;
    }
    if (next != null) {
      next.work.run();
    }
  }

  /** Changes the limit. Running requests go on; queued ones start when one of those ends. */
  public synchronized void setPermits(int limit) {
    permits = limit;
  }

  /** Hands back all queued requests. */
  public void handBack() {
    List<Waiting> all;
    synchronized (this) {
      all = List.copyOf(waiting);
      waiting.clear();
    }
    all.forEach(one -> one.handBack.run());
  }

  /** The text of a refusal. */
  public synchronized String whyFull() {
    return "the handler is at its limit of " + permits
        + " concurrent requests; retry later, or register it with a higher limit";
  }
}
