package io.fencewire.service.reach;

import io.fencewire.common.BoundedMap;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The cards that others have told, for a while, and the addresses in them that were dialled. A card
 * may name a victim: so an address is dialled only for an application that asks for its peer, and
 * only now and then unless that peer has proven to be there.
 */
final class PeerRecordCache {
  static final int CARDS_MAX = 10_000;
  static final long AGE_NANOS = 600_000_000_000L;

  private final Map<PeerId, Told> cards = new BoundedMap<>(CARDS_MAX);
  private final Map<ListenAddress, Long> dialled = new BoundedMap<>(CARDS_MAX);

  private record Told(PeerRecord card, long at) {}

  /** A peer has told where it is. */
  void told(PeerId author, PeerRecord card, long now) {
    cards.remove(author);
    cards.put(author, new Told(card, now));
  }

  /** The card of a peer, if it is not too old; or null. */
  @Nullable
  PeerRecord of(PeerId peer, long now) {
    Told known = cards.get(peer);
    return known != null && now - known.at < AGE_NANOS ? known.card : null;
  }

  /** Whether this address may be dialled now; then it counts as dialled. */
  boolean mayDial(ListenAddress address, long now) {
    Long before = dialled.get(address);
    if (before != null && now - before < AGE_NANOS) {
      return false;
    }
    dialled.remove(address);
    dialled.put(address, now);
    return true;
  }

  /** The peer that was expected there has proven to be there. */
  void proven(ListenAddress address) {
    dialled.remove(address);
  }

  /** How many are remembered. */
  List<Integer> sizes() {
    return List.of(cards.size(), dialled.size());
  }
}
