package io.fencewire.service.presence;

import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PermissionDeniedException;
import io.fencewire.bus.JobRegistry;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.message.DeviceMessage.AskFormerPeers;
import io.fencewire.bus.message.DeviceMessage.FormerPeers;
import io.fencewire.common.BoundedMap;
import io.fencewire.common.LogLine;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Direction;
import io.fencewire.peer.MemberState;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.Authorizer;
import io.fencewire.policy.PolicyState;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.PresenceQuery;
import io.fencewire.protocol.wire.PresenceReport;
import io.fencewire.protocol.wire.WireException;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.Message;
import io.vertx.core.json.JsonObject;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Feeds a {@link PresenceLedger} from a {@link PeerRecorder}, and answers watchers from it. */
@SuppressWarnings("NullAway.Init") // some fields are set when it starts
public final class WitnessVerticle extends VerticleBase implements PeerRecorder.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(WitnessVerticle.class);
  private static final long TICK_MILLIS = 500;

  /** After a start, the list knows which former peers are gone: at once those that had left, and by then the others. */
  private static final long FORMER_PEERS_MILLIS = 130_000;

  private static final long LIST_TIMEOUT_MILLIS = 30_000;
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
  private final PeerRecorder recorder;
  // The invitation keys of the nodes in the ledger, by which a removal is noticed.
  private final Map<PeerId, Optional<Issuer>> issuers =
      new BoundedMap<>(PresenceReport.NODES_MAX, true);
  private @Nullable Set<PeerId> connected;
  private @Nullable Throwable failure;
  private Authorizer checkedUnder = Authorizer.OPEN;
  private PeerNetwork network;
  private NodeBus bus;
  private PresenceLedger ledger;
  private Future<?> registration;

  /** The witness of this node. A device list beside it has the same recorder. */
  public WitnessVerticle(String node, PeerId self, PeerRecorder recorder) {
    this.recorder = recorder;
    this.node = node;
    this.self = self;
  }

  @Override
  public Future<?> start() {
    network = PeerNetwork.of(vertx, node);
    bus = new NodeBus(vertx, node);
    ledger = new PresenceLedger(RuntimeEnvironment.of(vertx).random().nextLong());

    // Presets make every hub and gateway a witness, and the roles decide whether presence is used.
    registration = register()
        .onFailure(problem -> LOG.info(
            "{}: presence.witness answers no other node yet: {}", node, problem.getMessage()));
    recorder.add(vertx, this);
    addFormerPeers();
    vertx.setTimer(FORMER_PEERS_MILLIS, timer -> addFormerPeers());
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
    } else if (failure != null) {
      failAll("the witness can't list its peers: " + failure.getMessage());
    } else if (connected != null) {
      if (ledger.hasMissingNodes()) {
        ledger.update(connected, witnesses::contains, now());
      }
      dropRemoved();
      answerDue();
    }
  }

  /** A hub's device list outlasts a restart. A node that keeps none has no handler. */
  private void addFormerPeers() {
    bus.askNear(
            bus.addresses().deviceList(),
            new AskFormerPeers(),
            LIST_TIMEOUT_MILLIS,
            FormerPeers.class)
        .onComplete(
            former -> former.ages().forEach((peer, age) -> ledger.addOffline(peer, now() - age)),
            problem -> {
              if (!NodeBus.isAbsence(problem)) {
                LOG.debug(
                    "{}: the device list did not answer, and is asked again: {}",
                    node,
                    problem.toString());
                vertx.setTimer(LIST_TIMEOUT_MILLIS, timer -> addFormerPeers());
              }
            });
  }

  private void dropRemoved() {
    PolicyState policy = bus.policy();
    if (policy != null && !policy.current().equals(checkedUnder)) {
      checkedUnder = policy.current();
      ledger.markRemoved(peer -> checkedUnder
              .member(
                  peer,
                  issuers
                      .getOrDefault(peer, Optional.empty())
                      .orElseGet(() -> policy.issuerOf(peer)))
              .state()
          == MemberState.REMOVED);
    }
    ledger.dropRemoved(now());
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

  @Override
  public void listed(List<PeerRecorder.RecordedPeer> peers) {
    if (registration.failed()) { // a new policy may permit it
      registration = register();
    }
    List<PeerRecorder.RecordedPeer> direct =
        peers.stream().filter(peer -> !peer.connection().isRelayed()).toList();
    if (bus.policy() != null) {
      greet(direct.stream().map(PeerRecorder.RecordedPeer::connection).toList());
    }
    Set<PeerId> present = new LinkedHashSet<>(List.of(self));
    // Each command of the owner runs a node with a new identity, which would stay listed as
    // offline.
    direct.stream().filter(peer -> !peer.isOwner()).forEach(peer -> {
      present.add(peer.connection().peer());
      issuers.put(peer.connection().peer(), Optional.ofNullable(peer.issuer()));
    });
    connected = present;
    failure = null;
    ledger.update(present, witnesses::contains, now());
  }

  @Override
  public void failed(Throwable problem) {
    failure = problem;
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
              .onFailure(problem -> LogLine
                  .at(
                      LOG,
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
        && witnesses.add(peer)
        && connected != null) {
      ledger.update(connected, witnesses::contains, now());
    }
  }
}
