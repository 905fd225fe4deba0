package io.fencewire.server;

import io.fencewire.common.EnumNames;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Transport;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.server.ServerOptions.Purpose;
import io.fencewire.server.flight.FlightEvent;
import io.fencewire.sim.Actor;
import io.fencewire.sim.SimNet;
import io.fencewire.sim.World;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Creates the servers of one simulated JVM, and knows their connections. They use no TLS. */
public final class SimServers {
  private final World world;
  private final SimNet net;
  private final int host;
  private final Supplier<Actor> current;
  private final LongSupplier nanoTime;
  private final Map<PeerConnection, Long> connectedAt = new HashMap<>();
  private final Set<PeerConnection> live = new HashSet<>();

  private BiConsumer<PeerConnection, byte[]> tap = (connection, frame) -> {};

  /**
   * The servers of this host.
   *
   * @param current the event loop whose turn it is
   */
  public SimServers(
      World world, SimNet net, int host, Supplier<Actor> current, LongSupplier nanoTime) {
    this.world = world;
    this.net = net;
    this.host = host;
    this.current = current;
    this.nanoTime = nanoTime;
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

  /** A server that is not deployed yet. */
  public PeerServerVerticle create(
      String node, ServerOptions options, SigningIdentity identity, Purpose purpose) {
    ServerOptions plain = options.withTransport(Transport.PLAIN);
    return new PeerServerVerticle(
        node,
        plain,
        identity,
        InetAddress::getAllByName,
        null,
        purpose == Purpose.RELAYED
            ? new SimRelayNetwork(this::written)
            : new SimNetwork(current, net, host, plain, this::written),
        world.generator(),
        nanoTime,
        (connection, note) -> noted(purpose, connection, note));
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

  private void noted(Purpose purpose, @Nullable ServerConnection connection, FlightEvent note) {
    if (connection == null || !(note instanceof FlightEvent.Became became)) {
      return;
    }
    boolean isLive = connection.is(ConnectionState.LIVE);
    if (isLive || became.from() == ConnectionState.LIVE) {
      PeerId peer = connection.facts().peer();
      Actor actor = current.get();
      world.note(
          702,
          () -> actor + " " + EnumNames.of(purpose)
              + (isLive ? ": connected to " : ": disconnected from ") + peer.brief() + ": "
              + became.why());
      if (isLive) {
        live.add(connection.facts());
      } else {
        live.remove(connection.facts());
      }
      if (purpose != Purpose.RELAYED) {
        connectedAt.put(connection.facts(), isLive ? world.now() : Long.MAX_VALUE);
      }
    }
  }
}
