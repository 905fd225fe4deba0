package io.fencewire.server;

import io.fencewire.bus.TimerSet;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.PathKind;
import io.fencewire.peer.PeerId;
import io.fencewire.server.net.HandshakeWorkers;
import io.fencewire.server.net.TlsPipe;
import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * A socket over a relay circuit, with end-to-end TLS so that the relay can't read it. It belongs to
 * one connection for its whole life.
 */
final class RelayedSocket implements SocketPort, TlsPipe.Listener {
  private final SocketEvents events;
  private final TimerSet<RelayedSocket> timers;
  private final Context context;
  private final RelayCircuit circuit;
  private final Consumer<RelayedSocket> onClosed;
  private final TlsPipe tls;
  private final HandshakeWorkers workers;
  private final Runnable start = this::dequeued;
  private final List<Buffer> queued = new ArrayList<>();
  private boolean hasStarted;
  private @Nullable ServerConnection connection;
  private @Nullable Throwable failure;
  private boolean ended;

  /**
   * A socket over an open circuit.
   *
   * @param engine for the TLS between the two ends
   * @param onClosed is called when it has closed
   */
  RelayedSocket(
      SocketEvents events,
      TimerSet<RelayedSocket> timers,
      Context context,
      RelayCircuit circuit,
      SSLEngine engine,
      HandshakeWorkers workers,
      Consumer<RelayedSocket> onClosed) {
    this.events = events;
    this.timers = timers;
    this.context = context;
    this.circuit = circuit;
    this.onClosed = onClosed;
    this.workers = workers;
    this.hasStarted = engine.getUseClientMode();
    this.tls = new TlsPipe(engine, workers, this);
  }

  /** Starts reading, and the TLS handshake. */
  void begin() {
    circuit.from().exceptionHandler(problem -> runIfOpen(() -> end(problem)));
    circuit.from().endHandler(end -> runIfOpen(() -> end(null)));
    circuit.from().handler(bytes -> runIfOpen(() -> received(bytes)));
    tls.begin();
  }

  private void received(Buffer bytes) {
    if (hasStarted || workers.isFree()) {
      hasStarted = true;
      tls.received(bytes);
    } else {
      queued.add(bytes);
      pause();
      workers.whenFree(start);
    }
  }

  private void dequeued() {
    if (events.dequeued(Objects.requireNonNull(connection))) {
      hasStarted = true;
      queued.forEach(tls::received);
      queued.clear();
      resume();
    }
  }

  @Override
  public boolean isQueued() {
    return !queued.isEmpty();
  }

  @Override
  public PathKind path() {
    return PathKind.RELAYED;
  }

  /** Reports that a dialled socket is open. */
  void opened() {
    if (connection != null && !ended) {
      events.opened(connection);
    }
  }

  private void runIfOpen(Runnable event) {
    context.runOnContext(turn -> {
      if (!ended) {
        event.run();
      }
    });
  }

  private void end(@Nullable Throwable problem) {
    ended = true;
    workers.cancel(start);
    onClosed.accept(this);
    circuit.cut().run();
    if (connection != null) {
      Throwable first = failure == null ? problem : failure;
      events.closed(
          connection,
          first == null ? CloseReason.SOCKET_CLOSED : CloseReason.SOCKET_FAILED,
          first == null ? "" : String.valueOf(first.getMessage()));
    }
  }

  @Override
  public void encrypted(Buffer bytes, Runnable onWritten) {
    circuit
        .to()
        .write(bytes)
        .onSuccess(written -> runIfOpen(onWritten))
        .onFailure(problem -> runIfOpen(() -> {
          // Reading continues. Its end, or the stall timeout, closes the connection.
          failure = failure == null ? problem : failure;
        }));
  }

  @Override
  public void decrypted(byte[] bytes) {
    if (connection != null) {
      events.received(connection, bytes);
    }
  }

  @Override
  public void failed(Throwable problem) {
    failure = problem;
    runIfOpen(() -> end(problem));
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
    circuit.from().pause();
  }

  @Override
  public void resume() {
    circuit.from().resume();
  }

  @Override
  public void close() {
    if (!ended) {
      ended = true;
      workers.cancel(start);
      onClosed.accept(this);
      (hasStarted ? circuit.cut() : circuit.refuse()).run();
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
