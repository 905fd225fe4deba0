package io.fencewire.server.flight;

import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.Lease;
import io.fencewire.peer.Role;
import io.fencewire.server.flight.FlightEvent.Became;
import io.fencewire.server.flight.FlightEvent.Commanded;
import io.fencewire.server.flight.FlightEvent.Ended;
import io.fencewire.server.flight.FlightEvent.Leased;
import io.fencewire.server.flight.FlightEvent.Order;
import io.fencewire.server.flight.FlightEvent.Timed;
import io.fencewire.server.flight.FlightEvent.Timing;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The state of one connection, rebuilt from its entries so far. */
final class ConnectionTrace {
  private final Map<Role, Lease> leases = new EnumMap<>(Role.class);
  private @Nullable ConnectionState state;
  /** Whether the record has all of it since it got its token. */
  private boolean wholeSinceToken;

  private boolean ended;
  private boolean closeCommanded;
  private long firedLateNanos;

  /** Applies the next entry. */
  void take(FlightEntry entry) {
    FlightEvent event = entry.note();
    if (event instanceof Became step) {
      state = step.to();
      wholeSinceToken |= step.to() == ConnectionState.PREPARING;
    } else if (event instanceof Leased leased) {
      leases.put(leased.role(), leased.lease());
    } else if (event instanceof Ended) {
      ended = true;
    } else if (event instanceof Timed timed && timed.timing() == Timing.FIRED) {
      firedLateNanos = entry.at() - timed.due();
    } else if (event instanceof Commanded command
        && command.isExecuted()
        && command.order() == Order.CLOSE) {
      closeCommanded |= command.named().equals(entry.token());
    }
  }

  /** Its state, or null where the record begins later. */
  @Nullable
  ConnectionState state() {
    return state;
  }

  /** Whether its state is known and this one or a later one. */
  boolean isAtLeast(ConnectionState least) {
    return state != null && state.compareTo(least) >= 0;
  }

  /** Whether a command with this lease may be executed on it, as far as is known. */
  boolean honours(Lease lease) {
    return !wholeSinceToken || lease.equals(Lease.NONE) || leases.containsValue(lease);
  }

  /** Whether its close was announced. */
  boolean isEnded() {
    return ended;
  }

  /** Whether a close command with its own token was executed. */
  boolean isCloseCommanded() {
    return closeCommanded;
  }

  /** How late its timer has fired the last time. */
  long firedLateNanos() {
    return firedLateNanos;
  }
}
