package io.fencewire.service.reach;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.BooleanSupplier;

/**
 * Limits concurrent dials, and queues the rest. Handshakes compete for CPU time, so too many at
 * once all time out. Each timeout halves the limit, and each other result raises it by one.
 */
final class DialLimiter {
  static final int INITIAL_LIMIT = 8;
  static final int MAX_LIMIT = 32;

  private final Queue<Waiting> waiting = new ArrayDeque<>();
  private int limit = INITIAL_LIMIT;
  private int inFlight;

  private record Waiting(BooleanSupplier isNeeded, Runnable task) {}

  /**
   * Starts a dial now or later, unless it is no longer needed. The task must lead to
   * {@link #ended}.
   */
  void begin(BooleanSupplier isNeeded, Runnable task) {
    waiting.add(new Waiting(isNeeded, task));
    startQueued();
  }

  /** A started dial has ended; {@code inTime} is false if its handshake timed out. */
  void ended(boolean inTime) {
    inFlight--;
    limit = inTime ? Math.min(MAX_LIMIT, limit + 1) : Math.max(1, limit / 2);
    startQueued();
  }

  private void startQueued() {
    while (inFlight < limit && !waiting.isEmpty()) {
      Waiting next = waiting.remove();
      if (next.isNeeded.getAsBoolean()) {
        inFlight++;
        next.task.run();
      }
    }
  }
}
