package io.fencewire.server;

import io.fencewire.bus.TimerSet;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Transport;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.server.net.TlsLayer;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import javax.net.ssl.SSLEngine;

/**
 * Provides the sockets of a server whose connections all run through relays. They have no real
 * address. Each gets a synthetic IP address, the same for all circuits of one relay, so every
 * per-address limit applies per relay.
 */
@SuppressWarnings("NullAway.Init") // some fields are set when it starts
final class RelayedSocketProvider implements CircuitSocketProvider {
  private final ServerOptions options;
  private final SigningIdentity identity;
  private final Set<RelayedSocket> open = new HashSet<>();
  private final Map<ListenAddress, PendingCircuit> ready = new HashMap<>();
  private int count;

  // set by listen(), before there is a socket
  private Context context;
  private SocketEvents events;
  private TimerSet<RelayedSocket> timers;
  private TlsLayer.Factory tlsFactory;

  /** An open circuit that was not dialled yet. */
  private record PendingCircuit(RelayCircuit circuit, SSLEngine engine) {}

  RelayedSocketProvider(ServerOptions options, SigningIdentity identity) {
    this.options = options;
    this.identity = identity;
  }

  @Override
  public Future<ListenAddress> listen(Context loop, SocketEvents told) {
    context = loop;
    events = told;
    timers = new TimerSet<>(loop.owner(), System::nanoTime);
    return TlsLayer.prepare(
            options.listen(), Transport.TLS, options.times().flush(), identity, loop)
        .map(made -> {
          tlsFactory = Objects.requireNonNull(made, "relayed connections always use TLS");
          return ListenAddress.NOWHERE;
        });
  }

  @Override
  public void accept(RelayCircuit circuit, PeerId relay) {
    RelayedSocket socket = socket(circuit, tlsFactory.responder());
    events.accepted(socket, next(relay));
    socket.begin();
  }

  @Override
  public Future<ListenAddress> lead(RelayCircuit circuit, PeerId relay) {
    return tlsFactory.initiator().map(engine -> {
      ListenAddress address = next(relay);
      ready.put(address, new PendingCircuit(circuit, engine));
      return address;
    });
  }

  private ListenAddress next(PeerId relay) {
    count = count % ListenAddress.THROUGH_MAX + 1;
    return ListenAddress.through(relay, count);
  }

  @Override
  public SocketPort dial(ListenAddress address) {
    PendingCircuit pending =
        Objects.requireNonNull(ready.remove(address), "no relay circuit for this address");
    RelayedSocket socket = socket(pending.circuit, pending.engine);
    context.runOnContext(owned -> {
      socket.begin();
      socket.opened();
    });
    return socket;
  }

  private RelayedSocket socket(RelayCircuit circuit, SSLEngine engine) {
    RelayedSocket socket = new RelayedSocket(
        events, timers, context, circuit, engine, tlsFactory.workers(), open::remove);
    open.add(socket);
    return socket;
  }

  @Override
  public Future<?> close() {
    timers.disarmAll();
    return Future.succeededFuture();
  }

  @Override
  public int sockets() {
    return open.size();
  }

  @Override
  public int timers() {
    return timers.size();
  }
}
