package io.fencewire.refresh;

import io.fencewire.common.BoundedMap;
import io.fencewire.peer.AddressKind;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.TrustedPeer;
import io.fencewire.refresh.ConnectedPeers.Peer;
import java.util.Collections;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Which addresses may be dialled, accepted and advertised. An operator may configure any address. A
 * peer may only advertise addresses that it can reach itself, so that no peer can direct us into a
 * local network.
 */
final class AddressRules {
  /** Addresses that turned out to be our own; beyond this, the oldest is evicted. */
  static final int FOUND_MAX = 64;

  private final @Nullable Set<DialTarget> trustedOnly;
  private final Set<DialTarget> found = Collections.newSetFromMap(new BoundedMap<>(FOUND_MAX));
  private Set<ListenAddress> listening = Set.of();

  AddressRules(RefreshOptions options) {
    this.trustedOnly = options.trustedOnly()
        ? options.trusted().stream().map(TrustedPeer::address).collect(Collectors.toSet())
        : null;
  }

  /** Whether a node can listen there: not at port 0, a multicast address or a placeholder. */
  static boolean isDialable(DialTarget target) {
    return target.port() != 0
        && !(target instanceof ListenAddress address
            && (AddressKind.of(address) == AddressKind.NOWHERE || address.proxiedHost() != null));
  }

  /** Whether it may be dialled, and is not our own. */
  boolean mayDial(DialTarget target) {
    return isDialable(target)
        && !isOwn(target)
        && (trustedOnly == null || trustedOnly.contains(target));
  }

  /**
   * Whether to accept an address that a peer advertises. A peer that dialled us from this machine
   * may be a proxy for untrusted peers, so its private addresses are not accepted.
   */
  boolean mayBelieve(ListenAddress address, Peer teller) {
    boolean near = AddressKind.of(address) == AddressKind.PRIVATE
        || AddressKind.of(address) == AddressKind.LINK_LOCAL;
    boolean proxy = !teller.isDialled() && AddressKind.of(teller.address()) == AddressKind.LOOPBACK;
    return mayDial(address) && AddressKind.reaches(teller.address(), address) && !(near && proxy);
  }

  /** Whether to advertise an address to a peer: one that it can reach, and not its own. */
  boolean mayTell(ListenAddress address, Peer asker) {
    return mayDial(address)
        && !address.equals(asker.address())
        && AddressKind.reaches(asker.address(), address);
  }

  /** Whether it is where we listen, or turned out to be. */
  boolean isOwn(DialTarget target) {
    return found.contains(target)
        || (target instanceof ListenAddress address && listening.contains(address));
  }

  /** Our own servers listen here now. */
  void listeningAt(Set<ListenAddress> addresses) {
    listening = Set.copyOf(addresses);
  }

  /** A dial of this address or name ended at ourselves. */
  void foundOwn(DialTarget target) {
    found.add(target);
  }
}
