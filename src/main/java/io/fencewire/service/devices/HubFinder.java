package io.fencewire.service.devices;

import io.fencewire.api.PeerException;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerStatus;
import io.fencewire.bus.FutureLoops;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.DeviceMessage.AskGatewayRoutes;
import io.fencewire.bus.message.DeviceMessage.GatewayRoutes;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.Direction;
import io.fencewire.peer.Failure;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.KnownHub;
import io.fencewire.policy.MemberNode;
import io.fencewire.policy.PolicyState;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the hubs to which a node sends its reports and its queries about devices. */
record HubFinder(Vertx vertx, PeerNetwork network, NodeBus bus) {
  private static final long ANSWER_MILLIS = 2_000;
  private static final int HUBS_MAX = 4;

  /** What the reach service of each JVM knows of gateways. A JVM whose claims are those of {@code known} leaves them out. */
  Future<List<GatewayRoutes>> gatewayRoutes(Map<String, Long> known) {
    return bus.fromEach(
        bus.members().stream(),
        jvm -> bus.ask(
            new NodeBus.RemoteListener(jvm, bus.addresses().reach(jvm)),
            new AskGatewayRoutes(known.getOrDefault(jvm, 0L)),
            ANSWER_MILLIS,
            GatewayRoutes.class));
  }

  /** The dialled peers that may be hubs, and then the hubs of this node's gateways. A gateway itself gets no report. */
  Future<List<PeerId>> find() {
    return network
        .peers()
        .compose(peers -> gatewayRoutes(Map.of()).map(routes -> {
          Map<PeerId, List<PeerId>> gateways = new HashMap<>();
          routes.forEach(one -> gateways.putAll(one.hubsOfGateways()));
          List<PeerId> dialled = peers.stream()
              .filter(peer -> peer.state() == ConnectionState.LIVE)
              .map(PeerStatus::connection)
              .filter(one -> !one.isRelayed() && one.direction() == Direction.OUTBOUND)
              .map(PeerConnection::peer)
              .toList();
          List<PeerId> ofPolicy = hubsOfPolicy();
          return Stream.of(
                  dialled.stream().filter(peer -> !gateways.containsKey(peer)),
                  dialled.stream().flatMap(peer -> gateways.getOrDefault(peer, List.of()).stream()),
                  dialled.isEmpty() ? Stream.<PeerId>empty() : ofPolicy.stream())
              .flatMap(some -> some)
              .filter(hub -> ofPolicy.isEmpty() || ofPolicy.contains(hub))
              .distinct()
              .limit(HUBS_MAX)
              .toList();
        }));
  }

  /** The active hubs that have a hub role. None in an open network, and in one without such a role. */
  List<PeerId> hubsOfPolicy() {
    PolicyState policy = bus.policy();
    return policy == null
        ? List.of()
        : policy.hubs().all().stream()
            .map(KnownHub::node)
            .filter(node -> node.isReplica()
                && policy
                    .current()
                    .member(node.identity(), node.certificate().issuer())
                    .isActive())
            .map(MemberNode::identity)
            .filter(hub -> !hub.equals(policy.self().identity()))
            .toList();
  }

  /**
   * Sends a request to one hub after the other, until one replies. The next one is also asked if one takes a quarter of the time.
   *
   * @return empty if none of them keeps a list; failed if one may, or if there is none to ask
   */
  Future<Optional<Buffer>> ask(Buffer request, Duration timeout) {
    return find().compose(hubs -> {
      if (hubs.isEmpty()) {
        return Future.failedFuture(new IllegalStateException(
            "this node is connected to no hub, and keeps no device list itself"));
      }
      List<Future<Buffer>> replies = new ArrayList<>();
      Promise<Optional<Buffer>> first = Promise.promise();
      FutureLoops.repeat(() -> {
            Future<Buffer> reply = network
                .request(hubs.get(replies.size()), DeviceCodec.TOPIC, request, timeout)
                .andThen(end -> {
                  if (end.succeeded()) {
                    first.tryComplete(Optional.of(end.result()));
                  }
                });
            replies.add(reply);
            return FutureLoops.awaitAtMost(vertx, reply, Math.max(1, timeout.toMillis() / 4))
                .map(waited -> !first.future().isComplete() && replies.size() < hubs.size());
          })
          .onFailure(first::tryFail)
          .compose(asked -> Future.join(replies))
          .onComplete(end -> replies.stream()
              .map(Future::cause)
              .filter(problem -> problem != null && !keepsNoList(problem))
              .findFirst()
              .ifPresentOrElse(first::tryFail, () -> first.tryComplete(Optional.empty())));
      return first.future();
    });
  }

  /** A node that is no hub, or is starting, has no handler. */
  static boolean keepsNoList(Throwable problem) {
    return problem instanceof PeerException failed
        && (failed.failure() == Failure.NO_HANDLER || failed.failure() == Failure.UNSUPPORTED);
  }
}
