package io.fencewire.bus.message;

import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;
import java.util.List;

/** Messages about the nodes on the LAN. The refresher has their table. */
public sealed interface LanMessage extends BusRecord {
  /** To the refresher: a beacon of this network has arrived. */
  record Heard(LanPeer peer) implements LanMessage {}

  /** To the refresher: beacons of another network arrive. */
  record HeardOtherNetwork() implements LanMessage {}

  /** To the senders of beacons: ask the LAN for its beacons, because the table is new. */
  record Solicit() implements LanMessage {}

  /** To the refresher: where was this node heard? Answered with {@link Addresses}. */
  record AskAddresses(PeerId peer) implements LanMessage {}

  /** The addresses to try, the best first. */
  record Addresses(List<ListenAddress> addresses) implements LanMessage {}

  /** To the refresher: which nodes were heard? Answered with {@link Neighbours}. */
  record AskNeighbours() implements LanMessage {}

  /** The nodes that may be dialled. */
  record Neighbours(List<LanPeer> peers) implements LanMessage {}

  /**
   * To the refresher: dial one of those addresses for a request. Answered with a {@link
   * ServerAnswer.ConnectAnswer}.
   */
  record Dial(ListenAddress address) implements LanMessage {}

  /** To the refresher: has the node found its peers? Answered with {@link Joined}. */
  record AskJoined() implements LanMessage {}

  /** Whether it has; if it has no peer, {@code obstacle} says why. */
  record Joined(boolean isDone, String obstacle) implements LanMessage {}
}
