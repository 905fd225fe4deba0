package io.fencewire.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.TimerSet;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.Direction;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.Transport;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.server.net.HandshakeWorkers;
import io.fencewire.server.net.PortListener;
import io.fencewire.server.net.TlsLayer;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.internal.net.NetSocketInternal;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetSocket;
import io.vertx.junit5.VertxExtension;
import io.vertx.junit5.VertxTestContext;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(VertxExtension.class)
class PeerSocketTest {
  private static final ListenAddress HERE = new ListenAddress("127.0.0.1", 0);

  private final AtomicInteger dials = new AtomicInteger();

  @Test
  void whatIsClosedBeforeItsKeysAreReadyIsNotDialled(Vertx vertx, VertxTestContext test) {
    Context loop = vertx.getOrCreateContext();
    Ed25519Identity identity = Ed25519Identity.fromSeed(new byte[32]);
    TlsLayer.prepare(HERE, Transport.TLS, Duration.ofSeconds(1), identity, loop)
        .compose(tlsFactory -> {
          PeerSocket socket = new PeerSocket(
              null, new TimerSet<>(vertx, System::nanoTime), loop, tlsFactory, gone -> {});
          CountDownLatch closed = new CountDownLatch(1);
          for (int i = 0; i < HandshakeWorkers.THREADS; i++) {
            tlsFactory.workers().call(() -> closed.await(10, TimeUnit.SECONDS));
          }
          socket.dial(null, this::dial);
          socket.close();
          closed.countDown();
          return allDone(tlsFactory.workers());
        })
        .onComplete(test.succeeding(done -> test.verify(() -> {
          assertThat(dials).hasValue(0);
          test.completeNow();
        })));
  }

  @Test
  void aDialThatFailsAtOnceIsToldToWhoeverOwnsTheSocket(Vertx vertx, VertxTestContext test) {
    SocketEvents events = (SocketEvents) Proxy.newProxyInstance(
        SocketEvents.class.getClassLoader(),
        new Class<?>[] {SocketEvents.class},
        (proxy, method, args) -> {
          test.verify(() -> assertThat(args).endsWith("nobody is there"));
          test.completeNow();
          return null;
        });
    vertx.runOnContext(turn -> {
      PeerSocket socket = socket(vertx, events);
      socket.dial(null, this::dial);
      socket.ownedBy(connection(socket));
    });
  }

  /** As when there is no memory: what follows would be taken for a violation. */
  @Test
  void aSocketOfWhichBytesWereLostIsClosed(Vertx vertx, VertxTestContext test) {
    OutOfMemoryError full = new OutOfMemoryError("on purpose");
    vertx.exceptionHandler(reported -> test.verify(() -> assertThat(reported).isSameAs(full)));
    SocketEvents events = (SocketEvents) Proxy.newProxyInstance(
        SocketEvents.class.getClassLoader(),
        new Class<?>[] {SocketEvents.class},
        (proxy, method, args) -> {
          if (method.getName().equals("received")) {
            throw full;
          }
          test.verify(
              () -> assertThat(args).contains(CloseReason.SOCKET_FAILED).endsWith("on purpose"));
          test.completeNow();
          return null;
        });
    vertx.runOnContext(loop -> new PortListener(HERE)
        .listen(vertx, open -> {
          PeerSocket socket = socket(vertx, events);
          socket.carry(open);
          socket.ownedBy(connection(socket));
        })
        .compose(server -> say(vertx.createNetClient(), server))
        .onFailure(test::failNow));
  }

  private static PeerSocket socket(Vertx vertx, SocketEvents events) {
    Context loop = vertx.getOrCreateContext();
    return new PeerSocket(events, new TimerSet<>(vertx, System::nanoTime), loop, null, gone -> {});
  }

  private static ServerConnection connection(PeerSocket socket) {
    return new ServerConnection(
        socket,
        null,
        Direction.OUTBOUND,
        HERE,
        ServerOptions.at(HERE),
        new ByteBudget(1),
        ReceiveRateLimiter.ofAll(),
        new LocalPauseDetector(0),
        new RttProbeScheduler.Group());
  }

  @Test
  void whatAPausedPeerSendsStaysInTheKernel(Vertx vertx, VertxTestContext test) {
    AtomicInteger sockets = new AtomicInteger();
    AtomicInteger reads = new AtomicInteger();
    NetClient peers = vertx.createNetClient();
    vertx.runOnContext(loop -> new PortListener(HERE)
        .listen(vertx, open -> {
          if (sockets.incrementAndGet() == 1) {
            pause(vertx, open, reads);
          } else { // it spoke later, on the same event loop
            open.handler(heard -> test.verify(() -> {
              assertThat(reads).hasValue(0);
              test.completeNow();
            }));
          }
        })
        .compose(server -> say(peers, server).compose(said -> say(peers, server)))
        .onFailure(test::failNow));
  }

  private static void pause(Vertx vertx, NetSocket open, AtomicInteger reads) {
    PeerSocket socket = socket(vertx, null);
    socket.carry(open);
    socket.pause();
    ((NetSocketInternal) open)
        .channelHandlerContext()
        .pipeline()
        .addFirst(new ChannelInboundHandlerAdapter() {
          @Override
          public void channelRead(ChannelHandlerContext context, Object bytes) throws Exception {
            reads.incrementAndGet();
            super.channelRead(context, bytes);
          }
        });
  }

  private static Future<?> say(NetClient peers, NetServer server) {
    return peers
        .connect(server.actualPort(), "127.0.0.1")
        .compose(socket -> socket.write("something"));
  }

  private Future<NetSocket> dial() {
    dials.incrementAndGet();
    return Future.failedFuture("nobody is there");
  }

  /** These steps end together, so each of the threads has done all that came before. */
  private static Future<?> allDone(HandshakeWorkers workers) {
    CyclicBarrier together = new CyclicBarrier(HandshakeWorkers.THREADS);
    return Future.all(Stream.generate(() -> workers.call(together::await))
        .limit(HandshakeWorkers.THREADS)
        .toList());
  }
}
