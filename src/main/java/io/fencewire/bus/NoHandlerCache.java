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
  static final int IDLE_POLLS_MAX = 60;

  private final Map<String, Address> asked = new BoundedMap<>(ADDRESSES_MAX, true);
  private long registrations;

  private static final class Address {
    private boolean noHandler;
    private int idlePolls;
  }

  /** Whether a request to this address can be skipped. A new address has to be polled first. */
  synchronized boolean hasNoHandler(String address) {
    Address known = asked.computeIfAbsent(address, first -> new Address());
    known.idlePolls = 0;
    return known.noHandler;
  }

  /** The addresses to poll now. */
  synchronized List<String> next() {
    asked.values().removeIf(address -> ++address.idlePolls > IDLE_POLLS_MAX);
    return List.copyOf(asked.keySet());
  }

  /** How often a consumer has registered; to be read before a poll. */
  synchronized long registrations() {
    return registrations;
  }

  /** Records a poll's result. It may have missed a consumer that registered meanwhile. */
  synchronized void found(String address, boolean noHandler, long registrationsBefore) {
    Address known = asked.get(address);
    if (known != null && (!noHandler || registrations == registrationsBefore)) {
      known.noHandler = noHandler;
    }
  }

  /** A consumer has registered. */
  synchronized void consumerRegistered(String address) {
    registrations++;
    Address known = asked.get(address);
    if (known != null) {
      known.noHandler = false;
    }
  }
}
