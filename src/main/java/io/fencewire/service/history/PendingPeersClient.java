package io.fencewire.service.history;

import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.RoleAnswer.DialsAnswer;
import io.fencewire.bus.message.RoleAnswer.ServersAnswer;
import io.fencewire.bus.message.RoleQuestion.AskDials;
import io.fencewire.bus.message.RoleQuestion.AskServers;
import io.fencewire.bus.message.ServerAnswer.HandshakesAnswer;
import io.fencewire.bus.message.ServerCommand;
import io.fencewire.peer.Role;
import io.fencewire.peer.ServerId;
import io.vertx.core.Future;

/** Asks the refresher and the servers whether the node is about to get another peer. */
final class PendingPeersClient {
  /** Short, because the answer only saves a wait of a second. */
  private static final long TIMEOUT_MILLIS = 250;

  private final NodeBus bus;

  PendingPeersClient(NodeBus bus) {
    this.bus = bus;
  }

  /**
   * What may bring a peer.
   *
   * @param isJoining whether a discovery, a dial or a handshake is in flight
   * @param addresses how many the refresher knows
   */
  record PendingPeers(boolean isJoining, long addresses) {
    static final PendingPeers UNKNOWN = new PendingPeers(true, Long.MAX_VALUE);
  }

  /**
   * Asks in the order that a new peer passes, so that none is missed. List the peers afterwards. A part
   * that does not reply may have anything in flight.
   */
  Future<PendingPeers> ask() {
    return bus.askNear(
            bus.addresses().role(Role.REFRESH), new AskDials(), TIMEOUT_MILLIS, DialsAnswer.class)
        .compose(refresher -> hasHandshakes()
            .map(hasHandshakes ->
                new PendingPeers(hasHandshakes || refresher.isDialing(), refresher.dialable())))
        .otherwise(PendingPeers.UNKNOWN);
  }

  private Future<Boolean> hasHandshakes() {
    return bus.askNear(
            bus.addresses().role(Role.GOSSIP),
            new AskServers(),
            TIMEOUT_MILLIS,
            ServersAnswer.class)
        .compose(known ->
            Future.all(known.servers().stream().map(this::hasHandshakes).toList()))
        .map(answers -> answers.list().contains(true));
  }

  private Future<Boolean> hasHandshakes(ServerId server) {
    return bus.ask(
            bus.addresses().server(server),
            new ServerCommand.AskHandshakes(),
            TIMEOUT_MILLIS,
            HandshakesAnswer.class)
        .map(HandshakesAnswer::hasHandshakes);
  }
}
