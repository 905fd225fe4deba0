package io.fencewire.server;

import io.fencewire.server.flight.FlightEvent;
import io.fencewire.server.flight.FlightEvent.Timed;
import io.fencewire.server.flight.FlightEvent.Timing;
import java.util.Arrays;
import java.util.function.Consumer;

/** The deadlines of one connection: one per {@link TimeoutKind}, and one timer for the earliest. */
final class ConnectionDeadlines {
  /** No deadline. */
  static final long NEVER = Long.MAX_VALUE;

  private final SocketPort socket;
  private final Consumer<FlightEvent> recorder;
  private final long[] due = new long[TimeoutKind.values().length];
  private long armedAt = NEVER;

  ConnectionDeadlines(SocketPort socket, Consumer<FlightEvent> recorder) {
    this.socket = socket;
    this.recorder = recorder;
    Arrays.fill(due, NEVER);
  }

  /** Sets a deadline; the timer is re-armed only if it would fire too late. */
  void set(TimeoutKind timeout, long at) {
    due[timeout.ordinal()] = at;
    if (armedAt == NEVER || at - armedAt < 0) {
      arm(at);
    }
  }

  /** Sets a deadline, unless an earlier one of this kind is set. */
  void setNoLater(TimeoutKind timeout, long at) {
    if (!isSet(timeout) || at - due[timeout.ordinal()] < 0) {
      set(timeout, at);
    }
  }

  /** Whether this deadline is set. */
  boolean isSet(TimeoutKind timeout) {
    return due[timeout.ordinal()] != NEVER;
  }

  /** Clears a deadline; the timer stays armed, and finds nothing to do. */
  void clear(TimeoutKind timeout) {
    due[timeout.ordinal()] = NEVER;
  }

  /** Clears a deadline that has passed; false if it has not. */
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
    recorder.accept(new Timed(Timing.FIRED, armedAt));
    armedAt = NEVER;
  }

  /** Arms the timer for the earliest deadline, unless it fires by then anyway. */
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

  /** Clears all deadlines and cancels the timer. */
  void end() {
    Arrays.fill(due, NEVER);
    if (armedAt != NEVER) {
      recorder.accept(new Timed(Timing.CANCELLED, armedAt));
    }
    armedAt = NEVER;
    socket.disarm();
  }

  private void arm(long at) {
    armedAt = at;
    recorder.accept(new Timed(Timing.ARMED, at));
    socket.arm(at);
  }
}
