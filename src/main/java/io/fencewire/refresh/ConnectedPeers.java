package io.fencewire.refresh;

import io.fencewire.bus.message.Holding;
import io.fencewire.common.BoundedMap;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.Direction;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.TopicFilter;
import io.fencewire.protocol.wire.UplinkStatus;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The connected peers, rebuilt from every snapshot. It also tracks since when a connection is LIVE,
 * and which peer listens at which address. A peer counts once, though for a moment two servers may
 * each have a connection to it.
 *
 * <p>An address belongs to the peer that authenticated when we dialled it. The listen address of an
 * inbound peer is only a claim: any node behind the same IP address could make it.
 */
final class ConnectedPeers {
  /** Addresses and names whose peers are remembered. */
  static final int OWNERS_MAX = 4096;

  private Map<ConnectionToken, Peer> current = Map.of();
  // The end of a connection may be told just after the first snapshot without it.
  private Map<ConnectionToken, Peer> previous = Map.of();
  private Map<PeerId, Integer> connectionCounts = Map.of();
  private List<Peer> live = List.of();
  private List<Peer> fullNodes = List.of();
  private Set<ListenAddress> claimed = Set.of();
  private int dialled;
  private boolean isEdge;
  private boolean isGateway;
  private final boolean prefersGateway;
  private boolean knowsOtherHubs;
  private boolean servesFailover;
  private final Map<DialTarget, PeerId> owners = new BoundedMap<>(OWNERS_MAX);

  /**
   * A peer, as one connection shows it.
   *
   * @param live whether the connection is LIVE; else it is being prepared
   * @param since when it was first seen LIVE, or first seen at all
   * @param busy whether bytes are queued or unacknowledged on it
   * @param topics what it wants; null unless it is an edge node
   * @param isResponsive false from an unanswered probe until its next byte
   * @param isIdle whether no request, stream or circuit has used it lately
   * @param status what it has said of itself as an uplink
   * @param toldStatus what it was told of this node as an uplink
   */
  record Peer(
      PeerConnection connection,
      boolean live,
      long since,
      boolean busy,
      @Nullable TopicFilter topics,
      boolean isResponsive,
      boolean isIdle,
      UplinkStatus status,
      UplinkStatus toldStatus) {
    boolean isEdge() {
      return topics != null;
    }

    /** Whether it is our gateway. */
    boolean isGateway() {
      return topics != null && topics.isOfGateway() && isDialled();
    }

    /** Whether it is a gateway that has dialled us. */
    boolean isInboundGateway() {
      return topics != null && topics.isOfSite() && !isDialled();
    }

    /** Whether it carries every topic, or is a gateway to a node that does. */
    boolean isUplink() {
      return topics == null || !hubs().isEmpty();
    }

    /** The hubs that it claims to have, if it is a gateway. */
    List<PeerId> hubs() {
      return topics == null ? List.of() : topics.hubs();
    }

    /** Whether it is a gateway whose hubs don't respond. */
    boolean hasSilentHubs() {
      return topics != null && topics.hasSilentHubs();
    }

    ConnectionToken token() {
      return connection.token();
    }

    PeerId id() {
      return connection.peer();
    }

    /** Where we dialled it; if it dialled us, where it says it listens. */
    ListenAddress address() {
      return connection.address();
    }

    /** Whether we dialled it. */
    boolean isDialled() {
      return connection.direction() == Direction.OUTBOUND;
    }
  }

  ConnectedPeers(boolean prefersGateway) {
    this.prefersGateway = prefersGateway;
  }

  /** Replaces the state with the current connections. */
  void update(List<Holding> connections, long now) {
    Map<ConnectionToken, Peer> next = new LinkedHashMap<>();
    for (Holding held : connections) {
      boolean isLive = held.state() == ConnectionState.LIVE;
      Peer before = current.get(held.connection().token());
      long since = before != null && before.live() == isLive ? before.since() : now;
      next.put(
          held.connection().token(),
          new Peer(
              held.connection(),
              isLive,
              since,
              held.busy(),
              held.peerTopics(),
              held.isResponsive(),
              held.isIdle(),
              held.peerStatus(),
              held.ownStatus()));
    }
    // A member is an edge node only while its policy or its options say so.
    isEdge &= connections.stream().allMatch(held -> held.member() == null);
    isEdge |= connections.stream().anyMatch(held -> held.ownTopics() != null);
    isGateway |= connections.stream()
        .anyMatch(held -> held.ownTopics() != null && held.ownTopics().isOfGateway());
    previous = current;
    current = next;
    count();
  }

  private void count() {
    Map<PeerId, Peer> liveById = new LinkedHashMap<>();
    Map<PeerId, Integer> counts = new HashMap<>();
    Set<PeerId> dialledIds = new HashSet<>();
    Set<ListenAddress> claims = new HashSet<>();
    for (Peer peer : current.values()) {
      counts.merge(peer.id(), 1, Integer::sum);
      if (peer.isDialled()) {
        if (fillsSlot(peer)) {
          dialledIds.add(peer.id());
        }
        met(peer.address(), peer.id());
      } else {
        claims.add(peer.address());
      }
      if (peer.live()) {
        liveById.putIfAbsent(peer.id(), peer);
      }
    }
    connectionCounts = counts;
    dialled = dialledIds.size();
    claimed = claims;
    live = List.copyOf(liveById.values());
    fullNodes = live.stream().filter(peer -> !peer.isEdge()).toList();
  }

  /** Gateways can't be chained. */
  private boolean fillsSlot(Peer peer) {
    return !isReplaced(peer) && ((prefersGateway || isGateway) ? !peer.isEdge() : peer.isUplink());
  }

  /** Whether it is a hub that does not answer. An edge node with failover then dials another. */
  boolean isReplaced(Peer peer) {
    return !peer.isEdge() && !peer.isResponsive() && failsOver();
  }

  /** Whether this is an edge node that prefers a gateway, is the gateway of such nodes, or knows a further hub. */
  boolean failsOver() {
    return prefersGateway || servesFailover || (isEdge && knowsOtherHubs);
  }

  boolean servesFailover() {
    return servesFailover;
  }

  /** This is a gateway of devices that prefer one. */
  void serveFailover() {
    servesFailover = true;
  }

  /** Whether members have reported where further hubs of a role are. */
  void setKnowsOtherHubs(boolean knows) {
    knowsOtherHubs = knows;
  }

  /** We dialled this address, and this peer has authenticated there. */
  void met(DialTarget address, PeerId peer) {
    owners.remove(address);
    owners.put(address, peer);
  }

  /** The peer that was met there last, or null. */
  @Nullable
  PeerId ownerOf(DialTarget address) {
    return owners.get(address);
  }

  /** Where this peer was met. */
  List<DialTarget> addressesOf(PeerId peer) {
    return owners.entrySet().stream()
        .filter(entry -> entry.getValue().equals(peer))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Those that are LIVE; of a peer with two connections, the first. */
  List<Peer> live() {
    return live;
  }

  /** Whether a LIVE peer carries every topic. */
  boolean hasFullNode() {
    return !fullNodes.isEmpty();
  }

  /** The LIVE peers that carry every topic. */
  List<Peer> fullNodes() {
    return fullNodes;
  }

  /** Whether this is an edge node. */
  boolean isEdge() {
    return isEdge;
  }

  /** Whether this node is a site's gateway. */
  boolean isGateway() {
    return isGateway;
  }

  /** How many there are, LIVE or being prepared. */
  int size() {
    return connectionCounts.size();
  }

  /** How many of them we have dialled, without edge nodes that lead to no hub. */
  int dialled() {
    return dialled;
  }

  /** Whether this peer is connected, LIVE or being prepared. */
  boolean isConnected(PeerId peer) {
    return connectionCounts.containsKey(peer);
  }

  /** Whether the peer that was met at this address is connected. */
  boolean isConnected(DialTarget address) {
    PeerId owner = owners.get(address);
    return owner != null && isConnected(owner);
  }

  /** Whether a peer that dialled us says that it listens here. */
  boolean isClaimed(ListenAddress address) {
    return claimed.contains(address);
  }

  /** Whether this peer has no second connection; of two, a server is about to close one. */
  boolean isConnectedOnce(Peer peer) {
    return connectionCounts.getOrDefault(peer.id(), 1) == 1;
  }

  /** Whether this very connection is LIVE. */
  boolean isLive(ConnectionToken token) {
    Peer peer = current.get(token);
    return peer != null && peer.live();
  }

  /** The peer at the other end of this connection, if that is there or was until lately. */
  Optional<Peer> find(ConnectionToken token) {
    return Optional.ofNullable(current.getOrDefault(token, previous.get(token)));
  }
}
