package io.fencewire.server;

import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.TimerSet;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PathKind;
import io.fencewire.peer.PeerId;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** {@link RelayedSocketProvider} without TLS, which is neither cheap nor deterministic. */
final class SimRelayNetwork implements CircuitSocketProvider {
  private final Map<ListenAddress, RelayCircuit> ready = new HashMap<>();
  private Context context;
  private SocketEvents events;
  private TimerSet<StreamSocket> timers;
  private int count;
  private int sockets;
  private final BiConsumer<ServerConnection, byte[]> tap;

  SimRelayNetwork(BiConsumer<ServerConnection, byte[]> tap) {
    this.tap = tap;
  }

  @Override
  public Future<ListenAddress> listen(Context loop, SocketEvents told) {
    context = loop;
    events = told;
    timers = new TimerSet<>(loop.owner(), RuntimeEnvironment.of(loop.owner()).nanoTime());
    return Future.succeededFuture(ListenAddress.NOWHERE);
  }

  @Override
  public void accept(RelayCircuit circuit, PeerId relay) {
    events.accepted(new StreamSocket(circuit).begin(), next(relay));
  }

  @Override
  public Future<ListenAddress> lead(RelayCircuit circuit, PeerId relay) {
    ListenAddress address = next(relay);
    ready.put(address, circuit);
    return Future.succeededFuture(address);
  }

  private ListenAddress next(PeerId relay) {
    count = count % ListenAddress.THROUGH_MAX + 1;
    return ListenAddress.through(relay, count);
  }

  @Override
  public SocketPort dial(ListenAddress address) {
    StreamSocket socket = new StreamSocket(Objects.requireNonNull(ready.remove(address)));
    socket.later(events::opened);
    return socket.begin();
  }

  @Override
  public Future<?> close() {
    timers.disarmAll();
    return Future.succeededFuture();
  }

  @Override
  public int sockets() {
    return sockets;
  }

  @Override
  public int timers() {
    return timers.size();
  }

  private final class StreamSocket implements SocketPort {
    private final RelayCircuit circuit;
    private @Nullable ServerConnection connection;
    private boolean isClosed;

    private StreamSocket(RelayCircuit circuit) {
      this.circuit = circuit;
    }

    private StreamSocket begin() {
      sockets++;
      circuit.from().exceptionHandler(problem -> end(CloseReason.SOCKET_FAILED));
      circuit.from().endHandler(end -> end(CloseReason.SOCKET_CLOSED));
      circuit.from().handler(bytes -> later(owner -> events.received(owner, bytes.getBytes())));
      return this;
    }

    private void later(Consumer<ServerConnection> event) {
      context.runOnContext(turn -> {
        if (!isClosed && connection != null) {
          event.accept(connection);
        }
      });
    }

    private void end(CloseReason reason) {
      later(owner -> {
        close();
        events.closed(owner, reason, "");
      });
    }

    @Override
    public PathKind path() {
      return PathKind.RELAYED;
    }

    @Override
    public void ownedBy(ServerConnection owner) {
      connection = owner;
    }

    @Override
    public void write(List<byte[]> frames) {
      Buffer joined = Buffer.buffer();
      frames.forEach(joined::appendBytes);
      frames.forEach(frame -> tap.accept(Objects.requireNonNull(connection), frame));
      circuit.to().write(joined).onSuccess(written -> later(events::written));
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
      if (!isClosed) {
        isClosed = true;
        sockets--;
        circuit.cut().run();
      }
    }

    @Override
    public @Nullable PeerId channelPeer() {
      return null;
    }

    @Override
    public void arm(long atNanos) {
      timers.arm(this, atNanos, () -> events.wake(Objects.requireNonNull(connection)));
    }

    @Override
    public void disarm() {
      timers.disarm(this);
    }
  }
}
