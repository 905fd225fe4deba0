package io.fencewire.server;

import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionState;

/**
 * What is done when a connection's timer fires. Our own patience (dial, handshake, prepare, flush)
 * is measured on the monotonic clock; what a peer is blamed for (silence, stall, an unanswered
 * probe) on the clock that stands still while this process does: after a pause, timers fire before
 * the bytes that waited are read.
 */
record Timeouts(
    ServerOptions.Times times,
    Closing closing,
    Promotion promotion,
    DuplicateConnections duplicates,
    Receiving receiving,
    Exchanges exchanges,
    Sending sending) {
  /** Longer than a turn of the event loop. */
  private static final long TURN_NANOS = 10_000_000L;

  /** The connection's timer has fired. */
  void wake(Connection connection, long now) {
    connection.deadlines().fired();
    for (Timeout timeout : Timeout.values()) {
      if (connection.deadlines().take(timeout, now)) {
        wake(connection, timeout, now);
      }
    }
    if (!connection.is(ConnectionState.CLOSED)) {
      connection.deadlines().rearm();
    }
  }

  private void wake(Connection connection, Timeout timeout, long now) {
    switch (timeout) {
      case DIAL -> closing.close(connection, CloseReason.DIAL_TIMEOUT, "", now);
      case HANDSHAKE -> closing.close(connection, CloseReason.HANDSHAKE_TIMEOUT, "", now);
      case YIELD -> duplicates.waited(connection);
      case PREPARE -> late(connection, now);
      case PROBE -> probed(connection, now);
      case STALL -> stalled(connection, now);
      case SILENCE -> silent(connection, now);
      case READING -> {
        connection.credit().pauseIsOver();
        receiving.drain(connection, now);
      }
      case RATE -> {
        connection.rate().pauseIsOver();
        receiving.drain(connection, now);
      }
      case UNREAD -> sending.touch(connection);
      case REQUEST -> exchanges.wake(connection, now);
      case IDLE -> idle(connection, now);
      case FLUSH -> closing.finish(connection);
    }
  }

  /** A guest comes for a request or a stream, and leaves when there is none for a while. */
  private void idle(Connection connection, long now) {
    boolean busy = connection.isExchanging() || connection.queue().bytes() > 0;
    long until = busy ? now + Promotion.SYNC_GUEST_NANOS : connection.idleAt();
    if (until - now > 0) {
      connection.deadlines().set(Timeout.IDLE, until);
    } else {
      closing.close(connection, CloseReason.ROTATION, "nothing was open on it", now);
    }
  }

  private void late(Connection connection, long now) {
    if (connection.is(ConnectionState.PREPARING)) {
      promotion.late(connection, now);
    }
  }

  private void probed(Connection connection, long now) {
    long left = times.probe().toNanos() - connection.activity().probedNanos(now);
    if (isOver(connection, Timeout.PROBE, left, now)) {
      duplicates.unanswered(connection, now);
    }
  }

  private void stalled(Connection connection, long now) {
    long left = times.stall().toNanos() - connection.activity().stalledNanos(now);
    if (isOver(connection, Timeout.STALL, left, now)) {
      closing.close(connection, CloseReason.STALLED, "", now);
    }
  }

  private void silent(Connection connection, long now) {
    long left = times.silence().toNanos() - connection.activity().silentNanos(now);
    if (isOver(connection, Timeout.SILENCE, left, now)) {
      closing.close(connection, CloseReason.SILENT, "", now);
    }
  }

  /**
   * Whether the peer's time is over, or makes the connection due for this again. It is over only if
   * it was before, one turn ago: a pause too short for {@link LocalHealth} to see also has timers
   * fire before the bytes that waited, and in that turn they are read.
   */
  private static boolean isOver(Connection connection, Timeout timeout, long left, long now) {
    if (left <= 0 && connection.activity().blames(timeout, now)) {
      return true;
    }
    connection.deadlines().set(timeout, now + Math.max(left, TURN_NANOS));
    return false;
  }
}
