package io.fencewire.heartbeat;

import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Rtt;

/** The I/O of heartbeats. No method calls back in the same turn. */
public interface HeartbeatPort {
  /**
   * Arms the generation's one timer, in place of the one it had; {@link HeartbeatRegistry#due} is called
   * at that point of the monotonic clock, or later.
   */
  void arm(ConnectionToken token, long atNanos);

  /** Cancels the generation's timer, if it has one. */
  void disarm(ConnectionToken token);

  /** Asks the server to ping; the outcome goes to {@link HeartbeatRegistry#answered}. */
  void ping(PingCommand command);

  /** Reports a new round-trip time. */
  void measured(ConnectionToken token, Rtt rtt);

  /** Reports a change of state. */
  void became(ConnectionToken token, ConnectionPinger.State state, long now, String why);
}
