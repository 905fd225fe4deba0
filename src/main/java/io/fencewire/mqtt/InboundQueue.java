package io.fencewire.mqtt;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The messages of one MQTT session that are not stored yet, in the order of their arrival. That is also the order in which they are
 * published and acknowledged, so only one batch runs at a time.
 */
final class InboundQueue<M> {
  /** The broker sends at most so many messages with QoS 1 that are not acknowledged. That is two batches, so one arrives while the other is written. */
  static final int WINDOW = 2_048;

  /** A window of large messages would take more memory than a gateway has. */
  static final long BYTES_MAX = 32L << 20;

  /** The limits for messages that the broker does not wait for. */
  static final int UNAWAITED_COUNT_MAX = 10_000;

  static final long UNAWAITED_BYTES_MAX = 8L << 20;

  private static final int BATCH_COUNT_MAX = 1_024;
  private static final long BATCH_BYTES_MAX = 1L << 20;

  /**
   * A received message.
   *
   * @param delivery null if it only waits for its turn to be acknowledged
   * @param acknowledgement null if the broker expects none
   */
  record Entry<M>(
      @Nullable Delivery<M> delivery, int size, @Nullable Runnable acknowledgement) {}

  /** A message with the route that it takes. */
  record Delivery<M>(MqttRoute route, M message) {}

  private final ArrayDeque<Entry<M>> running = new ArrayDeque<>();
  private final ArrayDeque<Entry<M>> waiting = new ArrayDeque<>();
  private int awaitedCount;
  private long bytes;
  private long unawaitedBytes;
  private boolean isStalled;

  /** Returns false if it drops the message: one with QoS 0, while the node takes none and the queue is full. */
  boolean add(Entry<M> entry) {
    if (entry.acknowledgement == null && isStalled && isFull()) {
      return false;
    }
    waiting.add(entry);
    count(entry, 1);
    return true;
  }

  private void count(Entry<M> entry, int sign) {
    bytes += (long) sign * entry.size;
    if (entry.acknowledgement == null) {
      unawaitedBytes += (long) sign * entry.size;
    } else {
      awaitedCount += sign;
    }
  }

  private boolean isFull() {
    return unawaitedCount() >= UNAWAITED_COUNT_MAX || unawaitedBytes >= UNAWAITED_BYTES_MAX;
  }

  /** How many messages the broker would not repeat. */
  int unawaitedCount() {
    return size() - awaitedCount;
  }

  int size() {
    return running.size() + waiting.size();
  }

  /**
   * Whether to stop reading from the broker. That lets a burst with QoS 0 pass without loss. In a stall reading goes on while
   * memory permits, because a paused connection times out.
   */
  boolean needsPause() {
    return (isFull() && !isStalled) || bytes >= BYTES_MAX;
  }

  /** Begins a batch: the oldest messages, as far as they have one route. It is empty if none waits, or if a batch runs. */
  List<Delivery<M>> begin() {
    List<Delivery<M>> batch = new ArrayList<>();
    if (!running.isEmpty()) {
      return batch;
    }
    while (!waiting.isEmpty() && waiting.element().delivery == null) {
      finish(waiting.remove());
    }
    long batchBytes = 0;
    while (!waiting.isEmpty() && batch.size() < BATCH_COUNT_MAX && batchBytes < BATCH_BYTES_MAX) {
      Delivery<M> next = waiting.element().delivery;
      if (next == null || (!batch.isEmpty() && !next.route.equals(batch.get(0).route))) {
        break;
      }
      batch.add(next);
      batchBytes += waiting.element().size;
      running.add(waiting.remove());
    }
    return batch;
  }

  /** Ends the running batch. Its first messages are acknowledged, and the others stay at the head of the queue. */
  void end(int finished) {
    for (int i = 0; i < finished; i++) {
      finish(running.remove());
    }
    while (!running.isEmpty()) {
      waiting.addFirst(running.removeLast());
    }
  }

  private void finish(Entry<M> entry) {
    count(entry, -1);
    if (entry.acknowledgement != null) {
      entry.acknowledgement.run();
    }
  }

  /** Sets whether the node has refused the last batch for now. */
  void setStalled(boolean stalled) {
    isStalled = stalled;
  }

  /**
   * A new connection has begun. If the broker still has the session, it sends the messages of the old connection again. Otherwise
   * this queue has their only copies.
   *
   * @return how many such copies did not fit
   */
  int reconnect(boolean hasSession) {
    List<Entry<M>> earlier = List.copyOf(waiting);
    earlier.forEach(entry -> count(entry, -1));
    waiting.clear();
    int dropped = 0;
    for (Entry<M> entry : earlier) {
      boolean isRepeated = hasSession && entry.acknowledgement != null;
      if (entry.delivery != null && !isRepeated) {
        boolean fits = entry.acknowledgement == null || bytes < BYTES_MAX;
        dropped += fits ? 0 : 1;
        if (fits) {
          Entry<M> kept = new Entry<>(entry.delivery, entry.size, null);
          waiting.add(kept);
          count(kept, 1);
        }
      }
    }
    return dropped;
  }
}
