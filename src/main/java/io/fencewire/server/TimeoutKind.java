package io.fencewire.server;

/** The deadlines that share a connection's one timer. */
enum TimeoutKind {
  /** The socket should be open by now. */
  DIAL,
  /** The identity should be proven by now. */
  HANDSHAKE,
  /** The dial that this one gave way to should have made it by now. */
  YIELD,
  /** A role that has not set up its state by now is not waited for. */
  PREPARE,
  /** The peer dialled again, and this connection should have given a sign of life by now. */
  PROBE,
  /** The write in flight should have left by now. */
  STALL,
  /** Something should have been heard by now. */
  SILENCE,
  /** Reading was paused long enough: read on, and shed what gossip can't take. */
  READING,
  /** The peer sent more than its budget has: its pause is over. */
  RATE,
  /** The peer should have read more of what it was sent. */
  UNREAD,
  /** A request to the peer should have been answered by now. */
  REQUEST,
  /** A guest may have nothing more to ask. */
  IDLE,
  /** The reason should be flushed by now. */
  FLUSH
}
