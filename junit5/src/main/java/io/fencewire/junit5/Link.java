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
  /** The limit of socket reads in flight, per direction of a connection. */
  private static final int READS_MAX = 64;

  private final Vertx vertx;
  private final NetClient client;
  private final Map<Member, Integer> ports = new ConcurrentHashMap<>();
  private final Set<Lane> lanes = new HashSet<>();
  private volatile boolean cut;
  private long delayNanos;

  Link(Vertx vertx) {
    this.vertx = vertx;
    this.client = vertx.createNetClient();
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
        new Lane(dialler, dial.result()).open();
        new Lane(dial.result(), dialler).open();
      }
    });
  }

  /** One direction of a connection. */
  private final class Lane {
    private final NetSocket from;
    private final NetSocket to;
    private final Queue<Step> inFlight = new ArrayDeque<>();

    private record Step(long since, Runnable arrival) {}

    private Lane(NetSocket from, NetSocket to) {
      this.from = from;
      this.to = to;
    }

    private void open() {
      lanes.add(this);
      from.exceptionHandler(broken -> {}); // it ends, which is all that the other side must know
      from.handler(bytes -> add(() -> arrive(bytes)));
      from.endHandler(end -> add(this::end));
      from.pause().fetch(READS_MAX);
    }

    private void arrive(Buffer bytes) {
      to.write(bytes).onComplete(written -> from.fetch(1));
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
