package io.fencewire.service.reach;

import io.fencewire.api.PeerStream;
import io.fencewire.bus.message.ServerAnswer.ConnectAnswer;
import io.fencewire.peer.Direction;
import io.fencewire.peer.PeerConnection;
import io.vertx.core.Future;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The relay circuits that one lookup dials concurrently. The first relayed connection cancels the
 * other dials, whichever end has made it. The peer would take their handshakes for a redial. It would
 * probe the connection that is in use, and close it after a short stall.
 */
final class CircuitGroup {
  private static final String CANCELLED = "another route has connected";

  private final Set<PeerStream> pending = new LinkedHashSet<>();
  private boolean isConnected;

  /** Runs a handshake on a circuit. Fails if another circuit connects first. */
  Future<ConnectAnswer> dial(PeerStream circuit, Supplier<Future<ConnectAnswer>> handshake) {
    if (isConnected) {
      return circuit.reset(0).transform(reset -> Future.failedFuture(CANCELLED));
    }
    pending.add(circuit);
    return handshake.get().transform(answer -> {
      if (!pending.remove(circuit)) {
        return Future.failedFuture(CANCELLED); // no timeout, so the dial limit does not fall
      }
      if (answer.failed()) {
        return Future.failedFuture(answer.cause());
      }
      PeerConnection connection = answer.result().connection();
      if (connection != null) {
        connected(connection);
      }
      return Future.succeededFuture(answer.result());
    });
  }

  /** A connection to the peer is LIVE. A direct one is on another server, and is not probed. */
  void connected(PeerConnection connection) {
    if (isConnected || !connection.address().isThrough()) {
      return;
    }
    isConnected = true;
    for (PeerStream circuit : List.copyOf(pending)) {
      if (!carries(circuit, connection)) {
        pending.remove(circuit);
        var unused = circuit.reset(0); // fails only if Vert.x has closed, with its sockets
      }
    }
  }

  /** A lookup has one circuit at a time through each relay. */
  private static boolean carries(PeerStream circuit, PeerConnection connection) {
    return connection.direction() == Direction.OUTBOUND
        && connection.address().isThrough(circuit.peer());
  }
}
