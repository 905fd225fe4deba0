package io.fencewire.junit5;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetSocket;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * A TCP proxy for all connections between two nodes, in both directions. It runs on the single
 * event loop of a separate Vert.x, so it keeps running while nodes are paused.
 */
final class Link {
  /** The limit of delayed and unwritten bytes, per direction of a connection. */
  private static final int IN_FLIGHT_BYTES_MAX = 4 << 20;

  private final Vertx vertx;
  private final NetClient client;
  private final Map<Member, Integer> ports = new ConcurrentHashMap<>();
  private final Set<Lane> lanes = new HashSet<>();

  /** One for each direction, by the node that receives. */
  private final Map<Member, BandwidthLimiter> limiters;

  private volatile boolean cut;
  private long delayNanos;

  Link(Vertx vertx, Member one, Member other) {
    this.vertx = vertx;
    this.client = vertx.createNetClient();
    this.limiters = Map.of(one, new BandwidthLimiter(vertx), other, new BandwidthLimiter(vertx));
  }

  /** Opens the proxy port for one of the two nodes. */
  Future<Void> open(Member listener) {
    NetServer relay = vertx.createNetServer().connectHandler(dialler -> join(dialler, listener));
    return relay.listen(0, "127.0.0.1").map(open -> {
      ports.put(listener, open.actualPort());
      return null;
    });
  }

  /** The proxy address at which the other node reaches this one. */
  SocketAddress towards(Member listener) throws ConnectException {
    if (cut) {
      throw new ConnectException("the test has cut the link to " + listener);
    }
    if (listener.isHidden()) {
      throw new ConnectException("the test has put " + listener + " behind NAT");
    }
    if (!listener.runs()) {
      throw new ConnectException("the test has killed " + listener);
    }
    return new InetSocketAddress("127.0.0.1", ports.get(listener));
  }

  /** Refuses new connections, and breaks the open ones. */
  Future<Void> cut() {
    cut = true;
    return sever();
  }

  /** Lets new connections through again. */
  void heal() {
    cut = false;
  }

  boolean isCut() {
    return cut;
  }

  /** Closes the sockets of both ends. Data in flight is lost. */
  Future<Void> sever() {
    return run(() -> {
      List<Lane> severed = List.copyOf(lanes);
      lanes.clear();
      severed.forEach(lane -> lane.from.close());
    });
  }

  /** Sets the latency in each direction, also for data in flight. */
  Future<Void> delay(Duration time) {
    return run(() -> {
      delayNanos = time.toNanos();
      List.copyOf(lanes).forEach(Lane::move);
    });
  }

  /** Sets the bandwidth of each direction, also for queued data. */
  Future<Void> limit(long bytesPerSecond) {
    return run(() -> limiters.values().forEach(limiter -> limiter.setRate(bytesPerSecond)));
  }

  private Member opposite(Member one) {
    return limiters.keySet().stream().filter(other -> other != one).findAny().orElseThrow();
  }

  private Future<Void> run(Runnable step) {
    Promise<Void> done = Promise.promise();
    vertx.runOnContext(turn -> {
      step.run();
      done.complete();
    });
    return done.future();
  }

  private void join(NetSocket dialler, Member listener) {
    dialler.pause();
    client.connect(listener.port(), "127.0.0.1").onComplete(dial -> {
      boolean through = dial.succeeded() && !cut && listener.runs();
      if (!through) {
        dialler.close();
      }
      if (!through && dial.succeeded()) {
        dial.result().close();
      } else if (through) {
        new Lane(dialler, dial.result(), limiters.get(listener)).open();
        new Lane(dial.result(), dialler, limiters.get(opposite(listener))).open();
      }
    });
  }

  /** One direction of a connection. Data passes the bandwidth limit first, then the delay. */
  private final class Lane {
    private final NetSocket from;
    private final NetSocket to;
    private final BandwidthLimiter limiter;
    private final Queue<Step> inFlight = new ArrayDeque<>();
    private int inFlightBytes;

    /** Whether a read is still passing the limiter. The next read, or the end, waits for it. */
    private boolean sending;

    /** Whether a write has failed. The remaining data then uses no bandwidth. */
    private boolean writeFailed;

    private record Step(long since, Runnable arrival) {}

    private Lane(NetSocket from, NetSocket to, BandwidthLimiter limiter) {
      this.from = from;
      this.to = to;
      this.limiter = limiter;
    }

    private void open() {
      lanes.add(this);
      from.exceptionHandler(broken -> {}); // it ends, which is all that the other side must know
      from.handler(bytes -> send(bytes, 0));
      from.endHandler(end -> add(this::end));
      applyBackpressure();
    }

    /** Passes a read through the limiter from this offset on, one packet at a time. */
    private void send(Buffer read, int offset) {
      sending = offset < read.length() && !writeFailed && lanes.contains(this);
      if (sending) {
        int size = Math.min(read.length() - offset, limiter.packetBytes());
        limiter.send(size, () -> {
          inFlightBytes += size;
          add(() -> arrive(read.slice(offset, offset + size)));
          send(read, offset + size);
        });
      }
      applyBackpressure();
    }

    private void applyBackpressure() {
      if (sending || inFlightBytes >= IN_FLIGHT_BYTES_MAX) {
        from.pause();
      } else {
        from.resume();
      }
    }

    private void arrive(Buffer bytes) {
      int size = bytes.length();
      to.write(bytes).onComplete(written -> {
        inFlightBytes -= size;
        writeFailed |= written.failed();
        applyBackpressure();
      });
    }

    private void end() {
      lanes.remove(this);
      to.close();
    }

    private void add(Runnable arrival) {
      inFlight.add(new Step(System.nanoTime(), arrival));
      if (inFlight.size() == 1) {
        move();
      }
    }

    /** Delivers, in order, what has been delayed long enough. */
    private void move() {
      long now = System.nanoTime();
      while (!inFlight.isEmpty() && lanes.contains(this)) {
        long left = delayNanos - (now - inFlight.peek().since);
        if (left > 0) {
          vertx.setTimer(TimeUnit.NANOSECONDS.toMillis(left) + 1, fired -> move());
          return;
        }
        inFlight.remove().arrival.run();
      }
    }
  }
}
