package io.fencewire.bus.message;

import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;

/**
 * A node that a beacon has announced. All of it is only a claim: the handshake decides who is there.
 *
 * @param target the beacon's source IP address, with the port that it names
 */
public record LanPeer(PeerId identity, ListenAddress target, Kind kind) {
  /** What the node says it is. The order gives the codes in a beacon. */
  public enum Kind {
    /** It carries every topic. It may be a hub. */
    FULL,
    /** It carries only the topics that it uses. */
    EDGE,
    /** It is a site's gateway. */
    GATEWAY;

    /** The kind of such a node. */
    public static Kind of(boolean isEdge, boolean isGateway) {
      return isGateway ? GATEWAY : isEdge ? EDGE : FULL;
    }

    /** The kind of a node with these options, if its read rights are restricted or not. */
    public Kind restricted(boolean isRestricted) {
      return this == FULL && isRestricted ? EDGE : this;
    }
  }
}
