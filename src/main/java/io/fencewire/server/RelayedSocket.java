package io.fencewire.server;

import io.fencewire.bus.TimerSet;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.PeerId;
import io.fencewire.server.net.HandshakeWorkers;
import io.fencewire.server.net.TlsPipe;
import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * A socket that is none: what is written here runs through another peer, which can't read it. It
 * belongs to one connection for its whole life.
 */
final class RelayedSocket implements SocketPort, TlsPipe.Ends {
  private final SocketEvents events;
  private final TimerSet<RelayedSocket> timers;
  private final Context context;
  private final RelayCircuit passage;
  private final Consumer<RelayedSocket> gone;
  private final TlsPipe tls;
  private @Nullable ServerConnection connection;
  private @Nullable Throwable failure;
  private boolean ended;

  /**
   * A socket over a passage that is open.
   *
   * @param engine for the TLS between the two ends
   * @param gone is told when it has ended
   */
  RelayedSocket(
      SocketEvents events,
      TimerSet<RelayedSocket> timers,
      Context context,
      RelayCircuit passage,
      SSLEngine engine,
      HandshakeWorkers workers,
      Consumer<RelayedSocket> gone) {
    this.events = events;
    this.timers = timers;
    this.context = context;
    this.passage = passage;
    this.gone = gone;
    this.tls = new TlsPipe(engine, workers, this);
  }

  /** Bytes may flow. */
  void begin() {
    passage.from().exceptionHandler(problem -> inTurn(() -> end(problem)));
    passage.from().endHandler(end -> inTurn(() -> end(null)));
    passage.from().handler(bytes -> inTurn(() -> tls.received(bytes)));
    tls.begin();
  }

  /** It was dialled, and is there. */
  void opened() {
    if (connection != null && !ended) {
      events.opened(connection);
    }
  }

  private void inTurn(Runnable event) {
    context.runOnContext(turn -> {
      if (!ended) {
        event.run();
      }
    });
  }

  private void end(@Nullable Throwable problem) {
    ended = true;
    gone.accept(this);
    passage.cut().run();
    if (connection != null) {
      Throwable first = failure == null ? problem : failure;
      events.closed(
          connection,
          first == null ? CloseReason.SOCKET_CLOSED : CloseReason.SOCKET_FAILED,
          first == null ? "" : String.valueOf(first.getMessage()));
    }
  }

  @Override
  public void sealed(Buffer bytes, Runnable left) {
    passage
        .to()
        .write(bytes)
        .onSuccess(written -> inTurn(left))
        .onFailure(problem -> inTurn(() -> {
          // Input is read on. Its end, or the stall timeout, closes the connection.
          failure = failure == null ? problem : failure;
        }));
  }

  @Override
  public void opened(byte[] bytes) {
    if (connection != null) {
      events.received(connection, bytes);
    }
  }

  @Override
  public void failed(Throwable problem) {
    failure = problem;
    inTurn(() -> end(problem));
  }

  @Override
  public void ownedBy(ServerConnection owner) {
    connection = owner;
  }

  @Override
  public void write(List<byte[]> frames) {
    ServerConnection owner =
        Objects.requireNonNull(connection, "a socket is owned before it is used");
    tls.write(List.copyOf(frames), () -> events.written(owner));
  }

  @Override
  public void pause() {
    passage.from().pause();
  }

  @Override
  public void resume() {
    passage.from().resume();
  }

  @Override
  public void close() {
    if (!ended) {
      ended = true;
      gone.accept(this);
      passage.cut().run();
    }
  }

  @Override
  public PeerId channelPeer() {
    return tls.peer();
  }

  @Override
  public @Nullable PeerId greeted() {
    return tls.greeted();
  }

  @Override
  public void arm(long atNanos) {
    ServerConnection owner =
        Objects.requireNonNull(connection, "a socket is owned before it is used");
    timers.arm(this, atNanos, () -> events.wake(owner));
  }

  @Override
  public void disarm() {
    timers.disarm(this);
  }
}
