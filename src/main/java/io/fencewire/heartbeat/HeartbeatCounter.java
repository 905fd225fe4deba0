package io.fencewire.heartbeat;

/** The counters of the heartbeat role. */
enum HeartbeatCounter {
  /** Pings requested from a server. */
  PINGS,
  /** Pings that a server did not write, or did not reply to. */
  PINGS_UNSENT,
  /** Pings that a server skipped, because other traffic had proven the link. */
  PINGS_SKIPPED,
  /** Pongs that matched the ping in flight. */
  PONGS,
  /** Pongs that matched none: wrong, repeated, unsolicited, late, or of an unknown generation. */
  PONGS_REFUSED,
  /** Pings still unanswered when the next was due. */
  MISSED,
  /** Generations that ended because a server called them, or the lease on them, stale. */
  STALE,
  /** Generations given up because their server timed out several times in a row. */
  ABANDONED,
  /** Generations taken over from a snapshot, because what had announced them was lost. */
  ADOPTED,
  /** Generations that a snapshot didn't name, because what had ended them was lost. */
  DROPPED,
  /** Generations refused because {@link HeartbeatRegistry#GENERATIONS_MAX} were held. */
  GENERATIONS_REFUSED
}
