package io.fencewire.service.reach;

import io.fencewire.bus.SingleTimer;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerStatus;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.message.DirectMessage.Reached;
import io.fencewire.bus.message.ServerAnswer.ConnectAnswer;
import io.fencewire.common.BoundedMap;
import io.fencewire.peer.AddressKind;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.Direction;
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
import org.jspecify.annotations.Nullable;

/** The peers for which applications of this node look, and the connections that are made to them. */
final class RouteFinder {
  /** Peers that are looked for at a time. */
  static final int SEARCHES_MAX = 256;

  /** After so many promises in a row that led nowhere a neighbour is tried last. */
  private static final int DOUBTS_MAX = 3;

  /** A connection that has won over another one is there after this time. */
  private static final long ANOTHER_MILLIS = 2_000;

  private static final long SLOT_POLL_MILLIS = 250;

  private static final Set<CloseReason> LATE =
      Set.of(CloseReason.HANDSHAKE_TIMEOUT, CloseReason.SOCKET_CLOSED, CloseReason.SOCKET_FAILED);

  private final DialLimiter turns = new DialLimiter();
  private final Context context;
  private final PeerNetwork network;
  private final NeighbourClient neighbours;
  private final PeerId self;
  private final Ask ask;
  private final ReachVerticle.Guests guests;
  private final Consumer<byte[]> publish;
  private final PeerRecordCache cards = new PeerRecordCache();
  private final Map<PeerId, Errand> errands = new HashMap<>();
  private final Map<PeerId, Integer> doubts = new BoundedMap<>(SEARCHES_MAX);
  private final Set<PeerId> relayed = Collections.newSetFromMap(new BoundedMap<>(4 * SEARCHES_MAX));
  private long failed;
  private long refused;

  RouteFinder(
      Context context,
      PeerNetwork network,
      NeighbourClient neighbours,
      PeerId self,
      Ask ask,
      ReachVerticle.Guests guests,
      Consumer<byte[]> publish) {
    this.context = context;
    this.network = network;
    this.neighbours = neighbours;
    this.self = self;
    this.ask = ask;
    this.guests = guests;
    this.publish = publish;
  }

  private long now() {
    return RuntimeEnvironment.of(context.owner()).nanoTime().getAsLong();
  }

  /** A peer tells where it is. */
  void told(PeerId author, PeerRecord card) {
    cards.told(author, card, now());
    Errand errand = errands.get(author);
    if (errand != null) {
      errand.turn(search -> search.told(card, now()));
    }
  }

  /** There is a connection to a peer, whichever end has found the way. */
  void connected(PeerId peer, boolean isRelayed) {
    if (isRelayed) {
      relayed.add(peer);
    } else {
      relayed.remove(peer);
    }
    Errand errand = errands.get(peer);
    if (errand != null) {
      errand.connected();
    }
  }

  /** How many there are. */
  long size() {
    return errands.size();
  }

  /** What came to nothing, or was not begun. */
  Map<String, Long> counters() {
    return Map.of("searches_failed", failed, "searches_refused", refused);
  }

  /** A peer that is looked for. */
  private final class Errand implements RouteLookup.Port {
    private final PeerId peer;
    private final Promise<Reached> end = Promise.promise();
    private @Nullable RouteLookup search;
    private boolean wasRefused;
    private final SingleTimer timer = new SingleTimer(context.owner());

    private Errand(PeerId peer) {
      this.peer = peer;
    }

    private void begin(List<PeerId> neighbours) {
      if (end.future().isComplete()) {
        return;
      }
      List<PeerId> publishers =
          ask != Ask.NETWORK ? List.of() : neighbours.isEmpty() ? List.of(self) : neighbours;
      RouteLookup begun =
          new RouteLookup(neighbours, publishers, RouteFinder.this::isDoubtful, this, now());
      PeerRecord known = cards.of(peer, now());
      if (ask == Ask.NETWORK && known != null && !known.ways().isEmpty()) {
        begun.remember(known.ways().get(0));
      }
      search = begun;
      arm(begun);
    }

    private void turn(Consumer<RouteLookup> event) {
      if (search != null && !end.future().isComplete()) {
        event.accept(search);
        arm(search);
      }
    }

    private void later(Runnable event) {
      context.runOnContext(turn -> event.run());
    }

    private void arm(RouteLookup current) {
      timer.disarm();
      OptionalLong next = current.deadline(now());
      if (next.isPresent()) {
        long millis = (next.getAsLong() - now()) / 1_000_000 + 1;
        timer.arm(millis, () -> turn(one -> one.wake(now())));
      }
    }

    @Override
    public void ask(PeerId neighbour) {
      neighbours
          .ask(neighbour, ReachRequestCodec.WHERE.of(peer))
          .onComplete(answer -> later(() -> turn(one -> one.answered(
              neighbour, answer.succeeded() && ReachRequestCodec.isYes(answer.result()), now()))));
    }

    @Override
    public void askNetwork(PeerId neighbour) {
      if (neighbour.equals(self)) {
        publish.accept(PeerRecord.question(peer));
      } else {
        neighbours
            .ask(neighbour, ReachRequestCodec.ASK_NETWORK.of(peer))
            .onComplete(answer ->
                wasRefused |= answer.failed() || !ReachRequestCodec.isYes(answer.result()));
      }
    }

    @Override
    public void take(PeerRoute way) {
      later(() -> turns.begin(() -> !end.future().isComplete(), () -> takeNow(way)));
    }

    private void takeNow(PeerRoute way) {
      Future<ConnectAnswer> taken = way.address() == null
          ? through(Objects.requireNonNull(way.relay()), peer)
          : visit(way, peer);
      taken.onComplete(answer -> later(() -> turns.ended(!isLate(answer))));
      taken.onComplete(answer -> later(() -> turn(one -> {
        CloseReason refusal = answer.succeeded() ? answer.result().refusal() : null;
        if (answer.succeeded() && refusal == null) {
          one.found();
        } else if (refusal != null && refusal.isLostToAnother()) { // the peer looks for us, too
          context.owner().setTimer(ANOTHER_MILLIS, late -> turn(same -> same.lost(way, now())));
        } else {
          doubt(way);
          one.lost(way, now());
        }
      })));
    }

    private void connected() {
      if (!end.future().isComplete()) {
        end(true, "");
      }
    }

    @Override
    public void end(boolean connected, String why) {
      timer.disarm();
      errands.remove(peer, this);
      failed += connected ? 0 : 1;
      String hint = wasRefused && !connected ? "; a peer did not forward the lookup, so retry" : "";
      end.tryComplete(new Reached(connected, why + hint)); // a way may have led there meanwhile
    }
  }

  /** Whether an end has waited in vain for the handshake; the one that is told sees it cut off. */
  private static boolean isLate(AsyncResult<ConnectAnswer> answer) {
    CloseReason refusal = answer.succeeded() ? answer.result().refusal() : null;
    return refusal != null && LATE.contains(refusal);
  }

  /**
   * As {@link #reach}, but first waits up to so long for a free stream at the relays, and leaves one
   * to applications. A full relay would make a replica look unreachable.
   */
  Future<Reached> reachForSync(PeerId peer, long waitMillis) {
    return neighbours.peers().otherwise(List.of()).compose(all -> {
      Map<PeerId, Integer> streams = new HashMap<>();
      for (PeerStatus one : all) {
        PeerConnection connection = one.connection();
        if (connection.peer().equals(peer) && one.state() == ConnectionState.LIVE) {
          return Future.succeededFuture(new Reached(true, ""));
        }
        if (connection.address().isThrough() && connection.direction() == Direction.OUTBOUND) {
          streams.merge(Objects.requireNonNull(connection.address().relay()), 1, Integer::sum);
        }
      }
      int taken = errands.size() + streams.values().stream().reduce(0, Math::max);
      if (taken < RelayService.STREAMS_OF_ONE_MAX - 1
          || waitMillis <= 0
          || errands.containsKey(peer)) {
        return reach(peer);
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

  /** Looks for a way to this peer. */
  Future<Reached> reach(PeerId peer) {
    Errand known = errands.get(peer);
    if (known != null) {
      return known.end.future();
    }
    if (ask == Ask.OFF || peer.equals(self) || errands.size() >= SEARCHES_MAX) {
      refused++;
      return Future.succeededFuture(new Reached(
          false,
          ask == Ask.OFF
              ? "reach.ask is off"
              : peer.equals(self) ? "it is this node" : "the limit of " + SEARCHES_MAX + " concurrent route lookups is reached"));
    }
    Errand errand = new Errand(peer);
    errands.put(peer, errand);
    neighbours
        .all()
        .onSuccess(errand::begin)
        .onFailure(problem -> errand.end(false, "the node is stopping"));
    return errand.end.future();
  }

  /** A neighbour has said that it is connected to a peer, and nothing came of it. */
  private void doubt(PeerRoute way) {
    if (way.address() == null && way.relay() != null) {
      doubts.merge(way.relay(), 1, Integer::sum);
    }
  }

  private boolean isDoubtful(PeerId neighbour) {
    return doubts.getOrDefault(neighbour, 0) >= DOUBTS_MAX;
  }

  private Future<ConnectAnswer> through(PeerId relay, PeerId peer) {
    return network
        .openStream(relay, ReachVerticle.PASS)
        .compose(stream -> {
          var unused = stream.write(Buffer.buffer(peer.toBytes())); // else connect fails, too
          return guests.connect(stream, peer);
        })
        .onSuccess(answer -> {
          if (answer.refusal() == null) {
            doubts.remove(relay);
          }
        });
  }

  /** The address is that of the peer, or of one that passes on what comes for it. */
  private Future<ConnectAnswer> visit(PeerRoute way, PeerId peer) {
    ListenAddress address = Objects.requireNonNull(way.address());
    PeerId there = way.relay() == null ? peer : way.relay();
    return neighbours.peers().compose(all -> {
      if (way.relay() != null
          && all.stream()
              .anyMatch(
                  one -> NeighbourClient.isOne(one) && one.connection().peer().equals(there))) {
        return through(there, peer); // on a slow link, a second connection would replace the first
      }
      boolean reachable = AddressKind.of(address) == AddressKind.PUBLIC
          || all.stream().anyMatch(one -> AddressKind.reaches(one.connection().address(), address));
      if (address.port() == 0 || !reachable || !cards.mayDial(address, now())) {
        return Future.failedFuture("the address is not dialable, or was dialled recently");
      }
      return guests.visit(address, there).compose(answer -> {
        if (answer.refusal() != null) {
          return Future.succeededFuture(answer);
        }
        cards.proven(address);
        return way.relay() == null ? Future.succeededFuture(answer) : through(way.relay(), peer);
      });
    });
  }

  /**
   * Where one end can be dialled, the other dials it: then no relay is needed. It is tried once for
   * each relayed connection, and not for the polls of an idle node, which would dial every replica.
   */
  void bypassRelay(PeerId peer) {
    if (ask == Ask.OFF || !relayed.remove(peer)) {
      return;
    }
    neighbours
        .ask(peer, ReachRequestCodec.WHERE_ARE_YOU.alone())
        .compose(answer -> dial(ReachRequestCodec.address(answer), peer))
        .recover(
            hidden -> neighbours.ask(peer, ReachRequestCodec.DIAL_ME.alone()).mapEmpty());
  }

  /** Dials a peer, for once; fails unless there is a connection. */
  Future<Void> dial(@Nullable ListenAddress address, PeerId peer) {
    return address == null
        ? Future.failedFuture("the peer is not dialable")
        : visit(new PeerRoute(null, address), peer)
            .compose(answer -> answer.refusal() == null
                ? Future.succeededFuture()
                : Future.failedFuture("the peer is not dialable"));
  }
}
