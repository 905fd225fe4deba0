package io.fencewire.server;

import io.fencewire.peer.CloseOrigin;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.PeerConnection;
import java.util.Collection;
import java.util.List;

/**
 * Stops a server: it no longer dials or accepts, hands over the peers that other JVMs can take, and
 * closes the rest.
 */
final class ServerShutdown {
  private final ConnectionTable table;
  private final ConnectionCloser closer;
  private final PeerTakeover takeover;
  private boolean begun;

  ServerShutdown(ConnectionTable table, ConnectionCloser closer, PeerTakeover takeover) {
    this.table = table;
    this.closer = closer;
    this.takeover = takeover;
  }

  /** Whether it has begun: there is no way back. */
  boolean hasBegun() {
    return begun;
  }

  /**
   * Closes some LIVE connections, if other JVMs can take them over.
   *
   * @return the closed connections; empty if none is left, or no JVM can take them
   */
  List<PeerConnection> handOver(int most, long now) {
    begun = true;
    if (!takeover.isPossible()) {
      return List.of();
    }
    List<ServerConnection> handed = table.listHeld().stream()
        .filter(connection -> connection.is(ConnectionState.LIVE))
        .limit(most)
        .toList();
    close(handed, now);
    return handed.stream().map(ServerConnection::facts).toList();
  }

  /** Closes every connection. */
  void closeAll(long now) {
    begun = true;
    close(table.list(), now);
  }

  private void close(Collection<ServerConnection> connections, long now) {
    for (ServerConnection connection : connections) {
      closer.close(
          connection, new ServerPort.Ending(CloseReason.SHUTDOWN, CloseOrigin.COMMAND, ""), now);
    }
  }
}
