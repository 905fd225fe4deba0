package io.fencewire.bus;

import io.fencewire.common.BoundedMap;
import java.util.List;
import java.util.Map;

/**
 * A negative cache of frequently used addresses that have no consumer in another JVM. Finding that
 * out each time costs more than the request, and waits for the JVM that owns that part of the
 * cluster's map. Thread-safe.
 */
final class NoHandlerCache {
  /** Beyond this many addresses the least recently used is evicted. */
  static final int ADDRESSES_MAX = 256;

  /** An unused address is dropped after this many polls. */
  static final int IDLE_LOOKS_MAX = 60;

  private final Map<String, Address> asked = new BoundedMap<>(ADDRESSES_MAX, true);
  private long taken;

  private static final class Address {
    private boolean vacant;
    private int idleLooks;
  }

  /** Whether a request to this address can be skipped. A new address has to be polled first. */
  synchronized boolean isVacant(String address) {
    Address known = asked.computeIfAbsent(address, first -> new Address());
    known.idleLooks = 0;
    return known.vacant;
  }

  /** The addresses to poll now. */
  synchronized List<String> next() {
    asked.values().removeIf(address -> ++address.idleLooks > IDLE_LOOKS_MAX);
    return List.copyOf(asked.keySet());
  }

  /** How often a consumer has registered; to be read before a poll. */
  synchronized long taken() {
    return taken;
  }

  /** Records a poll's result. It may have missed a consumer that registered meanwhile. */
  synchronized void found(String address, boolean vacant, long takenBefore) {
    Address known = asked.get(address);
    if (known != null && (!vacant || taken == takenBefore)) {
      known.vacant = vacant;
    }
  }

  /** A consumer has registered. */
  synchronized void take(String address) {
    taken++;
    Address known = asked.get(address);
    if (known != null) {
      known.vacant = false;
    }
  }
}
