package io.fencewire.peer;

/** The lifecycle state of a connection. It only moves forward in this list. */
public enum ConnectionState {
  /** A socket is being opened to a listener address. */
  DIALING,
  /** The socket is open; the peer is not authenticated yet. */
  HANDSHAKING,
  /** The peer is authenticated and the token assigned; the roles set up their state for it. */
  PREPARING,
  /** Announced as connected: commands that carry its token are executed. */
  LIVE,
  /** The reason is being flushed; commands are refused, and the end has been announced. */
  CLOSING,
  /** Closed, with all its resources released. */
  CLOSED
}
