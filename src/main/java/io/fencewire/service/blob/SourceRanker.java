package io.fencewire.service.blob;

import io.fencewire.bus.message.LanPeer;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.BlobId;
import io.fencewire.protocol.wire.TopicFilter;
import io.fencewire.service.blob.BlobSource.Tier;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Knows how near the other nodes are: whom a fetch asks, and who is offered a copy.
 *
 * @param links the lasting, direct connections. Those that were made for a request say nothing about the topology
 * @param lan the nodes that beacons have announced
 * @param relayed the nodes that are connected only through a relay. They are not near, whatever their beacons say
 * @param roleHubs the hubs that a private network's members have reported
 */
record SourceRanker(
    PeerId self,
    boolean isEdge,
    boolean isGateway,
    List<Link> links,
    List<LanPeer> lan,
    Set<PeerId> relayed,
    List<PeerId> roleHubs) {
  /** The most neighbours that a fetch asks. */
  static final int NEIGHBOURS_MAX = 32;

  /** The most nodes of any other tier. */
  static final int TIER_MAX = 8;

  /** For a smaller blob, a handshake with each neighbour would cost more than it saves. */
  private static final long DIAL_BYTES_MIN = 1 << 20;

  /**
   * One connection.
   *
   * @param topics what the peer wants; null unless it is an edge node
   * @param isInReserve whether this node uses another gateway or hub
   */
  record Link(PeerId peer, @Nullable TopicFilter topics, boolean isOutbound, boolean isInReserve) {
    private boolean isToGateway() {
      return isOutbound && topics != null && topics.isOfGateway();
    }
  }

  /**
   * The sources of a blob.
   *
   * @param senders the nodes that have offered it, or have confirmed a copy
   * @param replicas those that a search has found
   */
  Map<PeerId, Tier> rank(BlobId id, Collection<PeerId> senders, Collection<PeerId> replicas) {
    Map<PeerId, Tier> tiers = new LinkedHashMap<>();
    tiers.put(self, Tier.NEIGHBOUR); // so that no tier takes it
    add(tiers, id, Tier.GATEWAY, gateways().map(Link::peer));
    if (isEdge) {
      add(tiers, id, Tier.HUB, Stream.concat(forwardingPeers(), gatewayHubs()));
    }
    // A node that is its site's way out looks no further for the files of that site.
    if (isGateway
        ? hasDownlink(id.author())
        : isOnLan(id.author()) && !relayed.contains(id.author())) {
      tiers.putIfAbsent(id.author(), Tier.NEIGHBOUR);
    }
    add(tiers, id, Tier.NEIGHBOUR, neighbours(id).filter(node -> !relayed.contains(node)));
    // The peers of a full node share the work, so that the author sends each chunk once.
    add(tiers, id, Tier.HUB, forwardingPeers().filter(peer -> !peer.equals(id.author())));
    tiers.putIfAbsent(id.author(), Tier.AUTHOR);
    add(tiers, id, Tier.SENDER, senders.stream());
    add(tiers, id, Tier.REPLICA, roleHubs.stream());
    Stream.concat(fullPeers(), keepers(replicas).stream())
        .forEach(peer -> tiers.putIfAbsent(peer, Tier.REPLICA));
    replicas.forEach(peer -> tiers.putIfAbsent(peer, Tier.REPLICA));
    neighbours(id)
        .filter(relayed::contains)
        .limit(NEIGHBOURS_MAX)
        .forEach(peer -> tiers.putIfAbsent(peer, Tier.REPLICA));
    tiers.remove(self);
    return tiers;
  }

  /** If there are too many, all nodes choose the same ones for a blob. */
  private static void add(Map<PeerId, Tier> tiers, BlobId id, Tier tier, Stream<PeerId> nodes) {
    nodes
        .distinct()
        .filter(node -> !tiers.containsKey(node))
        .sorted(Comparator.comparingLong(node -> PieceScheduler.weight(node, id, 0)))
        .limit(tier == Tier.NEIGHBOUR ? NEIGHBOURS_MAX : TIER_MAX)
        .toList()
        .forEach(node -> tiers.put(node, tier));
  }

  private Stream<PeerId> neighbours(BlobId id) {
    if (isGateway) {
      return Stream.empty();
    }
    boolean mayDial = id.size() >= DIAL_BYTES_MIN && gateways().findAny().isEmpty();
    return Stream.concat(
        links.stream()
            .filter(link -> isEdge
                && link.topics != null
                && !link.topics.isOfGateway()
                && link.topics.matches(id.topic()))
            .map(Link::peer),
        lan.stream()
            .filter(node ->
                node.kind() == LanPeer.Kind.FULL || (isEdge && node.kind() == LanPeer.Kind.EDGE))
            .map(LanPeer::identity)
            .filter(node -> mayDial || links.stream().anyMatch(link -> link.peer.equals(node))));
  }

  private boolean isOnLan(PeerId node) {
    return lan.stream().anyMatch(one -> one.identity().equals(node));
  }

  private boolean hasDownlink(PeerId node) {
    return links.stream().anyMatch(link -> link.peer.equals(node) && !link.isOutbound);
  }

  private Stream<Link> gateways() {
    return links.stream()
        .filter(link -> isEdge && !isGateway && link.isToGateway() && !link.isInReserve);
  }

  private Stream<PeerId> gatewayHubs() {
    return gateways().flatMap(link -> Objects.requireNonNull(link.topics).hubs().stream());
  }

  private Stream<PeerId> fullPeers() {
    return links.stream()
        .filter(link -> link.topics == null && (link.isOutbound || !isGateway))
        .map(Link::peer);
  }

  /**
   * The full peers on which a fetch relies. An edge node with an uplink of its own relies on none that has dialled it. That
   * one may have no other link, and would promise for ever to fetch what is gone.
   */
  private Stream<PeerId> forwardingPeers() {
    boolean hasUplink = isEdge
        && links.stream()
            .anyMatch(link -> link.isToGateway() || (link.isOutbound && link.topics == null));
    return fullPeers().filter(peer -> !hasUplink || !hasDownlink(peer));
  }

  /** The nodes that this one passes its content to, the nearest first. */
  List<PeerId> upstream() {
    return Stream.of(gateways().map(Link::peer), fullPeers(), gatewayHubs())
        .flatMap(tier -> tier)
        .distinct()
        .toList();
  }

  /** The nodes that this one passes its content to, if only these hubs count. Those without a connection come last. */
  List<PeerId> upstreamTo(List<PeerId> counted) {
    return links.isEmpty()
        ? List.of()
        : Stream.of(
                gateways().map(Link::peer),
                hubs().stream().filter(counted::contains),
                counted.stream())
            .flatMap(tier -> tier)
            .distinct()
            .toList();
  }

  /** The nodes upstream that carry every topic. */
  private List<PeerId> hubs() {
    return Stream.concat(fullPeers(), gatewayHubs()).distinct().toList();
  }

  /** The other nodes that must deny having a file before it is gone: the hubs of the policy, or else all that may store every topic. */
  Set<PeerId> keepers(Collection<PeerId> replicas) {
    Set<PeerId> all = new LinkedHashSet<>(
        roleHubs.isEmpty()
            ? Stream.concat(hubs().stream().limit(TIER_MAX), replicas.stream()).toList()
            : roleHubs);
    all.remove(self);
    return all;
  }
}
