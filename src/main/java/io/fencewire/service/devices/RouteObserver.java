package io.fencewire.service.devices;

import io.fencewire.peer.CloseOrigin;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.Authorizer;
import io.fencewire.policy.ReadScope;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.TopicFilter;
import io.fencewire.service.devices.DeviceObservation.Ending;
import io.fencewire.service.devices.DeviceObservation.Kind;
import io.fencewire.service.devices.DeviceObservation.Route;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Turns a hub's connections and its gateways' announcements into observations. */
final class RouteObserver {
  /** A hub whose timer is later than this has been paused. */
  private static final long PAUSE_MILLIS = 5_000;

  /** A refused device redials every few seconds. Its row changes only this often. */
  private static final long REFUSAL_MILLIS = 60_000;

  private final DeviceRegistry registry;
  private final long silenceMillis;
  // The devices to which this hub has an open route of each kind.
  private final Map<Kind, Set<PeerId>> open = new EnumMap<>(Kind.class);
  private Map<PeerId, List<PeerId>> gatewaysByDevice = Map.of();
  private Set<PeerId> gateways = Set.of();
  private Authorizer checkedUnder = Authorizer.OPEN;
  private long tickedAt = Long.MAX_VALUE;
  private long pausedAt;
  private long resumedAt = Long.MIN_VALUE;

  /** One LIVE connection, with what its handshake has shown. */
  record Link(
      PeerConnection connection, @Nullable Issuer issuer, boolean isLasting, boolean isHub) {
    private Kind kind() {
      return connection.isRelayed() ? Kind.CIRCUIT : Kind.CONNECTION;
    }

    private Route route() {
      return Route.open(connection.address().relay(), isLasting, isHub);
    }
  }

  /** A connection that is closed as silent has brought nothing for {@code silenceMillis}. */
  RouteObserver(DeviceRegistry registry, long silenceMillis) {
    this.registry = registry;
    this.silenceMillis = silenceMillis;
  }

  private Set<PeerId> open(Kind kind) {
    return open.computeIfAbsent(kind, none -> new LinkedHashSet<>());
  }

  /** The hub runs. Call it every second. */
  void tick(long now) {
    if (tickedAt != Long.MAX_VALUE && now - tickedAt > PAUSE_MILLIS) {
      pausedAt = tickedAt;
      resumedAt = now;
    }
    tickedAt = now;
  }

  /** What a hub learns directly after a pause may have happened at its start. */
  private long unpaused(long now) {
    if (tickedAt != Long.MAX_VALUE && now - tickedAt > PAUSE_MILLIS) {
      return tickedAt;
    }
    return now < resumedAt + PAUSE_MILLIS ? pausedAt : now;
  }

  boolean hasOpenRoutes() {
    return open.values().stream().anyMatch(devices -> !devices.isEmpty());
  }

  /** These are all connections now. */
  void listed(List<Link> links, long now) {
    for (Kind kind : List.of(Kind.CONNECTION, Kind.CIRCUIT)) {
      Map<PeerId, Link> byPeer = new LinkedHashMap<>();
      links.stream()
          .filter(link -> link.kind() == kind)
          .forEach(link -> byPeer.putIfAbsent(link.connection.peer(), link));
      byPeer.forEach((peer, link) -> begin(peer, kind, link.issuer, link.route(), now));
      for (PeerId gone :
          open(kind).stream().filter(peer -> !byPeer.containsKey(peer)).toList()) {
        end(gone, kind, Ending.BROKEN, CloseReason.NO_REASON_GIVEN, now);
      }
    }
  }

  /** A connection has closed. It may have been too short for any listing. If its peer has another, the next listing shows that. */
  void ended(Link link, CloseReason reason, CloseOrigin origin, long now) {
    PeerId peer = link.connection.peer();
    // A device that its hub leaves has not left.
    if (reason.isLostToAnother()
        || reason == CloseReason.SUPERSEDED
        || (reason == CloseReason.SHUTDOWN && origin != CloseOrigin.PEER)) {
      return;
    }
    Ending ending = origin == CloseOrigin.PEER
        ? Ending.BY_DEVICE
        : origin == CloseOrigin.SOCKET ? Ending.BROKEN : Ending.BY_HUB;
    DeviceObservation known = registry.own(peer, link.kind());
    // A relay may end a circuit long after it has last heard the device.
    boolean wasSilent = (ending == Ending.BY_HUB && reason == CloseReason.SILENT)
        || (link.kind() == Kind.CIRCUIT
            && ending != Ending.BY_DEVICE
            && known != null
            && known.isOpen());
    long at = Math.min(wasSilent ? now - silenceMillis : now, unpaused(now));
    open(link.kind()).remove(peer);
    registry.observe(
        peer,
        link.kind(),
        link.issuer,
        known == null ? at : Math.max(at, known.at()),
        link.route().ended(ending, reason));
  }

  /** The hub has refused a device as too old, in the handshake of this route. */
  void refusedAsOutdated(PeerId device, @Nullable Issuer issuer, Route route, long now) {
    Kind kind = route.via() == null ? Kind.CONNECTION : Kind.CIRCUIT;
    DeviceObservation known = registry.own(device, kind);
    if (known == null || !known.isOutdated() || now - known.at() >= REFUSAL_MILLIS) {
      open(kind).remove(device);
      registry.observe(
          device, kind, issuer, now, route.ended(Ending.BY_HUB, CloseReason.OUTDATED_VERSION));
    }
  }

  private void begin(PeerId device, Kind kind, @Nullable Issuer issuer, Route route, long now) {
    DeviceObservation known = registry.own(device, kind);
    if (known == null || !known.detail().equals(route) || !Objects.equals(known.issuer(), issuer)) {
      registry.observe(
          device, kind, issuer, known != null && known.isOpen() ? known.at() : now, route);
      open(kind).add(device);
    }
  }

  private void end(PeerId device, Kind kind, Ending ending, CloseReason reason, long now) {
    DeviceObservation known = registry.own(device, kind);
    open(kind).remove(device);
    if (known != null && known.isOpen()) {
      registry.observe(device, kind, known.issuer(), now, known.route().ended(ending, reason));
    }
  }

  /** These are all announcements now: the devices of each connected gateway. Call {@link #checkClaims} afterwards. */
  void announced(Map<PeerId, List<PeerId>> byGateway) {
    gateways = Set.copyOf(byGateway.keySet());
    gatewaysByDevice = new LinkedHashMap<>();
    byGateway.forEach((gateway, devices) -> devices.forEach(device ->
        gatewaysByDevice.computeIfAbsent(device, none -> new ArrayList<>(1)).add(gateway)));
  }

  /** Whether a gateway announces this identity, which need have no row. */
  boolean isAnnounced(PeerId device) {
    return gatewaysByDevice.containsKey(device);
  }

  /** Records the claims that count under this policy, and ends the others. */
  void checkClaims(Authorizer policy, long now) {
    boolean isNewPolicy = !policy.equals(checkedUnder);
    checkedUnder = policy;
    Set<PeerId> devices = new LinkedHashSet<>(open(Kind.CLAIM));
    devices.addAll(gatewaysByDevice.keySet());
    devices.forEach(device -> checkClaim(device, policy, isNewPolicy, now));
  }

  /** The same for one device, which has just got its row. */
  void checkClaim(PeerId device, Authorizer policy, long now) {
    checkClaim(device, policy, false, now);
  }

  private void checkClaim(PeerId device, Authorizer policy, boolean isNewPolicy, long now) {
    List<PeerId> claimants = gatewaysByDevice.getOrDefault(device, List.of());
    DeviceObservation known = registry.own(device, Kind.CLAIM);
    PeerId present = known != null && known.isOpen() ? known.route().via() : null;
    if (present != null && !isNewPolicy && claimants.contains(present)) {
      return;
    }
    // Anyone can be announced, so a claim makes no row.
    Optional<DeviceObservation> sign = lastSign(device);
    Issuer issuer = sign.map(DeviceObservation::issuer).orElse(null);
    Optional<PeerId> gateway = claimants.stream()
        .filter(one -> sign.isPresent() && carries(one, device, issuer, policy))
        .findFirst();
    if (gateway.isPresent()) {
      begin(device, Kind.CLAIM, issuer, Route.open(gateway.get(), false, false), now);
    } else {
      end(
          device,
          Kind.CLAIM,
          present == null || gateways.contains(present) ? Ending.UNCLAIMED : Ending.GATEWAY_LOST,
          CloseReason.NO_REASON_GIVEN,
          now);
    }
  }

  private Optional<DeviceObservation> lastSign(PeerId device) {
    return registry.row(device).stream()
        .filter(one -> one.kind() != Kind.CLAIM)
        .max(Comparator.comparingLong(DeviceObservation::at));
  }

  /** Whether a gateway's role reads the topics on which a device may publish, or else those that it may read. */
  private boolean carries(
      PeerId gateway, PeerId device, @Nullable Issuer issuer, Authorizer policy) {
    ReadScope scope = policy.readScope(
        gateway, lastSign(gateway).map(DeviceObservation::issuer).orElse(null));
    if (scope.isAll()) {
      return true;
    }
    TopicFilter published = policy.publishTopics(device, issuer);
    TopicFilter needed =
        TopicFilter.NONE.covers(published) ? policy.readScope(device, issuer).topics() : published;
    return !TopicFilter.NONE.covers(needed) && scope.topics().covers(needed);
  }
}
