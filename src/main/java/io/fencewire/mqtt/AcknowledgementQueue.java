package io.fencewire.mqtt;

import io.vertx.core.Vertx;
import java.util.ArrayDeque;
import java.util.function.IntConsumer;

/**
 * Lets the acknowledgements of one batch share a write to the socket.
 *
 * <p>Vert.x joins only the writes that are made while it reads from that socket, and an fsync ends outside of a read. So the first
 * acknowledgement goes alone. A broker with a backlog answers it with a message, and the others are sent while that is read. If no
 * message comes, a timer sends them.
 */
final class AcknowledgementQueue {
  private static final long WAIT_MILLIS = 5;
  private static final long NO_TIMER = -1;

  private final Vertx vertx;
  private final IntConsumer sender;
  private final ArrayDeque<Integer> packetIds = new ArrayDeque<>();
  private long timer = NO_TIMER;

  AcknowledgementQueue(Vertx vertx, IntConsumer sender) {
    this.vertx = vertx;
    this.sender = sender;
  }

  void add(int packetId) {
    if (timer == NO_TIMER) {
      timer = vertx.setTimer(WAIT_MILLIS, due -> flush());
      sender.accept(packetId);
    } else {
      packetIds.add(packetId);
    }
  }

  /** Sends all that wait, and cancels the timer. */
  void flush() {
    if (timer != NO_TIMER) {
      vertx.cancelTimer(timer);
      timer = NO_TIMER;
    }
    while (!packetIds.isEmpty()) {
      sender.accept(packetIds.remove());
    }
  }
}
