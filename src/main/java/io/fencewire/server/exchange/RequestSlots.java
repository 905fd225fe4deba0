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
  /** The slots of one topic. Before {@link #RESERVE_VERSION}, those of all topics together. */
  static final int SLOTS = 64;

  /** The same for the bytes of the bodies. */
  static final int BYTES = 1024 * 1024;

  /** From this extension version on, the reserves come on top of those limits. */
  static final int RESERVE_VERSION = 6;

  private static final int BODY = WireLimits.PRIVATE_BODY_MAX;

  /** With an older peer, so many internal requests take no slot from applications. */
  private static final int USUAL_INTERNAL = 2;

  private final boolean isOlderPeer;
  private final Pools application;
  private final Pools internal = new Pools(SLOTS, SLOTS + 16, BYTES, BYTES + 2 * BODY);

  private record Pools(ReservedPool<String> slots, ReservedPool<String> bytes) {
    private Pools(int sharedSlots, int slots, int sharedBytes, int bytes) {
      this(new ReservedPool<>(sharedSlots, slots), new ReservedPool<>(sharedBytes, bytes));
    }
  }

  RequestSlots(int version) {
    isOlderPeer = version < RESERVE_VERSION;
    application = isOlderPeer
        ? new Pools(SLOTS - 8, SLOTS - 4, BYTES - 5 * BODY / 2, BYTES - BODY)
        : new Pools(SLOTS, 2 * SLOTS, BYTES, 3 * BYTES);
  }

  /** Whether the caller may send a request now. */
  boolean maySend(String topic, int size) {
    Pools pools = poolsOf(topic);
    if (!isOlderPeer) {
      return pools.slots.admits(topic, 1) && pools.bytes.admits(topic, size);
    }
    return mayAccept(topic, size)
        && (isInternal(topic)
            || (pools.slots.admits(topic, 1, Math.max(0, internal.slots.used() - USUAL_INTERNAL))
                && pools.bytes.admits(topic, size, internal.bytes.used())));
  }

  /** Whether the responder has room for a request. */
  boolean mayAccept(String topic, int size) {
    if (isOlderPeer) {
      return application.slots.used() + internal.slots.used() < SLOTS
          && application.bytes.used() + internal.bytes.used() + size <= BYTES;
    }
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
