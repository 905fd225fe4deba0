package io.fencewire.server.net;

import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Transport;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.identity.TlsIdentity;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.net.NetSocket;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * TLS on one Netty pipeline: a socket's, or a {@link TlsPipe}'s. A socket gets it before its first
 * byte is read. So admission comes before the first costly step, and the handshake timeout covers
 * TLS too. Writes wait until the TLS handshake is done.
 *
 * <p>Vert.x's own TLS can't do this: it shows a socket only after the handshake.
 */
public final class TlsLayer {
  private static final Logger LOG = LoggerFactory.getLogger(TlsLayer.class);

  private final SslHandler handler;
  private @Nullable PeerId peer;

  private TlsLayer(SslHandler handler) {
    this.handler = handler;
  }

  /**
   * Adds TLS at the front of a pipeline, or behind a WebSocket or the TLS to a proxy.
   *
   * @param steps runs key agreement and signature checks, which must stay off the event loop
   * @param end is called if the handshake fails or the peer exceeds a limit
   */
  static TlsLayer install(
      ChannelPipeline pipeline, SSLEngine engine, Executor steps, Consumer<Throwable> end) {
    Handler handler = new Handler(engine, steps, end);
    handler.setHandshakeTimeoutMillis(0); // the connection's handshake timeout covers it
    TlsLayer layer = new TlsLayer(handler);
    handler.handshakeFuture().addListener(done -> {
      Throwable problem = done.isSuccess() ? layer.learnPeer() : done.cause();
      if (problem != null) {
        end.accept(problem);
      }
    });
    ChannelHandlerContext webSocket = pipeline.context(WebSocketCodec.class);
    ChannelHandlerContext below =
        webSocket == null ? pipeline.context(SslHandler.class) : webSocket;
    if (below == null) {
      pipeline.addFirst("tls", handler);
    } else {
      pipeline.addAfter(below.name(), "tls", handler);
    }
    pipeline.addAfter("tls", "records", handler.plaintextObserver());
    pipeline.addBefore("tls", "first byte", new TransportDetector(end));
    return layer;
  }

  /**
   * Netty's handler, with three changes. An unexpected exception ends the handshake at once. A
   * failure after removal from the pipeline is not logged. A peer that keeps updating its keys is
   * disconnected: that costs CPU time, and the rate limits above don't see it.
   */
  private static final class Handler extends SslHandler {
    /** How many records may be empty, such as key updates. */
    private static final int EMPTY_MAX = 16;

    /** One more empty record is allowed for every so many records. */
    private static final int RECORDS_PER_EMPTY = 65_536;

    private final Consumer<Throwable> end;
    private long records;
    private long empty;
    private boolean hadPlaintext;
    private boolean over;

    private Handler(SSLEngine engine, Executor steps, Consumer<Throwable> end) {
      super(engine, steps);
      this.end = end;
    }

    /** Notes whether a record had plaintext. */
    private ChannelInboundHandlerAdapter plaintextObserver() {
      return new ChannelInboundHandlerAdapter() {
        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) {
          hadPlaintext = true;
          context.fireChannelRead(bytes);
        }
      };
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise)
        throws Exception {
      if (message instanceof ByteBuf bytes) {
        HandshakeWarmUp.onTraffic(bytes.readableBytes());
      }
      super.write(context, message, promise);
    }

    /** Decodes at most one record. */
    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out)
        throws SSLException {
      if (over) {
        in.skipBytes(in.readableBytes());
        return;
      }
      int before = in.readableBytes();
      hadPlaintext = false;
      super.decode(context, in, out);
      if (handshakeFuture().isDone() && in.readableBytes() < before) {
        records++;
        HandshakeWarmUp.onTraffic(before - in.readableBytes());
        empty += hadPlaintext ? 0 : 1;
        if (empty > EMPTY_MAX + records / RECORDS_PER_EMPTY) {
          over = true;
          end.accept(new SSLException(
              "the peer sent too many TLS key updates or empty records; the limit is " + EMPTY_MAX
                  + ", plus 1 per " + RECORDS_PER_EMPTY + " records"));
        }
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable problem) throws Exception {
      if (context.isRemoved()) {
        return;
      }
      if (handshakeFuture().isDone()) {
        super.exceptionCaught(context, problem);
      } else {
        end.accept(problem);
      }
    }
  }

  /**
   * What the layers of one server share.
   *
   * @param refused how many refused sockets wait for their alert
   */
  public record Factory(
      HandshakeWorkers workers, TlsIdentity identity, Duration flush, AtomicInteger refused) {
    /** How many may wait at a time. Others are closed without an alert. */
    private static final int REFUSED_MAX = 64;

    /** How long a refused socket waits for the ClientHello. */
    private static final long HELLO_MILLIS = 3_000;

    /** No socket is refused yet. */
    public Factory(HandshakeWorkers workers, TlsIdentity identity, Duration flush) {
      this(workers, identity, flush, new AtomicInteger());
    }

    /** A client engine, created off the event loop. */
    public Future<SSLEngine> initiator() {
      return initiator(null);
    }

    /** The same with a server name (SNI), by which a proxy may filter or route. */
    public Future<SSLEngine> initiator(@Nullable String serverName) {
      return workers.call(() -> identity.initiator(serverName));
    }

    /** A server engine. */
    public SSLEngine responder() {
      return identity.responder();
    }

    /**
     * Closes a socket whose TLS handshake has not begun. If its ClientHello comes in time, it is
     * answered with an alert.
     */
    public void refuse(NetSocket socket) {
      ChannelHandlerContext top = NettyChannels.context(socket);
      if (refused.get() >= REFUSED_MAX) {
        cut(socket);
        return;
      }
      refused.incrementAndGet();
      top.pipeline().get(TransportDetector.class).refuse();
      var end = top.executor().schedule(() -> cut(socket), HELLO_MILLIS, TimeUnit.MILLISECONDS);
      top.channel().closeFuture().addListener(closed -> {
        end.cancel(false);
        refused.decrementAndGet();
      });
    }

    /** Adds TLS to a socket. If TLS fails, calls {@code failed} and closes the socket. */
    public TlsLayer addTo(NetSocket socket, SSLEngine engine, Consumer<Throwable> failed) {
      TlsLayer layer =
          install(NettyChannels.context(socket).pipeline(), engine, workers, problem -> {
            failed.accept(problem);
            cut(socket);
          });
      layer.handler.setCloseNotifyFlushTimeoutMillis(flush.toMillis());
      return layer;
    }
  }

  /** Creates and warms up what a server needs for TLS, off the event loop. Null for plain TCP. */
  public static Future<@Nullable Factory> prepare(
      ListenAddress listen,
      Transport transport,
      Duration flush,
      SigningIdentity identity,
      Context context) {
    if (transport == Transport.PLAIN) {
      if (!listen.inetAddress().isLoopbackAddress()) {
        LOG.warn(
            "listen.transport = plain at {}: traffic is not encrypted; anyone on the network path"
                + " can read and change it",
            listen);
      }
      return context.executeBlocking(() -> {
        HandshakeWarmUp.of(identity);
        return null;
      });
    }
    if (!(identity instanceof Ed25519Identity key)) {
      return Future.failedFuture(
          new IllegalArgumentException("listen.transport = tls needs an Ed25519 key"));
    }
    HandshakeWorkers workers = new HandshakeWorkers(context);
    return workers.call(() -> {
      TlsIdentity tls = TlsIdentity.of(key, InstantSource.system());
      HandshakeWarmUp.of(identity);
      HandshakeWarmUp.finish(tls);
      return new Factory(workers, tls, flush);
    });
  }

  /** The peer's authenticated identity. No plaintext is delivered before it is known. */
  public PeerId peer() {
    return Objects.requireNonNull(
        peer, "the peer's identity is unknown until the TLS handshake is done");
  }

  /** The same, or null before the handshake is done. */
  public @Nullable PeerId greeted() {
    return peer;
  }

  /** The close reason for a failed dial. */
  public static CloseReason reasonToFail(Throwable problem) {
    return problem instanceof RejectedExecutionException
        ? CloseReason.PENDING_FULL
        : CloseReason.DIAL_FAILED;
  }

  /** How long a busy peer has asked this dialler to wait; 0 after any other failure. */
  public int waitMillisAfter(Throwable problem) {
    return unwrap(problem) instanceof TransportDetector.Busy busy
            && handler.engine().getUseClientMode()
        ? busy.waitMillis
        : 0;
  }

  /** The close reason for a failed socket. */
  public CloseReason reasonOf(Throwable problem) {
    Throwable cause = unwrap(problem);
    if (cause instanceof RejectedExecutionException || waitMillisAfter(problem) > 0) {
      return CloseReason.PENDING_FULL;
    }
    if (cause instanceof TransportDetector.Refused && handler.engine().getUseClientMode()) {
      return CloseReason.TOO_MANY_ATTEMPTS;
    }
    if (cause instanceof NotSslRecordException && peer == null) {
      return CloseReason.PLAIN_ON_TLS;
    }
    // The JDK throws a RuntimeException for some bad certificates, such as one with an empty key.
    boolean tls =
        cause instanceof SSLException || (cause instanceof RuntimeException && peer == null);
    return tls ? CloseReason.TLS_FAILED : CloseReason.SOCKET_FAILED;
  }

  /**
   * Closes a socket at once. {@link NetSocket#close} waits for what was written before, which a peer
   * that does not read, or does not finish its TLS handshake, can make last for ever.
   */
  public static void cut(NetSocket socket) {
    ChannelHandlerContext top = NettyChannels.context(socket);
    SslHandler tls = top.pipeline().get(Handler.class);
    boolean halfOpen = tls != null && !tls.handshakeFuture().isDone();
    var _ = (halfOpen ? top.pipeline().context(tls) : top).close();
  }

  /**
   * Starts or stops reading from the kernel. {@link NetSocket#pause} alone goes on until 16 buffers
   * wait, which is a megabyte for each peer.
   */
  public static void read(NetSocket socket, boolean on) {
    NettyChannels.context(socket).channel().config().setAutoRead(on);
  }

  /** By default Netty closes a channel when a write fails, which discards its unread input. */
  public static void keepInputAfterWriteError(NetSocket socket) {
    NettyChannels.context(socket).channel().config().setAutoClose(false);
  }

  /** Removes the wrapper that Netty's decoders put around an exception. */
  static Throwable unwrap(Throwable problem) {
    Throwable cause = problem.getCause();
    return problem instanceof DecoderException && cause != null ? cause : problem;
  }

  private @Nullable Throwable learnPeer() {
    try {
      peer = TlsIdentity.peerOf(handler.engine().getSession());
      return null;
    } catch (SSLPeerUnverifiedException e) {
      return e;
    }
  }
}
