package io.fencewire.server.flight;

import io.fencewire.peer.CloseOrigin;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Direction;
import io.fencewire.peer.Lease;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.Outcome;
import io.fencewire.peer.Role;

/** One thing that happened to a connection, as its server saw it. */
public sealed interface FlightEvent {
  /** It was dialled or accepted. */
  record Began(Direction direction, ListenAddress remote) implements FlightEvent {}

  /** Its state changed. On entering PREPARING the peer is authenticated and it gets its token. */
  record Became(ConnectionState from, ConnectionState to, String why) implements FlightEvent {}

  /**
   * It was assigned to an instance of a role, which replaces the previous one.
   *
   * @param holder the role's instance, or an empty string if there is none
   */
  record Leased(Role role, Lease lease, String holder) implements FlightEvent {}

  /** A role has set up its state for it. */
  record Prepared(Role role, Lease lease) implements FlightEvent {}

  /** It was announced as connected. */
  record Connected() implements FlightEvent {}

  /**
   * It is closed for everyone but the server itself.
   *
   * @param announced whether it had been connected, so that the disconnect is announced
   */
  record Ended(boolean announced, CloseReason reason, CloseOrigin origin, String why)
      implements FlightEvent {}

  /**
   * A command for a connection reached the fence.
   *
   * @param what the message type, or the close reason, in capitals
   * @param named the token that it was meant for
   * @param lease the lease that it carried, or {@link Lease#NONE}
   * @param leftNanos the time to its deadline; negative if it had expired
   */
  record Commanded(
      Order order, String what, ConnectionToken named, Lease lease, long leftNanos, Outcome outcome)
      implements FlightEvent {
    /** Whether it was executed. */
    public boolean isExecuted() {
      return outcome == Outcome.WRITTEN;
    }
  }

  /**
   * The connection's timer was armed, fired or cancelled.
   *
   * @param due when it is or was to fire, on the server's clock
   */
  record Timed(Timing timing, long due) implements FlightEvent {}

  /** What a command is for. */
  enum Order {
    /** To write a message. */
    SEND,
    /** To write a ping. */
    PING,
    /** To close it. */
    CLOSE,
    /** To close it in favour of another server's connection to the same peer. */
    YIELD
  }

  /** What happened to a timer. */
  enum Timing {
    ARMED,
    FIRED,
    CANCELLED
  }
}
