package io.fencewire.refresh;

import io.fencewire.bus.message.Holding;
import io.fencewire.bus.message.LanPeer;
import io.fencewire.bus.message.LanPeer.Kind;
import io.fencewire.bus.message.ServerAnswer.ConnectAnswer;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Direction;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.Outcome;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.TopicFilter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Selects the neighbours on the LAN, and closes those that were dialled for requests. Their dials are separate from those of {@link PeerSelector}, so
 * that no beacon can delay the dial of a hub.
 *
 * <p>A full node keeps a few full nodes as neighbours. An edge node forwards only its own topics, so
 * it needs all other edge nodes, but only while it has no responsive hub or gateway. Beside one,
 * neighbours would send each other's messages over the uplink again.
 *
 * <p>Identities form a ring. A node dials the half that follows it, and is dialled by the other
 * half. It dials that half too after a wait, because a node with a hub dials no neighbour.
 */
final class LanNeighbourSelector {
  /** How many full nodes a full node wants as neighbours. */
  static final int FULL_MAX = 8;

  /** The limit of other neighbours. Half of them take inbound slots, of which there are 30 by default. */
  static final int EDGES_MAX = 48;

  /** Dials at a time. */
  static final int IN_FLIGHT_MAX = 8;

  /** The same for one IP address, so that one host's false beacons delay no other host. */
  static final int IN_FLIGHT_PER_HOST_MAX = 2;

  /** How long an uplink must work before the neighbours are closed. They first hand over their messages. */
  static final long LINGER_NANOS = 30_000_000_000L;

  /** How long to wait for the other end's dial. */
  private static final long TURN_NANOS = 2_000_000_000L;

  /** How long a new node waits for a dial of its hub that is in flight. */
  private static final long START_NANOS = 1_000_000_000L;

  /** By then a new node has had the answers to its first beacons. */
  private static final long JOIN_NANOS = 2_500_000_000L;

  /** How long a request waits for a free dial. Its caller waits longer. */
  private static final long REQUEST_NANOS = 10_000_000_000L;

  private static final long WARNING_NANOS = 600_000_000_000L;
  private static final long AGAIN_NANOS = 30_000_000_000L;
  private static final long LASTING_NANOS = 60_000_000_000L;

  private final PeerId self;
  private final boolean isDialable;
  private final LanPeerTable table;
  private final DialBackoff backoff;
  private final long startedAt;
  private final Map<ListenAddress, PeerId> dialing = new HashMap<>();
  private final Map<ConnectionToken, Neighbour> own = new LinkedHashMap<>();
  private final Map<PeerId, Long> wantedSince = new HashMap<>();
  private final Map<ListenAddress, Request> requests = new LinkedHashMap<>();
  private long lackedUplinkAt;
  private long warningAt;
  private boolean hasUplink;
  private boolean isWaiting;
  private int unreached;
  private long dialCount;

  /** A connection that this class has dialled. */
  private record Neighbour(ListenAddress address, PeerId identity, long since) {}

  /** The route lookups that wait for a dial of one address. */
  private record Request(List<Consumer<ConnectAnswer>> callers, long since) {}

  /** What to do now. Each dial must be answered by {@link LanNeighbourSelector#dialed}. */
  record Actions(List<LanPeer> dials, List<ConnectionToken> closes) {}

  /** A node that is not dialable waits for no other end. */
  LanNeighbourSelector(
      PeerId self, boolean isDialable, LanPeerTable table, RandomGenerator random, long now) {
    this.isDialable = isDialable;
    this.self = self;
    this.table = table;
    this.backoff = new DialBackoff(random);
    this.startedAt = now;
    this.lackedUplinkAt = now;
    this.warningAt = now;
  }

  /**
   * Decides what to do now.
   *
   * @param kind what this node is
   * @param connections those of all servers
   * @param isDialingUplink whether {@link PeerSelector} has a dial in flight
   * @param now when the connections were asked for
   */
  Actions tick(Kind kind, List<Holding> connections, boolean isDialingUplink, long now) {
    Set<PeerId> connected = update(connections, now);
    boolean lacksUplink =
        kind != Kind.GATEWAY && connections.stream().noneMatch(held -> isUplink(kind, held));
    lackedUplinkAt = lacksUplink ? now : lackedUplinkAt;
    hasUplink = !lacksUplink;
    List<LanPeer> wanted = table.peers(now).stream()
        .filter(peer -> wants(kind, peer.kind(), lacksUplink))
        .sorted((one, other) ->
            Long.compareUnsigned(distance(one.identity()), distance(other.identity())))
        .toList();
    wantedSince
        .keySet()
        .retainAll(wanted.stream().map(LanPeer::identity).collect(Collectors.toSet()));
    wanted.forEach(peer -> wantedSince.putIfAbsent(peer.identity(), now));
    boolean awaitsHub = kind == Kind.EDGE && isDialingUplink && now - startedAt < START_NANOS;
    int max = kind == Kind.FULL && !lacksUplink ? FULL_MAX : EDGES_MAX;
    isWaiting = awaitsHub;
    List<LanPeer> dials = requestedDials(kind, connections, max, now);
    dials.addAll(dials(kind, awaitsHub ? List.of() : wanted, connected, max, now));
    return new Actions(dials, closes(kind, connections, now));
  }

  /** Forgets the neighbours that are gone. Returns the connected peers, also those too new for the list. */
  private Set<PeerId> update(List<Holding> connections, long now) {
    Set<ConnectionToken> tokens = new HashSet<>();
    Set<PeerId> connected = new HashSet<>();
    for (Holding held : connections) {
      tokens.add(held.connection().token());
      connected.add(held.connection().peer());
    }
    own.entrySet()
        .removeIf(one -> !tokens.contains(one.getKey()) && now - one.getValue().since > 0);
    for (Neighbour neighbour : own.values()) {
      connected.add(neighbour.identity);
      if (now - neighbour.since >= LASTING_NANOS) {
        backoff.reset(neighbour.address, now);
      }
    }
    return connected;
  }

  /**
   * Whether this node's messages reach the other nodes through this peer. A full node that has
   * dialled an edge node may be there for one request. An edge node that has dialled a full node
   * takes it for its hub.
   */
  private static boolean isUplink(Kind kind, Holding held) {
    TopicFilter theirs = held.peerTopics();
    boolean isDialled = held.connection().direction() == Direction.OUTBOUND;
    return held.isLive()
        && held.isResponsive()
        && (kind == Kind.FULL
            ? theirs == null || !isDialled
            : isDialled && (theirs == null || theirs.isOfGateway()));
  }

  /** A full node that nobody dials turns to the edge nodes, which may name their hub. */
  private static boolean wants(Kind kind, Kind other, boolean lacksUplink) {
    return kind == Kind.FULL
        ? other == Kind.FULL || lacksUplink
        : other == Kind.EDGE && lacksUplink;
  }

  /** The dials for requests come first. They keep the limits, or all handshakes would time out together. */
  private List<LanPeer> requestedDials(Kind kind, List<Holding> connections, int max, long now) {
    List<LanPeer> dials = new ArrayList<>();
    Map<ListenAddress, LanPeer> heard = requests.isEmpty()
        ? Map.of()
        : table.peers(now).stream().collect(Collectors.toMap(LanPeer::target, peer -> peer));
    for (ListenAddress address : List.copyOf(requests.keySet())) {
      if (dialing.containsKey(address)) {
        continue;
      }
      LanPeer peer = heard.get(address);
      Holding held = connections.stream()
          .filter(one -> peer != null && one.connection().peer().equals(peer.identity()))
          .filter(one -> !one.connection().address().isThrough())
          .findAny()
          .orElse(null);
      if (held != null && held.isLive()) {
        answer(address, ConnectAnswer.live(held.connection(), now));
      } else if (peer == null
          || now - Objects.requireNonNull(requests.get(address)).since >= REQUEST_NANOS) {
        answer(address, ConnectAnswer.undone(Outcome.UNKNOWN, now));
      } else if (held == null && isOurTurn(kind, peer, max, now) && hasRoomFor(address)) {
        begin(peer, dials);
      } else {
        isWaiting = true;
      }
    }
    return dials;
  }

  private void answer(ListenAddress address, ConnectAnswer answer) {
    Request request = requests.remove(address);
    if (request != null) {
      request.callers.forEach(caller -> caller.accept(answer));
    }
  }

  /** The next node on the ring is dialled beyond the limit, so that two groups of nodes merge. */
  private List<LanPeer> dials(
      Kind kind, List<LanPeer> wanted, Set<PeerId> connected, int max, long now) {
    Set<PeerId> identities = wanted.stream().map(LanPeer::identity).collect(Collectors.toSet());
    int count = (int) identities.stream().filter(connected::contains).count() + dialing.size();
    unreached = kind == Kind.EDGE && count >= max ? identities.size() - count : 0;
    List<LanPeer> dials = new ArrayList<>();
    for (LanPeer peer : wanted) {
      PeerId identity = peer.identity();
      boolean isNext = identity.equals(wanted.get(0).identity());
      if (connected.contains(identity)
          || dialing.containsValue(identity)
          || (count >= max && !isNext)) {
        continue;
      }
      if (isOurTurn(kind, peer, max, now)
          && hasRoomFor(peer.target())
          && backoff.isOver(peer.target(), now)) {
        begin(peer, dials);
        count++;
      } else {
        isWaiting = true;
      }
    }
    return dials;
  }

  /** False while a neighbour is expected to dial this node. */
  private boolean isOurTurn(Kind kind, LanPeer peer, int max, long now) {
    Long since = wantedSince.get(peer.identity());
    return !isDialable
        || since == null
        || now - since >= TURN_NANOS
        || (peer.kind() == kind
            && distance(peer.identity()) > 0
            && own.size() + dialing.size() < max / 2);
  }

  private void begin(LanPeer peer, List<LanPeer> dials) {
    dialing.put(peer.target(), peer.identity());
    dials.add(peer);
    dialCount++;
  }

  private boolean hasRoomFor(ListenAddress address) {
    long ofHost =
        dialing.keySet().stream().filter(one -> one.ip().equals(address.ip())).count();
    return dialing.size() < IN_FLIGHT_MAX
        && ofHost < IN_FLIGHT_PER_HOST_MAX
        && !dialing.containsKey(address);
  }

  /**
   * Closes the idle neighbours that are not needed: edge nodes beside a steady uplink, full nodes that an edge
   * node has beside its hub, and the farthest beyond the limit.
   */
  private List<ConnectionToken> closes(Kind kind, List<Holding> connections, long now) {
    boolean isSteady = now - lackedUplinkAt >= LINGER_NANOS;
    boolean hasOtherUplink = connections.stream()
        .anyMatch(
            held -> isUplink(kind, held) && !own.containsKey(held.connection().token()));
    List<Holding> mine = connections.stream()
        .filter(held -> own.containsKey(held.connection().token()))
        .sorted((one, other) -> Long.compareUnsigned(
            distance(one.connection().peer()), distance(other.connection().peer())))
        .toList();
    int left = kind == Kind.FULL && isSteady ? FULL_MAX : EDGES_MAX;
    List<ConnectionToken> closes = new ArrayList<>();
    for (Holding held : mine) {
      ConnectionToken token = held.connection().token();
      boolean isNeeded = isUplink(kind, held) ? kind == Kind.FULL || !hasOtherUplink : !isSteady;
      boolean isNew = now - Objects.requireNonNull(own.get(token)).since < LINGER_NANOS;
      if ((!isNeeded || --left < 0) && !isNew && held.isIdle()) {
        closes.add(token);
      }
    }
    return closes;
  }

  /** From this node to another one on the ring. It is positive for the half that follows. */
  private long distance(PeerId other) {
    return (other.hashCode() - (long) self.hashCode()) * 0x9E3779B97F4A7C15L;
  }

  /** A route lookup needs a connection to this address. A later tick dials it, and the caller gets the result. */
  void request(ListenAddress address, Consumer<ConnectAnswer> caller, long now) {
    requests
        .computeIfAbsent(address, none -> new Request(new ArrayList<>(), now))
        .callers
        .add(caller);
  }

  /** A dial has ended. */
  void dialed(ListenAddress address, ConnectAnswer answer, long now) {
    dialing.remove(address);
    answer(address, answer);
    PeerConnection connection = answer.connection();
    CloseReason refusal = answer.refusal();
    if (connection == null && refusal == null) {
      backoff.unanswered(address, now);
      return;
    }
    table.dialed(address, answer, now);
    if (connection != null && connection.direction() == Direction.OUTBOUND) {
      own.putIfAbsent(connection.token(), new Neighbour(address, connection.peer(), now));
    }
    if (refusal == CloseReason.NOT_ADMITTED || refusal == CloseReason.BANNED) {
      backoff.notAdmittedYet(address, now);
    } else {
      backoff.refused(address, AGAIN_NANOS, now);
    }
  }

  /** The policy has changed, so any refusal may have ended. */
  void policyChanged() {
    backoff.retryNotAdmitted();
  }

  /** Whether no dial waits for its time, so that ticks can be less frequent. */
  boolean isSettled() {
    return !isWaiting;
  }

  /** Whether a message that is published now reaches the nodes that were heard, if there is a peer. */
  boolean hasJoined(long now) {
    return hasUplink || (now - startedAt >= JOIN_NANOS && dialing.isEmpty());
  }

  /** How many dials are in flight. */
  int dialing() {
    return dialing.size();
  }

  /** How many there have been since the start. */
  long dialCount() {
    return dialCount;
  }

  /** The warning to log now; usually null. */
  @Nullable
  String warning(long now) {
    if (unreached <= 0 || now - warningAt < 0) {
      return null;
    }
    warningAt = now + WARNING_NANOS;
    return "without a hub, this edge node connects to " + EDGES_MAX + " neighbours at most, so its"
        + " messages may not reach " + unreached + " other nodes on the LAN. Run a gateway or a"
        + " full node there";
  }
}
