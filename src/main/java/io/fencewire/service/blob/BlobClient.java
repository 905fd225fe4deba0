package io.fencewire.service.blob;

import io.fencewire.api.PeerException;
import io.fencewire.api.PeerNetwork;
import io.fencewire.bus.FutureLoops;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.ServerClient;
import io.fencewire.bus.VertxInternals;
import io.fencewire.bus.message.BlobMessage;
import io.fencewire.bus.message.DirectMessage;
import io.fencewire.bus.message.Holding;
import io.fencewire.bus.message.LanMessage;
import io.fencewire.bus.message.LanPeer;
import io.fencewire.bus.message.RoleAnswer;
import io.fencewire.bus.message.RoleMessage;
import io.fencewire.bus.message.RoleQuestion;
import io.fencewire.bus.message.SyncMessage;
import io.fencewire.common.BoundedMap;
import io.fencewire.peer.Direction;
import io.fencewire.peer.Failure;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Role;
import io.fencewire.peer.ServerId;
import io.fencewire.policy.PolicyState;
import io.fencewire.protocol.wire.BlobId;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.WireLimits;
import io.fencewire.service.history.PeerRightsClient;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Sends the requests about blobs, and lists the nodes that they may go to. */
final class BlobClient {
  /** Long enough for a route through a relay. */
  static final long TIMEOUT_MILLIS = 15_000;

  private static final int QUEUES_MAX = 1_024;
  private static final long LIST_TIMEOUT_MILLIS = 5_000;
  private static final long TOPOLOGY_MILLIS = 500;
  private static final long SEARCH_MILLIS = 10_000;
  private static final long SEARCH_TIMEOUT_MILLIS = 60_000;

  private final BlobContext node;
  private final NodeBus bus;
  private final PeerNetwork peers;
  private final PeerRightsClient rights;
  private final ServerClient servers;
  private final Map<PeerId, SliceQueue> queues = new BoundedMap<>(QUEUES_MAX, true);
  private @Nullable Future<SourceRanker> topology;
  private long topologyAt;
  private Set<PeerId> directPeers = Set.of();
  private Set<PeerId> relayedPeers = Set.of();
  private @Nullable Future<List<PeerId>> search;
  private long searchAt;

  BlobClient(BlobContext node, PeerNetwork peers, PeerRightsClient rights) {
    this.node = node;
    this.bus = node.bus();
    this.peers = peers;
    this.rights = rights;
    this.servers = new ServerClient(bus, RuntimeEnvironment.of(node.vertx()).nanoTime());
  }

  /**
   * Sends a request; to this node's own identity, it asks the other JVMs. It names a topic, so a node that may not read
   * that is not asked. The result always comes in a later task.
   */
  Future<BlobReply> send(PeerId peer, BlobRequest request, long timeoutMillis) {
    Promise<BlobReply> reply = Promise.promise();
    Future<BlobReply> asked = peer.equals(node.self())
        ? askSiblings(
            new BlobMessage.SiblingRequest(peer, null, Bytes.wrap(BlobCodec.encode(request))))
        : rights
            .find(peer)
            .compose(its -> peer.equals(request.id().author())
                    || its.scope().allows(request.id().topic())
                ? ask(peer, request, timeoutMillis)
                : Future.succeededFuture(new BlobReply.Refusal("its role may not read the topic")));
    if (asked.isComplete()) {
      node.context().runOnContext(turn -> reply.handle(asked));
    } else {
      asked.onComplete(reply);
    }
    return reply.future();
  }

  /** Sends a status request, which also measures the idle round trip. */
  Future<BlobReply> askStatus(PeerId peer, BlobRequest.AskStatus request, long timeoutMillis) {
    long sentAt = node.now();
    SliceQueue queue = queueOf(peer);
    boolean isAlone = queue.statusSent();
    return send(peer, request, timeoutMillis).andThen(end -> {
      queue.statusEnded();
      if (isAlone && end.result() instanceof BlobReply.Status) {
        queue.measuredIdle(node.now() - sentAt);
      }
    });
  }

  private SliceQueue queueOf(PeerId peer) {
    return queues.computeIfAbsent(peer, first -> new SliceQueue());
  }

  /** Requests a slice when the link to the peer has room. The timeout begins then. */
  Future<BlobReply> read(PeerId peer, BlobRequest.Read request, long timeoutMillis) {
    Promise<BlobReply> reply = Promise.promise();
    SliceQueue queue = queueOf(peer);
    queue.add(new SliceQueue.Slice() {
      @Override
      public int bytes() {
        return request.length();
      }

      @Override
      public void send() {
        long sentAt = node.now();
        BlobClient.this.send(peer, request, timeoutMillis).onComplete(end -> {
          if (end.succeeded()) {
            queue.replied(this, node.now() - sentAt);
          } else {
            queue.failed(this, node.now() - sentAt, end.cause());
          }
          reply.handle(end);
        });
      }

      @Override
      public void cancel(Throwable cause) {
        reply.fail(cause);
      }
    });
    return reply.future();
  }

  private Future<BlobReply> ask(PeerId peer, BlobRequest request, long timeoutMillis) {
    if (request instanceof BlobRequest.Read read
        && read.id().size() > WireLimits.PRIVATE_BODY_MAX
        && !directPeers.contains(peer)) {
      bus.tell(bus.addresses().reach(), new DirectMessage.BypassRelay(peer));
    }
    return peers
        .request(
            peer,
            BlobId.REQUEST_TOPIC,
            Buffer.buffer(BlobCodec.encode(request)),
            Duration.ofMillis(timeoutMillis))
        .compose(
            body -> FutureLoops.decode(
                () -> BlobCodec.decodeReply(Bytes.wrap(VertxInternals.takeBytes(body)))),
            problem -> problem instanceof PeerException refused
                    && (refused.failure() == Failure.NO_HANDLER
                        || refused.failure() == Failure.UNSUPPORTED)
                ? Future.succeededFuture(new BlobReply.Refusal(BlobSource.NO_SERVICE))
                : Future.failedFuture(problem));
  }

  /** The best reply of the node's other JVMs. One that is silent may have the blob, so that is no refusal. */
  Future<BlobReply> askSiblings(BlobMessage.SiblingRequest request) {
    Future<BlobReply> best =
        Future.succeededFuture(new BlobReply.Refusal("it does not have the file"));
    for (String jvm : bus.members()) {
      if (!jvm.equals(bus.jvm())) {
        Future<BlobReply> before = best;
        best = before.transform(end -> end.succeeded() && isFinal(end.result())
            ? before
            : bus.ask(
                    new NodeBus.RemoteListener(jvm, bus.addresses().files(jvm)),
                    request,
                    LIST_TIMEOUT_MILLIS,
                    DirectMessage.Handled.class)
                .compose(
                    handled -> FutureLoops.decode(() -> BlobCodec.decodeReply(handled.body()))
                        .compose(reply -> reply instanceof BlobReply.Refusal
                                && !(end.result() instanceof BlobReply.Refusal)
                            ? before
                            : Future.succeededFuture(reply)),
                    problem ->
                        NodeBus.isAbsence(problem) || end.result() instanceof BlobReply.Status
                            ? before
                            : Future.failedFuture(problem)));
      }
    }
    return best;
  }

  /** After a part, the next JVM may have the whole. */
  private static boolean isFinal(BlobReply reply) {
    return reply instanceof BlobReply.Status
        ? BlobReply.isWhole(reply)
        : !(reply instanceof BlobReply.Refusal);
  }

  /** The node's present neighbourhood. All transfers share one query. */
  Future<SourceRanker> topology() {
    if (topology == null || (topology.isComplete() && node.now() - topologyAt >= TOPOLOGY_MILLIS)) {
      Future<List<LanPeer>> lan = orNone(bus.askNear(
              bus.addresses().role(Role.REFRESH),
              new LanMessage.AskNeighbours(),
              LIST_TIMEOUT_MILLIS,
              LanMessage.Neighbours.class)
          .map(LanMessage.Neighbours::peers));
      topology = links()
          .compose(links -> lan.map(heard -> new SourceRanker(
              node.self(),
              node.isEdge(),
              node.settings().isGateway(),
              links,
              heard,
              relayedPeers,
              roleHubs())))
          .andThen(listed -> topologyAt = node.now());
    }
    return topology;
  }

  /** Whether the last {@link #topology} has seen a direct connection to a node. */
  boolean isDirect(PeerId peer) {
    return peer.equals(node.self()) || directPeers.contains(peer);
  }

  /** A node has answered over a connection that may be new. If that is relayed, a direct one is tried. */
  void pathChanged(PeerId peer) {
    topology = null;
    bus.tell(bus.addresses().reach(), new DirectMessage.BypassRelay(peer));
  }

  private static <T> Future<List<T>> orNone(Future<List<T>> answer) {
    return answer.recover(problem -> NodeBus.isAbsence(problem)
        ? Future.succeededFuture(List.of())
        : Future.failedFuture(problem));
  }

  private Future<List<ServerId>> serversAt(String address) {
    return orNone(bus.askNear(
            address,
            new RoleQuestion.AskServers(),
            LIST_TIMEOUT_MILLIS,
            RoleAnswer.ServersAnswer.class)
        .map(RoleAnswer.ServersAnswer::servers));
  }

  private Future<List<SourceRanker.Link>> links() {
    Future<List<ServerId>> onDemand = Future.all(bus.members().stream()
            .map(jvm -> serversAt(bus.addresses().reach(jvm)))
            .toList())
        .map(all -> all.<List<ServerId>>list().stream().flatMap(List::stream).toList());
    return onDemand
        .compose(listed -> serversAt(bus.addresses().role(Role.GOSSIP)))
        .compose(all -> Future.all(all.stream().map(servers::inspect).toList()))
        .map(all -> {
          List<RoleMessage.Snapshot> shown = all.<ServerClient.Inspection>list().stream()
              .flatMap(one -> Stream.ofNullable(one.snapshot()))
              .toList();
          directPeers = shown.stream()
              .flatMap(BlobClient::direct)
              .map(one -> one.connection().peer())
              .collect(Collectors.toSet());
          relayedPeers = shown.stream()
              .flatMap(server -> server.holdings().stream())
              .filter(Holding::isLive)
              .map(one -> one.connection().peer())
              .filter(peer -> !directPeers.contains(peer))
              .collect(Collectors.toSet());
          return shown.stream()
              .filter(server -> !onDemand.result().contains(server.serverId()))
              .flatMap(BlobClient::direct)
              .map(one -> new SourceRanker.Link(
                  one.connection().peer(),
                  one.peerTopics(),
                  one.connection().direction() == Direction.OUTBOUND,
                  one.ownTopics() != null && one.ownTopics().isStandby()))
              .toList();
        });
  }

  private static Stream<Holding> direct(RoleMessage.Snapshot server) {
    return server.holdings().stream()
        .filter(one -> one.isLive() && !one.connection().address().isThrough());
  }

  private List<PeerId> roleHubs() {
    PolicyState state = bus.policy();
    return state == null
        ? List.of()
        : state.hubs().all().stream().map(hub -> hub.node().identity()).toList();
  }

  /** Searches the network for nodes with a directory, and adds the configured hubs, which may be down. All transfers share one search. */
  Future<List<PeerId>> searchReplicas() {
    if (search == null || (search.isComplete() && node.now() - searchAt >= SEARCH_MILLIS)) {
      search = orNone(bus.askHere(
                  bus.addresses().history(bus.jvm()),
                  new SyncMessage.FindReplicas(false),
                  SEARCH_TIMEOUT_MILLIS,
                  SyncMessage.class)
              .compose(reply -> reply instanceof SyncMessage.SearchResult found
                  ? Future.succeededFuture(found.replicas())
                  : Future.failedFuture(
                      reply instanceof SyncMessage.SyncFailure failure
                          ? failure.cause()
                          : reply.toString())))
          .compose(found -> configuredHubs()
              .map(hubs ->
                  Stream.concat(found.stream(), hubs.stream()).distinct().toList()))
          .andThen(searched -> searchAt = node.now());
    }
    return search;
  }

  private Future<List<PeerId>> configuredHubs() {
    return orNone(bus.askHere(
            bus.addresses().role(Role.GOSSIP),
            new BlobMessage.AskConfiguredHubs(),
            LIST_TIMEOUT_MILLIS,
            BlobMessage.Hubs.class)
        .map(BlobMessage.Hubs::hubs));
  }
}
