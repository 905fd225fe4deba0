package io.fencewire.service.members;

import io.fencewire.common.BoundedMap;
import io.fencewire.peer.AddressKind;
import io.fencewire.peer.Direction;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.MemberStatus;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.WebSocketUrl;
import io.fencewire.policy.HubRole;
import io.fencewire.policy.KnownHub;
import io.fencewire.policy.MemberNode;
import io.fencewire.policy.Policy;
import io.fencewire.policy.PolicyState;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a member tells its direct peers of the hubs, and what it takes from their reports. A
 * hub is reported only if it has a directory and reads everything, so no device is disclosed.
 */
final class HubExchange {
  private final PolicyState state;
  private final @Nullable ListenAddress ownUrl;
  // For a moment a peer may have two connections. The latest one counts.
  private final Map<PeerId, ArrayDeque<Link>> links = new LinkedHashMap<>();

  // The URLs that an uplink has named which is no hub. Such a one counts once the hub itself has
  // confirmed it.
  private final Map<PeerId, ListenAddress> claimedUrls = new BoundedMap<>(HubReport.HUBS_MAX);
  private final Set<PeerId> hubsToAsk = new LinkedHashSet<>();

  /** The connection to one peer. */
  private static final class Link {
    private final PeerConnection connection;
    private HubReport confirmed = HubReport.EMPTY;
    private Set<PeerId> reported = Set.of();

    private Link(PeerConnection connection) {
      this.connection = connection;
    }
  }

  /** {@code ownUrl} is where others reach this node's WebSocket port; null if that is not known. */
  HubExchange(PolicyState state, @Nullable WebSocketUrl ownUrl) {
    this.ownUrl = ownUrl == null ? null : ListenAddress.webSocket(ownUrl);
    this.state = state;
  }

  Set<PeerId> peers() {
    return links.keySet();
  }

  /** Returns whether the peer is a hub, which is news for the other peers. */
  boolean connected(PeerConnection connection) {
    if (connection.address().isThrough() || state.isOwner(connection.peer())) {
      return false;
    }
    links.computeIfAbsent(connection.peer(), none -> new ArrayDeque<>(1)).add(new Link(connection));
    return state.hubs().find(connection.peer()) != null;
  }

  /** Returns the same. */
  boolean disconnected(PeerConnection connection) {
    links.computeIfPresent(connection.peer(), (peer, all) -> {
      all.removeIf(link -> link.connection.token().equals(connection.token()));
      return all.isEmpty() ? null : all;
    });
    return state.hubs().find(connection.peer()) != null;
  }

  private @Nullable Link linkTo(PeerId peer) {
    ArrayDeque<Link> all = links.get(peer);
    return all == null ? null : all.getLast();
  }

  /** A hub remembers where the others are. Any other node has dialled an address that it knew. */
  void noteAddresses() {
    if (isReported(state.self())) {
      reportedHubs().stream().filter(KnownHub::isConnected).forEach(state.hubs()::add);
    }
  }

  private boolean isReported(MemberNode node) {
    MemberStatus member =
        state.current().member(node.identity(), node.certificate().issuer());
    return node.isReplica()
        && member.isActive()
        && state.hubs().roles().contains(member.role())
        && readsAll(member.role());
  }

  private boolean isHub(PeerId peer) {
    MemberNode node = state.hubs().find(peer);
    return node != null && isReported(node);
  }

  private boolean readsAll(String role) {
    Policy policy = state.current().policy();
    return policy != null && policy.reads(role).contains("*");
  }

  private List<KnownHub> reportedHubs() {
    return state.hubs().all().stream()
        .filter(hub -> isReported(hub.node()))
        .map(hub -> {
          Link link = linkTo(hub.node().identity());
          if (link != null
              && hub.hasUrl()) { // only the hub itself knows that, and all members can dial it
            return new KnownHub(hub.node(), hub.address(), true);
          }
          return link == null
                  || link.connection.address().proxiedHost() != null
                  || link.connection.address().isWebSocket()
              ? hub
              : new KnownHub(hub.node(), link.connection.address().withoutZone(), true);
        })
        .toList();
  }

  /** The report that is due for a peer; null if there is no news for it. */
  @Nullable
  HubReport next(PeerId peer) {
    Link link = linkTo(peer);
    if (link == null || !link.connection.traits().hasExtensions()) {
      return null;
    }
    boolean isHub = isReported(state.self());
    boolean isDialled = link.connection.direction() == Direction.OUTBOUND;
    // A device tells a hub only what that lacks.
    List<KnownHub> hubs = Stream.concat(
            reportedHubs().stream(),
            isHub ? Stream.of(new KnownHub(state.self(), ownUrl, true)) : Stream.empty())
        .filter(hub -> !hub.node().identity().equals(peer))
        .filter(hub -> isHub
            || !isDialled
            || (!link.reported.isEmpty() && !link.reported.contains(hub.node().identity())))
        .map(hub -> reachableFrom(link, hub))
        .toList();
    HubReport report = new HubReport(
        state.hubs().roles().stream()
            .filter(role -> isDialled && !role.equals(HubRole.USUAL_NAME))
            .toList(),
        hubs.stream()
            .skip(Math.max(0, hubs.size() - HubReport.HUBS_MAX))
            .sorted(Comparator.comparing(hub -> hub.node().identity()))
            .toList());
    return report.equals(link.confirmed) || report.equals(HubReport.EMPTY) ? null : report;
  }

  /** As in the exchange of addresses, no peer can direct a node into a network that it is not in. */
  private static KnownHub reachableFrom(Link link, KnownHub hub) {
    ListenAddress address = hub.address();
    return address == null
            || hub.hasUrl()
            || (address.port() != 0 && AddressKind.reaches(link.connection.address(), address))
        ? hub
        : new KnownHub(hub.node(), null, hub.isConnected());
  }

  /** The connection on which a report goes out; null if there is none. */
  @Nullable
  PeerConnection connectionTo(PeerId peer) {
    Link link = linkTo(peer);
    return link == null ? null : link.connection;
  }

  /** A peer has taken a report. */
  void confirmed(PeerConnection connection, HubReport report) {
    Link link = linkTo(connection.peer());
    if (link != null && link.connection.equals(connection)) {
      link.confirmed = report;
    }
  }

  /** Takes a report whose certificates are verified. Returns false if its sender is no direct peer. */
  boolean received(PeerId peer, HubReport report) {
    Link link = linkTo(peer);
    if (link == null) {
      return false;
    }
    report.roles().stream().filter(this::readsAll).forEach(state::followHubs);
    link.reported =
        report.hubs().stream().map(hub -> hub.node().identity()).collect(Collectors.toSet());
    // Any member can dial this node. So only a hub, or a peer that this node has chosen, may name
    // addresses.
    boolean isUplink =
        link.connection.direction() == Direction.OUTBOUND || state.hubs().find(peer) != null;
    for (KnownHub hub : report.hubs()) {
      MemberNode node = hub.node();
      MemberStatus member =
          state.current().member(node.identity(), node.certificate().issuer());
      if (isUplink && readsAll(member.role())) {
        state.followHubs(member.role());
      }
      if (isReported(node) && !node.identity().equals(state.self().identity())) {
        boolean isBelieved = hub.hasUrl()
            ? isHub(peer) // a name may lead anywhere
            : isUplink && !links.containsKey(node.identity());
        state.hubs().add(isBelieved ? reachableFrom(link, hub) : new KnownHub(node, null, false));
        if (hub.hasUrl() && isUplink && !isBelieved) {
          noteClaim(node.identity(), Objects.requireNonNull(hub.address()));
        }
      }
    }
    return true;
  }

  private void noteClaim(PeerId hub, ListenAddress url) {
    boolean isKnown = state.hubs().all().stream()
        .anyMatch(one -> one.node().identity().equals(hub) && url.equals(one.address()));
    if (!url.equals(claimedUrls.put(hub, url)) && !isKnown) {
      hubsToAsk.add(hub);
    }
  }

  /** The hubs that are to be asked for their URLs, because a gateway has named a new one. */
  List<PeerId> hubsToAsk() {
    hubsToAsk.removeIf(hub -> !isHub(hub));
    return List.copyOf(hubsToAsk);
  }

  /** This node's own URL, as the reply to that question. */
  String ownUrl() {
    return ownUrl == null ? "" : ownUrl.toString();
  }

  /** A hub has answered on a connection on which it has authenticated. {@code url} is null if it has none, or can't tell. */
  void answered(PeerId hub, @Nullable WebSocketUrl url) {
    hubsToAsk.remove(hub);
    MemberNode node = state.hubs().find(hub);
    if (url != null && node != null && isReported(node)) {
      state.hubs().add(new KnownHub(node, ListenAddress.webSocket(url), true));
    }
  }
}
