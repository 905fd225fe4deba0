package io.fencewire.service.reach;

import io.fencewire.api.PeerStream;
import io.fencewire.bus.message.ServerAnswer.ConnectAnswer;
import io.fencewire.peer.Direction;
import io.fencewire.peer.PeerConnection;
import io.vertx.core.Future;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The relay circuits that one lookup dials concurrently. The first that connects cancels the others.
 * The peer would take their handshakes for a redial. It would probe the connection that is in use,
 * and close it after a short stall.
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
        return Future.failedFuture(CANCELLED); // no timeout, so the dial limit stays
      }
      if (answer.failed()) {
        return Future.failedFuture(answer.cause());
      }
      if (isOn(circuit, answer.result())) {
        cancelOthers();
      }
      return Future.succeededFuture(answer.result());
    });
  }

  /** An answer may name another connection to the peer, and that one must not be cancelled. */
  private static boolean isOn(PeerStream circuit, ConnectAnswer answer) {
    PeerConnection connection = answer.connection();
    return connection != null
        && connection.direction() == Direction.OUTBOUND
        && connection.address().isThrough(circuit.peer());
  }

  private void cancelOthers() {
    isConnected = true;
    for (PeerStream circuit : pending) {
      var unused = circuit.reset(0); // fails only for an invalid code
    }
    pending.clear();
  }
}
