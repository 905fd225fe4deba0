package io.fencewire.server;

import io.fencewire.bus.TimerSet;
import io.fencewire.bus.message.SocketEnds;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.PathKind;
import io.fencewire.peer.PeerId;
import io.fencewire.sim.SimEnd;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** What {@link PeerSocket} is over a NetSocket, over one end of a simulated TCP connection. */
final class SimSocket implements SocketPort, SimEnd.User {
  private final SocketEvents events;
  private final TimerSet<SimSocket> timers;
  private final BiConsumer<ServerConnection, byte[]> written;
  private final SimEnd end;
  private final IntConsumer counted;
  private final AnsweredPings pings = new AnsweredPings();
  private @Nullable ServerConnection connection;
  private PathKind path = PathKind.DIRECT;
  private boolean open;
  private boolean ended;
  private int askedWaitMillis;

  SimSocket(
      SocketEvents events,
      TimerSet<SimSocket> timers,
      BiConsumer<ServerConnection, byte[]> written,
      SimEnd end,
      IntConsumer counted) {
    this.events = events;
    this.timers = timers;
    this.written = written;
    this.end = end;
    this.counted = counted;
    end.user(this);
  }

  /** It was accepted, so that it is open. */
  void carry() {
    open = true;
  }

  SimEnd end() {
    return end;
  }

  SimSocket asPunched() {
    path = PathKind.PUNCHED;
    return this;
  }

  @Override
  public PathKind path() {
    return path;
  }

  @Override
  public @Nullable SocketEnds ends() {
    return end.ends();
  }

  /** What was asked on it, and answered. */
  AnsweredPings pings() {
    return pings;
  }

  @Override
  public void ownedBy(ServerConnection owner) {
    connection = owner;
  }

  @Override
  public void write(List<byte[]> frames) {
    if (!open) {
      throw new IllegalStateException("nothing is written before the socket is open");
    }
    ByteArrayOutputStream joined = new ByteArrayOutputStream();
    for (byte[] frame : frames) {
      written.accept(owner(), frame);
      joined.writeBytes(frame);
    }
    end.write(joined.toByteArray());
  }

  @Override
  public void pause() {
    end.pause();
  }

  @Override
  public void resume() {
    end.resume();
  }

  @Override
  public void close() {
    ended = true;
    if (open) {
      end.resume();
      end.close();
    }
  }

  @Override
  public @Nullable PeerId channelPeer() {
    return null;
  }

  @Override
  public void arm(long atNanos) {
    timers.arm(this, atNanos, () -> events.wake(owner()));
  }

  @Override
  public void disarm() {
    timers.disarm(this);
  }

  @Override
  public void opened() {
    open = true;
    counted.accept(1);
    if (ended) {
      end.close();
    } else {
      events.opened(owner());
    }
  }

  @Override
  public void failed(String why) {
    if (!ended) {
      ended = true;
      events.closed(owner(), CloseReason.DIAL_FAILED, why);
    }
  }

  @Override
  public void refusedAsBusy(int waitMillis) {
    if (!ended) {
      ended = true;
      askedWaitMillis = waitMillis;
      events.closed(owner(), CloseReason.PENDING_FULL, "the peer is busy with other handshakes");
    }
  }

  @Override
  public int askedWaitMillis() {
    return askedWaitMillis;
  }

  @Override
  public void received(byte[] bytes) {
    if (connection != null) {
      pings.heard(bytes);
      events.received(connection, bytes);
    }
  }

  @Override
  public void written() {
    events.written(owner());
  }

  @Override
  public void closed(String failure) {
    ended = true;
    counted.accept(-1);
    if (connection != null) {
      CloseReason reason =
          failure.isEmpty() ? CloseReason.SOCKET_CLOSED : CloseReason.SOCKET_FAILED;
      events.closed(connection, reason, failure);
    }
  }

  @Override
  public boolean stays() {
    return connection != null
        && connection.isProven()
        && connection.state().compareTo(ConnectionState.LIVE) <= 0;
  }

  private ServerConnection owner() {
    return Objects.requireNonNull(connection, "a socket is owned before anything happens on it");
  }
}
