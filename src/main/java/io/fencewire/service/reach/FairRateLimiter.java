package io.fencewire.service.reach;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;

/**
 * Shares one byte rate fairly between flows. The flow that has sent the least goes first, so a
 * short message does not wait behind another flow's long stream.
 */
final class FairRateLimiter {
  /** The burst allowed after an idle period, as time at the full rate. */
  private static final long BURST_NANOS = 50_000_000L;

  private final double nanosPerByte;
  private final PriorityQueue<Flow> waiting = new PriorityQueue<>(
      Comparator.comparingLong((Flow flow) -> flow.sent).thenComparingLong(flow -> flow.since));
  private long sentByLast;
  private long count;
  private long freeAt;
  private boolean begun;

  FairRateLimiter(long bytesPerSecond) {
    this.nanosPerByte = 1e9 / bytesPerSecond;
  }

  private record Chunk(int bytes, Runnable task) {}

  /** Chunks that are sent in order. */
  final class Flow {
    private final Queue<Chunk> chunks = new ArrayDeque<>();
    private long sent;
    private long since;

    /** Queues a task that sends this many bytes. */
    void add(int bytes, Runnable task) {
      if (chunks.isEmpty()) {
        sent = Math.max(sent, sentByLast); // idle time earns no lead over other flows
        enter();
      }
      chunks.add(new Chunk(bytes, task));
    }

    private void enter() {
      since = count++;
      waiting.add(this);
    }

    /** Drops the queued chunks. */
    void clear() {
      waiting.remove(this);
      chunks.clear();
    }
  }

  /**
   * Runs the tasks that the rate allows. Returns the nanoseconds until the next; 0 if none waits.
   */
  long drain(long now) {
    if (!begun || now - BURST_NANOS - freeAt > 0) {
      freeAt = now - BURST_NANOS;
      begun = true;
    }
    while (!waiting.isEmpty() && freeAt - now <= 0) {
      Flow flow = waiting.remove();
      Chunk chunk = flow.chunks.remove();
      sentByLast = flow.sent;
      flow.sent += chunk.bytes;
      freeAt += Math.round(chunk.bytes * nanosPerByte);
      if (!flow.chunks.isEmpty()) {
        flow.enter();
      }
      chunk.task.run();
    }
    return waiting.isEmpty() ? 0 : freeAt - now;
  }
}
