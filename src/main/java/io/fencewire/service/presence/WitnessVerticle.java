package io.fencewire.service.presence;

import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerStatus;
import io.fencewire.api.PermissionDeniedException;
import io.fencewire.bus.JobRegistry;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.message.DirectMessage;
import io.fencewire.common.BoundedMap;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Direction;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.Policy;
import io.fencewire.policy.PolicyState;
import io.fencewire.protocol.wire.PresenceQuery;
import io.fencewire.protocol.wire.WireException;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.Message;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Feeds a {@link PresenceLedger} with the node's connections, and answers watchers from it. */
@SuppressWarnings("NullAway.Init") // some fields are set when it starts
public final class WitnessVerticle extends VerticleBase {
  private static final Logger LOG = LoggerFactory.getLogger(WitnessVerticle.class);
  private static final long TICK_MILLIS = 500;

  /** The bus can lose events, so it also reads the connections this often. */
  private static final long REFRESH_MILLIS = 5_000;

  private static final Duration ISSUER_TIMEOUT = Duration.ofSeconds(1);
  private static final int PEERS_PER_MILLI = 2;
  private static final int HELD_MAX = 4_096;
  private static final int WITNESSES_MAX = 4_096;

  private record HeldQuery(PresenceQuery query, long since, Promise<Buffer> reply) {}

  private final String node;
  private final PeerId self;
  private final Set<PeerId> witnesses = Collections.newSetFromMap(new BoundedMap<>(WITNESSES_MAX));
  private final ArrayDeque<HeldQuery> held = new ArrayDeque<>();
  // For each dialled connection: in how many refreshes it was; 0 once its peer knows of this
  // witness.
  private Map<ConnectionToken, Integer> greetings = new HashMap<>();
  // For each connected peer: whether it runs a command of the owner.
  private Map<PeerId, Future<Boolean>> owners = Map.of();
  private PeerNetwork network;
  private NodeBus bus;
  private PresenceLedger ledger;
  private Future<?> refresh;
  private Future<?> registration;
  private long refreshAt;
  private long refreshedAt;

  /** The witness of the node with this name and identity. */
  public WitnessVerticle(String node, PeerId self) {
    this.node = node;
    this.self = self;
  }

  @Override
  public Future<?> start() {
    network = PeerNetwork.of(vertx, node);
    bus = new NodeBus(vertx, node);
    ledger = new PresenceLedger(RuntimeEnvironment.of(vertx).random().nextLong());
    network.onEvent(event -> refreshAt = now());
    // Presets make every hub and gateway a witness, and the roles decide whether presence is used.
    registration = register()
        .onFailure(problem -> LOG.info(
            "{}: presence.witness answers no other node yet: {}", node, problem.getMessage()));
    refresh = refresh();
    vertx.setPeriodic(TICK_MILLIS, timer -> tick());
    return bus.listenInJson(bus.addresses().presence(), this::answerOwnNode).completion();
  }

  private long now() {
    return RuntimeEnvironment.of(vertx).nanoTime().getAsLong() / 1_000_000;
  }

  private Future<?> register() {
    return network.handle(PresenceQuery.TOPIC, request -> {
      if (request.body().length() > 0) {
        return hold(request.body().getBytes());
      }
      metWitness(request.from());
      return Future.succeededFuture(Buffer.buffer());
    });
  }

  /** Without a query, it names this witness. */
  private void answerOwnNode(Message<Object> message) {
    bus.call(() -> message.body() instanceof JsonObject json && json.containsKey("query")
            ? hold(json.getBinary("query")).map(report -> JsonObject.of("report", report))
            : Future.succeededFuture(JsonObject.of("witness", self.toString())))
        .onSuccess(message::reply)
        .onFailure(
            problem -> NodeBus.fail(message, NodeBus.BUSY, String.valueOf(problem.getMessage())));
  }

  private Future<Buffer> hold(byte[] body) {
    if (held.size() >= HELD_MAX) {
      return Future.failedFuture("the witness is at its limit of " + HELD_MAX + " watchers");
    }
    try {
      Promise<Buffer> reply = Promise.promise();
      held.add(new HeldQuery(PresenceQuery.decode(body), now(), reply));
      return reply.future();
    } catch (WireException problem) {
      return Future.failedFuture("the presence query is malformed: " + problem.getMessage());
    }
  }

  private void tick() {
    JobRegistry jobs = JobRegistry.find(vertx, node);
    if (jobs != null && jobs.isClosing()) { // its drain waits for the held queries
      failAll("the witness is closing");
    } else if (refresh.isComplete()) {
      // It lists all connections. So with many, more events share one listing.
      if (now() >= refreshedAt + owners.size() / PEERS_PER_MILLI
          && (refresh.failed() || now() >= refreshAt || ledger.hasMissingNodes())) {
        refresh = refresh();
      }
      refresh
          .onSuccess(done -> answerDue())
          .onFailure(
              problem -> failAll("the witness can't list its peers: " + problem.getMessage()));
    }
  }

  @Override
  public Future<?> stop() {
    failAll("the witness is closing");
    return Future.succeededFuture();
  }

  private void failAll(String cause) {
    while (!held.isEmpty()) {
      held.remove().reply.fail(cause);
    }
  }

  private void answerDue() {
    long now = now();
    for (int left = held.size(); left > 0; left--) {
      HeldQuery one = held.remove();
      if (ledger.isDue(one.query, now - one.since)) {
        one.reply.complete(Buffer.buffer(ledger.answer(one.query, now).encode()));
      } else {
        held.add(one);
      }
    }
  }

  private Future<?> refresh() {
    refreshedAt = now();
    refreshAt = now() + REFRESH_MILLIS;
    if (registration.failed()) { // a new policy may permit it
      registration = register();
    }
    return network.peers().compose(peers -> {
      List<PeerConnection> direct = peers.stream()
          .filter(peer -> peer.state() == ConnectionState.LIVE)
          .map(PeerStatus::connection)
          .filter(connection -> !connection.isRelayed())
          .toList();
      Map<PeerId, Future<Boolean>> before = owners;
      owners = new LinkedHashMap<>();
      direct.forEach(connection -> owners.computeIfAbsent(
          connection.peer(),
          peer -> Objects.requireNonNullElseGet(before.get(peer), () -> isOwner(peer))));
      if (bus.policy() != null) {
        greet(direct);
      }
      return Future.join(List.copyOf(owners.values())).transform(asked -> {
        // Such a peer has just left, or its JVM hangs. The next refresh asks again.
        owners.values().removeIf(Future::failed);
        Set<PeerId> connected = new LinkedHashSet<>(List.of(self));
        owners.forEach((peer, isOwner) -> {
          if (!isOwner.result()) {
            connected.add(peer);
          }
        });
        ledger.update(connected, witnesses::contains, now());
        return Future.succeededFuture();
      });
    });
  }

  /**
   * Each command of the owner runs a node with a new identity, which would stay listed as offline. If another JVM holds the
   * connection, its server knows the certificate.
   */
  private Future<Boolean> isOwner(PeerId peer) {
    PolicyState policy = bus.policy();
    if (policy == null || !bus.isClustered()) {
      return Future.succeededFuture(policy != null && policy.isOwner(peer));
    }
    return network
        .request(peer, DirectMessage.ISSUER_TOPIC, Buffer.buffer(), ISSUER_TIMEOUT)
        .map(key -> key.length() > 0
            && policy.current().member(peer, PeerId.of(key.getBytes())).equals(Policy.OWNER));
  }

  /** Tells dialled peers of this witness, with a backoff. So watchers find it through them. */
  private void greet(List<PeerConnection> connections) {
    Map<ConnectionToken, Integer> before = greetings;
    greetings = new HashMap<>();
    for (PeerConnection connection : connections) {
      if (connection.direction() == Direction.OUTBOUND) {
        int count = before.getOrDefault(connection.token(), 1);
        greetings.put(connection.token(), count == 0 ? 0 : count + 1);
        if (Integer.bitCount(count) == 1) {
          network
              .request(connection.peer(), PresenceQuery.TOPIC, Buffer.buffer())
              .onSuccess(reply -> {
                greetings.replace(connection.token(), 0);
                metWitness(connection.peer());
              })
              .onFailure(problem -> LOG.atLevel(
                      problem instanceof PermissionDeniedException && count == 1
                          ? Level.INFO
                          : Level.DEBUG)
                  .log(
                      "{}: can't tell {} of this witness: {}",
                      node,
                      connection.peer().brief(),
                      problem.getMessage()));
        }
      }
    }
  }

  private void metWitness(PeerId peer) {
    PolicyState policy = bus.policy();
    if (policy != null
        && policy.handlerDenial(peer, PresenceQuery.TOPIC) == null
        && witnesses.add(peer)) {
      refreshAt = now();
    }
  }
}
