package io.fencewire.service.reach;

import io.fencewire.common.BoundedMap;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Caches received peer records, and remembers which of their addresses were dialled. A record may
 * name a victim's address. So an address is dialled only when an application needs its peer, and
 * only once in ten minutes. If that peer has authenticated there, the backoff starts at seconds.
 */
final class PeerRouteCache {
  static final int RECORDS_MAX = 10_000;
  static final long AGE_NANOS = 600_000_000_000L;
  private static final long FIRST_BACKOFF_NANOS = 2_000_000_000L;

  private final Map<PeerId, Entry> records = new BoundedMap<>(RECORDS_MAX);
  private final Map<ListenAddress, Long> dialled = new BoundedMap<>(RECORDS_MAX);
  private final Map<ListenAddress, Owner> owners = new BoundedMap<>(RECORDS_MAX);

  /** The peer that has authenticated at an address, and the backoff since then. */
  private record Owner(PeerId peer, long retryAt, long backoffNanos) {}

  private record Entry(PeerRouteRecord peerRecord, long at) {}

  /** Stores a received record. */
  void add(PeerId author, PeerRouteRecord peerRecord, long now) {
    records.remove(author);
    records.put(author, new Entry(peerRecord, now));
  }

  /** A peer's record; null if there is none, or it has expired. */
  @Nullable
  PeerRouteRecord of(PeerId peer, long now) {
    Entry known = records.get(peer);
    return known != null && now - known.at < AGE_NANOS ? known.peerRecord : null;
  }

  /** Whether this address may be dialled for this peer now. If so, it counts as dialled. */
  boolean mayDial(ListenAddress address, PeerId peer, long now) {
    Owner owner = owners.get(address);
    return (owner == null || !owner.peer.equals(peer))
        ? mayDialClaimed(address, now)
        : mayDialOwner(address, peer, now);
  }

  /** The same for an address whose first dials have another limit: only a known peer's backoff counts. */
  boolean mayDialOwner(ListenAddress address, PeerId peer, long now) {
    Owner owner = owners.get(address);
    if (owner == null || !owner.peer.equals(peer)) {
      return true;
    }
    if (now - owner.retryAt < 0) {
      return false;
    }
    long next = Math.min(AGE_NANOS, owner.backoffNanos * 5 / 4);
    owners.put(address, new Owner(peer, now + owner.backoffNanos, next));
    return true;
  }

  private boolean mayDialClaimed(ListenAddress address, long now) {
    Long before = dialled.get(address);
    if (before != null && now - before < AGE_NANOS) {
      return false;
    }
    dialled.remove(address);
    dialled.put(address, now);
    return true;
  }

  /** This node itself knows that a hub is at this address, so the backoff starts at seconds. */
  void expect(ListenAddress address, PeerId hub, long now) {
    Owner owner = owners.get(address);
    if (owner == null || !owner.peer.equals(hub)) {
      authenticated(address, hub, now);
    }
  }

  /** The expected peer has authenticated at this address, so it may be dialled again. */
  void authenticated(ListenAddress address, PeerId peer, long now) {
    dialled.remove(address);
    owners.remove(address);
    owners.put(address, new Owner(peer, now, FIRST_BACKOFF_NANOS));
  }

  /** The expected peer has authenticated at this address, and has refused us. The backoff goes on. */
  void refused(ListenAddress address, PeerId peer, long now) {
    Owner owner = owners.get(address);
    if (owner == null || !owner.peer.equals(peer)) {
      owners.put(address, new Owner(peer, now + FIRST_BACKOFF_NANOS, FIRST_BACKOFF_NANOS));
    }
  }

  /** The node at this address is busy, and has named the time of the next dial. */
  void busy(ListenAddress address, long waitNanos, long now) {
    owners.computeIfPresent(
        address,
        (same, owner) -> owner.retryAt - now > waitNanos
            ? owner
            : new Owner(owner.peer, now + waitNanos, owner.backoffNanos));
  }
}
