package io.fencewire.service.reach;

import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.LanMessage;
import io.fencewire.bus.message.ServerAnswer.ConnectAnswer;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Role;
import io.vertx.core.Future;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the refresher where a peer was heard on the LAN, and has it dial there. The peer may dial this
 * node as its neighbour at the same moment. Only a server that holds both connections keeps the one
 * that a request uses, so the servers for guests do not dial these addresses.
 */
final class LanRouteClient {
  private static final Logger LOG = LoggerFactory.getLogger(LanRouteClient.class);
  private static final long TIMEOUT_MILLIS = 1_000;
  private static final long DIAL_MILLIS = 15_000;

  private final NodeBus bus;
  private final boolean isEnabled;

  /** A gateway dials no node for a request, because that node would take it for its uplink. */
  LanRouteClient(NodeBus bus, ReachOptions options) {
    this.bus = bus;
    this.isEnabled = options.usesLan() && !options.isGateway();
  }

  /** The addresses to try. Without a refresher there are none, and the lookup goes on with other routes. */
  Future<List<ListenAddress>> addressesOf(PeerId peer) {
    if (!isEnabled) {
      return Future.succeededFuture(List.of());
    }
    return bus.ask(
            bus.addresses().role(Role.REFRESH),
            new LanMessage.AskAddresses(peer),
            TIMEOUT_MILLIS,
            LanMessage.Addresses.class)
        .map(LanMessage.Addresses::addresses)
        .otherwise(problem -> {
          LOG.debug(
              "The refresher has not named the LAN addresses of {}: {}", peer, problem.toString());
          return List.of();
        });
  }

  /** Dials such an address. Fails if the result is unknown. */
  Future<ConnectAnswer> dial(ListenAddress address) {
    return bus.ask(
            bus.addresses().role(Role.REFRESH),
            new LanMessage.Dial(address),
            DIAL_MILLIS,
            ConnectAnswer.class)
        .compose(answer -> answer.refusal() != null || answer.token() != null
            ? Future.succeededFuture(answer)
            : Future.failedFuture("the dial on the LAN has ended with " + answer.outcome()));
  }
}
