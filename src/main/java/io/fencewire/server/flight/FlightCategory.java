package io.fencewire.server.flight;

/**
 * The categories of entries, each with its own limit. So neither a flood of untrusted peers nor a
 * busy minute can evict the lifecycle entries of authenticated peers.
 */
public enum FlightCategory {
  /** Of connections that have no token: who has come, and how far he got. */
  APPROACH,
  /** How connections with a token live: states, leases, announcements, the commands that close. */
  LIFE,
  /** Sends, refused commands and timers. */
  TRAFFIC
}
