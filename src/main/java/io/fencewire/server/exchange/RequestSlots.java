package io.fencewire.server.exchange;

import io.fencewire.common.ReservedPool;
import io.fencewire.protocol.wire.PresenceQuery;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.WireLimits;

/**
 * The slots and bytes that requests occupy at their responder, in one direction of a connection. Both ends
 * count them. The caller divides them among the topics, and the responder checks the upper bounds.
 */
final class RequestSlots {
  /** The slots of one topic. The reserves for other topics come on top. */
  static final int SLOTS = 64;

  /** The same for the bytes of the bodies. */
  static final int BYTES = 1024 * 1024;

  private static final int BODY = WireLimits.PRIVATE_BODY_MAX;

  private final Pools application = new Pools(SLOTS, 2 * SLOTS, BYTES, 3 * BYTES);
  private final Pools internal = new Pools(SLOTS, SLOTS + 16, BYTES, BYTES + 2 * BODY);

  private record Pools(ReservedPool<String> slots, ReservedPool<String> bytes) {
    private Pools(int sharedSlots, int slots, int sharedBytes, int bytes) {
      this(new ReservedPool<>(sharedSlots, slots), new ReservedPool<>(sharedBytes, bytes));
    }
  }

  /** Whether the caller may send a request now. */
  boolean maySend(String topic, int size) {
    Pools pools = poolsOf(topic);
    return pools.slots.admits(topic, 1) && pools.bytes.admits(topic, size);
  }

  /** Whether the responder has room for a request. */
  boolean mayAccept(String topic, int size) {
    Pools pools = poolsOf(topic);
    return pools.slots.fits(topic, 1) && pools.bytes.fits(topic, size);
  }

  void acquire(String topic, int size) {
    poolsOf(topic).slots.add(topic, 1);
    poolsOf(topic).bytes.add(topic, size);
  }

  void release(String topic, int size) {
    poolsOf(topic).slots.add(topic, -1);
    poolsOf(topic).bytes.add(topic, -size);
  }

  private Pools poolsOf(String topic) {
    return isInternal(topic) ? internal : application;
  }

  /** Presence has an ordinary topic, so that a policy can grant it. */
  private static boolean isInternal(String topic) {
    return TopicMessage.isInternal(topic) || topic.equals(PresenceQuery.TOPIC);
  }
}
