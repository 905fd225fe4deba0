package io.fencewire.server;

import io.fencewire.bus.TimerSet;
import io.fencewire.bus.VertxInternals;
import io.fencewire.bus.message.SocketEnds;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.PathKind;
import io.fencewire.peer.PeerId;
import io.fencewire.server.net.HandshakeGate;
import io.fencewire.server.net.HandshakeSlots;
import io.fencewire.server.net.PortListener;
import io.fencewire.server.net.TlsLayer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * The one place that touches a {@link NetSocket}. What happens there it tells the server's
 * verticle, as {@link SocketEvents}. It belongs to one connection for its whole life, and starts
 * without a socket when it is dialled. All of it runs on the server's event loop.
 */
final class PeerSocket implements SocketPort {
  /** How long input is read after a write error. Backpressure may pause reading for part of it. */
  private static final long DRAIN_MILLIS = 3_000;

  /** How much input is read after a write error. */
  private static final long DRAIN_BYTES = 8 * 1024 * 1024;

  /** A block or a transaction is written in slices, which show that a slow link moves. */
  private static final int SLICE_BYTES = 128 * 1024;

  private static final long DIAL_RETRY_MILLIS = 100;

  private final SocketEvents events;
  private final TimerSet<PeerSocket> timers;
  private final Context context;
  private final TlsLayer.@Nullable Factory tlsFactory;
  private final Consumer<PeerSocket> gone;
  private @Nullable NetSocket socket;
  private @Nullable TlsLayer tls;
  private @Nullable HandshakeGate gate;
  private HandshakeSlots.@Nullable Slot slot;
  private @Nullable ServerConnection connection;
  private @Nullable Throwable failure;
  private boolean ended;
  private boolean hasInput;
  private boolean isTunnel;
  private boolean isWebSocket;
  private boolean isPunched;
  private boolean answersDial;
  private String dialObstacle = "the handshake threads of this JVM are busy";
  private @Nullable Throwable writeError;
  private long drainTimer = -1;
  private long drainedBytes;

  /** A socket that is not open yet; plain TCP if {@code tlsFactory} is null. Reports its close. */
  PeerSocket(
      SocketEvents events,
      TimerSet<PeerSocket> timers,
      Context context,
      TlsLayer.@Nullable Factory tlsFactory,
      Consumer<PeerSocket> gone) {
    this.events = events;
    this.timers = timers;
    this.context = context;
    this.tlsFactory = tlsFactory;
    this.gone = gone;
  }

  /** It holds this slot until its handshake ends. */
  void hold(HandshakeSlots.Slot taken) {
    slot = taken;
  }

  @Override
  public void handshakeEnded() {
    if (slot != null) {
      slot.release();
    }
  }

  /** The socket is there; its bytes go to the connection, if it is given to one in this turn. */
  void carry(NetSocket open) {
    carry(open, tlsFactory == null ? null : tlsFactory.responder());
    if (tlsFactory != null) {
      gate = HandshakeGate.addTo(
          open, tlsFactory.workers(), slot, () -> !ended && events.dequeued(owner()));
    }
  }

  @Override
  public boolean isQueued() {
    return gate != null && gate.isWaiting();
  }

  @Override
  public boolean isSilent() {
    return !hasInput && (gate == null || !gate.hasInput());
  }

  @Override
  public int askedWaitMillis() {
    return tls == null || failure == null ? 0 : tls.waitMillisAfter(failure);
  }

  @Override
  public String dialObstacle() {
    return dialObstacle;
  }

  void setDialObstacle(String obstacle) {
    dialObstacle = obstacle;
  }

  /** Its other end is a proxy. */
  void markAsTunnel() {
    isTunnel = true;
  }

  /** Its bytes travel in WebSocket frames. */
  void markAsWebSocket() {
    isWebSocket = true;
    isTunnel = true;
  }

  boolean hasEnded() {
    return ended;
  }

  @Override
  public PathKind path() {
    return isWebSocket ? PathKind.WEB_SOCKET : isPunched ? PathKind.PUNCHED : PathKind.DIRECT;
  }

  @Override
  public @Nullable SocketEnds ends() {
    return socket == null || isTunnel || ended
        ? null
        : new SocketEnds(
            PortListener.end(socket.localAddress()), PortListener.end(socket.remoteAddress()));
  }

  /** Opens the socket by a dial that meets the peer's. Two TLS clients would fail, so one end acts as if it had accepted it. */
  void punch(boolean isClient, Supplier<Future<NetSocket>> dial) {
    isPunched = true;
    answersDial = !isClient;
    dialObstacle = "";
    dial(null, dial);
  }

  /** Opens the socket by a dial. TLS sends the server name, if there is one. */
  void dial(@Nullable String serverName, Supplier<Future<NetSocket>> dial) {
    if (tlsFactory == null || answersDial) {
      context.runOnContext(owned -> dial(dial, null)); // it may fail at once
      return;
    }
    TlsLayer.Factory factory = tlsFactory;
    Future<SSLEngine> initiator = factory
        .workers()
        .tryDial(VertxInternals::isUndeployed, () -> factory.initiator(serverName));
    if (initiator == null) {
      context.owner().setTimer(DIAL_RETRY_MILLIS, fired -> {
        if (!ended) {
          dial(serverName, dial);
        }
      });
    } else {

      initiator
          .onSuccess(engine -> dial(dial, engine))
          .onFailure(problem ->
              context.runOnContext(later -> dialled(Future.failedFuture(problem), null)));
    }
  }

  private void dial(Supplier<Future<NetSocket>> dial, @Nullable SSLEngine engine) {
    if (!ended) { // else the node may have closed its dialer meanwhile
      dial.get().onComplete(end -> dialled(end, engine));
    }
  }

  private void carry(NetSocket open, @Nullable SSLEngine engine) {
    socket = open;
    TlsLayer.keepInputAfterWriteError(open);
    open.exceptionHandler(this::failed);
    open.closeHandler(end -> closed());
    open.handler(this::received);
    if (tlsFactory != null && engine != null) {
      tls = tlsFactory.addTo(open, engine, this::failed);
    }
    if (ended) {
      TlsLayer.cut(open);
    }
  }

  /** The dial has come to an end. */
  private void dialled(AsyncResult<NetSocket> dial, @Nullable SSLEngine engine) {
    if (dial.succeeded()) {
      if (answersDial) {
        carry(dial.result());
      } else {
        carry(dial.result(), engine);
      }
      if (!ended) {
        events.opened(owner());
      }
    } else if (!ended) {
      ended = true;
      Throwable problem = dial.cause();
      events.closed(owner(), TlsLayer.reasonToFail(problem), why(problem));
    }
  }

  @Override
  public void ownedBy(ServerConnection owner) {
    connection = owner;
  }

  @Override
  public void write(List<byte[]> frames) {
    NetSocket open = Objects.requireNonNull(socket, "nothing is written before the socket is open");
    ByteBuf joined = Unpooled.wrappedBuffer(frames.size(), frames.toArray(byte[][]::new));
    while (joined.readableBytes() > 2 * SLICE_BYTES) {
      open.write(VertxInternals.buffer(joined.readRetainedSlice(SLICE_BYTES)))
          // If it fails, so does the last slice.
          .onSuccess(left -> context.runOnContext(later -> events.progressed(owner())));
    }
    open.write(VertxInternals.buffer(joined.slice())).onComplete(done -> {
      if (done.succeeded()) {
        context.runOnContext(later -> events.written(owner()));
      } else {
        drain(done.cause());
      }
    });
  }

  /** The peer may have sent messages before it closed. The end of its input closes the socket. */
  private void drain(Throwable problem) {
    if (!ended && writeError == null) {
      writeError = problem;
      drainTimer = context.owner().setTimer(DRAIN_MILLIS, fired -> abort(problem));
    }
  }

  private void abort(Throwable problem) {
    failed(problem);
    close();
  }

  @Override
  public void pause() {
    if (socket != null) {
      socket.pause();
      TlsLayer.read(socket, false);
    }
  }

  @Override
  public void resume() {
    if (socket != null) {
      TlsLayer.read(socket, true);
      socket.resume();
    }
  }

  @Override
  public void close() {
    ended = true;
    if (gate != null) {
      gate.refuseIfWaiting();
    }
    if (socket != null) {
      resume(); // a paused socket would keep its end to itself
      TlsLayer.cut(socket);
    }
  }

  @Override
  public void refuse() {
    ended = true;
    NetSocket open = Objects.requireNonNull(socket, "only a socket that is open can be refused");
    if (tlsFactory == null) {
      TlsLayer.cut(open);
    } else {
      tlsFactory.refuse(open);
    }
  }

  @Override
  public @Nullable PeerId channelPeer() {
    return tls == null ? null : tls.peer();
  }

  @Override
  public @Nullable PeerId greeted() {
    return tls == null ? null : tls.greeted();
  }

  @Override
  public void arm(long atNanos) {
    timers.arm(this, atNanos, () -> events.wake(owner()));
  }

  @Override
  public void disarm() {
    timers.disarm(this);
  }

  /** This machine has these addresses no more: if it is from one of them, it is dead. */
  void lost(Set<String> addresses) {
    String ours = socket == null ? "" : PortListener.end(socket.localAddress()).ip();
    if (socket != null && addresses.contains(ours)) {
      failed(new IOException("this machine has lost its address " + ours));
      TlsLayer.cut(socket);
    }
  }

  /** If that fails, as for want of memory, bytes are lost, and what follows would mean nothing. */
  private void received(Buffer bytes) {
    hasInput = true;
    if (connection != null) {
      try {
        events.received(connection, VertxInternals.takeBytes(bytes));
      } catch (Throwable problem) {
        abort(problem);
        throw problem;
      }
    }
    if (writeError != null && !ended) {
      drainedBytes += bytes.length();
      if (drainedBytes > DRAIN_BYTES) {
        abort(writeError);
      }
    }
  }

  /** What comes after the first failure is its consequence. */
  private void failed(Throwable problem) {
    if (failure == null) {
      failure = problem;
    }
  }

  private void closed() {
    ended = true;
    if (writeError != null) {
      context.owner().cancelTimer(drainTimer);
    }
    gone.accept(this);
    if (connection == null) {
      return;
    }
    if (failure == null) {
      events.closed(connection, CloseReason.SOCKET_CLOSED, "");
    } else {
      CloseReason reason = tls == null ? CloseReason.SOCKET_FAILED : tls.reasonOf(failure);
      events.closed(connection, reason, why(failure));
    }
  }

  /** Some exceptions say all by their name. */
  private static String why(Throwable problem) {
    return Objects.requireNonNullElse(problem.getMessage(), problem.getClass().getSimpleName());
  }

  private ServerConnection owner() {
    return Objects.requireNonNull(connection, "a socket is owned before anything happens on it");
  }
}
