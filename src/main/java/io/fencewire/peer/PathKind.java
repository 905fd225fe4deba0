package io.fencewire.peer;

/** How the bytes of a connection reach the peer. */
public enum PathKind {
  /** A TCP connection to the listen port of one end, also through a proxy's tunnel. */
  DIRECT,
  /** A TCP connection that both ends have opened through their NAT routers at the same time. */
  PUNCHED,
  /** A circuit through another node, with TLS between the two ends. */
  RELAYED,
  /** A WebSocket, which may pass an HTTP ingress, with TLS between the two ends. */
  WEB_SOCKET
}
