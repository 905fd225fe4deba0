package io.fencewire.service.reach;

import io.fencewire.api.PeerException;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerStatus;
import io.fencewire.api.PeerStream;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.SingleTimer;
import io.fencewire.bus.message.DirectMessage.Reached;
import io.fencewire.bus.message.ServerAnswer.ConnectAnswer;
import io.fencewire.common.BoundedMap;
import io.fencewire.peer.AddressKind;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.Direction;
import io.fencewire.peer.Failure;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerId;
import io.fencewire.service.reach.ReachOptions.Ask;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs the {@link RouteLookup}s of this node, and opens the connections that they choose. */
final class RouteFinder {
  /** The limit of concurrent lookups. */
  static final int LOOKUPS_MAX = 1_024;

  /** After this many consecutive failed routes, a neighbour is tried last as a relay. */
  private static final int RELAY_FAILURES_MAX = 3;

  /** How long to wait for the connection that won a tie-break. */
  private static final long TIE_BREAK_MILLIS = 2_000;

  /** The limit of neighbours that a lookup asks, if it can ask the network too. */
  private static final int ASKED_MAX = 64;

  private static final long SLOT_POLL_MILLIS = 250;

  /** Replication retries a full relay less often, so that applications get its free circuits. */
  private static final long SYNC_RETRY_MILLIS = 1_500;

  private static final String STOPPING = "the node is stopping";

  private static final Set<CloseReason> LATE =
      Set.of(CloseReason.HANDSHAKE_TIMEOUT, CloseReason.SOCKET_CLOSED, CloseReason.SOCKET_FAILED);

  /** A busy relayed connection may last for days, so a dial that has failed is repeated. */
  private static final long BYPASS_RETRY_NANOS = 60_000_000_000L;

  private final DialLimiter dials = new DialLimiter();
  private final Context context;
  private final PeerNetwork network;
  private final NeighbourClient neighbours;
  private final PeerId self;
  private final Ask ask;
  private final ReachVerticle.Guests onDemand;
  private final Consumer<byte[]> publish;
  private final DeviceTable devices;
  private final HubAddressBook hubs;
  private final LanRouteClient lan;
  private final PeerRouteCache records = new PeerRouteCache();
  private final Map<PeerId, RunningLookup> lookups = new HashMap<>();
  // All lookups through a relay share its dial.
  private final Map<PeerRoute, Future<Void>> relayDials = new HashMap<>();
  private final Map<PeerId, Integer> relayFailures = new BoundedMap<>(LOOKUPS_MAX);
  // The peers that have been relayed, each with the time from which a direct connection may be
  // tried.
  private final Map<PeerId, Long> bypassDueAt = new BoundedMap<>(4 * LOOKUPS_MAX);
  private final Set<PeerId> reachedForSync =
      Collections.newSetFromMap(new BoundedMap<>(LOOKUPS_MAX));
  private long failed;
  private long refused;
  private boolean isClosed;

  RouteFinder(
      Context context,
      PeerNetwork network,
      NeighbourClient neighbours,
      PeerId self,
      Ask ask,
      ReachVerticle.Guests onDemand,
      DeviceTable devices,
      HubAddressBook hubs,
      LanRouteClient lan,
      Consumer<byte[]> publish) {
    this.hubs = hubs;
    this.lan = lan;
    this.devices = devices;
    this.context = context;
    this.network = network;
    this.neighbours = neighbours;
    this.self = self;
    this.ask = ask;
    this.onDemand = onDemand;
    this.publish = publish;
  }

  private long now() {
    return RuntimeEnvironment.of(context.owner()).nanoTime().getAsLong();
  }

  /** Handles a peer record. Without a forwarder, it has come with its signature. */
  void recordReceived(PeerId author, @Nullable PeerId forwarder, PeerRouteRecord received) {
    PeerRouteRecord peerRecord = new PeerRouteRecord(hubs.complete(received.routes()));
    records.add(author, peerRecord, now());
    RunningLookup running = lookups.get(author);
    if (running != null) {
      running.dispatch(
          forwarder == null
              ? lookup -> lookup.recordReceived(peerRecord, now())
              : lookup -> lookup.recordForwarded(forwarder, peerRecord, now()));
    }
  }

  /** A peer has connected, whichever end found the route. */
  void connected(PeerConnection connection) {
    PeerId peer = connection.peer();
    if (connection.address().isThrough()) {
      bypassDueAt.put(peer, now());
    } else if (connection.direction() == Direction.OUTBOUND) {
      records.authenticated(connection.address(), peer, now());
    }
    RunningLookup running = lookups.get(peer);
    if (running != null) {
      running.connected();
    }
  }

  /** Fails the running lookups, whose timers end with the verticle, and all later ones. */
  void close() {
    isClosed = true;
    List.copyOf(lookups.values()).forEach(running -> running.end(false, STOPPING));
  }

  /** The number of running lookups. */
  long size() {
    return lookups.size();
  }

  /** The counters of failed and refused lookups. */
  Map<String, Long> counters() {
    return Map.of("searches_failed", failed, "searches_refused", refused);
  }

  /** The I/O and the timer of one lookup. */
  private final class RunningLookup implements RouteLookup.Port {
    private final PeerId peer;
    private final Promise<Reached> end = Promise.promise();
    private @Nullable RouteLookup lookup;
    private List<ListenAddress> onLan = List.of();
    private List<PeerId> asked = List.of();
    private boolean wasRefused;
    // Why a handshake has found one end too old; empty if none has.
    private String outdated = "";
    // A limit, a timeout or a closed connection has kept a question from its answer.
    private boolean isInconclusive;
    private boolean isInternal;
    private boolean isOfApplication;
    private int retries;
    private long retryNanos = Long.MAX_VALUE;
    private long retryUntil = now();
    private final SingleTimer timer = new SingleTimer(context.owner());

    private RunningLookup(PeerId peer) {
      this.peer = peer;
    }

    private Future<Reached> await(boolean isForSync, long waitMillis) {
      isInternal |= isForSync;
      isOfApplication |= !isForSync;
      long retryMillis = isForSync ? SYNC_RETRY_MILLIS : SLOT_POLL_MILLIS;
      retryNanos = Math.min(retryNanos, retryMillis * 1_000_000);
      retryUntil += Math.max(0, now() + waitMillis * 1_000_000 - retryUntil);
      return end.future();
    }

    private void begin(List<PeerId> neighbours) {
      if (end.future().isComplete()) {
        return;
      }
      asked = relays(neighbours);
      List<PeerId> publishers =
          ask != Ask.NETWORK ? List.of() : neighbours.isEmpty() ? List.of(self) : neighbours;
      RouteLookup begun =
          new RouteLookup(onLan, asked, publishers, RouteFinder.this::isUnreliable, this, now());
      PeerRouteRecord known = records.of(peer, now());
      if (ask == Ask.NETWORK && known != null && !known.routes().isEmpty()) {
        begun.remember(known.routes().get(0));
      }
      lookup = begun;
      arm(begun);
    }

    /** A hub does not ask its whole fleet. */
    private List<PeerId> relays(List<PeerId> all) {
      List<PeerId> gateways = devices.gatewaysOf(peer);
      return Stream.concat(gateways.stream(), all.stream())
          .distinct()
          .limit(
              ask != Ask.NETWORK
                  ? Long.MAX_VALUE
                  : gateways.isEmpty() ? ASKED_MAX : gateways.size())
          .toList();
    }

    private void dispatch(Consumer<RouteLookup> event) {
      if (lookup != null && !end.future().isComplete()) {
        event.accept(lookup);
        arm(lookup);
      }
    }

    private void later(Runnable event) {
      context.runOnContext(_ -> event.run());
    }

    private void arm(RouteLookup current) {
      timer.disarm();
      OptionalLong next = current.deadline(now());
      if (next.isPresent()) {
        long millis = (next.getAsLong() - now()) / 1_000_000 + 1;
        timer.arm(millis, () -> dispatch(one -> one.wake(now())));
      }
    }

    @Override
    public void ask(PeerId neighbour) {
      neighbours
          .ask(neighbour, ReachRequestCodec.WHERE.of(peer))
          .onFailure(this::questionFailed)
          .otherwise(Buffer.buffer())
          .onSuccess(answer -> later(() -> dispatch(one -> answered(one, neighbour, answer))));
    }

    private void questionFailed(Throwable problem) {
      wasRefused = true;
      isInconclusive |= RelayService.isFull(problem)
          || hasLeft(problem)
          || (problem instanceof PeerException failure && failure.failure() == Failure.TIMEOUT);
    }

    private void answered(RouteLookup current, PeerId neighbour, Buffer answer) {
      boolean isYes = ReachRequestCodec.isYes(answer);
      HubReferral referral = isYes || ask != Ask.NETWORK ? null : HubReferral.decode(answer);
      if (referral == null) {
        current.answered(neighbour, isYes, now());
      } else {
        current.referred(neighbour, routesAfter(neighbour, referral), now());
      }
    }

    /**
     * A circuit through one hub costs less than through two, and may become a direct connection. If
     * no hub has the peer, an application tries those that its own hub could not ask.
     */
    private List<PeerRoute> routesAfter(PeerId hub, HubReferral referral) {
      if (!referral.routes().isEmpty()) {
        return Stream.concat(
                hubs.complete(referral.routes()).stream(), Stream.of(new PeerRoute(hub, null)))
            .toList();
      }
      return hubs.all().stream()
          .filter(other -> isOfApplication && !referral.covers(other) && !asked.contains(other))
          .flatMap(other -> hubs.routesThrough(other).stream())
          .map(route -> peer.equals(route.relay()) ? new PeerRoute(null, route.address()) : route)
          .toList();
    }

    @Override
    public void askNetwork(PeerId neighbour) {
      if (neighbour.equals(self)) {
        publish.accept(PeerRouteRecord.query(peer));
      } else {
        neighbours
            .ask(neighbour, ReachRequestCodec.ASK_NETWORK.of(peer))
            .onComplete(
                answer -> {
                  if (!ReachRequestCodec.isYes(answer)) {
                    questionFailed(RelayService.full("the peer has published no query"));
                  }
                },
                problem -> {
                  questionFailed(problem);
                  if (hasLeft(problem)) {
                    later(() -> dispatch(one -> one.publisherLeft(now())));
                  }
                });
      }
    }

    @Override
    public long allowanceNanos() {
      return neighbours.allowanceNanos();
    }

    @Override
    public void tryRoute(PeerRoute route) {
      later(() -> connectToRelay(route)
          .onComplete(
              connected -> dials.begin(() -> !end.future().isComplete(), () -> tryRouteNow(route)),
              problem -> later(() -> dispatch(one -> one.routeFailed(route, now())))));
    }

    private void tryRouteNow(PeerRoute route) {
      Future<ConnectAnswer> taken = route.relay() != null
          ? connectThrough(route.relay(), peer)
          : dialAt(Objects.requireNonNull(route.address()), peer, onLan.contains(route.address()));
      taken.onComplete(answer -> later(() -> dials.ended(!timedOut(answer))));
      taken.onComplete(answer -> later(() -> dispatch(one -> {
        CloseReason refusal = answer.succeeded() ? answer.result().refusal() : null;
        if (answer.succeeded() && refusal == null) {
          one.found();
        } else if (RelayService.isFull(answer.cause())
            || (refusal == CloseReason.SURPLUS && route.relay() != null)) {
          one.relayFull(route, now(), retryPause(), retryUntil);
        } else if (refusal != null && refusal.isLostToAnother()) { // the peer is dialling us too
          context
              .owner()
              .setTimer(TIE_BREAK_MILLIS, late -> dispatch(same -> same.routeFailed(route, now())));
        } else if (refusal == CloseReason.OUTDATED_VERSION) { // the route works
          outdated = "; " + answer.result().detail();
          one.routeFailed(route, now());
        } else {
          countFailure(route);
          one.routeFailed(route, now());
        }
      })));
    }

    /** It grows, and has jitter, because a whole fleet may wait for one relay. */
    private long retryPause() {
      long pause = Math.max(retryNanos, Math.min(1_000, 100L * ++retries) * 1_000_000);
      return pause * 3 / 4 + RuntimeEnvironment.of(context.owner()).random().nextLong(pause / 2);
    }

    private void connected() {
      if (!end.future().isComplete()) {
        end(true, "");
      }
    }

    @Override
    public void end(boolean connected, String why) {
      timer.disarm();
      lookups.remove(peer, this);
      failed += connected ? 0 : 1;
      String hint = wasRefused && !connected ? "; a peer did not forward the lookup, so retry" : "";
      boolean isAtLimit =
          !connected && !isClosed && (isInconclusive || (lookup != null && lookup.hasFullRelay()));
      if (connected && isInternal) {
        reachedForSync.add(peer);
      } else {
        reachedForSync.remove(peer);
      }
      // A route may have succeeded meanwhile.
      end.tryComplete(new Reached(connected, why + hint + (connected ? "" : outdated), isAtLimit));
    }
  }

  /** Whether a question has failed because its neighbour is gone, as after a change of hub. */
  private static boolean hasLeft(Throwable problem) {
    return problem instanceof PeerException failure
        && (failure.failure() == Failure.PEER_GONE || failure.failure() == Failure.NOT_CONNECTED);
  }

  /** Whether the handshake timed out. If it did so at the peer, this end sees a closed socket. */
  private static boolean timedOut(AsyncResult<ConnectAnswer> answer) {
    CloseReason refusal = answer.succeeded() ? answer.result().refusal() : null;
    return refusal != null && LATE.contains(refusal);
  }

  /**
   * Like {@link #reach}, but first waits up to {@code waitMillis} for a free circuit at the relays,
   * and leaves one to applications. A full relay would make a replica look unreachable. It does not
   * wait while the reserved circuits may be free.
   */
  Future<Reached> reachForSync(PeerId peer, long waitMillis) {
    return neighbours.peers().otherwise(List.of()).compose(all -> {
      Map<PeerId, Integer> streams = new HashMap<>();
      long internal = lookups.values().stream().filter(one -> one.isInternal).count();
      for (PeerStatus one : all) {
        PeerConnection connection = one.connection();
        if (connection.peer().equals(peer) && one.state() == ConnectionState.LIVE) {
          return Future.succeededFuture(new Reached(true, ""));
        }
        if (connection.address().isThrough() && connection.direction() == Direction.OUTBOUND) {
          streams.merge(Objects.requireNonNull(connection.address().relay()), 1, Integer::sum);
          internal += reachedForSync.contains(connection.peer()) ? 1 : 0;
        }
      }
      int taken = lookups.size() + streams.values().stream().reduce(0, Math::max);
      if (taken < RelayService.STREAMS_PER_PEER_MAX - 1
          || internal < RelayService.RESERVED_PER_PEER
          || waitMillis <= 0
          || lookups.containsKey(peer)) {
        return reach(peer, true, waitMillis);
      }
      Promise<Reached> later = Promise.promise();
      context
          .owner()
          .setTimer(
              SLOT_POLL_MILLIS,
              due -> reachForSync(peer, waitMillis - SLOT_POLL_MILLIS).onComplete(later));
      return later.future();
    });
  }

  /** Finds a route to this peer and connects to it. It waits so long for a full relay. */
  Future<Reached> reach(PeerId peer, long waitMillis) {
    return reach(peer, false, waitMillis);
  }

  private Future<Reached> reach(PeerId peer, boolean isForSync, long waitMillis) {
    if (isClosed) {
      return Future.succeededFuture(new Reached(false, STOPPING));
    }
    RunningLookup known = lookups.get(peer);
    if (known != null) {
      return known.await(isForSync, waitMillis);
    }
    if (ask == Ask.OFF || peer.equals(self)) {
      refused++;
      return Future.succeededFuture(
          new Reached(false, ask == Ask.OFF ? "discovery.scope is off" : "it is this node"));
    }
    if (lookups.size() >= LOOKUPS_MAX + (isForSync ? RelayService.RESERVED_PER_PEER : 0)) {
      refused++;
      return Future.succeededFuture(new Reached(
          false, "the limit of " + LOOKUPS_MAX + " concurrent route lookups is reached", true));
    }
    RunningLookup running = new RunningLookup(peer);
    lookups.put(peer, running);
    neighbours
        .isConnected(peer)
        .compose(isConnected -> {
          if (isConnected) {
            running.connected(); // its Connected event came before this lookup
          }
          return lan.addressesOf(peer);
        })
        .compose(onLan -> {
          running.onLan = onLan;
          return neighbours.toAsk(LookupMessage.key(peer));
        })
        .onSuccess(running::begin)
        .onFailure(problem -> running.end(false, STOPPING));
    return running.await(isForSync, waitMillis);
  }

  /** Counts a failed route through a neighbour that claimed to be connected to the peer. */
  private void countFailure(PeerRoute route) {
    if (route.address() == null && route.relay() != null) {
      relayFailures.merge(route.relay(), 1, Integer::sum);
    }
  }

  private boolean isUnreliable(PeerId neighbour) {
    return relayFailures.getOrDefault(neighbour, 0) >= RELAY_FAILURES_MAX;
  }

  /** Opens a stream that a neighbour relays to a peer. */
  Future<PeerStream> openCircuit(PeerId relay, PeerId peer, boolean isInternal) {
    return network
        .openStream(relay, isInternal ? ReachVerticle.INTERNAL_PASS : ReachVerticle.PASS)
        .map(stream -> {
          var _ = stream.write(Buffer.buffer(peer.toBytes())); // else reading fails, too
          return stream;
        });
  }

  /** Opens the kind of circuit that the lookup is for. If both kinds of request wait, either will do. */
  private Future<ConnectAnswer> connectThrough(PeerId relay, PeerId peer) {
    RunningLookup running = lookups.get(peer);
    if (running != null && !running.isOfApplication) {
      return connectThrough(relay, peer, running.isInternal);
    }
    return connectThrough(relay, peer, false)
        .recover(problem -> RelayService.isFull(problem) && running != null && running.isInternal
            ? connectThrough(relay, peer, true)
            : Future.failedFuture(problem));
  }

  private Future<ConnectAnswer> connectThrough(PeerId relay, PeerId peer, boolean isInternal) {
    return openCircuit(relay, peer, isInternal)
        .compose(
            stream -> onDemand.connect(stream, peer).compose(answer -> orRelayFull(stream, answer)))
        .onSuccess(answer -> {
          if (answer.refusal() == null) {
            relayFailures.remove(relay);
          }
        });
  }

  /** The server sees only a closed socket. A write fails with the relay's reset code. */
  private static Future<ConnectAnswer> orRelayFull(PeerStream stream, ConnectAnswer answer) {
    return answer.refusal() == null
        ? Future.succeededFuture(answer)
        : stream
            .write(Buffer.buffer())
            .transform(written -> RelayService.isFull(written.cause())
                ? Future.failedFuture(written.cause())
                : Future.succeededFuture(answer));
  }

  /** Checks that a relay leads to a peer. That disturbs no connection to the peer. */
  Future<Reached> probe(PeerId relay, PeerId peer) {
    return openCircuit(relay, peer, true)
        .compose(stream -> onDemand
            .look(stream, peer)
            .compose(answer -> peer.equals(answer.peer())
                ? Future.succeededFuture(answer)
                : orRelayFull(stream, answer)))
        .map(answer -> new Reached(
            peer.equals(answer.peer()), answer.detail(), answer.refusal() == CloseReason.SURPLUS))
        .otherwise(problem ->
            new Reached(false, String.valueOf(problem.getMessage()), RelayService.isFull(problem)));
  }

  /** Closes the direct on-demand connection to a peer. */
  Future<?> closeVisit(PeerId peer) {
    return neighbours
        .connectionsOf(peer)
        .compose(all -> Future.all(all.stream()
            .filter(one -> !one.address().isThrough()
                && onDemand.servers().contains(one.token().serverId()))
            .map(one -> network.disconnect(one.token()))
            .toList()));
  }

  /** Closes the connections through a relay that are unresponsive or lead to these hubs, so that requests take another route. */
  Future<?> closeDeadCircuits(PeerId relay, List<PeerId> hubs) {
    return neighbours
        .peers()
        .compose(all -> Future.all(all.stream()
            .map(PeerStatus::connection)
            .filter(one -> relay.equals(one.address().relay()))
            .filter(one -> hubs.contains(one.peer()) || !neighbours.isResponsive(one))
            .map(one -> network.disconnect(one.token()))
            .toList()));
  }

  /** Connects to the relay of a route, unless it has none or that is a neighbour. */
  private Future<Void> connectToRelay(PeerRoute route) {
    PeerId relay = route.relay();
    ListenAddress address = route.address();
    if (relay == null || address == null) {
      return Future.succeededFuture();
    }
    Future<Void> running = relayDials.get(route);
    if (running != null) {
      return running;
    }
    Promise<Void> connected = Promise.promise();
    relayDials.put(route, connected.future());
    // On a slow link, a second connection to the relay would replace the first.
    neighbours
        .mayRelayTo(relay)
        .compose(isNeighbour -> isNeighbour ? Future.succeededFuture() : dialRelay(address, relay))
        .onComplete(end -> context.runOnContext(turn -> {
          relayDials.remove(route);
          connected.handle(end);
        }));
    return connected.future();
  }

  private Future<Void> dialRelay(ListenAddress address, PeerId relay) {
    return Future.<ConnectAnswer>future(dialled -> dials.begin(
            () -> true,
            () -> dialAt(address, relay, false)
                .onComplete(answer -> context.runOnContext(turn -> {
                  dials.ended(!timedOut(answer));
                  dialled.handle(answer);
                }))))
        // A refusal may mean that another dial has just connected.
        .compose(answer -> answer.refusal() == null
                || answer.refusal() == CloseReason.ALREADY_CONNECTED
                || answer.refusal().isLostToAnother()
            ? Future.succeededFuture()
            : Future.failedFuture("the relay has refused the connection: " + answer.refusal()));
  }

  /** Dials the address of a peer or of its relay. */
  private Future<ConnectAnswer> dialAt(ListenAddress address, PeerId there, boolean isOnLan) {
    return neighbours.peers().compose(all -> {
      List<PeerStatus> direct = all.stream()
          .filter(
              one -> NeighbourClient.isNeighbour(one) && one.connection().peer().equals(there))
          .toList();
      if (!direct.isEmpty() && direct.stream().noneMatch(neighbours::isResponsive)) {
        // A second connection would replace the first, which may survive the outage.
        return Future.failedFuture("the node at this address is unresponsive");
      }
      boolean isOfHub = hubs.routesThrough(there).contains(new PeerRoute(there, address));
      if (isOfHub) {
        records.expect(address, there, now());
      }
      boolean reachable = AddressKind.of(address) == AddressKind.PUBLIC
          || all.stream().anyMatch(one -> AddressKind.reaches(one.connection().address(), address));
      boolean mayDial = (isOnLan || isOfHub)
          ? records.mayDialOwner(address, there, now())
          : address.port() != 0 && reachable && records.mayDial(address, there, now());
      if (!mayDial) {
        return Future.failedFuture("the address is not dialable, or was dialled recently");
      }
      return (isOnLan ? lan.dial(address) : onDemand.visit(address, there)).map(answer -> {
        if (answer.refusal() == null) {
          records.authenticated(address, there, now());
        } else if (there.equals(answer.peer())) {
          records.refused(address, there, now());
        } else if (answer.waitMillis() > 0) {
          records.busy(address, answer.waitMillis() * 1_000_000L, now());
        }
        return answer;
      });
    });
  }

  /**
   * Replaces a relayed connection with a direct one, if either end is dialable. A relayed
   * connection that stays in use is tried again each minute.
   * The polls of an idle node don't trigger it, or it would dial every replica.
   */
  Future<Void> bypassRelay(PeerId peer) {
    Long dueAt = bypassDueAt.get(peer);
    if (ask == Ask.OFF || dueAt == null || now() - dueAt < 0) {
      return Future.succeededFuture();
    }
    bypassDueAt.put(peer, now() + BYPASS_RETRY_NANOS);
    return neighbours
        .connectionsOf(peer)
        .compose(
            all -> !all.isEmpty() && all.stream().allMatch(one -> one.address().isThrough())
                ? connectDirectly(peer)
                : Future.succeededFuture());
  }

  private Future<Void> connectDirectly(PeerId peer) {
    return neighbours
        .ask(peer, ReachRequestCodec.WHERE_ARE_YOU.alone())
        .compose(answer -> dial(ReachRequestCodec.address(answer), peer))
        .recover(
            hidden -> neighbours.ask(peer, ReachRequestCodec.DIAL_ME.alone()).mapEmpty());
  }

  /** Dials a peer on demand; fails unless it connects. A second direct connection would replace the first, and reset its streams. */
  Future<Void> dial(@Nullable ListenAddress address, PeerId peer) {
    if (address == null) {
      return Future.failedFuture("the peer is not dialable");
    }
    return neighbours
        .mayRelayTo(peer)
        .compose(isNeighbour -> isNeighbour
            ? Future.succeededFuture()
            : dialAt(address, peer, false)
                .compose(answer -> answer.refusal() == null
                    ? Future.succeededFuture()
                    : Future.failedFuture("the peer is not dialable")));
  }
}
