package io.fencewire.service.history;

import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerRequest;
import io.fencewire.api.PeerStatus;
import io.fencewire.bus.FutureLoops;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.SingleTimer;
import io.fencewire.bus.message.DirectMessage.AnnounceService;
import io.fencewire.bus.message.DirectMessage.FindProviders;
import io.fencewire.bus.message.DirectMessage.Searched;
import io.fencewire.bus.message.RoleAnswer.DialsAnswer;
import io.fencewire.bus.message.RoleQuestion.AskDials;
import io.fencewire.bus.message.SyncMessage.ReplicaFound;
import io.fencewire.bus.message.SyncMessage.UnmirroredTopics;
import io.fencewire.common.BoundedMap;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.Direction;
import io.fencewire.peer.Failure;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerEvent;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Role;
import io.fencewire.peer.Service;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.NodeKind;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.service.history.PendingPeersClient.PendingPeers;
import io.fencewire.service.history.ReplicaDiscovery.Topology;
import io.fencewire.service.history.TopologyProbeCodec.ProbeReply;
import io.fencewire.service.history.store.SyncException;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Connects {@link ReplicaDiscovery} to the peers, the reach verticle and a timer. */
final class DiscoveryAdapter implements ReplicaDiscovery.Port {
  /** Requests on this topic never open a connection. */
  static final String TOPIC = TopicMessage.OF_NODES + "topology";

  private static final long TIMEOUT_MILLIS = 30_000;

  /** The other roles start after this verticle. Later, a missing one runs nowhere. */
  private static final long STARTUP_MILLIS = 2_000;

  private final Context context;
  private final NodeBus bus;
  private final PeerNetwork peers;
  private final NodeKind configuredKind;
  private final PendingPeersClient pendingPeers;
  private final LongSupplier millis;
  private final long startedAt;
  private final ReplicaDiscovery discovery;
  private final Set<PeerConnection> connections = new HashSet<>();

  /** Peers that have probed this node, and the peers that they had then. */
  private final Map<PeerId, Set<Bytes>> watchers = new BoundedMap<>(4_096);

  private NodeKind kind;
  private boolean isReplica;
  private boolean isGateway;
  private boolean hasMetHub;
  private final SingleTimer timer;
  private long timerAt = ReplicaDiscovery.NEVER;

  DiscoveryAdapter(
      Context context,
      NodeBus bus,
      PeerNetwork peers,
      NodeKind kind,
      LongSupplier millis,
      RandomGenerator random) {
    this.configuredKind = kind;
    this.kind = kind;
    this.context = context;
    this.timer = new SingleTimer(context.owner());
    this.bus = bus;
    this.peers = peers;
    this.pendingPeers = new PendingPeersClient(bus);
    this.millis = millis;
    this.startedAt = millis.getAsLong();
    this.discovery = new ReplicaDiscovery(this, millis, random);
    if (kind == NodeKind.EDGE) {
      discovery.setUnmirrored(new UnmirroredTopics(List.of(), List.of()));
    }
  }

  ReplicaDiscovery discovery() {
    return discovery;
  }

  /** A gateway that has met a hub answers probes like one: its devices ask that hub for holders. */
  void setGateway(boolean value) {
    isGateway = value;
  }

  void setReplica(boolean value) {
    isReplica = value;
    discovery.setReplica(value);
    publishOffer();
  }

  /** A member is an edge node while its read rights are limited. */
  void updateKind() {
    NodeKind before = kind;
    kind = bus.presentKind(configuredKind);
    if (kind != before) {
      discovery.setEdge(kind == NodeKind.EDGE);
      bus.services().setReplicaOffer(kind == NodeKind.EDGE ? discovery.service() : null);
    }
  }

  void setUnmirrored(UnmirroredTopics topics) {
    updateKind();
    if (kind == NodeKind.EDGE) {
      discovery.setUnmirrored(topics);
      publishOffer();
    }
  }

  private void publishOffer() {
    if (kind == NodeKind.EDGE) {
      bus.services().setReplicaOffer(discovery.service());
    }
  }

  void onEvent(PeerEvent event) {
    if (event instanceof PeerEvent.Connected up && !up.connection().address().isThrough()) {
      connections.add(up.connection());
      discovery.changed();
      notifyWatchers(up.connection().peer());
    } else if (event instanceof PeerEvent.Disconnected down) {
      connections.remove(down.connection());
      discovery.disconnected(connections.isEmpty());
    }
  }

  private void notifyWatchers(PeerId newPeer) {
    Bytes hash = TopologyProbeCodec.hash(newPeer);
    new LinkedHashMap<>(watchers).forEach((watcher, known) -> {
      if (!watcher.equals(newPeer) && !known.contains(hash)) {
        watchers.remove(watcher);
        request(watcher, List.of(), false, TIMEOUT_MILLIS).onFailure(problem -> {
          if (!SyncException.is(problem, Failure.NOT_CONNECTED)) {
            watchers.putIfAbsent(watcher, known); // retried with the next connection
          }
        });
      }
    });
  }

  /** Answers a peer's probe or notice. */
  Future<Buffer> handle(PeerRequest request) {
    return FutureLoops.decode(
            () -> TopologyProbeCodec.decodeProbe(request.body().getBytes()))
        .compose(probe -> {
          Set<Bytes> known = probe.peers();
          if (known.isEmpty()) {
            discovery.changed();
            return Future.succeededFuture(Buffer.buffer());
          }
          if (probe.isOfEdge()
              && (kind == NodeKind.HUB || (isGateway && hasMetHub && isInbound(request.from())))) {
            watchers.remove(request.from());
            return Future.succeededFuture(
                Buffer.buffer(TopologyProbeCodec.encodeReply(new ProbeReply(
                    false, true, millis.getAsLong() - startedAt <= STARTUP_MILLIS, NodeKind.HUB))));
          }
          watchers.put(request.from(), known);
          return pendingPeers
              .ask()
              .compose(pending -> peers.peers().map(all -> {
                boolean hasOthers = all.stream()
                    .filter(one -> one.state() != ConnectionState.CLOSING)
                    .map(one -> one.connection().peer())
                    .anyMatch(peer -> !peer.equals(request.from())
                        && !known.contains(TopologyProbeCodec.hash(peer)));
                boolean isJoining =
                    pending.isJoining() || millis.getAsLong() - startedAt <= STARTUP_MILLIS;
                // Another JVM of this node may have a folder. The catalog names it.
                boolean mayBeReplica = isReplica || bus.isClustered();
                return Buffer.buffer(TopologyProbeCodec.encodeReply(
                    new ProbeReply(hasOthers, mayBeReplica, isJoining, kind)));
              }));
        });
  }

  private boolean isInbound(PeerId peer) {
    return connections.stream()
        .anyMatch(one -> one.peer().equals(peer) && one.direction() == Direction.INBOUND);
  }

  private Future<Buffer> request(
      PeerId peer, List<PeerId> known, boolean isOfEdge, long timeoutMillis) {
    return peers.request(
        peer,
        TOPIC,
        Buffer.buffer(TopologyProbeCodec.encodeProbe(known, isOfEdge)),
        Duration.ofMillis(timeoutMillis));
  }

  @Override
  public void probe(long timeoutMillis, BiConsumer<Topology, List<PeerId>> result) {
    List<PeerId> replicas = new ArrayList<>();
    pendingPeers
        .ask()
        .compose(pending ->
            peers.peers().compose(all -> topology(all, pending, timeoutMillis, replicas)))
        .otherwise(
            problem -> connections.isEmpty() && millis.getAsLong() - startedAt > STARTUP_MILLIS
                ? Topology.DIALING
                : Topology.UNKNOWN)
        .onSuccess(topology -> bus.run(context, () -> result.accept(topology, replicas)));
  }

  private Future<Topology> topology(
      List<PeerStatus> all, PendingPeers pending, long timeoutMillis, List<PeerId> replicas) {
    List<PeerId> live = all.stream()
        .filter(one -> one.state() == ConnectionState.LIVE)
        .map(one -> one.connection().peer())
        .distinct()
        .toList();
    if (live.isEmpty()) {
      return all.stream().anyMatch(one -> one.state() == ConnectionState.PREPARING)
          ? Future.succeededFuture(Topology.UNKNOWN)
          : withoutPeers();
    }
    if (live.size() > TopologyProbeCodec.PEERS_MAX) {
      return Future.succeededFuture(Topology.OPEN);
    }
    // A node that is dialled can't know who else is about to dial it.
    boolean expectsPeers = pending.isJoining()
        || pending.addresses() > live.size()
        || all.stream()
            .anyMatch(one -> one.state() == ConnectionState.PREPARING
                || one.connection().direction() != Direction.OUTBOUND);
    return probeAll(live, timeoutMillis, replicas)
        .map(topology -> topology == Topology.SETTLED && expectsPeers ? Topology.CLOSED : topology);
  }

  /**
   * The first peer that has others, or does not say, decides. One without extensions passes on
   * nothing. Beside a hub, other edge nodes don't count. A slow hub causes a retry, and no search.
   */
  private Future<Topology> probeAll(List<PeerId> live, long timeoutMillis, List<PeerId> replicas) {
    boolean isOfEdge = kind == NodeKind.EDGE && discovery.mayRelyOnHubs();
    List<Future<ProbeReply>> replies = live.stream()
        .map(peer -> request(peer, live, isOfEdge, timeoutMillis)
            .compose(
                body -> FutureLoops.decode(() -> TopologyProbeCodec.decodeReply(body.getBytes())))
            .otherwise(problem -> isOfEdge
                    && (SyncException.is(problem, Failure.TIMEOUT)
                        || SyncException.is(problem, Failure.BUSY))
                ? null
                : new ProbeReply(
                    !SyncException.is(problem, Failure.UNSUPPORTED), false, false, NodeKind.FULL))
            .compose(reply -> {
              if (reply == null) {
                return Future.succeededFuture();
              }
              hasMetHub |= reply.kind() == NodeKind.HUB;
              if (reply.isReplica()) {
                replicas.add(peer);
              }
              return reply.hasOtherPeers() && !(isOfEdge && reply.kind() == NodeKind.EDGE)
                  ? Future.failedFuture("it has other peers")
                  : Future.succeededFuture(reply);
            }))
        .toList();
    return Future.all(replies).map(all -> toTopology(all.list())).otherwise(Topology.OPEN);
  }

  private static Topology toTopology(List<@Nullable ProbeReply> all) {
    List<ProbeReply> replies = all.stream().filter(Objects::nonNull).toList();
    if (replies.isEmpty()) {
      return Topology.UNKNOWN;
    }
    if (replies.stream().noneMatch(one -> one.kind() == NodeKind.HUB)
        && (replies.size() < all.size() || replies.stream().anyMatch(ProbeReply::hasOtherPeers))) {
      return Topology.OPEN;
    }
    return replies.stream().anyMatch(ProbeReply::isJoining) ? Topology.CLOSED : Topology.SETTLED;
  }

  private Future<Topology> withoutPeers() {
    return bus.askNear(
            bus.addresses().role(Role.REFRESH), new AskDials(), TIMEOUT_MILLIS, DialsAnswer.class)
        .map(dials -> dials.dialable() > 0 ? Topology.DIALING : Topology.ALONE);
  }

  @Override
  public void search(Service service, int odds, Consumer<Boolean> result) {
    FindProviders question =
        new FindProviders(service, bus.jvm(), bus.addresses().history(bus.jvm()), true, true, odds);
    bus.askNear(bus.addresses().reach(), question, TIMEOUT_MILLIS, Searched.class)
        .onComplete(end ->
            bus.run(context, () -> result.accept(end.succeeded() && end.result().isSure())));
  }

  @Override
  public void announce(Service service) {
    bus.tell(bus.addresses().reach(), new AnnounceService(service));
  }

  @Override
  public void found(ReplicaFound replica) {
    bus.tellHere(bus.addresses().role(Role.GOSSIP), replica);
  }

  @Override
  public void wakeAt(long time) {
    if (time == timerAt) {
      return;
    }
    timer.disarm();
    timerAt = time;
    if (time != ReplicaDiscovery.NEVER) {
      timer.arm(time - millis.getAsLong(), () -> {
        timerAt = ReplicaDiscovery.NEVER;
        discovery.wake();
      });
    }
  }
}
