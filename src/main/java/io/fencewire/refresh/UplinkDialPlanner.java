package io.fencewire.refresh;

import io.fencewire.bus.message.LanPeer;
import io.fencewire.common.BoundedMap;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.TrustedPeer;
import io.fencewire.refresh.ConnectedPeers.Peer;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Knows at which addresses the gateways and hubs of an edge node are, and dials those that the {@link UplinkSelector} needs. */
final class UplinkDialPlanner {

  /** A device without an uplink dials the next hub after this time, though a dial is in flight. */
  private static final long NEXT_HUB_NANOS = 1_000_000_000L;

  private static final long FILTER_NANOS = 5_000_000_000L;

  // Of discovered gateways: the connections, and the dials in flight.
  private static final int LAN_GATEWAYS_MAX = 8;
  private static final int LAN_DIALS_MAX = 3;

  private final RefreshOptions options;
  private final ConnectedPeers peers;
  private final LanPeerTable lan;
  private final DialCandidatePicker picker;
  private final PendingDials dials;
  private final Port port;

  // Whether a gateway was there when we last dialled these addresses.
  private final Map<DialTarget, Boolean> isGatewayAt = new BoundedMap<>(ConnectedPeers.OWNERS_MAX);
  private final Set<DialTarget> probedHubs = new HashSet<>(); // in flight
  // In flight too. Other beacons may evict, hide or replace their entries in the table meanwhile.
  private final Set<LanPeer> lanDials = new HashSet<>();
  private List<PeerId> ownHubs = List.of();
  private List<PeerId> roleHubs = List.of();
  private long hubDialAt;
  private LanPeer.Kind lanKind = LanPeer.Kind.FULL;

  /** What it needs of the {@link PeerSelector}. */
  interface Port {
    /** The bootstrap addresses of the operator, and of the owner of the network. */
    List<DialTarget> configured();

    /** Those, and the discovered ones. */
    List<DialTarget> bootstrap();

    void dial(DialTarget address, long now);
  }

  UplinkDialPlanner(
      RefreshOptions options,
      ConnectedPeers peers,
      LanPeerTable lan,
      DialCandidatePicker picker,
      PendingDials dials,
      Port port,
      long now) {
    this.options = options;
    this.peers = peers;
    this.lan = lan;
    this.picker = picker;
    this.dials = dials;
    this.port = port;
    this.hubDialAt = now;
  }

  /** Sets the hubs of a role that members have reported. */
  void setRoleHubs(List<PeerId> hubs) {
    roleHubs = hubs;
  }

  boolean knowsRoleHubs() {
    return !roleHubs.isEmpty();
  }

  /** Says what kind of node this is, if it has {@code discovery.lan}, before any connection shows it. */
  void setLanKind(LanPeer.Kind kind) {
    lanKind = kind;
  }

  boolean isLanEdge() {
    return lanKind != LanPeer.Kind.FULL;
  }

  /** Takes in a snapshot. */
  void update(long now) {
    lanDials.removeIf(peer -> !dials.contains(peer.target()));
    if (options.prefersGateway()) {
      peers.live().stream()
          .filter(peer -> peer.isDialled() && peer.isGateway() == mayBeGateway(peer, now))
          .forEach(peer -> peers
              .addressesOf(peer.id())
              .forEach(address -> isGatewayAt.put(address, peer.isGateway())));
      ownHubs = probedHubs.isEmpty()
          ? findOwnHubs()
          : ownHubs; // a partial list would rule out a good gateway
    }
  }

  /** The peers that have authenticated at the configured addresses. */
  List<PeerId> configuredPeers() {
    return Stream.concat(port.configured().stream(), trustedAddresses())
        .map(peers::ownerOf)
        .filter(Objects::nonNull)
        .toList();
  }

  private Stream<DialTarget> trustedAddresses() {
    return options.trusted().stream().map(TrustedPeer::address);
  }

  // Gateways.

  /** An edge node shows that it is a gateway with its first filter. */
  static boolean mayBeGateway(Peer peer, long now) {
    return peer.isGateway() || (peer.isEdge() && now - peer.since() < FILTER_NANOS);
  }

  /** Dials the gateways of a device that prefers one. */
  void dialGateways(long now) {
    gatewayCandidates().stream()
        .filter(address -> picker.mayRedial(address, now))
        .forEach(address -> port.dial(address, now));
    lanGateways(now).forEach(peer -> dialOnLan(peer, now));
  }

  /** The addresses of gateways beside the trusted ones. Without those or a LAN, any of {@code peers.bootstrap} may be one. */
  private List<DialTarget> gatewayCandidates() {
    return port.bootstrap().stream()
        .filter(address -> isGatewayAt.getOrDefault(
            address,
            !isLanEdge() && options.trusted().isEmpty() && options.bootstrap().contains(address)))
        .toList();
  }

  /** Whether this device would dial a gateway, unless that is trusted or has dialled it first. */
  boolean isOfSite(Peer gateway, long now) {
    return lan.has(gateway.id(), now)
        || !Collections.disjoint(peers.addressesOf(gateway.id()), gatewayCandidates());
  }

  /**
   * The gateways that beacons announce. Few are dialled at a time, so that false beacons leave room for the hubs. One that does not respond is dialled at its
   * other addresses, because it may have moved.
   */
  private List<LanPeer> lanGateways(long now) {
    List<LanPeer> announced = lan.peers(now).stream()
        .filter(peer -> peer.kind() == LanPeer.Kind.GATEWAY)
        .toList();
    List<LanPeer> inFlight = beingDialled(announced, LanPeer.Kind.GATEWAY);
    long connected =
        announced.stream().filter(peer -> peers.isConnected(peer.target())).count();
    Set<PeerId> chosen =
        inFlight.stream().map(LanPeer::identity).collect(Collectors.toCollection(HashSet::new));
    return announced.stream()
        .filter(
            peer -> (!peers.isConnected(peer.identity()) && picker.mayRedial(peer.target(), now))
                || (mayHaveMoved(peer) && picker.mayReplace(peer.target(), now)))
        .filter(peer ->
            isGatewayAt.getOrDefault(peer.target(), true) || picker.isRested(peer.target(), now))
        .filter(peer -> chosen.add(peer.identity()))
        .limit(Math.max(0, Math.min(LAN_DIALS_MAX, LAN_GATEWAYS_MAX - connected) - inFlight.size()))
        .toList();
  }

  private boolean mayHaveMoved(LanPeer announced) {
    return peers.live().stream()
        .anyMatch(peer -> peer.id().equals(announced.identity())
            && !peer.isResponsive()
            && peers.isConnectedOnce(peer)
            && !peer.address().equals(announced.target()));
  }

  /** The nodes of this kind with a dial in flight, also those that are no longer announced. */
  private List<LanPeer> beingDialled(List<LanPeer> announced, LanPeer.Kind kind) {
    return Stream.concat(announced.stream(), lanDials.stream())
        .filter(peer -> peer.kind() == kind && dials.contains(peer.target()))
        .distinct()
        .toList();
  }

  private void dialOnLan(LanPeer peer, long now) {
    lanDials.add(peer);
    port.dial(peer.target(), now);
  }

  /** How many configured addresses may be those of gateways. */
  int configuredGateways() {
    return (int) Stream.concat(trustedAddresses(), port.configured().stream())
        .distinct()
        .filter(address ->
            isGatewayAt.getOrDefault(address, trustedAddresses().anyMatch(address::equals)))
        .count();
  }

  /** How many gateways may be about to connect after the start. */
  int expectedGateways() {
    return Math.max(gatewayCandidates().size(), configuredGateways()) + (isLanEdge() ? 2 : 0);
  }

  // Hubs.

  /** For a device without an uplink. Dials to dead gateways and hubs must not delay the next one. */
  void dialNextHub(long now) {
    if (options.dialled() > 0 && peers.dialled() == 0 && now - hubDialAt >= 0) {
      picker.nextHub(now).forEach(address -> port.dial(address, now));
      hubDialAt = now + NEXT_HUB_NANOS;
    }
  }

  /** Dials the other hubs, each about every 15 s. A hub that was met before is left out unless it is wanted. */
  void dialFurtherHubs(Predicate<PeerId> isWanted, int limit, long now) {
    picker.furtherBootstrap(now).stream()
        .filter(address -> !isGatewayAt.getOrDefault(address, false))
        .filter(address ->
            Optional.ofNullable(peers.ownerOf(address)).map(isWanted::test).orElse(true))
        .limit(limit)
        .forEach(address -> port.dial(address, now));
  }

  /**
   * Dials a full node on the LAN, for an edge node that has no uplink. One is dialled at a time, so that false beacons leave room for the configured
   * addresses. {@link LanNeighbourSelector} dials all other neighbours. A gateway keeps to its configured hubs, because its devices rely on those.
   */
  void dialLanHub(long now) {
    boolean hasOwnHubs = lanKind == LanPeer.Kind.GATEWAY && hasHubAddresses();
    if (!isLanEdge() || hasOwnHubs || options.dialled() == 0 || peers.dialled() > 0) {
      return;
    }
    List<LanPeer> full =
        lan.peers(now).stream().filter(peer -> peer.kind() == LanPeer.Kind.FULL).toList();
    if (beingDialled(full, LanPeer.Kind.FULL).isEmpty()) {
      full.stream()
          .filter(
              peer -> !peers.isConnected(peer.identity()) && picker.mayReplace(peer.target(), now))
          .findFirst()
          .ifPresent(peer -> dialOnLan(peer, now));
    }
  }

  /** The addresses to probe, to learn the identities of the hubs. Each must be answered by {@link #probed}. */
  List<DialTarget> beginHubProbes() {
    List<DialTarget> due = hubAddresses()
        .filter(address -> !peers.isConnected(address))
        .limit(PendingDials.IN_FLIGHT_MAX)
        .toList();
    probedHubs.addAll(due);
    return due;
  }

  void probed(DialTarget address) {
    probedHubs.remove(address);
  }

  private Stream<DialTarget> hubAddresses() {
    return port.configured().stream().filter(address -> !isGatewayAt.getOrDefault(address, false));
  }

  boolean hasHubAddresses() {
    return hubAddresses().findAny().isPresent()
        || (!options.prefersGateway() && !options.trusted().isEmpty());
  }

  /** Whether a full node counts as an uplink. One that has dialled this node, or is on its LAN, may have none itself. */
  boolean isHub(Peer peer, long now) {
    return (peer.isDialled() && !lan.has(peer.id(), now))
        || configuredPeers().contains(peer.id())
        || roleHubs.contains(peer.id())
        || (!hasHubAddresses() && (peer.isDialled() || !peers.isGateway()));
  }

  /** The nodes that have authenticated at the configured addresses of hubs, and the known hubs of a role. */
  List<PeerId> ownHubs() {
    return ownHubs;
  }

  private List<PeerId> findOwnHubs() {
    List<PeerId> edges =
        peers.live().stream().filter(Peer::isEdge).map(Peer::id).toList();
    return Stream.concat(hubAddresses().map(peers::ownerOf), roleHubs.stream())
        .filter(Objects::nonNull)
        .filter(id -> !edges.contains(id))
        .distinct()
        .toList();
  }
}
