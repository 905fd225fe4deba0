package io.fencewire.service.reach;

import io.fencewire.bus.SingleTimer;
import io.fencewire.api.PeerStream;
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
 * Passes on what a peer has for another one. It sees bytes that only the two can read. All that is
 * passed on shares one rate, and nothing is cut off for its length.
 */
final class RelayService {
  /** Streams at a time. */
  static final int STREAMS_MAX = 64;

  /** Streams of one peer at a time. */
  static final int STREAMS_OF_ONE_MAX = 8;

  /** Pieces of a stream that wait here at a time. */
  private static final int PIECES_MAX = 8;

  /** A stream that does not say where it goes, or one of whose ends is over, has this time. */
  private static final long WORD_MILLIS = 2_000;

  private final Vertx vertx;
  private final long rate;
  private final FairRateLimiter pace;
  private final Function<PeerId, Future<PeerStream>> onward;
  private final LongSupplier nanoTime;
  private final Set<Passage> passages = new HashSet<>();
  private long begun;
  private long refused;
  private long passed;
  private boolean isPassing;

  /**
   * Passes nothing on yet.
   *
   * @param rate bytes a second; 0 for none at all
   * @param onward opens a stream to a peer
   */
  RelayService(
      Vertx vertx, long rate, Function<PeerId, Future<PeerStream>> onward, LongSupplier nanoTime) {
    this.vertx = vertx;
    this.rate = rate;
    this.pace = new FairRateLimiter(Math.max(1, rate));
    this.onward = onward;
    this.nanoTime = nanoTime;
  }

  /** A peer has something for another one; it begins with the identity of that one. */
  void pass(PeerStream from) {
    long ofThisPeer =
        passages.stream().filter(one -> one.from.peer().equals(from.peer())).count();
    if (rate == 0 || passages.size() >= STREAMS_MAX || ofThisPeer >= STREAMS_OF_ONE_MAX) {
      refused++;
      from.reset(0);
    } else {
      begun++;
      Passage passage = new Passage(from);
      passages.add(passage);
      passage.begin();
    }
  }

  /** Whether something is passed on between these two. */
  boolean joins(PeerId one, PeerId other) {
    return passages.stream().anyMatch(passage -> passage.joins(one, other));
  }

  /** Streams that are passed on now. */
  long streams() {
    return passages.size();
  }

  /** What it has counted, by name. */
  Map<String, Long> counters() {
    return Map.of("streams_passed", begun, "streams_refused", refused, "bytes_passed", passed);
  }

  private void passOn() {
    if (!isPassing) { // else it follows in this turn, or when the rate allows it
      isPassing = true;
      long nanos = pace.turn(nanoTime.getAsLong());
      if (nanos == 0) {
        isPassing = false;
      } else {
        vertx.timer(nanos, TimeUnit.NANOSECONDS).onSuccess(fired -> {
          isPassing = false;
          passOn();
        });
      }
    }
  }

  /** Two streams made one. */
  private final class Passage {
    private final PeerStream from;
    private final Buffer header = Buffer.buffer();
    private final SingleTimer timer = new SingleTimer(vertx);
    private final List<Direction> directions = new ArrayList<>();
    private boolean isEnding;
    private @Nullable PeerStream to;

    private Passage(PeerStream from) {
      this.from = from;
    }

    private boolean joins(PeerId one, PeerId other) {
      return to != null && Set.of(one, other).equals(Set.of(from.peer(), to.peer()));
    }

    private void begin() {
      timer.arm(WORD_MILLIS, this::cut);
      from.exceptionHandler(problem -> cut());
      from.endHandler(end -> cut());
      from.handler(bytes -> {
        header.appendBuffer(bytes);
        if (header.length() >= PeerId.SIZE) {
          from.pause();
          timer.disarm();
          onward
              .apply(PeerId.of(header.getBytes(0, PeerId.SIZE)))
              .onFailure(problem -> cut())
              .onSuccess(this::join);
        }
      });
    }

    private void join(PeerStream opened) {
      if (!passages.contains(this)) { // the first one has ended meanwhile
        opened.reset(0);
        return;
      }
      to = opened;
      if (header.length() > PeerId.SIZE) {
        opened.write(header.getBuffer(PeerId.SIZE, header.length())).onFailure(problem -> cut());
      }
      directions.add(new Direction(from, opened));
      directions.add(new Direction(opened, from));
      directions.forEach(Direction::begin);
    }

    /** What one end says, on its way to the other. */
    private final class Direction {
      private final PeerStream source;
      private final PeerStream target;
      private final FairRateLimiter.Flow flow = pace.new Flow();
      private Future<Void> written = Future.succeededFuture();

      private Direction(PeerStream source, PeerStream target) {
        this.source = source;
        this.target = target;
      }

      private void begin() {
        source.exceptionHandler(problem -> cut());
        source.endHandler(end -> add(0, () -> written.onSuccess(all -> Passage.this.end(target))));
        source.pause();
        source.handler(bytes -> add(bytes.length(), () -> write(bytes)));
        source.fetch(PIECES_MAX);
      }

      private void add(int bytes, Runnable task) {
        flow.add(bytes, task);
        passOn();
      }

      private void write(Buffer bytes) {
        passed += bytes.length();
        written = target.write(bytes);
        written.onSuccess(left -> source.fetch(1)).onFailure(problem -> cut());
      }
    }

    /** One end has said its last word; the other one may say it, too. */
    private void end(PeerStream target) {
      var unused = target.end(); // a failure also reaches its exception handler
      if (isEnding) {
        passages.remove(this);
        timer.disarm();
      } else {
        isEnding = true;
        timer.arm(WORD_MILLIS, this::cut);
      }
    }

    private void cut() {
      if (passages.remove(this)) {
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
