package io.fencewire.junit5;

import io.vertx.core.Vertx;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * The bandwidth limit of one direction of a {@link Link}. Each connection queues one packet at a
 * time, so connections take turns. An idle link saves no credit for a later burst.
 */
final class BandwidthLimiter {
  /** The rate that stands for no limit. */
  static final long UNLIMITED = Long.MAX_VALUE;

  /** About the TCP payload of an Ethernet frame. */
  private static final int PACKET_BYTES = 1400;

  private record Packet(int bytes, Runnable onSent) {}

  private final Vertx vertx;
  private final Queue<Packet> queue = new ArrayDeque<>();
  private long bytesPerSecond = UNLIMITED;
  private long timer = -1;
  private boolean releasing;

  /** When the transmission of the first queued packet began. */
  private long startNanos;

  BandwidthLimiter(Vertx vertx) {
    this.vertx = vertx;
  }

  /** Sets the rate, also for queued packets. */
  void setRate(long bytesPerSecond) {
    this.bytesPerSecond = bytesPerSecond;
    startNanos = System.nanoTime();
    vertx.cancelTimer(timer);
    release();
  }

  /** The size limit of a packet. Without a rate limit, reads are not split. */
  int packetBytes() {
    return bytesPerSecond == UNLIMITED ? Integer.MAX_VALUE : PACKET_BYTES;
  }

  /** Queues a packet. Without a limit, {@code onSent} runs before this returns. */
  void send(int bytes, Runnable onSent) {
    queue.add(new Packet(bytes, onSent));
    if (queue.size() == 1 && !releasing) {
      startNanos = System.nanoTime();
      release();
    }
  }

  private void release() {
    releasing = true;
    while (!queue.isEmpty()) {
      long endNanos = startNanos + TimeUnit.SECONDS.toNanos(queue.peek().bytes) / bytesPerSecond;
      long leftNanos = endNanos - System.nanoTime();
      if (leftNanos > 0) {
        timer = vertx.setTimer(TimeUnit.NANOSECONDS.toMillis(leftNanos) + 1, fired -> release());
        break;
      }
      startNanos = endNanos; // not the current time, or late timers would lower the rate
      queue.remove().onSent.run();
    }
    releasing = false;
  }
}
