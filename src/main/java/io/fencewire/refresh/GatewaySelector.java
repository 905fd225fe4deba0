package io.fencewire.refresh;

import io.fencewire.bus.message.DirectMessage.CloseDeadCircuits;
import io.fencewire.bus.message.DirectMessage.Reached;
import io.fencewire.bus.message.SyncMessage.GatewayChoice;
import io.fencewire.common.BoundedMap;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.PeerId;
import io.fencewire.refresh.ConnectedPeers.Peer;
import io.fencewire.refresh.GatewayAuditor.Probe;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the gateway of a device that prefers one, and says when the device needs the hubs instead.
 *
 * <p>All devices of a site order their gateways in the same way. So they use the same one, and a message crosses the uplink
 * once. The others stay connected, and stand by. A device leaves a gateway as soon as it fails. It leaves a working uplink
 * only for a gateway that has been usable for a while, and through which it has reached a hub.
 */
final class GatewaySelector {
  private static final long SECOND = 1_000_000_000L;

  /** For this long after its start, a device waits for all its gateways. */
  private static final long START_NANOS = 3 * SECOND;

  /** A gateway that has lost its hub gets this time to dial one again. */
  private static final long REDIAL_NANOS = 3 * SECOND;

  // How long a gateway must be usable. It doubles whenever a gateway fails within the longest time.
  private static final long HOLD_NANOS = 5 * SECOND;
  private static final long HOLD_MAX_NANOS = 300 * SECOND;

  private static final long PROBE_NANOS = 600 * SECOND;
  private static final int GATEWAYS_MAX = 64;

  private final ConnectedPeers peers;
  private final Predicate<PeerId> isConfigured;
  private final Comparator<Peer> order;
  private final Map<PeerId, String> faults = new BoundedMap<>(GATEWAYS_MAX, true);
  private final Set<PeerId> namedHubs =
      Collections.newSetFromMap(new BoundedMap<>(GATEWAYS_MAX, true));
  private final GatewayAuditor auditor = new GatewayAuditor();
  private Map<PeerId, Long> usableSince = Map.of();
  private List<PeerId> ownHubs = List.of();
  private @Nullable Peer used;
  private State state = State.STARTING;
  private @Nullable Long stateSince;
  private long usedSince;
  private long holdNanos = HOLD_NANOS;
  private @Nullable Long probedAt;

  private enum State {
    /** The first connections are being made. */
    STARTING,
    /** A gateway is the uplink. */
    GATEWAY,
    /** That gateway has just lost its hub. */
    REDIALING,
    /** The hubs are needed. Without one, a gateway still connects the site's devices. */
    HUBS
  }

  /** A configured gateway comes before a discovered one. */
  GatewaySelector(ConnectedPeers peers, Predicate<PeerId> isConfigured) {
    this.peers = peers;
    this.isConfigured = isConfigured;
    this.order =
        Comparator.comparing((Peer peer) -> !isConfigured.test(peer.id())).thenComparing(Peer::id);
  }

  /** Gossip has judged these gateways. Returns whether that is news. */
  boolean judged(Map<PeerId, String> reported) {
    boolean isNews = !faults.entrySet().containsAll(reported.entrySet());
    faults.putAll(reported);
    return isNews;
  }

  /** The connected gateways. */
  List<Peer> gateways() {
    return peers.live().stream().filter(Peer::isGateway).toList();
  }

  /** Why a gateway is no uplink; empty if it is one, or is not judged yet. */
  String faultOf(Peer gateway) {
    if (!gateway.isResponsive()) {
      return "it does not respond";
    }
    if (gateway.hubs().isEmpty()) {
      return "it has no hub";
    }
    if (hasOtherHubs(gateway)) {
      return "it has none of this node's hubs";
    }
    return auditor.hasFailed(gateway.id())
        ? "no hub answers through it"
        : faults.getOrDefault(gateway.id(), "");
  }

  /** A discovered gateway may have a hub that leads nowhere, so it needs one of ours. */
  private boolean hasOtherHubs(Peer gateway) {
    return !ownHubs.isEmpty() && lacksOwnHub(gateway);
  }

  private boolean lacksOwnHub(Peer gateway) {
    return !isConfigured.test(gateway.id())
        && !gateway.hubs().isEmpty()
        && Collections.disjoint(gateway.hubs(), ownHubs);
  }

  /** Whether a gateway may not read this device's topics, or leads nowhere. */
  boolean isUnfit(PeerId gateway) {
    return !faults.getOrDefault(gateway, "").isEmpty()
        || auditor.hasFailed(gateway)
        || gateways().stream().anyMatch(one -> one.id().equals(gateway) && hasOtherHubs(one));
  }

  /** Why a gateway without a fault has not replaced the hubs yet. */
  String describeWait(Peer gateway) {
    return usableSince.containsKey(gateway.id()) && auditor.isProven(gateway.id())
        ? "the device returns to it once it has worked for " + holdNanos / SECOND + " s"
        : "the device is still checking it";
  }

  int usableCount() {
    return usableSince.size();
  }

  /** How many have been usable for a while. A stranger may seem so for a moment. */
  int lastingCount(long now) {
    return (int)
        usableSince.values().stream().filter(since -> now - since >= HOLD_NANOS).count();
  }

  /**
   * Chooses again, after a snapshot.
   *
   * @param expected how many gateways may be about to connect after the start
   * @param hubs the nodes that have authenticated at the configured addresses of hubs, and the known hubs of a role
   */
  void update(int expected, List<PeerId> hubs, long now) {
    ownHubs = hubs;
    List<Peer> all = gateways();
    all.forEach(one -> namedHubs.addAll(one.hubs()));
    faults.keySet().removeIf(id -> !peers.isConnected(id));
    Map<PeerId, Long> usable = new HashMap<>();
    all.stream()
        .filter(one -> faults.containsKey(one.id()) && faultOf(one).isEmpty())
        .forEach(one -> usable.put(one.id(), usableSince.getOrDefault(one.id(), now)));
    usableSince = usable;
    stateSince = Objects.requireNonNullElse(stateSince, now);
    if (state != State.STARTING || usable.size() >= expected || now - stateSince >= START_NANOS) {
      choose(all, now - stateSince, now);
    }
  }

  private void choose(List<Peer> all, long stateNanos, long now) {
    Peer last = used;
    Peer current = all.stream()
        .filter(one -> last != null && one.id().equals(last.id()))
        .findAny()
        .orElse(null);
    boolean wasUplink = state == State.GATEWAY || state == State.REDIALING;
    boolean works = wasUplink && current != null && usableSince.containsKey(current.id());
    boolean lacksHub =
        current != null && current.isResponsive() && current.hubs().isEmpty();
    // A second gateway may share the dead uplink, and be about to say so.
    boolean isWorthWaiting =
        !usableSince.isEmpty() || (current != null && !current.hasSilentHubs());
    if (wasUplink
        && lacksHub
        && isWorthWaiting
        && (state == State.GATEWAY || stateNanos < REDIAL_NANOS)) {
      enter(State.REDIALING, current, now);
      return;
    }
    if (wasUplink && !works) {
      holdNanos =
          now - usedSince < HOLD_MAX_NANOS ? Math.min(HOLD_MAX_NANOS, 2 * holdNanos) : HOLD_NANOS;
    }
    // After an outage of the uplink both gateways get a hub back, and the first need not be the one
    // in use.
    boolean hasUplink = works || hasHub();
    long hold = hasUplink ? holdNanos : lacksHub ? REDIAL_NANOS : 0;
    Optional<Peer> best = all.stream()
        .filter(one -> usableSince.containsKey(one.id()))
        .filter(one -> (works && one.equals(current))
            || (now - usableSince.getOrDefault(one.id(), now) >= hold
                && (!hasUplink || auditor.isProven(one.id()))))
        .min(order);
    if (best.isPresent()) {
      usedSince = works && best.get().equals(current) ? usedSince : now;
      enter(State.GATEWAY, best.get(), now);
    } else {
      enter(State.HUBS, hasHub() ? null : forSite(all), now);
    }
  }

  /** Without any uplink, the devices meet at a gateway that answers and may read their topics. */
  private @Nullable Peer forSite(List<Peer> all) {
    return all.stream()
        .min(Comparator.comparing((Peer one) -> !one.isResponsive())
            .thenComparing(one -> !faults.containsKey(one.id()) || isUnfit(one.id()))
            .thenComparing(order))
        .orElse(null);
  }

  private void enter(State next, @Nullable Peer gateway, long now) {
    stateSince = next == state ? stateSince : Long.valueOf(now);
    state = next;
    used = gateway;
  }

  private boolean hasHub() {
    return peers.fullNodes().stream().anyMatch(one -> one.isDialled() && one.isResponsive());
  }

  /** Whether hubs are to be dialled. */
  boolean needsHubs() {
    return state == State.HUBS;
  }

  boolean isStarting() {
    return state == State.STARTING;
  }

  /** Whether a gateway is the uplink, so that the connections to hubs are to be closed. */
  boolean usesGateway() {
    return state == State.GATEWAY;
  }

  /** The unresponsive gateways and hubs, once there is another uplink. Cursors and circuits would wait for them. */
  List<ConnectionToken> dead() {
    return usesGateway() || hasHub()
        ? peers.live().stream()
            .filter(
                one -> one.isDialled() && !one.isResponsive() && (one.isGateway() || !one.isEdge()))
            .map(Peer::token)
            .toList()
        : List.of();
  }

  /**
   * For the gateways that are no uplink, once there is another one. Requests would wait for the circuits through them. One
   * that has a hub may still relay, so it keeps the circuits that answer.
   */
  List<CloseDeadCircuits> deadCircuits() {
    return usesGateway() || hasHub()
        ? gateways().stream()
            .filter(one -> !faultOf(one).isEmpty())
            .map(one -> new CloseDeadCircuits(
                one.id(), one.hubs().isEmpty() ? List.copyOf(namedHubs) : List.of()))
            .toList()
        : List.of();
  }

  /**
   * The connections to ping when they are idle, because the heartbeat is too slow for a failover. A gateway that stands by
   * is pinged too, since circuits may pass it.
   */
  List<ConnectionToken> watched() {
    return gateways().stream().filter(Peer::isResponsive).map(Peer::token).toList();
  }

  /** What gossip is told. */
  GatewayChoice choice() {
    return used == null ? GatewayChoice.NONE : new GatewayChoice(used.id(), usesGateway());
  }

  /** The probes to begin: of the gateway in use, of those that may replace it, and of those that have failed. */
  List<Probe> audits(long now) {
    Peer current = usesGateway() ? used : null;
    List<Peer> audited = gateways().stream()
        .filter(
            one -> one.isResponsive() && !targets(one).isEmpty() && "".equals(faults.get(one.id())))
        .filter(one ->
            current == null || order.compare(one, current) <= 0 || auditor.hasFailed(one.id()))
        .toList();
    auditor.retain(audited.stream().map(Peer::id).collect(Collectors.toSet()), now);
    return audited.stream()
        .flatMap(one -> auditor.next(one.id(), targets(one), now).stream())
        .toList();
  }

  private List<PeerId> targets(Peer gateway) {
    return ownHubs.isEmpty() || isConfigured.test(gateway.id())
        ? gateway.hubs()
        : gateway.hubs().stream().filter(ownHubs::contains).toList();
  }

  /** A probe has ended. A full relay proves nothing, and is believed unless the gateway is a stranger. */
  void audited(Probe probe, Reached result, boolean isPrivate, long now) {
    auditor.probed(
        probe,
        result.connected()
            || (result.isAtLimit() && (isPrivate || isConfigured.test(probe.gateway()))),
        now);
  }

  /** Whether it is time to learn who is at the addresses of the hubs, because a discovered gateway names none of them. */
  boolean probesHubs(long now) {
    boolean isDue = (probedAt == null || now - probedAt >= PROBE_NANOS)
        && gateways().stream().anyMatch(this::lacksOwnHub);
    probedAt = isDue ? Long.valueOf(now) : probedAt;
    return isDue;
  }
}
