package io.fencewire.server;

import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionState;
import io.fencewire.server.ServerOptions.Time;

/**
 * Handles a connection's timer. Our own timeouts (dial, handshake, prepare, flush) use the
 * monotonic clock. Those that blame the peer (silence, stall, probe) use the clock that stops while
 * this process is paused, because after a pause timers fire before the waiting bytes are read.
 */
record TimeoutHandler(
    ServerOptions.Times times,
    ConnectionCloser closer,
    ConnectionPromoter promoter,
    DuplicateConnectionResolver duplicates,
    MessageReceiver receiver,
    ExchangeRouter exchanges,
    MessageSender sender) {
  /** Longer than an event-loop task. */
  private static final long TURN_NANOS = 10_000_000L;

  /** The connection's timer has fired. */
  void wake(ServerConnection connection, long now) {
    connection.deadlines().fired();
    for (TimeoutKind timeout : TimeoutKind.values()) {
      if (connection.deadlines().take(timeout, now)) {
        wake(connection, timeout, now);
      }
    }
    if (!connection.is(ConnectionState.CLOSED)) {
      connection.deadlines().rearm();
    }
  }

  private void wake(ServerConnection connection, TimeoutKind timeout, long now) {
    switch (timeout) {
      case DIAL ->
        closer.close(connection, CloseReason.DIAL_TIMEOUT, connection.socket().dialObstacle(), now);
      case HANDSHAKE -> closer.close(connection, CloseReason.HANDSHAKE_TIMEOUT, "", now);
      case YIELD -> duplicates.waited(connection);
      case PREPARE -> late(connection, now);
      case PROBE -> probed(connection, now);
      case STALL -> stalled(connection, now);
      case SILENCE -> silent(connection, now);
      case READING -> {
        connection.credit().pauseIsOver();
        receiver.drain(connection, now);
      }
      case RATE -> {
        connection.rate().pauseIsOver();
        receiver.drain(connection, now);
      }
      case MARKER -> sender.touch(connection);
      case REQUEST -> exchanges.wake(connection, now);
      case REPLY -> connection.replies().wake(sender, now);
      case IDLE -> idle(connection, now);
      case FLUSH -> closer.finish(connection);
    }
  }

  /** Closes an on-demand connection that has had no request or stream for a while. */
  private void idle(ServerConnection connection, long now) {
    boolean busy = connection.isExchanging() || connection.queue().bytes() > 0;
    long until = busy ? now + ConnectionPromoter.INTERNAL_IDLE_NANOS : connection.idleAt();
    if (until - now > 0) {
      connection.deadlines().set(TimeoutKind.IDLE, until);
    } else {
      closer.close(connection, CloseReason.ROTATION, "on-demand connection was idle", now);
    }
  }

  private void late(ServerConnection connection, long now) {
    if (connection.is(ConnectionState.PREPARING)) {
      promoter.late(connection, now);
    }
  }

  private void probed(ServerConnection connection, long now) {
    PeerActivity activity = connection.activity();
    long delay = activity.pongDelayNanos(connection.received().fed(), now);
    long rtt =
        activity.fastestNanos() == Long.MAX_VALUE ? 0 : connection.window().rttNanos();
    long left = times.nanos(Time.PROBE, delay + 4 * rtt) - activity.probedNanos(now);
    if (isOver(connection, TimeoutKind.PROBE, left, now)) {
      duplicates.unanswered(connection, now);
    }
  }

  private void stalled(ServerConnection connection, long now) {
    long left = times.stallNanos() - connection.activity().stalledNanos(now);
    if (MessageSender.isWaiting(connection) && isOver(connection, TimeoutKind.STALL, left, now)) {
      closer.close(connection, CloseReason.STALLED, "", now);
    }
  }

  private void silent(ServerConnection connection, long now) {
    long left = times.silence().toNanos() - connection.activity().silentNanos(now);
    if (isOver(connection, TimeoutKind.SILENCE, left, now)) {
      closer.close(connection, CloseReason.SILENT, "", now);
    }
  }

  /**
   * Whether the peer has timed out; otherwise the deadline is set again. A timeout must be seen
   * twice, one event-loop task apart. A pause too short for {@link LocalPauseDetector} also makes
   * timers fire before the waiting bytes, which are read in between.
   */
  static boolean isOver(ServerConnection connection, TimeoutKind timeout, long left, long now) {
    if (left <= 0 && connection.activity().blames(timeout, now)) {
      return true;
    }
    connection.deadlines().set(timeout, now + Math.max(left, TURN_NANOS));
    return false;
  }
}
