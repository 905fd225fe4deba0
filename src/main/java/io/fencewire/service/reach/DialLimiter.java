package io.fencewire.service.reach;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.BooleanSupplier;

/**
 * How many ways are taken at a time. Handshakes take the processor from each other: if too many are
 * under way, all of them are late. So each that comes to nothing halves their number, and each that
 * ends well allows one more. The others wait for their turn.
 */
final class DialLimiter {
  static final int AT_FIRST = 8;
  static final int MOST = 32;

  private final Queue<Waiting> waiting = new ArrayDeque<>();
  private int allowed = AT_FIRST;
  private int busy;

  private record Waiting(BooleanSupplier isNeeded, Runnable task) {}

  /**
   * Begins something now or later, unless it is not needed by then; {@link #ended} has to follow.
   */
  void begin(BooleanSupplier isNeeded, Runnable task) {
    waiting.add(new Waiting(isNeeded, task));
    beginSome();
  }

  /** Something that had begun has ended. */
  void ended(boolean well) {
    busy--;
    allowed = well ? Math.min(MOST, allowed + 1) : Math.max(1, allowed / 2);
    beginSome();
  }

  private void beginSome() {
    while (busy < allowed && !waiting.isEmpty()) {
      Waiting next = waiting.remove();
      if (next.isNeeded.getAsBoolean()) {
        busy++;
        next.task.run();
      }
    }
  }
}
