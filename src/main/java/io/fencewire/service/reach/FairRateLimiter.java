package io.fencewire.service.reach;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;

/**
 * One rate for all flows. The flow that has had the least goes first. So a word of one does not
 * wait behind the long stream of another.
 */
final class FairRateLimiter {
  /** So much may go at once after a rest. */
  private static final long BURST_NANOS = 50_000_000L;

  private final double nanosPerByte;
  private final PriorityQueue<Flow> waiting = new PriorityQueue<>(
      Comparator.comparingLong((Flow flow) -> flow.had).thenComparingLong(flow -> flow.since));
  private long hadByLast;
  private long count;
  private long freeAt;
  private boolean begun;

  FairRateLimiter(long bytesPerSecond) {
    this.nanosPerByte = 1e9 / bytesPerSecond;
  }

  private record Piece(int bytes, Runnable task) {}

  /** Pieces that keep their order. */
  final class Flow {
    private final Queue<Piece> pieces = new ArrayDeque<>();
    private long had;
    private long since;

    /** The task passes so many bytes on, when it is their turn. */
    void add(int bytes, Runnable task) {
      if (pieces.isEmpty()) {
        had = Math.max(had, hadByLast); // a rest earns no lead over the others
        enter();
      }
      pieces.add(new Piece(bytes, task));
    }

    private void enter() {
      since = count++;
      waiting.add(this);
    }

    /** What waits is not needed any more. */
    void clear() {
      waiting.remove(this);
      pieces.clear();
    }
  }

  /** Lets all go that may go now. Answers after how many nanoseconds more may; 0 if none waits. */
  long turn(long now) {
    if (!begun || now - BURST_NANOS - freeAt > 0) {
      freeAt = now - BURST_NANOS;
      begun = true;
    }
    while (!waiting.isEmpty() && freeAt - now <= 0) {
      Flow flow = waiting.remove();
      Piece piece = flow.pieces.remove();
      hadByLast = flow.had;
      flow.had += piece.bytes;
      freeAt += Math.round(piece.bytes * nanosPerByte);
      if (!flow.pieces.isEmpty()) {
        flow.enter();
      }
      piece.task.run();
    }
    return waiting.isEmpty() ? 0 : freeAt - now;
  }
}
