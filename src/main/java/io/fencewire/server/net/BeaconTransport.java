package io.fencewire.server.net;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.function.BiConsumer;

/** Carries a node's beacons on its LANs. It is used, and calls back, on one context. */
public interface BeaconTransport {
  /**
   * Opens the interfaces that have appeared, and closes those that are gone. One call runs at a time.
   *
   * @param receiver gets each datagram from a host of the LAN, with its source IP address
   * @return whether the open interfaces have changed
   */
  Future<Boolean> update(Vertx vertx, BiConsumer<String, byte[]> receiver);

  /** Multicasts a datagram on each open interface. It may be lost. */
  void send(byte[] datagram);

  /** Closes all interfaces. */
  Future<?> close();
}
