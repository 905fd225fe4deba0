package io.fencewire.server;

import io.fencewire.bus.message.RoleMessage.Responsiveness;
import io.fencewire.peer.ConnectionState;
import io.fencewire.protocol.wire.NoncePing;
import io.fencewire.protocol.wire.NoncePong;

/**
 * Detects a dead link long before the silence timeout. A peer that owes a reply and sends nothing is
 * probed. If it stays silent, it is unresponsive until its next byte. This closes no connection.
 *
 * <p>All times are read from {@link PeerActivity#silentNanos}, which stops during our own pauses.
 */
final class ReplyMonitor {

  /** The least wait for a reply, and then for the probe. */
  private static final long WAIT_NANOS = 2_000_000_000L;

  /** A probe that took longer has met an outage, which says nothing about the link's delay. */
  private static final long DELAY_MAX_NANOS = 5_000_000_000L;

  private enum State {
    /** Nothing was asked since the peer's last byte. An earlier request may still be open. */
    HEARD,
    /** A reply is due. */
    WAITING,
    /** A pong is due. */
    PROBING,
    /** The pong is overdue. */
    UNRESPONSIVE
  }

  private final ServerConnection connection;
  private final ServerPort port;
  private State state = State.HEARD;
  private long silentBefore;
  private long sentWhenHeard;
  private long probeNanos;
  private long lastDelayNanos;

  ReplyMonitor(ServerConnection connection, ServerPort port) {
    this.connection = connection;
    this.port = port;
  }

  static boolean isOfProbe(NoncePong pong) {
    return pong.nonce() == NoncePing.PROBE.nonce();
  }

  boolean isResponsive() {
    return state != State.UNRESPONSIVE;
  }

  /** Something was queued that the peer has to answer. */
  void asked(long now) {
    if (state == State.HEARD) {
      enter(State.WAITING, now);
      connection.deadlines().setNoLater(TimeoutKind.REPLY, now + waitNanos());
    }
  }

  /** The heartbeat's ping serves as the probe. It gets the time of both steps. */
  void pinged(long now) {
    if (state == State.HEARD) {
      awaitPong(2 * waitNanos(), now);
    }
  }

  /** Bytes have arrived. Call it before {@link PeerActivity#heard}. */
  void heard(long now) {
    State before = state;
    if (before == State.PROBING || before == State.UNRESPONSIVE) {
      long delay = waitedNanos(now);
      lastDelayNanos =
          delay > DELAY_MAX_NANOS ? lastDelayNanos : Math.max(delay, lastDelayNanos / 2);
    }
    state = State.HEARD;
    silentBefore = 0;
    sentWhenHeard = connection.queue().sent();
    if (before == State.UNRESPONSIVE && connection.is(ConnectionState.LIVE)) {
      port.responsiveness(connection);
    }
  }

  /** The deadline of {@link TimeoutKind#REPLY} has passed. */
  void wake(MessageSender sender, long now) {
    if (!connection.is(ConnectionState.LIVE)
        || (state == State.HEARD && !connection.requests().awaitsReply())) {
      return;
    }
    switch (state) {
      case HEARD, WAITING -> {
        if (isOver(waitNanos(), now)) {
          sender.ping(connection, NoncePing.PROBE); // a full queue has other frames to answer
          awaitPong(waitNanos(), now);
        }
      }
      case PROBING -> {
        if (isOver(probeNanos, now)) {
          state = State.UNRESPONSIVE;
          report(now);
        }
      }
      case UNRESPONSIVE -> report(now);
    }
  }

  private void report(long now) {
    port.responsiveness(connection);
    connection.deadlines().set(TimeoutKind.REPLY, now + Responsiveness.REPEAT_NANOS);
  }

  /** The ping waits behind what we have sent. */
  private void awaitPong(long nanos, long now) {
    enter(State.PROBING, now);
    long ahead = connection.queue().sent() - sentWhenHeard;
    long transferNanos = (long) (1e9 * ahead / Math.max(1, connection.window().bytesPerSecond()));
    probeNanos = nanos + transferNanos + 2 * lastDelayNanos;
    connection.deadlines().setNoLater(TimeoutKind.REPLY, now + nanos);
  }

  private void enter(State next, long now) {
    state = next;
    silentBefore = connection.activity().silentNanos(now);
  }

  private boolean isOver(long nanos, long now) {
    return TimeoutHandler.isOver(connection, TimeoutKind.REPLY, nanos - waitedNanos(now), now);
  }

  private long waitedNanos(long now) {
    return connection.activity().silentNanos(now) - silentBefore;
  }

  private long waitNanos() {
    return WAIT_NANOS + 3 * connection.window().rttNanos();
  }
}
