package io.fencewire.server;

import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.SingleTimer;
import io.fencewire.bus.message.LanMessage;
import io.fencewire.bus.message.LanPeer;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Role;
import io.fencewire.policy.PolicyState;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.server.net.BeaconTransport;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Announces a node on its LANs, and tells the refresher of the nodes that it hears there. */
@SuppressWarnings("NullAway.Init") // some fields are set when it starts
public final class BeaconVerticle extends VerticleBase {
  private static final Logger LOG = LoggerFactory.getLogger(BeaconVerticle.class);

  /** How often the interfaces are polled. Java has no event for a new address. */
  private static final long POLL_MILLIS = 2_000;

  private final String node;
  private final Bytes networkId;
  private final PeerId self;
  private final LanPeer.Kind kind;
  private final IntSupplier port;
  private final BeaconTransport transport;
  private NodeBus bus;
  private LongSupplier nanoTime;
  private BeaconExchange exchange;
  private SingleTimer sendTimer;
  private SingleTimer pollTimer;
  private boolean hasPollFailed;
  private boolean isStopped;

  /**
   * The beacons of a node of this kind.
   *
   * @param port supplies the node's TCP port at the start; 0 if it takes no inbound peers
   */
  public BeaconVerticle(
      String node,
      Bytes networkId,
      PeerId self,
      LanPeer.Kind kind,
      IntSupplier port,
      BeaconTransport transport) {
    this.node = node;
    this.networkId = networkId;
    this.self = self;
    this.kind = kind;
    this.port = port;
    this.transport = transport;
  }

  @Override
  public Future<?> start() {
    RuntimeEnvironment environment = RuntimeEnvironment.of(vertx);
    bus = new NodeBus(vertx, node);
    nanoTime = environment.nanoTime();
    exchange = new BeaconExchange(networkId, self, port.getAsInt(), environment.random(), now());
    sendTimer = new SingleTimer(vertx);
    pollTimer = new SingleTimer(vertx);
    return bus.listen(bus.addresses().beacons(), LanMessage.Solicit.class, asked -> solicit())
        .completion()
        .compose(registered -> poll());
  }

  @Override
  public Future<?> stop() {
    isStopped = true;
    sendTimer.disarm();
    pollTimer.disarm();
    return transport.close();
  }

  /** A failure is retried with the next poll: an interface may come up late. */
  private Future<Void> poll() {
    return transport.update(vertx, this::received).transform(opened -> {
      if (isStopped) {
        return Future.succeededFuture();
      }
      if (opened.failed() && !hasPollFailed) {
        LOG.warn("{}: LAN discovery failed, retrying: {}", node, opened.cause().toString());
      } else if (opened.succeeded() && opened.result()) {
        solicit();
      }
      hasPollFailed = opened.failed();
      pollTimer.arm(POLL_MILLIS, this::poll);
      return Future.succeededFuture();
    });
  }

  private void solicit() {
    exchange.solicit(now());
    send();
  }

  private void send() {
    if (!isStopped) {
      PolicyState policy = bus.policy();
      transport.send(
          exchange.next(kind.restricted(policy != null && policy.isRestricted()), now()));
      armSend();
    }
  }

  private void armSend() {
    sendTimer.arm((exchange.dueAt() - now()) / 1_000_000 + 1, this::send);
  }

  private void received(String ip, byte[] datagram) {
    if (isStopped) {
      return;
    }
    long dueAt = exchange.dueAt();
    LanMessage news = exchange.received(ip, datagram, now());
    if (news != null) {
      bus.publish(bus.addresses().role(Role.REFRESH), news);
    }
    if (exchange.dueAt() != dueAt) {
      armSend();
    }
  }

  private long now() {
    return nanoTime.getAsLong();
  }
}
