package io.fencewire.heartbeat;

/** What is counted of all heartbeats since the start. */
enum HeartbeatCounter {
  /** Pings asked of a server. */
  PINGS,
  /** Pings that a server did not put on the connection, or did not tell about. */
  PINGS_UNSENT,
  /** Pongs that answered the ping under way. */
  PONGS,
  /**
   * Pongs that answered none: wrong, repeated, unasked for, late, or of a generation not held.
   */
  PONGS_REFUSED,
  /** Pings still unanswered when the next was due. */
  MISSED,
  /** Generations that ended because a server called them, or the lease on them, stale. */
  STALE,
  /** Generations given up because their server answered nothing several times over. */
  ABANDONED,
  /** Generations taken over from a snapshot, because what had announced them was lost. */
  ADOPTED,
  /** Generations that a snapshot didn't name, because what had ended them was lost. */
  DROPPED,
  /** Generations refused because {@link HeartbeatRegistry#GENERATIONS_MAX} were held. */
  GENERATIONS_REFUSED
}
