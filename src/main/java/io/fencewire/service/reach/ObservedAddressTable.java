package io.fencewire.service.reach;

import io.fencewire.common.BoundedMap;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;
import java.util.List;
import java.util.Map;

/** A relay's record of the ends of its circuits that have lately agreed to show each other their source address. */
final class ObservedAddressTable {
  static final int ENTRIES_MAX = 4_096;
  static final long CONSENT_NANOS = 10_000_000_000L;

  private final Map<List<PeerId>, Consent> consents = new BoundedMap<>(ENTRIES_MAX);

  private record Consent(ListenAddress address, long at) {}

  /** A node at this address asks for the address of a peer, and agrees that the peer gets its own. */
  RelayObservation observe(PeerId asker, ListenAddress address, PeerId peer, long now) {
    consents.remove(List.of(asker, peer));
    consents.put(List.of(asker, peer), new Consent(address, now));
    Consent other = consents.get(List.of(peer, asker));
    return new RelayObservation(
        address, other != null && now - other.at < CONSENT_NANOS ? other.address : null);
  }
}
