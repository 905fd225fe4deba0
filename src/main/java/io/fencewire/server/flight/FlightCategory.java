package io.fencewire.server.flight;

/**
 * The categories of entries, each with its own limit. So neither a flood of untrusted peers nor a
 * busy minute can evict the lifecycle entries of authenticated peers.
 */
public enum FlightCategory {
  /** Connections without a token: who connected, and how far the handshake got. */
  APPROACH,
  /** The lifecycle of connections with a token: states, leases, announcements, close commands. */
  LIFE,
  /** Sends, refused commands and timers. */
  TRAFFIC
}
