package io.fencewire.peer;

/**
 * The result of a command about a connection. The cases are checked in the order of declaration.
 * None of them closes the connection.
 */
public enum Outcome {
  /** The connection's token, or the lease on it, is no longer valid: drop the task. */
  STALE,
  /** The command came after its deadline and was not executed. */
  EXPIRED,
  /** The connection is still being prepared; it will be announced when it is LIVE. */
  NOT_READY,
  /** The connection is closing; its end will be or has been announced. */
  CLOSING,
  /** This peer can't get this message: its protocol lacks it, or it did not request it. */
  UNSUPPORTED,
  /** The message is longer than this peer accepts. */
  TOO_LARGE,
  /** The send queue of this connection, or the total of all queues, is full; retry later. */
  FULL,
  /** A request or a stream is open on this connection: it is not rotated now. */
  BUSY,
  /** Accepted into this connection's send queue. The peer may never receive it. */
  WRITTEN,
  /** No reply came on the event bus. Only the sender reports this, never the server. */
  UNKNOWN
}
