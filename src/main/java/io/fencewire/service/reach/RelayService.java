package io.fencewire.service.reach;

import io.fencewire.api.PeerException;
import io.fencewire.api.PeerStream;
import io.fencewire.bus.SingleTimer;
import io.fencewire.peer.Failure;
import io.fencewire.peer.PeerId;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Relays circuits between two peers. It sees only bytes that are encrypted end to end. All circuits
 * share one rate limit, and none is closed because of its length. At a limit, a new circuit replaces the least
 * recently used one. Only its ends know whether a reply is due, so one of them closes it.
 *
 * <p>A circuit is opened either for an application or for internal requests. Each kind has a small
 * reserve, and beyond that they share the limit. So one kind never takes all circuits.
 */
final class RelayService {
  /** The default limit of concurrent circuits in an open network. */
  static final int STREAMS_MAX = 64;

  /** The same for one peer. */
  static final int STREAMS_PER_PEER_MAX = 8;

  /** The circuits that are reserved for each kind, at least. */
  private static final int RESERVED_MIN = 8;

  /** How many of them one peer may have. */
  static final int RESERVED_PER_PEER = 2;

  /** The reset code of a circuit that a limit has refused. */
  static final long FULL = 1;

  /** How many chunks of a stream are buffered here. */
  private static final int CHUNKS_MAX = 8;

  /** The timeout for a half-closed circuit. */
  private static final long TIMEOUT_MILLIS = 2_000;

  /** The timeout for a circuit's header, which comes a round trip after the stream was accepted. */
  private static final long HEADER_MILLIS = 10_000;

  /** A circuit that has carried bytes within this time is not asked to close. */
  private static final long QUIET_NANOS = 100_000_000L;

  /** Its ends keep an internal circuit this long, so an application does not wait for a younger one. */
  private static final long INTERNAL_QUIET_NANOS = 5_000_000_000L;

  private final Vertx vertx;
  private final ReachOptions options;
  private final FairRateLimiter limiter;
  private final Port port;
  private final LongSupplier nanoTime;
  // Both have the least recently used first.
  private final Set<Circuit> circuits = new LinkedHashSet<>();
  private final Map<PeerId, Set<Circuit>> byCaller = new HashMap<>();
  private int internal;
  private long begun;
  private long refused;
  private long relayedBytes;
  private boolean isDraining;

  /** The relay's access to its peers. */
  interface Port {
    /** Opens the next stream of a caller's circuit to a target. */
    Future<PeerStream> onward(PeerId caller, PeerId target, boolean isInternal);

    /** See {@link NeighbourClient#release}. */
    Future<Boolean> release(PeerId neighbour, PeerId peer);

    /** A circuit was refused, because this many are in use. */
    void full(int circuits);
  }

  RelayService(Vertx vertx, ReachOptions options, Port port, LongSupplier nanoTime) {
    this.vertx = vertx;
    this.options = options;
    this.limiter = new FairRateLimiter(Math.max(1, options.passBytes()));
    this.port = port;
    this.nanoTime = nanoTime;
  }

  /** Whether a stream has failed at a limit, so that a retry may succeed. */
  static boolean isFull(@Nullable Throwable problem) {
    return problem instanceof LimitException
        || (problem instanceof PeerException refusal
            && (refusal.failure() == Failure.BUSY || refusal.code() == FULL));
  }

  /** A failure at a limit. */
  static Exception full(String why) {
    return new LimitException(why);
  }

  private static final class LimitException extends Exception {
    private static final long serialVersionUID = 1;

    private LimitException(String why) {
      super(why, null, false, false);
    }
  }

  /** Opens a circuit for this stream, which begins with the target's peer id. */
  void open(PeerStream from, boolean isInternal) {
    if (options.passBytes() == 0) {
      refused++;
      from.reset(0);
      return;
    }
    Set<Circuit> own = openedBy(from.peer());
    int ownOfKind =
        (int) own.stream().filter(one -> one.isInternal == isInternal).count();
    Usage ofCaller = new Usage(
        isInternal, ownOfKind, own.size(), options.circuitsPerPeerMax(), RESERVED_PER_PEER);
    Usage ofRelay = usage(isInternal);
    Circuit circuit = new Circuit(from, isInternal);
    if (ofCaller.isFull() || ofRelay.isFull()) {
      Usage full = ofCaller.isFull() ? ofCaller : ofRelay;
      Circuit idle = leastRecent(ofCaller.isFull() ? own : circuits, one -> one.makesRoomIn(full));
      if (idle == null) {
        refuse(circuit);
      } else {
        idle.successor = circuit;
        var _ = idle.release();
      }
    } else {
      begun++;
      internal += isInternal ? 1 : 0;
      circuits.add(circuit);
      byCaller.computeIfAbsent(from.peer(), none -> new LinkedHashSet<>()).add(circuit);
      circuit.begin();
    }
  }

  /** The circuits of one caller or of all, as they count for a new circuit of one kind. */
  private record Usage(boolean isInternal, int ofKind, int total, int limit, int reserve) {
    /** Applications never get more than the limit, also with their reserve. */
    private boolean isKindFull() {
      return !isInternal && ofKind >= limit;
    }

    /** The shared circuits that the other kind has. */
    private int sharedOfOther() {
      return Math.max(0, total - ofKind - reserve);
    }

    private boolean isFull() {
      return isKindFull() || (ofKind >= reserve && ofKind - reserve + sharedOfOther() >= limit);
    }
  }

  private Usage usage(boolean isInternal) {
    return new Usage(
        isInternal,
        isInternal ? internal : circuits.size() - internal,
        circuits.size(),
        options.circuitsMax(),
        Math.max(RESERVED_MIN, options.circuitsMax() / 8));
  }

  private void refuse(Circuit waiting) {
    refused++;
    waiting.from.reset(FULL);
    if (usage(waiting.isInternal).isFull()) {
      port.full(circuits.size());
    }
  }

  private Set<Circuit> openedBy(PeerId caller) {
    return byCaller.getOrDefault(caller, Set.of());
  }

  private @Nullable Circuit leastRecent(Collection<Circuit> among, Predicate<Circuit> fits) {
    long now = nanoTime.getAsLong();
    return among.stream()
        .takeWhile(one -> now - one.usedAt >= QUIET_NANOS)
        .filter(one -> one.to != null && !one.isReleasing && fits.test(one))
        .findFirst()
        .orElse(null);
  }

  /** Has an idle circuit closed that leads through this neighbour to the target. */
  Future<Boolean> release(PeerId next, PeerId target) {
    Circuit idle =
        leastRecent(circuits, one -> one.leadsTo(next) && one.target().equals(target));
    return idle == null ? Future.succeededFuture(false) : idle.release();
  }

  /** Whether a circuit connects these two peers. */
  boolean joins(PeerId one, PeerId other) {
    return openedBy(one).stream().anyMatch(circuit -> circuit.leadsTo(other))
        || openedBy(other).stream().anyMatch(circuit -> circuit.leadsTo(one));
  }

  /** The number of open circuits. */
  long streams() {
    return circuits.size();
  }

  /** The counters, by name. */
  Map<String, Long> counters() {
    return Map.of(
        "streams_passed", begun, "streams_refused", refused, "bytes_passed", relayedBytes);
  }

  private void drain() {
    if (!isDraining) { // else the running drain, or its timer, sends it
      isDraining = true;
      long nanos = limiter.drain(nanoTime.getAsLong());
      if (nanos == 0) {
        isDraining = false;
      } else {
        vertx.timer(nanos, TimeUnit.NANOSECONDS).onSuccess(fired -> {
          isDraining = false;
          drain();
        });
      }
    }
  }

  /** Two streams, spliced together. */
  private final class Circuit {
    private final PeerStream from;
    private final boolean isInternal;
    private final Buffer header = Buffer.buffer();
    private final SingleTimer timer = new SingleTimer(vertx);
    private final List<Direction> directions = new ArrayList<>();
    private boolean isEnding;
    private @Nullable PeerStream to;
    private long usedAt = nanoTime.getAsLong();
    private boolean isReleasing;

    /** The circuit that waits for its slot. */
    private @Nullable Circuit successor;

    private Circuit(PeerStream from, boolean isInternal) {
      this.from = from;
      this.isInternal = isInternal;
    }

    private boolean makesRoomIn(Usage full) {
      return isInternal == full.isInternal
          || (!full.isKindFull()
              && full.sharedOfOther() > 0
              && (!isInternal || nanoTime.getAsLong() - usedAt >= INTERNAL_QUIET_NANOS));
    }

    private boolean leadsTo(PeerId next) {
      return to != null && to.peer().equals(next);
    }

    private PeerId target() {
      return PeerId.of(header.getBytes(0, PeerId.SIZE));
    }

    private void used() {
      if (circuits.remove(this)) {
        usedAt = nanoTime.getAsLong();
        circuits.add(this);
        openedBy(from.peer()).remove(this);
        openedBy(from.peer()).add(this);
      }
    }

    /** Asks the caller to close it. It never fails: without an answer the circuit stays, and its successor is told to retry. */
    private Future<Boolean> release() {
      isReleasing = true;
      return port.release(from.peer(), target()).andThen(closes -> {
        if (!closes.result()) {
          keep();
        } else if (circuits.contains(this) && !isEnding) {
          timer.arm(TIMEOUT_MILLIS, this::keep);
        }
      });
    }

    private void keep() {
      isReleasing = false;
      used();
      if (successor != null) {
        refuse(successor);
        successor = null;
      }
    }

    private boolean remove() {
      if (!circuits.remove(this)) {
        return false;
      }
      timer.disarm();
      internal -= isInternal ? 1 : 0;
      byCaller.computeIfPresent(
          from.peer(), (peer, own) -> own.remove(this) && own.isEmpty() ? null : own);
      Circuit next = successor;
      successor = null;
      if (next != null) {
        open(next.from, next.isInternal);
      }
      return true;
    }

    private void notOpened(Throwable problem) {
      if (isFull(problem)) { // the target has too many streams
        var _ = RelayService.this.release(target(), target());
      }
      abort(problem);
    }

    private void begin() {
      timer.arm(HEADER_MILLIS, this::abort);
      from.exceptionHandler(problem -> abort(problem));
      from.endHandler(end -> abort());
      from.handler(bytes -> {
        header.appendBuffer(bytes);
        if (header.length() >= PeerId.SIZE) {
          from.pause();
          timer.disarm();
          port.onward(from.peer(), target(), isInternal)
              .onFailure(this::notOpened)
              .onSuccess(this::join);
        }
      });
    }

    private void join(PeerStream opened) {
      if (!circuits.contains(this)) { // the incoming stream has ended meanwhile
        opened.reset(0);
        return;
      }
      to = opened;
      if (header.length() > PeerId.SIZE) {
        opened
            .write(header.getBuffer(PeerId.SIZE, header.length()))
            .onFailure(problem -> abort(problem));
      }
      directions.add(new Direction(from, opened));
      directions.add(new Direction(opened, from));
      directions.forEach(Direction::begin);
    }

    /** One direction of the circuit. */
    private final class Direction {
      private final PeerStream source;
      private final PeerStream target;
      private final FairRateLimiter.Flow flow = limiter.new Flow();
      private Future<Void> written = Future.succeededFuture();

      private Direction(PeerStream source, PeerStream target) {
        this.source = source;
        this.target = target;
      }

      private void begin() {
        source.exceptionHandler(problem -> abort(problem));
        source.endHandler(end -> add(0, () -> written.onSuccess(all -> Circuit.this.end(target))));
        source.pause();
        source.handler(bytes -> add(bytes.length(), () -> write(bytes)));
        source.fetch(CHUNKS_MAX);
      }

      private void add(int bytes, Runnable task) {
        flow.add(bytes, task);
        drain();
      }

      private void write(Buffer bytes) {
        relayedBytes += bytes.length();
        used();
        written = target.write(bytes);
        written.onSuccess(left -> source.fetch(1)).onFailure(problem -> abort(problem));
      }
    }

    /** Forwards the end of one direction. The other direction then has a limited time to end. */
    private void end(PeerStream target) {
      var _ = target.end(); // a failure also reaches its exception handler
      if (isEnding) {
        remove();
      } else {
        isEnding = true;
        timer.arm(TIMEOUT_MILLIS, this::abort);
      }
    }

    private void abort() {
      abort(null);
    }

    private void abort(@Nullable Throwable problem) {
      if (remove()) {
        directions.forEach(one -> one.flow.clear());
        from.reset(isFull(problem) ? FULL : 0);
        if (to != null) {
          to.reset(0);
        }
      }
    }
  }
}
