package io.fencewire.sim;

import io.fencewire.server.net.BeaconTransport;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * A LAN on the simulated network. Its hosts hear each other's beacons unless their link is cut, and
 * can dial each other although {@link SimNet#hideFrom} hides them. Set {@link ReplicaHost#lan} with
 * {@link #join}: that turns {@code discovery.lan} on from the host's next start.
 */
final class SimLan {
  private final SimNet net;
  private final Map<Integer, Socket> sockets = new TreeMap<>();
  private final Set<Integer> down = new HashSet<>();
  private int lossOneIn;
  private long sent;

  SimLan(SimNet net) {
    this.net = net;
  }

  /** Puts these hosts on this LAN. */
  SimLan join(ReplicaHost... hosts) {
    for (ReplicaHost host : hosts) {
      host.lan = this;
      net.attach(host.address, this);
    }
    return this;
  }

  /** From now on one of so many deliveries is lost; 0 for none, and 1 for all. */
  void loseOneIn(int count) {
    lossOneIn = count;
  }

  /** Takes a host's interface down for beacons, or brings it up. Its node notices with its next poll. */
  void setDown(int host, boolean isDown) {
    if (isDown) {
      down.add(host);
    } else {
      down.remove(host);
    }
  }

  /** How many beacons the nodes have sent. */
  long sent() {
    return sent;
  }

  /** Multicasts any datagram from a host, on which no node need run. */
  void send(int from, byte[] datagram) {
    World world = net.world();
    sockets.forEach((host, socket) -> {
      boolean isLost = lossOneIn == 1 || (lossOneIn > 1 && world.choices().oneIn(lossOneIn));
      if (!isLost && !socket.actor.isDead() && !down.contains(host) && !net.isCut(from, host)) {
        world.at(
            world.now() + SimNet.MILLI,
            socket.actor,
            () -> socket.receiver.accept(SimNet.ip(from), datagram));
      }
    });
  }

  /** The transport of one run of a host's node. It belongs to the actor that opens it. */
  BeaconTransport transport(Supplier<Actor> current, int host) {
    return new Socket(current, host);
  }

  private final class Socket implements BeaconTransport {
    private final Supplier<Actor> current;
    private final int host;

    @SuppressWarnings("NullAway.Init") // set before the socket is among those of the LAN
    private Actor actor;

    private BiConsumer<String, byte[]> receiver = (ip, datagram) -> {};

    private Socket(Supplier<Actor> current, int host) {
      this.current = current;
      this.host = host;
    }

    @Override
    public Future<Boolean> update(Vertx vertx, BiConsumer<String, byte[]> told) {
      actor = current.get();
      receiver = told;
      return down.contains(host)
          ? close().map(false)
          : Future.succeededFuture(!equals(sockets.put(host, this)));
    }

    @Override
    public void send(byte[] datagram) {
      if (!down.contains(host) && equals(sockets.get(host))) {
        sent++;
        SimLan.this.send(host, datagram);
      }
    }

    @Override
    public Future<?> close() {
      sockets.remove(host, this);
      return Future.succeededFuture();
    }
  }
}
