package io.fencewire.server.flight;

import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.PeerId;
import io.fencewire.server.flight.FlightEvent.Commanded;
import io.fencewire.server.flight.FlightEvent.Order;
import io.fencewire.server.flight.FlightEvent.Timed;
import org.jspecify.annotations.Nullable;

/**
 * One entry of the flight recorder.
 *
 * @param number a sequence number over all entries of the server
 * @param at the server's monotonic clock, in nanoseconds
 * @param connection the server's own number of the connection, which it has from the start; 0 if a
 *     command matched none
 * @param token its token, once it has one
 * @param peer its peer, once that is authenticated
 */
public record FlightEntry(
    long number,
    long at,
    long connection,
    @Nullable ConnectionToken token,
    @Nullable PeerId peer,
    FlightEvent note) {

  /** The category in which it is retained. */
  FlightCategory category() {
    if (note instanceof Timed) {
      return FlightCategory.TRAFFIC;
    }
    if (note instanceof Commanded command) {
      boolean closes = command.order() == Order.CLOSE || command.order() == Order.YIELD;
      return closes && command.isExecuted() ? FlightCategory.LIFE : FlightCategory.TRAFFIC;
    }
    return token == null ? FlightCategory.APPROACH : FlightCategory.LIFE;
  }
}
