package io.fencewire.bus.message;

import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;
import java.util.List;
import org.jspecify.annotations.Nullable;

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

  /** To the refresher: such an address was dialled, and this peer has authenticated, or none. */
  record Dialled(ListenAddress address, @Nullable PeerId peer) implements LanMessage {}
}
