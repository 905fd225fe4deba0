package io.fencewire.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.TimerSet;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.Direction;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.Transport;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.server.net.PortListener;
import io.fencewire.server.net.TlsLayer;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.util.ReferenceCountUtil;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.net.NetSocketInternal;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A write fails while input is still in the kernel's buffer. */
@SuppressWarnings("NullAway.Init") // set by connect()
class FailedWriteTest implements SocketEvents {
  private static final ListenAddress HERE = new ListenAddress("127.0.0.1", 0);

  private final Vertx vertx = Vertx.vertx();
  private final Context loop = vertx.getOrCreateContext();
  private final NetClient client = vertx.createNetClient();
  private final AtomicLong received = new AtomicLong();
  private final Promise<Void> greeted = Promise.promise();
  private final Promise<String> closed = Promise.promise();
  private PeerSocket socket;
  private Channel channel;
  private NetSocket peer;
  private boolean pausesOften;

  @AfterEach
  void close() throws TimeoutException {
    await(vertx.close());
  }

  @ParameterizedTest
  @EnumSource
  void whatAPeerSentBeforeItClosedIsRead(Transport transport) throws TimeoutException {
    connect(transport);
    onLoop(() -> {
      socket.pause();
      channel(peer).config().setOption(ChannelOption.SO_LINGER, 0);
      return peer.write(Buffer.buffer(new byte[40_000])).compose(sent -> peer.close());
    });
    onLoop(() -> {
      channel.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
        @Override
        public void write(ChannelHandlerContext context, Object bytes, ChannelPromise promise) {
          context
              .write(bytes, promise)
              .addListener(done -> loop.runOnContext(later -> {
                if (done.isSuccess()) { // the reset has not arrived yet
                  writeOneByte();
                } else {
                  socket.resume();
                }
              }));
        }
      });
      writeOneByte();
      return closed.future();
    });

    assertThat(received).hasValue(1 + 40_000);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("slow")
  void alsoIfBackpressurePausesTheReading(Transport transport) throws TimeoutException {
    pausesOften = true;
    whatAPeerSentBeforeItClosedIsRead(transport);
  }

  @Test
  @Tag("slow")
  void inputThatNeverEndsIsCutAfterATimeout() throws TimeoutException {
    connect(Transport.PLAIN);
    failAWrite();

    assertThat(await(closed.future())).isEqualTo("SOCKET_FAILED on purpose");
  }

  @Test
  void tooMuchInputIsCut() throws TimeoutException {
    long limit = 8 * 1024 * 1024;
    connect(Transport.PLAIN);
    failAWrite();
    await(peer.write(Buffer.buffer(new byte[2 * (int) limit])).otherwiseEmpty());

    assertThat(await(closed.future())).isEqualTo("SOCKET_FAILED on purpose");
    assertThat(received.get()).isBetween(limit, limit + 1024 * 1024);
  }

  private void failAWrite() throws TimeoutException {
    onLoop(() -> {
      channel.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
        @Override
        public void write(ChannelHandlerContext context, Object bytes, ChannelPromise promise) {
          ReferenceCountUtil.release(bytes);
          promise.tryFailure(new IOException("on purpose"));
        }
      });
      writeOneByte();
      return Future.succeededFuture();
    });
  }

  private void writeOneByte() {
    socket.write(List.of(new byte[1]));
  }

  private void connect(Transport transport) throws TimeoutException {
    var identity = Ed25519Identity.fromSeed(new byte[32]);
    var tls = await(TlsLayer.prepare(HERE, transport, Duration.ofSeconds(1), identity, loop));
    var engine = tls == null ? null : await(tls.initiator());
    onLoop(() -> new PortListener(HERE)
        .listen(vertx, open -> {
          channel = channel(open);
          socket =
              new PeerSocket(this, new TimerSet<>(vertx, System::nanoTime), loop, tls, gone -> {});
          socket.carry(open);
          socket.ownedBy(new ServerConnection(
              socket,
              null,
              Direction.INBOUND,
              HERE,
              ServerOptions.at(HERE),
              new ByteBudget(1),
              ReceiveRateLimiter.ofAll(),
              new LocalPauseDetector(0),
              new RttProbeScheduler.Group()));
        })
        .compose(server -> client.connect(server.actualPort(), HERE.ip()))
        .compose(open -> {
          peer = open.exceptionHandler(greeted::tryFail);
          if (tls != null && engine != null) {
            tls.addTo(open, engine, greeted::tryFail);
          }
          return open.write("!");
        })
        .compose(sent -> greeted.future()));
  }

  private void onLoop(Supplier<Future<?>> step) throws TimeoutException {
    Promise<Void> done = Promise.promise();
    loop.runOnContext(turn -> step.get().<Void>mapEmpty().onComplete(done));
    await(done.future());
  }

  private static <T> T await(Future<T> future) throws TimeoutException {
    return future.await(30, TimeUnit.SECONDS);
  }

  private static Channel channel(NetSocket open) {
    return ((NetSocketInternal) open).channelHandlerContext().channel();
  }

  @Override
  public void received(ServerConnection connection, byte[] bytes) {
    if (!closed.future().isComplete()) {
      received.addAndGet(bytes.length);
    }
    if (!greeted.tryComplete() && pausesOften) {
      socket.pause();
      vertx.setTimer(1, fired -> socket.resume());
    }
  }

  @Override
  public void closed(ServerConnection connection, CloseReason reason, String why) {
    closed.complete(reason + " " + why);
  }

  @Override
  public void accepted(SocketPort accepted, ListenAddress remote) {}

  @Override
  public void opened(ServerConnection connection) {}

  @Override
  public void written(ServerConnection connection) {}

  @Override
  public void wake(ServerConnection connection) {}
}
