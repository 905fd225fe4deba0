package io.fencewire.assembly;

import io.fencewire.api.PeerStream;
import io.fencewire.bus.VertxInternals;
import io.fencewire.bus.message.LocalAddress;
import io.fencewire.bus.message.ServerAnswer.ConnectAnswer;
import io.fencewire.bus.message.SocketEnds;
import io.fencewire.options.NodeOptions;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.ServerId;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.server.PeerServerVerticle;
import io.fencewire.server.RelayCircuit;
import io.fencewire.server.ServerOptions.Purpose;
import io.fencewire.service.reach.ReachVerticle;
import io.vertx.core.Context;
import io.vertx.core.Deployable;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The node's servers for on-demand and relayed connections. Each starts on first use, and stops
 * with this part. They are no deployments: those begin on a loop that a handler may block.
 */
final class OnDemandServers implements ReachVerticle.Guests, Deployable {
  private final Promise<Context> deployed = Promise.promise();
  private final List<Supplier<Future<?>>> stops = new ArrayList<>();
  private final NodeOptions options;
  private final SigningIdentity identity;
  private final NodeEnvironment environment;
  private final Supplier<ListenAddress> listening;
  private final Map<Purpose, Future<PeerServerVerticle>> servers = new EnumMap<>(Purpose.class);
  private boolean isStopped;

  /** {@code listening} gives the address of the node's other servers, once they have started. */
  OnDemandServers(
      NodeOptions options,
      SigningIdentity identity,
      NodeEnvironment environment,
      Supplier<ListenAddress> listening) {
    this.environment = environment;
    this.listening = listening;
    this.options = options;
    this.identity = identity;
  }

  @Override
  public Future<?> deploy(Context context) {
    deployed.complete(context);
    return Future.succeededFuture();
  }

  @Override
  public Future<?> undeploy(Context context) {
    isStopped = true;
    return Future.join(stops.stream().map(Supplier::get).toList());
  }

  private <T> Future<T> with(Purpose purpose, Function<PeerServerVerticle, Future<T>> call) {
    return isStopped
        ? Future.failedFuture(new IllegalStateException("the node has stopped"))
        : servers.computeIfAbsent(purpose, this::start).compose(call);
  }

  private Future<PeerServerVerticle> start(Purpose purpose) {
    PeerServerVerticle server =
        environment.newGuestServer(options.node(), options.server(), identity, purpose);
    int number = options.server().loops() + servers.size();
    return deployed.future().compose(context -> {
      Context own = environment.serverContext(context, options.node(), number);
      Promise<PeerServerVerticle> started = VertxInternals.promise(context);
      NodeLayer.run(own, () -> server.deploy(own)).map(server).onComplete(started);
      stops.add(() ->
          started.future().transform(end -> NodeLayer.run(own, () -> server.undeploy(own))));
      return started.future();
    });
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
  public Future<ConnectAnswer> look(PeerStream stream, PeerId peer) {
    return with(Purpose.RELAYED, server -> server.look(circuit(stream), stream.peer(), peer));
  }

  @Override
  public Future<ConnectAnswer> visit(ListenAddress address, PeerId peer) {
    return with(Purpose.VISITS, server -> server.visit(address, peer));
  }

  @Override
  public Future<ConnectAnswer> upgrade(ListenAddress address, PeerId peer) {
    return with(Purpose.VISITS, server -> server.upgrade(address, peer));
  }

  @Override
  public Future<ConnectAnswer> punch(SocketEnds ends, PeerId peer, long timeoutNanos) {
    return with(Purpose.VISITS, server -> server.punch(ends, peer, timeoutNanos));
  }

  /** It starts the server that will dial, because the two ends must punch at about the same time. */
  @Override
  public Future<List<LocalAddress>> localAddresses() {
    ListenAddress address =
        options.server().inboundMax() == 0 ? ListenAddress.NOWHERE : listening.get();
    return with(Purpose.VISITS, server -> deployed.future())
        .compose(
            context -> context.executeBlocking(() -> environment.localAddresses(address), false));
  }

  @Override
  public Future<Boolean> release(PeerId peer, PeerId relay) {
    return servers.containsKey(Purpose.RELAYED)
        ? with(Purpose.RELAYED, server -> server.release(peer, relay))
        : Future.succeededFuture(false);
  }

  @Override
  public List<ServerId> servers() {
    return servers.values().stream()
        .filter(Future::succeeded)
        .map(started -> started.result().serverId())
        .toList();
  }

  private static RelayCircuit circuit(PeerStream stream) {
    return new RelayCircuit(
        stream,
        stream,
        () -> {
          stream.resume(); // discards further data
          var _ = stream.end(); // fails only if the stream is already closed
        },
        () -> stream.reset(RETRY));
  }
}
