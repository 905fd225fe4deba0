package io.fencewire.service.reach;

import io.fencewire.api.PeerRequest;
import io.fencewire.api.PeerStatus;
import io.fencewire.bus.message.DirectMessage.Reached;
import io.fencewire.common.BoundedMap;
import io.fencewire.peer.Direction;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.WireException;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Chooses the next hop of a circuit: the target itself, its gateway, a gateway's hub, or another hub.
 * A circuit goes up once at most, then to another hub once at most, and then down, so it can't loop.
 */
final class CircuitRouter {

  private final NeighbourClient neighbours;
  private final DeviceTable devices;
  private final SiblingRelayClient siblings;
  private final boolean isGateway;
  private final HubLocator otherHubs;
  private final Function<PeerId, Future<Reached>> lookUp;
  private final Map<PeerId, PeerRouteRecord> hubsOfGateways = new BoundedMap<>(8);

  /** {@code lookUp} tries to connect this node to a peer. */
  CircuitRouter(
      NeighbourClient neighbours,
      DeviceTable devices,
      SiblingRelayClient siblings,
      boolean isGateway,
      HubLocator otherHubs,
      Function<PeerId, Future<Reached>> lookUp) {
    this.otherHubs = otherHubs;
    this.neighbours = neighbours;
    this.devices = devices;
    this.siblings = siblings;
    this.isGateway = isGateway;
    this.lookUp = lookUp;
  }

  /** A gateway lists its devices. */
  Future<Buffer> devicesAnnounced(PeerRequest request) {
    Buffer body = request.body();
    if (body.length() % PeerId.SIZE != 0
        || body.length() > ReachOptions.DEVICES_MAX * PeerId.SIZE) {
      return Future.failedFuture("expected at most " + ReachOptions.DEVICES_MAX + " identities");
    }
    Set<PeerId> listed = new HashSet<>();
    for (int at = 0; at < body.length(); at += PeerId.SIZE) {
      listed.add(PeerId.of(body.getBytes(at, at + PeerId.SIZE)));
    }
    return requireNeighbour(request.from(), Direction.INBOUND)
        .compose(checked -> devices.put(request.from(), isGateway ? Set.of() : listed)
            ? Future.succeededFuture(Buffer.buffer())
            : Future.failedFuture(
                "the limit of " + DeviceTable.DEVICES_MAX + " devices is reached"));
  }

  /** This node's gateway lists its hubs. */
  Future<Buffer> hubsAnnounced(PeerRequest request) {
    return requireNeighbour(request.from(), Direction.OUTBOUND).compose(checked -> {
      try {
        hubsOfGateways.put(
            request.from(),
            PeerRouteRecord.decode(
                new ByteReader(request.body().getBytes(), 0, request.body().length())));
        return Future.succeededFuture(Buffer.buffer());
      } catch (WireException problem) {
        return Future.failedFuture(problem);
      }
    });
  }

  /** The hubs that each of this node's gateways has last listed. */
  Map<PeerId, List<PeerId>> hubsOfGateways() {
    Map<PeerId, List<PeerId>> all = new LinkedHashMap<>();
    hubsOfGateways.forEach((gateway, hubs) -> all.put(
        gateway,
        hubs.routes().stream().map(PeerRoute::relay).filter(Objects::nonNull).toList()));
    return all;
  }

  private Future<Void> requireNeighbour(PeerId peer, Direction direction) {
    return isNeighbour(peer, direction)
        .compose(is -> is
            ? Future.succeededFuture()
            : Future.failedFuture("the sender is no " + direction + " peer"));
  }

  private Future<Boolean> isNeighbour(PeerId peer, Direction direction) {
    return neighbours
        .connectionsOf(peer)
        .map(all -> all.stream()
            .anyMatch(one -> NeighbourClient.isNeighbour(one) && one.direction() == direction));
  }

  /** A connection has closed. What its peer has announced stays while it may have another. */
  Future<Void> disconnected(PeerConnection connection) {
    if (!devices.isGateway(connection.peer())) {
      return Future.succeededFuture();
    }
    return isNeighbour(connection.peer(), Direction.INBOUND).map(hasAnother -> {
      if (!hasAnother) {
        devices.remove(connection.peer());
      }
      return null;
    });
  }

  /** The routes to this node through a neighbour. Others can't dial a gateway, but its hubs. */
  Stream<PeerRoute> routesThrough(PeerConnection neighbour) {
    PeerRouteRecord hubs = hubsOfGateways.get(neighbour.peer());
    return Stream.concat(
        hubs == null
            ? Stream.empty()
            : hubs.routes().stream().filter(route -> route.relay() != null),
        Stream.of(new PeerRoute(neighbour.peer(), neighbour.address())));
  }

  /** Whether a circuit may get there. A gateway with a hub is the default route of its devices. */
  Future<Boolean> hasRoute(PeerId caller, PeerId target) {
    return down(caller, target)
        .map(true)
        .recover(ifNoRoute(() -> hubsFor(caller).map(true)))
        .recover(ifNoRoute(() -> Future.succeededFuture(false)));
  }

  /** The reply to a caller that asks for a route: yes, no, or what the other hubs say. */
  Future<Buffer> describeRoute(PeerId caller, PeerId target) {
    return hasRoute(caller, target)
        .compose(has -> has
            ? Future.succeededFuture(ReachRequestCodec.answer(true))
            : referral(caller, target)
                .map(HubReferral::encode)
                .recover(ifNoRoute(() -> Future.succeededFuture(ReachRequestCodec.answer(false)))));
  }

  private Future<HubReferral> referral(PeerId caller, PeerId target) {
    return ifTrue(Future.succeededFuture(otherHubs.serves(caller)), caller)
        .compose(checked -> otherHubs.locate(caller, target));
  }

  private Future<PeerId> across(PeerId caller, PeerId target) {
    return referral(caller, target)
        .compose(found -> found.routes().isEmpty()
            ? Future.failedFuture(new NoRouteException())
            : Future.succeededFuture(
                Objects.requireNonNull(found.routes().get(0).relay())));
  }

  /** The neighbour to which a circuit goes on. Fails if there is none. */
  Future<PeerId> nextHop(PeerId caller, PeerId target) {
    devices.rotate(target);
    return down(caller, target)
        .recover(ifNoRoute(() -> isGateway
            ? hubsFor(caller).compose(hubs -> up(hubs, target))
            : across(caller, target)));
  }

  private Future<PeerId> down(PeerId caller, PeerId target) {
    return ifTrue(neighbours.mayRelayTo(target), target)
        .recover(ifNoRoute(() -> anyOf(devices.gatewaysOf(target), caller)))
        .recover(ifNoRoute(() -> isGateway
            ? Future.failedFuture(new NoRouteException())
            : siblings.gatewaysOf(target).compose(gateways -> anyOf(gateways, caller))));
  }

  private Future<PeerId> anyOf(List<PeerId> gateways, PeerId caller) {
    Future<PeerId> hop = Future.failedFuture(new NoRouteException());
    for (PeerId gateway : gateways) {
      if (!gateway.equals(caller)) {
        hop = hop.recover(ifNoRoute(() -> ifTrue(neighbours.mayRelayTo(gateway), gateway)));
      }
    }
    return hop;
  }

  /** Fails unless this is a gateway with a hub, and the caller is its device. */
  private Future<List<PeerId>> hubsFor(PeerId caller) {
    if (!isGateway || devices.isGateway(caller)) {
      return Future.failedFuture(new NoRouteException());
    }
    return ifTrue(isNeighbour(caller, Direction.INBOUND), caller)
        .compose(checked -> neighbours.peers())
        .map(all -> all.stream()
            .filter(one -> NeighbourClient.isNeighbour(one) && neighbours.isResponsive(one))
            .map(PeerStatus::connection)
            .filter(one -> one.direction() == Direction.OUTBOUND)
            .map(PeerConnection::peer)
            .toList())
        .compose(hubs -> ifTrue(Future.succeededFuture(!hubs.isEmpty()), hubs));
  }

  /** If no hub has the target, the gateway's own lookup finds a relay that has. */
  private Future<PeerId> up(List<PeerId> hubs, PeerId target) {
    List<Future<PeerId>> answers = hubs.stream()
        .map(hub -> ifTrue(
            neighbours.ask(hub, ReachRequestCodec.WHERE.of(target)).map(ReachRequestCodec::isYes),
            hub))
        .toList();
    return Future.any(answers)
        .compose(any -> answers.stream().filter(Future::succeeded).findFirst().orElseThrow())
        .recover(none -> lookUp
            .apply(target)
            .compose(ended -> ended.isAtLimit()
                ? Future.failedFuture(RelayService.full(ended.why()))
                : neighbours.connectionsOf(target))
            .compose(all -> all.isEmpty()
                ? Future.failedFuture(new NoRouteException())
                : Future.succeededFuture(
                    Objects.requireNonNullElse(all.get(0).address().relay(), target))));
  }

  private static <T> Future<T> ifTrue(Future<Boolean> condition, T result) {
    return condition.compose(isTrue ->
        isTrue ? Future.succeededFuture(result) : Future.failedFuture(new NoRouteException()));
  }

  /** Any other failure, such as a timeout, says nothing about routes, and is passed on. */
  private static <T> Function<Throwable, Future<T>> ifNoRoute(Supplier<Future<T>> next) {
    return problem ->
        problem instanceof NoRouteException ? next.get() : Future.failedFuture(problem);
  }

  private static final class NoRouteException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private NoRouteException() {
      super("the relay target is not connected", null, false, false);
    }
  }
}
