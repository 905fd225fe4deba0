package io.fencewire.server;

import io.fencewire.bus.message.SiblingMessage;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.PeerConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** How the servers of one toy node hear of each other. */
final class ToyBus {
  private final ToyNetwork network;
  private final List<ToyServer> servers = new ArrayList<>();

  ToyBus(ToyNetwork network) {
    this.network = network;
  }

  void join(ToyServer server) {
    servers.add(server);
    server.bus = this;
  }

  List<ToyServer> servers() {
    return servers;
  }

  /** This server's JVM is gone, and hears and says nothing any more. */
  void leave(ToyServer server) {
    servers.remove(server);
    server.bus = null;
  }

  Set<String> jvms() {
    return servers.stream().map(ToyServer::jvm).collect(Collectors.toSet());
  }

  void gained(ToyServer from, PeerConnection connection) {
    publish(from, new SiblingMessage.Gained(connection, from.now()));
  }

  void lost(ToyServer from, PeerConnection connection) {
    publish(from, new SiblingMessage.Lost(connection.token(), connection.peer(), from.now()));
  }

  void handOver(ToyServer from, List<PeerConnection> connections) {
    publish(from, new SiblingMessage.HandsOver(from.id(), connections, from.now()));
  }

  /** Every server of the node tells all it holds. */
  void tellAll() {
    for (ToyServer from : servers) {
      List<PeerConnection> live = from.server().table().listHeld().stream()
          .filter(connection -> connection.is(ConnectionState.LIVE))
          .map(ServerConnection::facts)
          .toList();
      var home = new SiblingMessage.Home(from.jvm(), from.identity().peerId());
      publish(from, new SiblingMessage.Holds(from.id(), home, live, from.now()));
      from.server().presentJvms(jvms(), from.now());
    }
  }

  void askToYield(ConnectionToken weaker, PeerConnection stronger, long deadline) {
    servers.stream()
        .filter(server -> server.id().equals(weaker.serverId()))
        .forEach(server ->
            network.later(() -> server.server().giveWay(weaker, stronger, deadline, server.now())));
  }

  private void publish(ToyServer from, SiblingMessage message) {
    for (ToyServer to : servers) {
      if (to != from) {
        network.later(() -> to.server().heard(message, to.now()));
      }
    }
  }
}
