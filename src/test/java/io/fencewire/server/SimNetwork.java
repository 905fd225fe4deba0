package io.fencewire.server;

import io.fencewire.bus.TimerSet;
import io.fencewire.bus.message.SocketEnds;
import io.fencewire.peer.ListenAddress;
import io.fencewire.sim.Actor;
import io.fencewire.sim.SimEnd;
import io.fencewire.sim.SimNet;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** One server's part of the simulated network. */
final class SimNetwork implements SocketProvider {
  private final Supplier<Actor> current;
  private final SimNet net;
  private final int host;
  private final ServerOptions options;
  private final BiConsumer<ServerConnection, byte[]> written;
  private Actor actor;
  private SocketEvents events;
  private TimerSet<SimSocket> timers;
  private int sockets;

  /** It belongs to the actor whose turn it is when it listens. */
  SimNetwork(
      Supplier<Actor> current,
      SimNet net,
      int host,
      ServerOptions options,
      BiConsumer<ServerConnection, byte[]> written) {
    this.current = current;
    this.net = net;
    this.host = host;
    this.options = options;
    this.written = written;
  }

  @Override
  public Future<ListenAddress> listen(Context context, SocketEvents told) {
    actor = current.get();
    events = told;
    timers = new TimerSet<>(context.owner(), actor::nanoTime);
    if (options.areForGuests()) {
      return Future.succeededFuture(ListenAddress.NOWHERE);
    }
    ListenAddress asked = options.listen();
    int port = asked.port() == 0 ? SimNet.address(host).port() : asked.port();
    String ip = asked.inetAddress().isAnyLocalAddress() ? SimNet.address(host).ip() : asked.ip();
    net.listen(actor, new ListenAddress(ip, port), this::accept);
    return Future.succeededFuture(new ListenAddress(asked.ip(), port));
  }

  private void accept(SimEnd end, ListenAddress remote) {
    SimSocket accepted = new SimSocket(events, timers, written, end, this::count);
    accepted.carry();
    sockets++;
    events.accepted(accepted, remote);
  }

  @Override
  public SocketPort dial(ListenAddress address) {
    SimEnd end = net.dial(actor, host, address, patienceNanos());
    return new SimSocket(events, timers, written, end, this::count);
  }

  @Override
  public SocketPort punch(SocketEnds ends, boolean isClient, long timeoutNanos) {
    return new SimSocket(
            events, timers, written, net.punch(actor, host, ends, timeoutNanos), this::count)
        .asPunched();
  }

  /** The net may be more patient than the server, which must not wait for it. */
  private long patienceNanos() {
    long longer = actor.world().choices().among(0, 2_000_000_000L);
    return options.times().dial().toNanos() + longer;
  }

  private void count(int more) {
    sockets += more;
  }

  /** What is armed by now was forgotten; the rules will find it. */
  @Override
  public Future<?> close() {
    net.close(actor);
    return Future.succeededFuture();
  }

  @Override
  public int sockets() {
    return sockets;
  }

  @Override
  public int timers() {
    return timers == null ? 0 : timers.size();
  }
}
