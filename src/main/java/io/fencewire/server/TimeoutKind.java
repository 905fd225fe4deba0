package io.fencewire.server;

/** The deadlines that share a connection's one timer. */
enum TimeoutKind {
  /** The socket should be open by now. */
  DIAL,
  /** The peer should be authenticated by now. */
  HANDSHAKE,
  /** The dial that this connection waits for should have completed by now. */
  YIELD,
  /** A role that has not set up its state by now is not waited for. */
  PREPARE,
  /** The peer dialled again, and this connection should have answered the probe by now. */
  PROBE,
  /** The kernel or the peer should have taken more of what waits by now. */
  STALL,
  /** Something should have been received by now. */
  SILENCE,
  /** Reading was paused long enough: read on, and shed what gossip can't take. */
  READING,
  /** The read pause after an exceeded rate limit ends. */
  RATE,
  /** The congestion window is still full: its marker is repeated. */
  MARKER,
  /** A request to the peer should have been answered by now. */
  REQUEST,
  /** A peer that owes a reply should have sent something by now. */
  REPLY,
  /** An on-demand connection may be idle. */
  IDLE,
  /** The reason should be flushed by now. */
  FLUSH
}
