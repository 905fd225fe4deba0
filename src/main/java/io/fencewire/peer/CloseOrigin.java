package io.fencewire.peer;

/** Who ended a connection. */
public enum CloseOrigin {
  /** A fenced command of a role or an application. */
  COMMAND,
  /** This server, because of what it saw on the socket or in its tables. */
  SERVER,
  /** The peer, with a Disconnect or a Verdict that names the reason. */
  PEER,
  /** The socket closed or failed without a disconnect message. */
  SOCKET
}
