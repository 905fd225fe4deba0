package io.fencewire.api.bridge;

import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Puts the transfers of one sending bridge in order. A transfer that can't be delivered in order is
 * refused, and its sender decides whether to repeat it.
 */
final class InboundSequencer<T> {
  /** How long a transfer waits while nothing that precedes it arrives. */
  static final long HOLD_NANOS = 3_000_000_000L;

  private static final int HELD_MAX = 64;

  /** A node that misses so many publishes in a row may lack the right to read. It waits no more until one comes. */
  private static final int MISSES_MAX = 2;

  /** A transfer to deliver, or else to refuse. */
  record Step<T>(T transfer, boolean isInOrder) {}

  private record Held<T>(TransferOrder order, T transfer) {}

  private final NavigableMap<Long, Held<T>> held = new TreeMap<>();
  private long lastBegun;
  private long lastComplete;
  private long lastPublish;
  private long progressAt;
  private boolean isDelivering;

  private int missedPublishes;

  /** Holds a transfer for {@link #next}. False if it is refused at once. */
  boolean add(TransferOrder order, T transfer, long now) {
    progressAt = held.isEmpty() ? now : progressAt;
    return order.mode() != TransferOrder.Mode.PROBE
        && held.size() < HELD_MAX
        && held.putIfAbsent(order.number(), new Held<>(order, transfer)) == null;
  }

  /** The publish with this number is delivered. */
  void published(long number, long now) {
    lastPublish = Math.max(lastPublish, number);
    missedPublishes = 0;
    progressAt = now;
  }

  /** The next step, or null. After one that is in order, {@link #delivered} must follow. */
  @Nullable
  Step<T> next(long now) {
    if (isDelivering || held.isEmpty()) {
      return null;
    }
    Held<T> first = held.firstEntry().getValue();
    TransferOrder order = first.order;
    boolean isStale = order.number() <= Math.max(lastBegun, lastPublish);
    boolean lacksPublish = order.publish() > lastPublish && missedPublishes < MISSES_MAX;
    if (!isStale && (order.after() > lastBegun || lacksPublish) && now - progressAt < HOLD_NANOS) {
      return null;
    }
    held.remove(order.number());
    isDelivering = !isStale && (order.after() == 0 || order.after() == lastComplete);
    if (isDelivering || order.after() == lastBegun) { // what follows a refused batch need not wait
      lastBegun = Math.max(lastBegun, order.number());
    }
    if (isDelivering && lacksPublish) {
      lastPublish = order.publish();
      missedPublishes++;
    }
    return new Step<>(first.transfer, isDelivering);
  }

  /** The delivery has ended, with all of the transfer's messages or only the first ones. */
  void delivered(boolean isComplete, long now) {
    isDelivering = false;
    lastComplete = isComplete ? lastBegun : 0;
    progressAt = now;
  }

  boolean isIdle() {
    return !isDelivering && held.isEmpty();
  }
}
