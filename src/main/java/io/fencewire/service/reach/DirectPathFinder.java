package io.fencewire.service.reach;

import io.fencewire.bus.FutureLoops;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.SingleTimer;
import io.fencewire.bus.VertxInternals;
import io.fencewire.bus.message.LocalAddress;
import io.fencewire.bus.message.ServerAnswer;
import io.fencewire.bus.message.ServerAnswer.ConnectAnswer;
import io.fencewire.bus.message.ServerCommand;
import io.fencewire.bus.message.SocketEnds;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.Direction;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.WireException;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the {@link DirectAttempt}s of this node, and answers those of its peers and of the ends of its circuits. */
final class DirectPathFinder {
  private static final Logger LOG = LoggerFactory.getLogger(DirectPathFinder.class);

  static final int ATTEMPTS_MAX = 32;

  /** How long a new stream waits for an attempt at most. One that fails takes 3 s; only a slow handshake takes longer. */
  static final long STREAM_WAIT_MILLIS = 10_000;

  private static final long ANSWER_MILLIS = 2_000;

  // The replies to TRY_DIRECT.
  private static final byte OFF = 0;
  private static final byte ACCEPTED = 1;
  private static final byte BUSY = 2;

  private final Context context;
  private final NodeBus bus;
  private final NeighbourClient neighbours;
  private final PeerId self;
  private final ReachVerticle.Guests onDemand;
  private final String whyOff;
  private final DirectAttemptScheduler scheduler = new DirectAttemptScheduler();
  private final ObservedAddressTable observed = new ObservedAddressTable();
  private final PeerRouteCache dialled = new PeerRouteCache();
  private final Map<PeerId, RunningAttempt> attempts = new HashMap<>();
  private long succeeded;
  private long failed;
  private long failedPunches;

  DirectPathFinder(
      Context context,
      NodeBus bus,
      NeighbourClient neighbours,
      PeerId self,
      ReachOptions options,
      ReachVerticle.Guests onDemand) {
    this.context = context;
    this.bus = bus;
    this.neighbours = neighbours;
    this.self = self;
    this.onDemand = onDemand;
    this.whyOff = whyOff(options);
  }

  private static String whyOff(ReachOptions options) {
    if (options.isGateway()) {
      return "this node is a gateway, which makes no direct connections";
    }
    return options.sharesAddresses() ? "" : "discovery.direct is off on this node";
  }

  private long now() {
    return RuntimeEnvironment.of(context.owner()).nanoTime().getAsLong();
  }

  /** A request has gone to this peer through a relay. */
  void requestRelayed(PeerId peer) {
    if (whyOff.isEmpty() && scheduler.countRequest(peer, now()) && mayStart(peer)) {
      start(peer, false);
    }
  }

  private boolean mayStart(PeerId peer) {
    return !attempts.containsKey(peer)
        && attempts.size() < ATTEMPTS_MAX
        && scheduler.mayStart(peer, now());
  }

  /**
   * A stream is about to open. Completes with whether there is a direct connection. It waits for an attempt, unless the last one has
   * failed: the next will hardly do better.
   */
  Future<Boolean> awaitDirect(PeerId peer) {
    if (whyOff.isEmpty() && mayStart(peer)) {
      start(peer, false);
    }
    RunningAttempt running = attempts.get(peer);
    Future<?> ended = running == null || scheduler.hasFailed(peer)
        ? Future.succeededFuture()
        : FutureLoops.withTimeout(context, running.end.future(), STREAM_WAIT_MILLIS);
    return ended.transform(either -> neighbours.connectionsOf(peer)).map(this::hasDirect);
  }

  private boolean hasDirect(List<PeerConnection> connections) {
    return connections.stream()
        .anyMatch(one -> !one.address().isThrough() && neighbours.isResponsive(one));
  }

  /** A peer asks this node to run an attempt. */
  Buffer invited(PeerId peer) {
    byte answer = ACCEPTED;
    if (!whyOff.isEmpty()) {
      answer = OFF;
    } else if (!attempts.containsKey(peer)) {
      if (attempts.size() < ATTEMPTS_MAX && scheduler.tryAccept(peer, now())) {
        start(peer, true);
      } else {
        answer = BUSY;
      }
    }
    return Buffer.buffer(new byte[] {answer});
  }

  /** A peer's offer has arrived. Without an attempt it means nothing. */
  void offered(PeerId peer, DirectOffer offer) {
    RunningAttempt running = attempts.get(peer);
    if (running != null) {
      running.dispatch(attempt -> attempt.offerReceived(offer, now()));
    }
  }

  /** One end of a circuit through this node asks where both are seen. It names the connection from whose port it will punch. */
  Future<@Nullable RelayObservation> observe(PeerId asker, long session, PeerId peer) {
    return neighbours
        .connectionsOf(asker)
        .compose(all -> endsOf(all.stream()
            .filter(one -> one.session() == session && one.direction() == Direction.INBOUND)
            .findFirst()
            .orElse(null)))
        .map(ends -> ends == null ? null : observed.observe(asker, ends.remote(), peer, now()));
  }

  private Future<@Nullable SocketEnds> endsOf(@Nullable PeerConnection connection) {
    return connection == null
        ? Future.succeededFuture(null)
        : bus.ask(
                bus.addresses().server(connection.token().serverId()),
                new ServerCommand.AskEnds(connection.token()),
                ANSWER_MILLIS,
                ServerAnswer.EndsAnswer.class)
            .map(ServerAnswer.EndsAnswer::ends);
  }

  void connected(PeerConnection connection) {
    RunningAttempt running = attempts.get(connection.peer());
    if (running != null && !connection.address().isThrough()) {
      running.end(true, "");
    }
  }

  /** The end of a relayed connection says nothing about a direct one, or about an attempt at one. */
  void disconnected(PeerConnection connection, CloseReason reason) {
    if (!connection.address().isThrough()) {
      scheduler.closed(connection.peer(), reason, now());
    }
  }

  /** Why a peer is relayed. */
  String reason(PeerId peer) {
    if (!whyOff.isEmpty()) {
      return whyOff;
    }
    return attempts.containsKey(peer)
        ? "a direct connection is being tried"
        : scheduler.reason(peer);
  }

  /** Ends the attempts, whose timers end with the verticle. */
  void close() {
    List.copyOf(attempts.values()).forEach(running -> running.end(false, "the node is stopping"));
  }

  Map<String, Long> counters() {
    return Map.of(
        "direct_succeeded", succeeded, "direct_failed", failed, "punches_failed", failedPunches);
  }

  private void start(PeerId peer, boolean isInvited) {
    RunningAttempt running = new RunningAttempt(peer, isInvited);
    attempts.put(peer, running);
    neighbours
        .connectionsOf(peer)
        .compose(running::prepare)
        .onFailure(problem -> running.end(false, describe(problem)));
  }

  private static String describe(Throwable problem) {
    return Objects.requireNonNullElseGet(problem.getMessage(), problem::toString);
  }

  /** The I/O and the timer of one attempt. An event goes to the attempt that has caused it, so a late one can't harm the next. */
  private final class RunningAttempt implements DirectAttempt.Port {
    private final PeerId peer;
    private final boolean isInvited;
    private final Promise<Void> end = VertxInternals.promise(context);
    private final Promise<DirectAttempt> begun = Promise.promise();
    private final SingleTimer timer = new SingleTimer(context.owner());
    private @Nullable PeerConnection toRelay;

    private RunningAttempt(PeerId peer, boolean isInvited) {
      this.peer = peer;
      this.isInvited = isInvited;
    }

    private Future<?> prepare(List<PeerConnection> connections) {
      PeerConnection relayed = connections.stream()
          .filter(one -> one.address().isThrough())
          .findFirst()
          .orElse(null);
      // In a cluster, the peer's requests and the relay's socket are in the JVM of the relayed
      // connection.
      if (relayed == null
          || !onDemand.servers().contains(relayed.token().serverId())
          || (!isInvited && hasDirect(connections))) {
        cancel();
        return Future.succeededFuture();
      }
      if (!relayed.traits().hasExtensions()) {
        return Future.failedFuture("the peer has no extensions");
      }
      Future<List<LocalAddress>> local = onDemand.localAddresses();
      Future<@Nullable SocketEnds> ends = neighbours
          .connectionsOf(Objects.requireNonNull(relayed.address().relay()))
          .compose(all -> {
            toRelay = all.stream()
                .filter(one -> !one.address().isThrough() && one.direction() == Direction.OUTBOUND)
                .filter(one -> one.traits().hasExtensions())
                .findFirst()
                .orElse(null);
            return endsOf(toRelay);
          });
      return Future.all(local, ends)
          .onSuccess(both -> later(() -> begin(local.result(), ends.result())));
    }

    private void begin(List<LocalAddress> local, @Nullable SocketEnds ends) {
      if (end.future().isComplete()) {
        return;
      }
      if (!isInvited) {
        invite();
      }
      CandidateRules rules = new CandidateRules(local, bus.policy() != null);
      DirectAttempt attempt = new DirectAttempt(
          rules, self.compareTo(peer) < 0, ends, neighbours.allowanceNanos(), this, now());
      arm(attempt);
      begun.complete(attempt);
    }

    private void invite() {
      neighbours
          .ask(peer, ReachRequestCodec.TRY_DIRECT.alone())
          .onComplete(
              answer -> {
                if (!ReachRequestCodec.isYes(answer)) {
                  boolean isOff = answer.length() > 0 && answer.getByte(0) == OFF;
                  end(
                      false,
                      isOff
                          ? "discovery.direct is off on the peer, or it is a gateway"
                          : "the peer has too many attempts");
                }
              },
              problem -> end(false, "the peer was not asked: " + describe(problem)));
    }

    private void later(Runnable event) {
      context.runOnContext(turn -> event.run());
    }

    private void dispatch(Consumer<DirectAttempt> event) {
      begun
          .future()
          .onSuccess(attempt -> later(() -> {
            if (!end.future().isComplete()) {
              event.accept(attempt);
              arm(attempt);
            }
          }));
    }

    private void arm(DirectAttempt attempt) {
      timer.disarm();
      attempt
          .deadline()
          .ifPresent(at ->
              timer.arm((at - now()) / 1_000_000 + 1, () -> dispatch(same -> same.wake(now()))));
    }

    @Override
    public void observe() {
      PeerConnection relay = Objects.requireNonNull(toRelay);
      neighbours
          .ask(relay.peer(), ReachRequestCodec.OBSERVE.of(peer, relay.session()))
          .onComplete(
              answer -> dispatch(attempt -> observed(attempt, answer)),
              problem -> dispatch(attempt ->
                  attempt.notObserved("the relay was not asked: " + describe(problem), now())));
    }

    private void observed(DirectAttempt attempt, Buffer answer) {
      try {
        RelayObservation observation = RelayObservation.decode(answer.getBytes());
        if (observation == null) {
          attempt.notObserved(
              "the relay does not see both ends: the circuit may pass a gateway or a second relay",
              now());
        } else {
          attempt.observed(observation, now());
        }
      } catch (WireException problem) {
        attempt.notObserved("the relay's answer is malformed: " + problem.getMessage(), now());
      }
    }

    /** An offer that has timed out may still have arrived, so the attempt goes on until its own timeout. */
    @Override
    public void offer(DirectOffer offer) {
      neighbours
          .ask(peer, ReachRequestCodec.OFFER.of(offer))
          .onFailure(problem -> LOG.debug(
              "{} has not confirmed an offer of addresses: {}", peer.brief(), problem.toString()));
    }

    @Override
    public void dial(ListenAddress candidate) {
      Future<ConnectAnswer> dial = dialled.mayDial(candidate, peer, now())
          ? onDemand.upgrade(candidate, peer)
          : Future.failedFuture("it was dialled recently");
      dial.onComplete(answer -> later(() -> {
        String failure = failure(answer);
        if (failure.isEmpty()) {
          dialled.authenticated(candidate, peer, now());
        }
        ended(failure, "the peer's address " + candidate + " has failed: " + failure);
      }));
    }

    @Override
    public void punch(SocketEnds ends, long timeoutNanos) {
      onDemand
          .punch(ends, peer, timeoutNanos)
          .onComplete(answer -> later(() -> {
            String failure = failure(answer);
            CloseReason refusal = answer.succeeded() ? answer.result().refusal() : null;
            failedPunches += failure.isEmpty() || refusal == CloseReason.ALREADY_CONNECTED ? 0 : 1;
            ended(
                failure,
                refusal == CloseReason.DIAL_TIMEOUT || refusal == CloseReason.DIAL_FAILED
                    ? "hole punching has failed, as it does if a router takes random ports: "
                        + failure
                    : "hole punching has failed: " + failure);
          }));
    }

    private void ended(String failure, String why) {
      dispatch(
          failure.isEmpty() ? DirectAttempt::connected : attempt -> attempt.dialFailed(why, now()));
    }

    private void cancel() {
      timer.disarm();
      attempts.remove(peer, this);
      end.tryComplete();
    }

    @Override
    public void end(boolean isConnected, String why) {
      if (!end.future().isComplete()) {
        succeeded += isConnected ? 1 : 0;
        failed += isConnected ? 0 : 1;
        scheduler.ended(peer, isInvited, why, now());
        LOG.debug(
            "The attempt at a direct connection to {} has ended: {}",
            peer.brief(),
            isConnected ? "connected" : why);
        cancel();
      }
    }
  }

  /** Empty if the dial has connected. */
  private static String failure(AsyncResult<ConnectAnswer> dial) {
    if (dial.failed()) {
      return describe(dial.cause());
    }
    CloseReason refusal = dial.result().refusal();
    String detail = dial.result().detail();
    if (refusal == null || !detail.isEmpty()) {
      return detail;
    }
    return refusal == CloseReason.DIAL_TIMEOUT ? "nothing has answered" : refusal.name();
  }
}
