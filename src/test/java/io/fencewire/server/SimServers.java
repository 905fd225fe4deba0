package io.fencewire.server;

import io.fencewire.api.PeerStream;
import io.fencewire.bus.message.LocalAddress;
import io.fencewire.bus.message.ServerAnswer.ConnectAnswer;
import io.fencewire.bus.message.SocketEnds;
import io.fencewire.common.EnumNames;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.ServerId;
import io.fencewire.peer.Transport;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.server.ServerOptions.Purpose;
import io.fencewire.server.flight.FlightEvent;
import io.fencewire.service.reach.ReachVerticle;
import io.fencewire.sim.Actor;
import io.fencewire.sim.SimNet;
import io.vertx.core.Deployable;
import io.vertx.core.Future;
import java.net.InetAddress;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Creates the servers of one simulated JVM: the one for peers, and those for guests on demand. */
public final class SimServers implements ReachVerticle.Guests {
  private final String node;
  private final ServerOptions options;
  private final SigningIdentity identity;
  private final SimNet net;
  private final int host;
  private final Deployer deployer;
  private final SimRelayNetwork relayed = new SimRelayNetwork(this::written);
  private final Map<Purpose, Future<PeerServerVerticle>> guests = new EnumMap<>(Purpose.class);
  private final Map<PeerConnection, Long> connectedAt = new HashMap<>();
  private final Set<PeerConnection> live = new HashSet<>();

  private BiConsumer<PeerConnection, byte[]> tap = (connection, frame) -> {};

  /** Starts verticles. */
  public interface Deployer {
    /** Starts one on a new event loop. */
    <V extends Deployable> Future<V> deploy(String role, Function<Actor, V> factory);
  }

  /** The servers of this host. */
  public SimServers(
      String node,
      ServerOptions options,
      SigningIdentity identity,
      SimNet net,
      int host,
      Deployer deployer) {
    this.node = node;
    this.options = options;
    this.identity = identity;
    this.net = net;
    this.host = host;
    this.deployer = deployer;
  }

  /** The options of a simulated server. */
  public static ServerOptions options(ListenAddress address, boolean isEdge) {
    ServerOptions options = ServerOptions.at(address).withTransport(Transport.PLAIN);
    return isEdge ? options.withProfile(options.profile().asEdge(), options.nodeType()) : options;
  }

  /** Shows each frame that is written to an admitted peer, also within a relayed connection. */
  public void tap(BiConsumer<PeerConnection, byte[]> observer) {
    tap = observer;
  }

  private void written(ServerConnection connection, byte[] frame) {
    if (connection.hasToken()) {
      tap.accept(connection.facts(), frame);
    }
  }

  /** Starts a server. */
  public Future<PeerServerVerticle> start(Purpose purpose) {
    ServerOptions own = purpose == Purpose.PEERS ? options : options.forGuests(purpose);
    return deployer.deploy(
        EnumNames.of(purpose),
        actor -> new PeerServerVerticle(
            node,
            own,
            identity,
            InetAddress::getAllByName,
            null,
            purpose == Purpose.RELAYED
                ? relayed
                : new SimNetwork(actor, net, host, own, this::written),
            actor.world().generator(),
            actor::nanoTime,
            (connection, note) -> noted(actor, purpose, connection, note)));
  }

  /** Since when this is a direct peer, on the world's clock; {@code Long.MAX_VALUE} if it is none. */
  public long connectedAt(PeerId peer) {
    return connectedAt.entrySet().stream()
        .filter(one -> one.getKey().peer().equals(peer))
        .mapToLong(Map.Entry::getValue)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /** Whether any server has a LIVE connection to this peer. */
  public boolean isConnected(PeerId peer) {
    return live.stream().anyMatch(one -> one.peer().equals(peer));
  }

  private void noted(
      Actor actor, Purpose purpose, @Nullable ServerConnection connection, FlightEvent note) {
    if (connection == null || !(note instanceof FlightEvent.Became became)) {
      return;
    }
    boolean isLive = connection.is(ConnectionState.LIVE);
    if (isLive || became.from() == ConnectionState.LIVE) {
      PeerId peer = connection.facts().peer();
      actor
          .world()
          .note(
              702,
              () -> actor + (isLive ? ": connected to " : ": disconnected from ") + peer.brief()
                  + ": " + became.why());
      if (isLive) {
        live.add(connection.facts());
      } else {
        live.remove(connection.facts());
      }
      if (purpose != Purpose.RELAYED) {
        connectedAt.put(connection.facts(), isLive ? actor.world().now() : Long.MAX_VALUE);
      }
    }
  }

  private Future<PeerServerVerticle> guest(Purpose purpose) {
    return guests.computeIfAbsent(purpose, this::start);
  }

  @Override
  public void accept(PeerStream stream) {
    guest(Purpose.RELAYED).onSuccess(server -> relayed.accept(stream));
  }

  @Override
  public Future<ConnectAnswer> connect(PeerStream stream, PeerId peer) {
    return guest(Purpose.RELAYED)
        .compose(server -> Future.future(
            answer -> relayed.lead(stream, address -> server.dial(address, peer, false, answer))));
  }

  @Override
  public Future<ConnectAnswer> look(PeerStream stream, PeerId peer) {
    return guest(Purpose.RELAYED)
        .compose(server -> Future.future(
            answer -> relayed.lead(stream, address -> server.dial(address, peer, true, answer))));
  }

  @Override
  public Future<ConnectAnswer> visit(ListenAddress address, PeerId peer) {
    return guest(Purpose.VISITS).compose(server -> server.visit(address, peer));
  }

  @Override
  public Future<ConnectAnswer> upgrade(ListenAddress address, PeerId peer) {
    return guest(Purpose.VISITS).compose(server -> server.upgrade(address, peer));
  }

  @Override
  public Future<ConnectAnswer> punch(SocketEnds ends, PeerId peer, long timeoutNanos) {
    return guest(Purpose.VISITS).compose(server -> server.punch(ends, peer, timeoutNanos));
  }

  @Override
  public Future<List<LocalAddress>> localAddresses() {
    return guest(Purpose.VISITS).map(List.of(net.localAddress(host)));
  }

  @Override
  public Future<Boolean> release(PeerId peer, PeerId relay) {
    return guest(Purpose.RELAYED).compose(server -> server.release(peer, relay));
  }

  @Override
  public List<ServerId> servers() {
    return guests.values().stream()
        .filter(Future::succeeded)
        .map(one -> one.result().serverId())
        .toList();
  }
}
