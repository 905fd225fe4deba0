package io.fencewire.server;

import io.fencewire.server.flight.FlightEvent;
import io.fencewire.server.flight.FlightEvent.Timed;
import io.fencewire.server.flight.FlightEvent.Timing;
import java.util.Arrays;
import java.util.function.Consumer;

/** The deadlines of one connection: one per {@link TimeoutKind}, and one timer for the earliest. */
final class ConnectionDeadlines {
  /** Due for nothing. */
  static final long NEVER = Long.MAX_VALUE;

  private final SocketPort socket;
  private final Consumer<FlightEvent> witness;
  private final long[] due = new long[TimeoutKind.values().length];
  private long armedAt = NEVER;

  ConnectionDeadlines(SocketPort socket, Consumer<FlightEvent> witness) {
    this.socket = socket;
    this.witness = witness;
    Arrays.fill(due, NEVER);
  }

  /** Makes the connection due; an earlier timer is armed only if the present one comes too late. */
  void set(TimeoutKind timeout, long at) {
    due[timeout.ordinal()] = at;
    if (armedAt == NEVER || at - armedAt < 0) {
      arm(at);
    }
  }

  /** Whether the connection is or will be due for this. */
  boolean isSet(TimeoutKind timeout) {
    return due[timeout.ordinal()] != NEVER;
  }

  /** Makes it due no more; the timer stays, and finds nothing to do. */
  void clear(TimeoutKind timeout) {
    due[timeout.ordinal()] = NEVER;
  }

  /** Takes an entry that is due out of the table; false if it isn't due. */
  boolean take(TimeoutKind timeout, long now) {
    long at = due[timeout.ordinal()];
    if (at == NEVER || now - at < 0) {
      return false;
    }
    clear(timeout);
    return true;
  }

  /** The timer has fired. */
  void fired() {
    witness.accept(new Timed(Timing.FIRED, armedAt));
    armedAt = NEVER;
  }

  /** Arms the timer for the earliest entry, unless it comes by then. */
  void rearm() {
    long earliest = NEVER;
    for (long at : due) {
      if (at != NEVER && (earliest == NEVER || at - earliest < 0)) {
        earliest = at;
      }
    }
    if (earliest != NEVER && (armedAt == NEVER || earliest - armedAt < 0)) {
      arm(earliest);
    }
  }

  /** Forgets everything and cancels the timer. */
  void end() {
    Arrays.fill(due, NEVER);
    if (armedAt != NEVER) {
      witness.accept(new Timed(Timing.CANCELLED, armedAt));
    }
    armedAt = NEVER;
    socket.disarm();
  }

  private void arm(long at) {
    armedAt = at;
    witness.accept(new Timed(Timing.ARMED, at));
    socket.arm(at);
  }
}
