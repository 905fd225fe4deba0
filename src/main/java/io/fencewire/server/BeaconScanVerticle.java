package io.fencewire.server;

import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.message.LanMessage;
import io.fencewire.bus.message.LanPeer;
import io.fencewire.common.BoundedMap;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.server.net.BeaconTransport;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Lists the nodes of a network on the LAN, for a caller that dials them itself. It announces no port. */
public final class BeaconScanVerticle extends VerticleBase {
  /** The limit of addresses. */
  static final int FOUND_MAX = 16;

  /** The limit for one IP address, so that its false beacons hide no other host. */
  static final int PER_HOST_MAX = 4;

  /** Two solicitations are sent, each with this time for the answers. */
  private static final long ANSWER_MILLIS = 750;

  private final Bytes networkId;
  private final PeerId self;
  private final BeaconTransport transport;
  private final Map<ListenAddress, LanPeer> heard = new BoundedMap<>(16 * FOUND_MAX);

  /** A scan that has ended when the verticle has started. */
  public BeaconScanVerticle(Bytes networkId, PeerId self, BeaconTransport transport) {
    this.networkId = networkId;
    this.self = self;
    this.transport = transport;
  }

  @Override
  public Future<?> start() {
    RuntimeEnvironment environment = RuntimeEnvironment.of(vertx);
    LongSupplier clock = environment.nanoTime();
    BeaconExchange exchange =
        new BeaconExchange(networkId, self, 0, environment.random(), clock.getAsLong());
    Supplier<Future<Void>> solicit = () -> {
      transport.send(exchange.next(LanPeer.Kind.EDGE, clock.getAsLong()));
      return Future.future(due -> vertx.setTimer(ANSWER_MILLIS, fired -> due.complete()));
    };
    return transport
        .update(vertx, (ip, datagram) -> {
          if (exchange.received(ip, datagram, clock.getAsLong()) instanceof LanMessage.Heard news) {
            add(news.peer());
          }
        })
        .compose(opened -> solicit.get())
        .compose(answered -> solicit.get())
        .eventually(transport::close);
  }

  private void add(LanPeer peer) {
    long ofHost = heard.keySet().stream()
        .filter(one -> one.ip().equals(peer.target().ip()))
        .count();
    if (ofHost < PER_HOST_MAX) {
      heard.put(peer.target(), peer);
    }
  }

  /** The addresses that were heard. Edge nodes come last. */
  public List<DialTarget> found() {
    return heard.values().stream()
        .sorted(Comparator.comparing(peer -> peer.kind() == LanPeer.Kind.EDGE))
        .limit(FOUND_MAX)
        .<DialTarget>map(LanPeer::target)
        .toList();
  }
}
