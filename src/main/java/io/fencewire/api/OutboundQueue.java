package io.fencewire.api;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The unfinished messages of a bridged address. None starts while an earlier {@code send} is in flight. */
final class OutboundQueue<T> {
  private static final int OVERHEAD_BYTES = 512;

  private final long maxBytes;
  private final Map<T, Long> sizes = new LinkedHashMap<>();
  private final Queue<T> waiting = new ArrayDeque<>();
  private final Predicate<T> isSend;
  private long bytes;
  private boolean isBlocked;

  OutboundQueue(long maxBytes, Predicate<T> isSend) {
    this.maxBytes = maxBytes;
    this.isSend = isSend;
  }

  /** Counts a message, or throws if there is no room. Only an ordered one waits for {@link #next}. */
  void add(T message, int length, boolean isOrdered) {
    long size = (long) length + OVERHEAD_BYTES;
    if (size > maxBytes - bytes) {
      throw new IllegalStateException(
          "the bridge's queue is full (maxQueuedBytes is " + maxBytes + ")");
    }
    bytes += size;
    sizes.put(message, size);
    if (isOrdered) {
      waiting.add(message);
    }
  }

  /** A message that may start now, or null. */
  @Nullable
  T next() {
    T next = isBlocked ? null : waiting.poll();
    isBlocked |= next != null && isSend.test(next);
    return next;
  }

  /** Ends a started message. False if {@link #clear} has taken it. */
  boolean finish(T message) {
    Long size = sizes.remove(message);
    if (size != null) {
      bytes -= size;
      isBlocked &= !isSend.test(message);
    }
    return size != null;
  }

  boolean isEmpty() {
    return sizes.isEmpty();
  }

  /** Removes and returns all messages, also those in flight. */
  List<T> clear() {
    List<T> all = List.copyOf(sizes.keySet());
    waiting.clear();
    all.forEach(this::finish);
    return all;
  }
}
