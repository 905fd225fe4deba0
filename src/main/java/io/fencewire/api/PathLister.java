package io.fencewire.api;

import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.Holding;
import io.fencewire.bus.message.RoleAnswer;
import io.fencewire.bus.message.RoleMessage.Snapshot;
import io.fencewire.bus.message.RoleQuestion;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Direction;
import io.fencewire.peer.PathKind;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Rtt;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Lists a node's connections with their paths. */
record PathLister(NodeBus bus, ServerDirectory servers) {
  Future<List<PeerPath>> list() {
    return servers.inspectPromptly().compose(shown -> {
      Future<Map<ConnectionToken, Rtt>> rtts = servers.rtts(shown);
      List<Future<RoleAnswer.RelayReasons>> reasons =
          shown.stream().map(this::reasons).toList();
      return Future.all(rtts, Future.all(reasons)).map(all -> {
        Map<PeerId, String> whyRelayed = new HashMap<>();
        reasons.forEach(one -> whyRelayed.putAll(one.result().reasons()));
        List<Holding> holdings =
            shown.stream().flatMap(one -> one.holdings().stream()).toList();
        holdings.stream()
            .filter(one -> one.path() != PathKind.RELAYED && one.isLive() && one.isResponsive())
            .forEach(one -> whyRelayed.put(
                one.connection().peer(),
                "another connection has replaced it; it closes when it is idle"));
        return holdings.stream()
            .map(one ->
                new PeerPath(status(one, rtts.result()), one.path(), reason(one, whyRelayed)))
            .toList();
      });
    });
  }

  static PeerStatus status(Holding holding, Map<ConnectionToken, Rtt> rtts) {
    return new PeerStatus(
        holding.connection(),
        holding.state(),
        rtts.get(holding.connection().token()),
        holding.height());
  }

  /** The list must not wait for a JVM that hangs. */
  private Future<RoleAnswer.RelayReasons> reasons(Snapshot server) {
    RoleAnswer.RelayReasons none = new RoleAnswer.RelayReasons(Map.of());
    List<PeerId> relayed = server.holdings().stream()
        .filter(one -> one.path() == PathKind.RELAYED)
        .map(one -> one.connection().peer())
        .toList();
    return relayed.isEmpty()
        ? Future.succeededFuture(none)
        : bus.ask(
                bus.addresses().reach(server.jvm()),
                new RoleQuestion.AskRelayReasons(relayed),
                ServerDirectory.SILENT_MILLIS,
                RoleAnswer.RelayReasons.class)
            .otherwise(none);
  }

  private static String reason(Holding holding, Map<PeerId, String> whyRelayed) {
    return switch (holding.path()) {
      case DIRECT, PUNCHED -> "";
      case RELAYED ->
        whyRelayed.getOrDefault(
            holding.connection().peer(), "unknown: the reach service has not answered");
      case WEB_SOCKET ->
        holding.connection().direction() == Direction.OUTBOUND
            ? "this node has dialled a URL; it has no TCP address of the peer, or that has failed"
            : "the peer has dialled this node's URL";
    };
  }
}
