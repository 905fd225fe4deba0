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
 * Puts TLS below one socket. That happens in the turn in which the socket is there, before a byte
 * of it is read: so admission comes before the first costly step, and the deadline of the handshake
 * counts for TLS too. What is written meanwhile waits for the TLS handshake to end.
 *
 * <p>The one place that reaches below Vert.x: its own TLS shows a socket only after the handshake.
 */
public final class TlsLayer {
  private static final Logger LOG = LoggerFactory.getLogger(TlsLayer.class);

  private final SslHandler handler;
  private @Nullable PeerId peer;

  private TlsLayer(SslHandler handler) {
    this.handler = handler;
  }

  /**
   * Netty's, but a handshake that ends in an unexpected exception is over at once, and what fails
   * when this is out of the pipeline is not logged. A peer that makes new keys again and again is
   * cut off: that costs processor time, and no budget above sees it.
   */
  private static final class Handler extends SslHandler {
    /** How many records may bring no byte. */
    private static final int EMPTY_MAX = 16;

    /** After so many records one more may. */
    private static final int RECORDS_PER_EMPTY = 65_536;

    private final Consumer<Throwable> end;
    private long records;
    private long empty;
    private boolean brought;
    private boolean over;

    private Handler(SSLEngine engine, HandshakeWorkers workers, Consumer<Throwable> end) {
      super(engine, workers);
      this.end = end;
    }

    /** Sees what comes out of this layer. */
    private ChannelInboundHandlerAdapter above() {
      return new ChannelInboundHandlerAdapter() {
        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) {
          brought = true;
          context.fireChannelRead(bytes);
        }
      };
    }

    /** Takes one record at the most. */
    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out)
        throws SSLException {
      if (over) {
        in.skipBytes(in.readableBytes());
        return;
      }
      int before = in.readableBytes();
      brought = false;
      super.decode(context, in, out);
      if (handshakeFuture().isDone() && in.readableBytes() < before) {
        records++;
        empty += brought ? 0 : 1;
        if (empty > EMPTY_MAX + records / RECORDS_PER_EMPTY) {
          over = true;
          end.accept(new SSLException("the peer makes new TLS keys again and again"));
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
   * @param refused how many sockets are being told that they are refused
   */
  public record Ground(
      HandshakeWorkers workers, TlsIdentity identity, Duration flush, AtomicInteger refused) {
    /** So many are told at a time; others end without a word. */
    private static final int REFUSED_MAX = 64;

    /** How long the ClientHello that is answered may take. */
    private static final long HELLO_MILLIS = 3_000;

    /** No socket is refused yet. */
    public Ground(HandshakeWorkers workers, TlsIdentity identity, Duration flush) {
      this(workers, identity, flush, new AtomicInteger());
    }

    /** What an end that dials needs, made off the event loop. */
    public Future<SSLEngine> initiator() {
      return workers.call(identity::initiator);
    }

    /** What an end that is dialled needs. */
    public SSLEngine responder() {
      return identity.responder();
    }

    /**
     * Ends a socket whose TLS handshake has not begun. Its ClientHello is answered with the refusal,
     * if it comes soon.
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

    /**
     * Puts a layer below a socket; {@code failed} is told if the TLS handshake comes to nothing.
     */
    public TlsLayer below(NetSocket socket, SSLEngine engine, Consumer<Throwable> failed) {
      // Keys are agreed on and signatures checked on worker threads, not on the event loop.
      Consumer<Throwable> end = problem -> {
        failed.accept(problem);
        cut(socket);
      };
      Handler handler = new Handler(engine, workers, end);
      handler.setHandshakeTimeoutMillis(0); // the deadline of the whole handshake is enough
      handler.setCloseNotifyFlushTimeoutMillis(flush.toMillis());
      TlsLayer layer = new TlsLayer(handler);
      handler.handshakeFuture().addListener(done -> {
        Throwable problem = done.isSuccess() ? layer.learnPeer() : done.cause();
        if (problem != null) {
          end.accept(problem);
        }
      });
      ChannelPipeline pipeline = NettyChannels.context(socket).pipeline();
      pipeline.addFirst("records", handler.above());
      pipeline.addFirst("tls", handler);
      pipeline.addFirst("first byte", new TransportDetector(end));
      return layer;
    }
  }

  /**
   * The ground of a server's layers, made and warmed up off the event loop; null if it speaks plain
   * TCP.
   */
  public static Future<@Nullable Ground> prepare(
      ListenAddress listen,
      Transport transport,
      Duration flush,
      SigningIdentity identity,
      Context context) {
    if (transport == Transport.PLAIN) {
      if (!listen.inetAddress().isLoopbackAddress()) {
        LOG.warn(
            "listen.transport = plain at {}: whoever sits between two nodes can read and change"
                + " what they say",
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
    return workers
        .call(() -> {
          TlsIdentity tls = TlsIdentity.of(key, InstantSource.system());
          HandshakeWarmUp.of(identity);
          HandshakeWarmUp.of(tls);
          return new Ground(workers, tls, flush);
        })
        .onSuccess(ready -> {
          context
              .executeBlocking(
                  () -> {
                    HandshakeWarmUp.ofRecords();
                    return ready;
                  },
                  false)
              .onFailure(problem -> LOG.debug("the TLS warm-up failed", problem));
        });
  }

  /** The key that the other end has proven; nothing is read from a socket before it has. */
  public PeerId peer() {
    return Objects.requireNonNull(peer, "nothing comes through TLS before its handshake is done");
  }

  /** The same, or null before the handshake is done. */
  public @Nullable PeerId greeted() {
    return peer;
  }

  /** Why a dial with this problem ends. */
  public static CloseReason reasonToFail(Throwable problem) {
    return problem instanceof RejectedExecutionException
        ? CloseReason.PENDING_FULL
        : CloseReason.DIAL_FAILED;
  }

  /** Why a socket with this problem ends. */
  public CloseReason reasonOf(Throwable problem) {
    Throwable cause = problem instanceof DecoderException && problem.getCause() != null
        ? problem.getCause()
        : problem;
    if (cause instanceof RejectedExecutionException) {
      return CloseReason.PENDING_FULL;
    }
    if (cause instanceof TransportDetector.Refused && handler.engine().getUseClientMode()) {
      return CloseReason.TOO_MANY_ATTEMPTS;
    }
    if (cause instanceof NotSslRecordException && peer == null) {
      return CloseReason.PLAIN_ON_TLS;
    }
    // The JDK lets a RuntimeException out where it stumbles over a certificate: for an empty key.
    boolean tls =
        cause instanceof SSLException || (cause instanceof RuntimeException && peer == null);
    return tls ? CloseReason.TLS_FAILED : CloseReason.SOCKET_FAILED;
  }

  /**
   * Ends a socket at once. {@link NetSocket#close} waits for what was written before, which a peer
   * that does not read, or does not finish its TLS handshake, can make last for ever.
   */
  public static void cut(NetSocket socket) {
    ChannelHandlerContext top = NettyChannels.context(socket);
    SslHandler tls = top.pipeline().get(SslHandler.class);
    boolean halfOpen = tls != null && !tls.handshakeFuture().isDone();
    var unused = (halfOpen ? top.pipeline().context(tls) : top).close();
  }

  /**
   * Whether to take bytes from the kernel. {@link NetSocket#pause} alone goes on until 16 buffers
   * wait, which is a megabyte for each peer.
   */
  public static void read(NetSocket socket, boolean on) {
    NettyChannels.context(socket).channel().config().setAutoRead(on);
  }

  /** By default Netty closes a channel when a write fails, which discards its unread input. */
  public static void keepInputAfterWriteError(NetSocket socket) {
    NettyChannels.context(socket).channel().config().setAutoClose(false);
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
