package io.fencewire.service.reach;

import io.fencewire.api.PeerStream;
import io.fencewire.bus.SingleTimer;
import io.fencewire.peer.PeerId;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Relays circuits between two peers. It sees only bytes that are encrypted end to end. All circuits
 * share one rate limit, and none is closed because of its length.
 */
final class RelayService {
  /** The limit of concurrent circuits. */
  static final int STREAMS_MAX = 64;

  /** The limit of concurrent circuits from one peer. */
  static final int STREAMS_PER_PEER_MAX = 8;

  /** The reset code of a circuit that a limit has refused. */
  static final long FULL = 1;

  /** How many chunks of a stream are buffered here. */
  private static final int CHUNKS_MAX = 8;

  /** The timeout for a half-closed circuit. */
  private static final long TIMEOUT_MILLIS = 2_000;

  /** The timeout for a circuit's header, which comes a round trip after the stream was accepted. */
  private static final long HEADER_MILLIS = 10_000;

  private final Vertx vertx;
  private final long rate;
  private final FairRateLimiter limiter;
  private final Function<PeerId, Future<PeerStream>> onward;
  private final LongSupplier nanoTime;
  private final Set<Circuit> circuits = new HashSet<>();
  private long begun;
  private long refused;
  private long relayedBytes;
  private boolean isDraining;

  /**
   * Creates a relay without circuits.
   *
   * @param rate bytes per second; 0 disables relaying
   * @param onward opens a stream to a peer
   */
  RelayService(
      Vertx vertx, long rate, Function<PeerId, Future<PeerStream>> onward, LongSupplier nanoTime) {
    this.vertx = vertx;
    this.rate = rate;
    this.limiter = new FairRateLimiter(Math.max(1, rate));
    this.onward = onward;
    this.nanoTime = nanoTime;
  }

  /** Opens a circuit for this stream, which begins with the target's peer id. */
  void open(PeerStream from) {
    long ofThisPeer =
        circuits.stream().filter(one -> one.from.peer().equals(from.peer())).count();
    if (rate == 0 || circuits.size() >= STREAMS_MAX || ofThisPeer >= STREAMS_PER_PEER_MAX) {
      refused++;
      from.reset(rate == 0 ? 0 : FULL);
    } else {
      begun++;
      Circuit circuit = new Circuit(from);
      circuits.add(circuit);
      circuit.begin();
    }
  }

  /** Whether a circuit connects these two peers. */
  boolean joins(PeerId one, PeerId other) {
    return circuits.stream().anyMatch(circuit -> circuit.joins(one, other));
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
    private final Buffer header = Buffer.buffer();
    private final SingleTimer timer = new SingleTimer(vertx);
    private final List<Direction> directions = new ArrayList<>();
    private boolean isEnding;
    private @Nullable PeerStream to;

    private Circuit(PeerStream from) {
      this.from = from;
    }

    private boolean joins(PeerId one, PeerId other) {
      return to != null && Set.of(one, other).equals(Set.of(from.peer(), to.peer()));
    }

    private void begin() {
      timer.arm(HEADER_MILLIS, this::abort);
      from.exceptionHandler(problem -> abort());
      from.endHandler(end -> abort());
      from.handler(bytes -> {
        header.appendBuffer(bytes);
        if (header.length() >= PeerId.SIZE) {
          from.pause();
          timer.disarm();
          onward
              .apply(PeerId.of(header.getBytes(0, PeerId.SIZE)))
              .onFailure(problem -> abort())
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
        opened.write(header.getBuffer(PeerId.SIZE, header.length())).onFailure(problem -> abort());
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
        source.exceptionHandler(problem -> abort());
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
        written = target.write(bytes);
        written.onSuccess(left -> source.fetch(1)).onFailure(problem -> abort());
      }
    }

    /** Forwards the end of one direction. The other direction then has a limited time to end. */
    private void end(PeerStream target) {
      var unused = target.end(); // a failure also reaches its exception handler
      if (isEnding) {
        circuits.remove(this);
        timer.disarm();
      } else {
        isEnding = true;
        timer.arm(TIMEOUT_MILLIS, this::abort);
      }
    }

    private void abort() {
      if (circuits.remove(this)) {
        timer.disarm();
        directions.forEach(one -> one.flow.clear());
        from.reset(0);
        if (to != null) {
          to.reset(0);
        }
      }
    }
  }
}
