package io.fencewire.service.history;

import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.RoleAnswer.RoleStats;
import io.fencewire.bus.message.RoleAnswer.ServersAnswer;
import io.fencewire.bus.message.RoleQuestion.AskServers;
import io.fencewire.bus.message.RoleQuestion.AskStats;
import io.fencewire.bus.message.ServerAnswer.ServerStats;
import io.fencewire.bus.message.ServerCommand;
import io.fencewire.peer.Role;
import io.fencewire.peer.ServerId;
import io.vertx.core.Future;
import java.util.Objects;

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
            bus.addresses().role(Role.REFRESH), new AskStats(), TIMEOUT_MILLIS, RoleStats.class)
        .compose(refresher -> hasHandshakes()
            .map(hasHandshakes -> new PendingPeers(
                hasHandshakes || refresher.gauges().getOrDefault("dialing", 1L) > 0,
                refresher.gauges().getOrDefault("dialable", Long.MAX_VALUE))))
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
            new ServerCommand.AskStats(),
            TIMEOUT_MILLIS,
            ServerStats.class)
        .map(stats ->
            !Objects.equals(stats.gauges().get("connections"), stats.gauges().get("held")));
  }
}
