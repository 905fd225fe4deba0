package io.fencewire.storage.replica;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The clock and the timers of replication. Time is in milliseconds since the start. */
public final class TaskScheduler {
  /** A time long before the start. */
  public static final long NEVER = Long.MIN_VALUE / 4;

  /** A timer that is this late shows that the process was suspended. */
  private static final long SUSPENDED_MILLIS = 5_000;

  private static final long MILLI = 1_000_000;

  private final long startNanos;
  private final TreeSet<Task> timers = new TreeSet<>(
      Comparator.<Task>comparingLong(task -> task.dueAt).thenComparingLong(task -> task.number));
  private final ArrayDeque<Task> ready = new ArrayDeque<>();
  private long now;
  private long resumedAt;
  private long tasks;
  private long ticks;

  /** An action that is scheduled at most once at a time. It may run earlier than asked. */
  public final class Task {
    private final Runnable action;
    private final long number = ++tasks;
    private long dueAt = Long.MAX_VALUE;
    private boolean isReady;

    private Task(Runnable action) {
      this.action = action;
    }

    /** Runs it at the end of this turn. */
    public void soon() {
      if (!isReady) {
        isReady = true;
        ready.add(this);
      }
    }

    /** Runs it in a later turn, by this time. */
    public void at(long time) {
      if (time < dueAt) {
        timers.remove(this);
        dueAt = Math.max(time, now + 1);
        timers.add(this);
      }
    }

    public void after(long millis) {
      at(now + millis);
    }

    /** Cancels its timer. */
    public void cancel() {
      timers.remove(this);
      dueAt = Long.MAX_VALUE;
    }
  }

  public TaskScheduler(long startNanos) {
    this.startNanos = startNanos;
  }

  public Task task(Runnable action) {
    return new Task(action);
  }

  public long now() {
    return now;
  }

  /** A rising number. It orders events, also within a millisecond. */
  public long tick() {
    return ++ticks;
  }

  public void setNanos(long nanos) {
    now = toMillis(nanos);
    if (!timers.isEmpty() && now - timers.first().dueAt > SUSPENDED_MILLIS) {
      resumedAt = now;
    }
  }

  /** When the process started, or last continued after it was suspended. */
  long resumedAt() {
    return resumedAt;
  }

  /** The time of this turn on the monotonic clock. */
  public long nanos() {
    return startNanos + MILLI * now;
  }

  /** A reading of the monotonic clock, as a time of this one. */
  public long toMillis(long nanos) {
    return Math.floorDiv(nanos - startNanos, MILLI);
  }

  /** Runs what is due, and what that schedules for this turn. */
  public void run() {
    while (!timers.isEmpty() && timers.first().dueAt <= now) {
      Task due = timers.first();
      due.cancel();
      due.soon();
    }
    for (Task task = ready.poll(); task != null; task = ready.poll()) {
      task.isReady = false;
      task.action.run();
    }
  }

  /** When the next task is due, on the monotonic clock; null if there is none. */
  public @Nullable Long deadlineNanos() {
    if (ready.isEmpty() && timers.isEmpty()) {
      return null;
    }
    return startNanos + MILLI * (ready.isEmpty() ? timers.first().dueAt : now);
  }
}
