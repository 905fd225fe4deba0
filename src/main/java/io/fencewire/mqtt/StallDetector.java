package io.fencewire.mqtt;

/**
 * Checks with a probe, once on each connection, that the broker sends a session its messages with QoS 1.
 *
 * <p>Mosquitto 2.0.11 counts queued messages with QoS 0 against the session's window, and no acknowledgement frees their places. It
 * then answers pings and passes on QoS 0, but sends nothing else until the next connection.
 *
 * <p>The detector counts {@linkplain BrokerConnection#idlePings idle pings} and not time, so a backlog or a slow link is no stall.
 */
final class StallDetector {
  /** The probe waits until the queue seems empty. A full one would drop it, and that would count as a loss. */
  static final int PROBE_PINGS = 2;

  static final int STALL_PINGS_MIN = 5;
  static final int STALL_PINGS_MAX = 640;

  /** What the session must do. */
  enum Step {
    /** Nothing. */
    NONE,
    /** Send a ping. */
    PING,
    /** Publish a probe to itself. */
    PROBE,
    /** Report the stall, and begin a new connection. */
    RECONNECT
  }

  private enum State {
    /** The probe is still to be sent on this connection. */
    DUE,
    /** It is sent. */
    SENT,
    /** The broker has accepted it, and so owes the session a message. */
    ACCEPTED,
    /** A message has come since the probe, or the broker takes no probe. */
    FINISHED
  }

  private State state = State.DUE;
  private int stallPings = STALL_PINGS_MIN;

  /** A new connection has begun. */
  void connected() {
    state = State.DUE;
  }

  /** Call it at each tick at which the session holds back no acknowledgement. */
  Step next(int idlePings) {
    if (state == State.DUE && idlePings >= PROBE_PINGS) {
      state = State.SENT;
      return Step.PROBE;
    }
    if (state == State.ACCEPTED && idlePings >= stallPings) {
      // If a new connection does not help, the following ones come ever later.
      stallPings = Math.min(2 * stallPings, STALL_PINGS_MAX);
      return Step.RECONNECT;
    }
    return state == State.DUE || state == State.ACCEPTED ? Step.PING : Step.NONE;
  }

  /** The broker has answered the probe. That answer may come after the probe itself. */
  void answered(boolean isAccepted) {
    if (state == State.SENT) {
      state = isAccepted ? State.ACCEPTED : State.FINISHED;
    }
  }

  /** A probe has come, or another message with QoS 1. One from before the probe says nothing about those behind it. */
  void delivered() {
    if (state != State.DUE) {
      state = State.FINISHED;
      stallPings = STALL_PINGS_MIN;
    }
  }

  /** Whether the check of this connection is over. */
  boolean isFinished() {
    return state == State.FINISHED;
  }
}
