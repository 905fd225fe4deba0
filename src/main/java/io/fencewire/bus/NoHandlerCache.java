package io.fencewire.bus;

import io.fencewire.common.BoundedMap;
import java.util.List;
import java.util.Map;

/**
 * Addresses that are asked again and again, and at which no other JVM listens. To find that out
 * each time costs more than the question, and waits for the JVM that has that part of the cluster's
 * map. May be used from several threads.
 */
final class NoHandlerCache {
  /** The address that was asked last long ago is forgotten for a further one. */
  static final int ADDRESSES_MAX = 256;

  /** An address that is not asked any more is looked at so many times. */
  static final int IDLE_LOOKS_MAX = 60;

  private final Map<String, Address> asked = new BoundedMap<>(ADDRESSES_MAX, true);
  private long taken;

  private static final class Address {
    private boolean vacant;
    private int idleLooks;
  }

  /**
   * Whether a question to this address can be saved. A new address has to be looked at first.
   */
  synchronized boolean isVacant(String address) {
    Address known = asked.computeIfAbsent(address, first -> new Address());
    known.idleLooks = 0;
    return known.vacant;
  }

  /** Which addresses are to be looked at now. */
  synchronized List<String> next() {
    asked.values().removeIf(address -> ++address.idleLooks > IDLE_LOOKS_MAX);
    return List.copyOf(asked.keySet());
  }

  /** How often a listener has begun; to be read before a look. */
  synchronized long taken() {
    return taken;
  }

  /** What a look has found. It may have missed a listener that has begun meanwhile. */
  synchronized void found(String address, boolean vacant, long takenBefore) {
    Address known = asked.get(address);
    if (known != null && (!vacant || taken == takenBefore)) {
      known.vacant = vacant;
    }
  }

  /** There is a listener from now on. */
  synchronized void take(String address) {
    taken++;
    Address known = asked.get(address);
    if (known != null) {
      known.vacant = false;
    }
  }
}
