package io.fencewire.service.reach;

import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerRequest;
import io.fencewire.bus.FutureLoops;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.message.DirectMessage;
import io.fencewire.common.BoundedMap;
import io.fencewire.peer.Direction;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.NodeKind;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.WireException;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Carries lookups between hubs and edge nodes as requests, because a hub does not gossip them to its
 * fleet. An edge node registers its keys, and {@link LookupRouter} chooses what it is sent.
 */
final class LookupExchange {
  static final String TOPIC = TopicMessage.OF_NODES + "lookups";

  private static final int REGISTER = 1;
  private static final int FORWARD = 2;
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final long RETRY_MILLIS = 500;
  private static final int QUEUED_MAX = 1_024;
  private static final int MESSAGES_PER_REQUEST = 96;
  private static final int SEEN_MAX = 256;

  private final Vertx vertx;
  private final NodeBus bus;
  private final PeerNetwork network;
  private final NeighbourClient neighbours;
  private final PeerId self;
  private final NodeKind configuredKind;
  private final BiConsumer<LookupMessage, @Nullable PeerId> onMessage;
  private final Handler<Throwable> onFailure;
  private final HubAddressBook hubs;
  private final LookupRouter router;
  private final Map<PeerId, ArrayDeque<LookupMessage>> queues = new HashMap<>();
  private final Map<PeerConnection, Registration> registrations = new LinkedHashMap<>();
  private final Set<LookupMessage> seen = Collections.newSetFromMap(new BoundedMap<>(SEEN_MAX));
  private NodeKind kind;

  /** What this edge node has told one peer. */
  private static final class Registration {
    private @Nullable NodeKind kind;
    private @Nullable Set<Integer> keys;
    private boolean isInFlight;
    private int failures;
  }

  LookupExchange(
      Vertx vertx,
      NodeBus bus,
      PeerNetwork network,
      NeighbourClient neighbours,
      PeerId self,
      NodeKind kind,
      HubAddressBook hubs,
      BiConsumer<LookupMessage, @Nullable PeerId> onMessage,
      Handler<Throwable> onFailure) {
    this.hubs = hubs;
    this.vertx = vertx;
    this.bus = bus;
    this.network = network;
    this.neighbours = neighbours;
    this.self = self;
    // The gossip role of another JVM may have a directory.
    this.kind = kind == NodeKind.FULL && bus.isClustered() ? NodeKind.HUB : kind;
    this.configuredKind = this.kind;
    this.onMessage = onMessage;
    this.onFailure = onFailure;
    this.router = new LookupRouter(RuntimeEnvironment.of(vertx).random(), this::forward);
  }

  Future<?> start() {
    bus.onPolicyChange(this::updateKind);
    kind = bus.presentKind(configuredKind);
    if (kind == NodeKind.EDGE || bus.policy() != null) {
      bus.listen(bus.addresses().services(), changed -> register());
    }
    if (kind == NodeKind.EDGE) {
      listPeers();
    }
    if (configuredKind == NodeKind.HUB) {
      neighbours.narrowBy(router::mayConcern);
    }
    return network.handle(TOPIC, this::handle);
  }

  /** A member is an edge node while its read rights are limited. */
  private void updateKind() {
    NodeKind before = kind;
    kind = bus.presentKind(configuredKind);
    if (kind != before) {
      registrations.clear();
      listPeers();
    }
  }

  /** Some may have connected before this verticle started. */
  private void listPeers() {
    neighbours
        .peers()
        .onSuccess(all -> all.stream()
            .filter(NeighbourClient::isNeighbour)
            .forEach(one -> connected(one.connection())))
        .onFailure(problem -> vertx.setTimer(RETRY_MILLIS, due -> listPeers()));
  }

  private long now() {
    return RuntimeEnvironment.of(vertx).nanoTime().getAsLong();
  }

  /** Whether this node hears the answers to other nodes' queries. */
  boolean hearsAll() {
    return kind != NodeKind.EDGE || hasPeer(NodeKind.FULL);
  }

  /** Whether this node is a hub, and that peer one of its edge nodes. */
  boolean isHubOf(PeerId peer) {
    return kind == NodeKind.HUB && router.has(peer);
  }

  /** The edge nodes that have registered in this JVM. */
  List<PeerId> edges() {
    return router.edges();
  }

  private boolean hasPeer(NodeKind wanted) {
    return registrations.values().stream().anyMatch(one -> one.kind == wanted);
  }

  void connected(PeerConnection connection) {
    if (kind == NodeKind.EDGE && NeighbourClient.isNeighbour(connection)) {
      registrations.putIfAbsent(connection, new Registration());
      register();
    }
  }

  void disconnected(PeerConnection connection) {
    if (registrations.remove(connection) != null) {
      register();
    }
    removeIfGone(connection.peer());
  }

  private void removeIfGone(PeerId peer) {
    if (router.has(peer)) {
      isNeighbour(peer).onFailure(onFailure).onSuccess(isThere -> {
        if (!isThere) {
          router.remove(peer);
          register();
        }
      });
    }
  }

  private Future<Boolean> isNeighbour(PeerId peer) {
    return neighbours
        .connectionsOf(peer)
        .map(all -> all.stream().anyMatch(NeighbourClient::isNeighbour));
  }

  /** A peer has this node publish a query. */
  void asked(PeerId peer, int key) {
    if (kind != NodeKind.FULL) {
      router.asked(peer, key, now());
    }
  }

  /** Gossip has brought a message. An edge node's peers get it the same way. */
  void published(LookupMessage message) {
    take(message, null);
  }

  private void take(LookupMessage message, @Nullable PeerId forwarder) {
    if (message.body().size() > LookupMessage.BODY_MAX
        || (kind == NodeKind.EDGE && !seen.add(message))) {
      return;
    }
    try {
      LookupMessage.Subject subject = message.subject();
      router.seen(message, subject, now());
      if (forwarder != null || kind == NodeKind.HUB) {
        router.route(message, subject, now());
      }
      onMessage.accept(message, forwarder);
    } catch (WireException unknown) {
      // a later version may send other formats
    }
  }

  private Future<Buffer> handle(PeerRequest request) {
    Bytes body = Bytes.wrap(request.body().getBytes());
    return isNeighbour(request.from())
        .compose(isPeer -> isPeer
            ? FutureLoops.decode(() -> handle(request.from(), ByteReader.of(body)))
            : Future.failedFuture("only a direct peer may exchange lookups"))
        .andThen(handled -> {
          if (handled.succeeded() && bus.isClustered() && request.body().getByte(0) == FORWARD) {
            bus.publish(
                bus.addresses().reach(), new DirectMessage.LookupsForwarded(request.from(), body));
          }
        });
  }

  /** A peer has forwarded messages to some JVM of this node. Any other may be the one that has asked, or whose device has. */
  void forwarded(DirectMessage.LookupsForwarded forwarded) {
    FutureLoops.decode(() -> handle(forwarded.peer(), ByteReader.of(forwarded.request())))
        .onFailure(onFailure);
  }

  private Buffer handle(PeerId from, ByteReader in) throws WireException {
    int type = in.u8("type");
    if (type == REGISTER && kind != NodeKind.FULL) {
      Set<Integer> keys = new TreeSet<>();
      while (in.remaining() > 0 && keys.size() <= LookupRouter.KEYS_MAX) {
        keys.add((int) in.u32("key"));
      }
      router.register(from, withinLimit(keys), now());
      register();
    } else if (type == FORWARD && kind == NodeKind.EDGE) {
      for (int left = MESSAGES_PER_REQUEST; left > 0 && in.remaining() > 0; left--) {
        take(LookupMessage.read(in), from);
      }
    }
    return Buffer.buffer(new byte[] {(byte) kind.ordinal()});
  }

  private static Set<Integer> withinLimit(Set<Integer> keys) {
    return keys.size() > LookupRouter.KEYS_MAX ? Set.of(LookupRouter.ANY) : keys;
  }

  private void forward(PeerId edge, LookupMessage message) {
    ArrayDeque<LookupMessage> queue = queues.get(edge);
    if (queue == null) {
      queue = new ArrayDeque<>(List.of(message));
      queues.put(edge, queue);
      drain(edge, queue);
    } else if (queue.size() < QUEUED_MAX) {
      queue.add(message);
    } else {
      onFailure.handle(
          new IllegalStateException(QUEUED_MAX + " lookup messages wait for " + edge.brief()));
    }
  }

  /** One request is in flight to a peer, and the next takes all that has queued up. */
  private void drain(PeerId edge, ArrayDeque<LookupMessage> queue) {
    if (queue.isEmpty() || !router.has(edge)) {
      queues.remove(edge);
      return;
    }
    ByteWriter out = new ByteWriter(256).u8(FORWARD);
    int count = Math.min(queue.size(), MESSAGES_PER_REQUEST);
    queue.stream().limit(count).forEach(message -> message.writeTo(out));
    network
        .request(edge, TOPIC, Buffer.buffer(out.toArray()), TIMEOUT)
        .onSuccess(taken -> {
          IntStream.range(0, count).forEach(sent -> queue.remove());
          drain(edge, queue);
        })
        .onFailure(problem -> vertx.setTimer(RETRY_MILLIS, due -> {
          removeIfGone(edge);
          drain(edge, queue);
        }));
  }

  /** Tells each peer the keys that have changed. Another edge node gets them only in place of a hub. */
  private void register() {
    boolean hasFullPeer = hasPeer(NodeKind.HUB) || hasPeer(NodeKind.FULL);
    new LinkedHashMap<>(registrations).forEach((connection, known) -> {
      if (!known.isInFlight && known.kind != NodeKind.FULL) {
        Set<Integer> keys =
            known.kind == NodeKind.EDGE && hasFullPeer ? Set.of() : keysFor(connection, known);
        if (!keys.equals(known.keys)) {
          send(connection, known, keys);
        }
      }
    });
  }

  private Set<Integer> keysFor(PeerConnection connection, Registration known) {
    Set<Integer> keys =
        new TreeSet<>(List.of(bus.isClustered() ? LookupRouter.ANY : LookupMessage.key(self)));
    bus.services().list().forEach(service -> keys.add(LookupMessage.key(service)));
    if (known.kind == NodeKind.HUB || connection.direction() == Direction.OUTBOUND) {
      router.keysWithout(connection.peer()).forEach(keys::add);
    }
    return withinLimit(keys);
  }

  private void send(PeerConnection connection, Registration known, Set<Integer> keys) {
    ByteWriter out = new ByteWriter(64).u8(REGISTER);
    keys.forEach(out::u32);
    known.isInFlight = true;
    known.keys = null;
    network
        .request(connection.peer(), TOPIC, Buffer.buffer(out.toArray()), TIMEOUT)
        .compose(reply -> FutureLoops.decode(
            () -> NodeKind.read(new ByteReader(reply.getBytes(), 0, reply.length()))))
        .onSuccess(peerKind -> {
          if (peerKind == NodeKind.HUB && connection.direction() == Direction.OUTBOUND) {
            hubs.dialled(connection.peer(), connection.address());
          }
          known.kind = peerKind;
          known.keys = keys;
          known.isInFlight = false;
          register();
        })
        .onFailure(problem -> vertx.setTimer(RETRY_MILLIS << Math.min(known.failures++, 7), due -> {
          known.isInFlight = false;
          register();
        }));
  }
}
