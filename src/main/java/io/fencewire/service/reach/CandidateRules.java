package io.fencewire.service.reach;

import io.fencewire.bus.message.LocalAddress;
import io.fencewire.bus.message.SocketEnds;
import io.fencewire.peer.AddressKind;
import io.fencewire.peer.ListenAddress;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Which addresses a node shares with a relayed peer, and which of the peer's it dials. A private address means something
 * only behind one router, and two sites often have the same subnet. Nobody vouches for an IPv6 address, so only members
 * exchange those.
 *
 * @param local this machine's addresses
 * @param isMember whether the network is private
 */
record CandidateRules(List<LocalAddress> local, boolean isMember) {
  /** Routers choose no lower source port, and other services listen there. */
  private static final int PORT_MIN = 1_024;

  /**
   * The addresses to offer.
   *
   * @param source the local IP address of the connection to the relay. It comes first, because a machine may have many others
   */
  List<ListenAddress> offer(boolean isOneSite, String source) {
    Stream<ListenAddress> onLan = listening()
        .filter(one -> isOneSite && isPrivate(one))
        .sorted(Comparator.comparing(one -> !one.ip().equals(source)))
        .limit(DirectOffer.CANDIDATES_MAX - 1);
    return Stream.concat(
            onLan, listening().filter(one -> isMember && isGlobalIpv6(one)).limit(1))
        .toList();
  }

  private Stream<ListenAddress> listening() {
    return local.stream().map(LocalAddress::address).filter(one -> one.port() >= PORT_MIN);
  }

  /** Whether an address that the peer has offered may be dialled. */
  boolean mayDial(ListenAddress candidate, boolean isOneSite) {
    if (candidate.port() < PORT_MIN || listening().anyMatch(candidate::equals)) {
      return false;
    }
    return isPrivate(candidate)
        ? isOneSite
            && local.stream()
                .anyMatch(one -> isPrivate(one.address()) && one.sharesSubnetWith(candidate))
        : isMember
            && isGlobalIpv6(candidate)
            && local.stream().anyMatch(one -> isGlobalIpv6(one.address()));
  }

  /** Whether a source address that a relay reports may be punched, from the socket that leads to that relay. */
  static boolean mayPunch(SocketEnds toRelay, ListenAddress observed) {
    return observed.port() >= PORT_MIN
        && observed.ipBytes().length == toRelay.local().ipBytes().length
        && AddressKind.reaches(toRelay.remote(), observed);
  }

  /** Whether an observed address can be that of this node's router. An ingress in front of the relay shows its own for all nodes. */
  static boolean mayBeRouter(SocketEnds toRelay, ListenAddress observed) {
    return AddressKind.reaches(toRelay.remote(), observed)
        && !observed.ip().equals(toRelay.remote().ip());
  }

  private static boolean isPrivate(ListenAddress address) {
    return AddressKind.of(address) == AddressKind.PRIVATE;
  }

  private static boolean isGlobalIpv6(ListenAddress address) {
    return address.ipBytes().length > 4 && AddressKind.of(address) == AddressKind.PUBLIC;
  }
}
