package io.fencewire.service.devices;

import io.fencewire.peer.PeerId;

/**
 * What this hub knows of another one's list.
 *
 * @param epoch that of the process which has last answered
 * @param since when it began to answer, or else when it ceased to
 * @param toldVersion it has answered since this hub's own list had this version
 * @param problem why it does not answer; empty if it does
 */
record HubStanding(
    PeerId hub, Phase phase, long epoch, long since, long toldVersion, String problem) {
  /** How far its observations can be relied on. */
  enum Phase {
    /** It has not answered since the start, or since its connection or a pull failed. */
    UNREACHABLE,
    /** It answers, and has further pages of its first list. */
    COPYING,
    /** All that it had at its last answer is here. */
    CURRENT,
    /** It runs, but keeps no list or does not share it. */
    WITHOUT_LIST
  }
}
