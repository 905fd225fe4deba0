package io.fencewire;

import io.fencewire.api.PeerStream;
import io.fencewire.bus.DrainVerticle;
import io.fencewire.bus.message.ServerAnswer.ConnectAnswer;
import io.fencewire.options.NodeOptions;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.ServerId;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.server.PeerServerVerticle;
import io.fencewire.server.RelayCircuit;
import io.fencewire.server.ServerOptions.Purpose;
import io.fencewire.service.reach.ReachVerticle;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The node's servers for on-demand and relayed connections. Each starts on first use, and is
 * undeployed with the verticle that asked for it.
 */
final class OnDemandServers implements ReachVerticle.Guests {
  private final Vertx vertx;
  private final NodeOptions options;
  private final SigningIdentity identity;
  private final Map<Purpose, Future<PeerServerVerticle>> servers = new EnumMap<>(Purpose.class);

  OnDemandServers(Vertx vertx, NodeOptions options, SigningIdentity identity) {
    this.vertx = vertx;
    this.options = options;
    this.identity = identity;
  }

  private <T> Future<T> with(Purpose purpose, Function<PeerServerVerticle, Future<T>> call) {
    return servers.computeIfAbsent(purpose, this::start).compose(call);
  }

  private Future<PeerServerVerticle> start(Purpose purpose) {
    PeerServerVerticle server =
        PeerServerVerticle.forGuests(options.node(), options.server(), identity, purpose);
    return vertx.deployVerticle(DrainVerticle.guarding(options.node(), server)).map(server);
  }

  @Override
  public void accept(PeerStream stream) {
    with(Purpose.RELAYED, server -> {
          server.accept(circuit(stream), stream.peer());
          return Future.succeededFuture();
        })
        .onFailure(problem -> stream.reset(0));
  }

  @Override
  public Future<ConnectAnswer> connect(PeerStream stream, PeerId peer) {
    return with(Purpose.RELAYED, server -> server.connect(circuit(stream), stream.peer(), peer));
  }

  @Override
  public Future<ConnectAnswer> visit(ListenAddress address, PeerId peer) {
    return with(Purpose.VISITS, server -> server.visit(address, peer));
  }

  @Override
  public List<ServerId> servers() {
    return servers.values().stream()
        .filter(Future::succeeded)
        .map(started -> started.result().serverId())
        .toList();
  }

  private static RelayCircuit circuit(PeerStream stream) {
    return new RelayCircuit(stream, stream, () -> {
      stream.resume(); // discards further data
      var unused = stream.end(); // fails only if the stream is already closed
    });
  }
}
