package io.fencewire.server;

import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Lease;
import io.fencewire.peer.Outcome;
import io.fencewire.protocol.wire.Frame;
import io.fencewire.protocol.wire.MessageType;
import io.fencewire.protocol.wire.NoncePing;
import io.fencewire.protocol.wire.NoncePong;
import io.fencewire.protocol.wire.WireMessage;
import io.fencewire.server.flight.FlightEvent.Commanded;
import io.fencewire.server.flight.FlightEvent.Order;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * The send path. A command passes the fence and the network's protocol rules, and then its frame is
 * queued, all in one event-loop task. At the end of the task each socket gets one write. No outcome
 * closes a connection.
 */
final class MessageSender {
  /** The types that commands may send. Only the server sends handshakes, pings and disconnects. */
  private static final Set<MessageType> SENDABLE = EnumSet.of(
      MessageType.BLOCK_RESPONSE,
      MessageType.PEER_REQUEST,
      MessageType.PEER_RESPONSE,
      MessageType.PUZZLE_RESPONSE,
      MessageType.UNCONFIRMED_SOLUTION,
      MessageType.UNCONFIRMED_TRANSACTION,
      MessageType.BATCH,
      MessageType.HAVE,
      MessageType.WANT,
      MessageType.STOP,
      MessageType.GONE);

  /** The stream bytes per write. This bounds how long a ping waits behind them. */
  private static final int STREAM_BYTES = 64 * 1024;

  private final ConnectionTable table;
  private final ServerPort port;
  private final ServerCounters counters;
  private final long stallNanos;
  private List<ServerConnection> touched = new ArrayList<>();

  MessageSender(ConnectionTable table, ServerPort port, ServerCounters counters, long stallNanos) {
    this.table = table;
    this.port = port;
    this.counters = counters;
    this.stallNanos = stallNanos;
  }

  /**
   * A command's token, lease and deadline.
   *
   * @param deadline on this server's monotonic clock
   */
  record Permit(ConnectionToken token, Lease lease, long deadline) {
    /** The flight event for a command with this permit. */
    Commanded told(Order order, String what, Outcome outcome, long now) {
      return new Commanded(order, what, token, lease, deadline - now, outcome);
    }
  }

  /** Writes a message; {@code frame} is its encoding, made once however many are addressed. */
  Outcome send(Permit permit, WireMessage message, byte[] frame, long now) {
    ServerConnection connection = table.at(permit.token());
    Outcome outcome = table.admit(permit, now);
    if (outcome == Outcome.WRITTEN && connection != null) {
      outcome = write(connection, message, frame, !permit.lease().equals(Lease.NONE), now);
    }
    port.note(connection, permit.told(Order.SEND, message.type().name(), outcome, now));
    return counters.sent(outcome);
  }

  /** Writes the ping that suits the peer. */
  Outcome ping(Permit permit, long nonce, long now) {
    ServerConnection connection = table.at(permit.token());
    Outcome outcome = table.admit(permit, now);
    if (outcome == Outcome.WRITTEN && connection != null) {
      WireMessage ping = connection.protocol().ping(nonce, now);
      outcome = ping(connection, ping);
      if (outcome == Outcome.WRITTEN) {
        connection.questions().pinged(ping);
        connection.activity().pinged(nonce, now);
      }
    }
    port.note(connection, permit.told(Order.PING, MessageType.PING.name(), outcome, now));
    return counters.sent(outcome);
  }

  private Outcome write(
      ServerConnection connection, WireMessage message, byte[] frame, boolean vouched, long now) {
    if (!isUnderstood(connection, message)) {
      return Outcome.UNSUPPORTED;
    }
    int size = frame.length - Integer.BYTES;
    Outcome refusal = connection.protocol().refusal(message, size, vouched, now);
    if (refusal != null) {
      return refusal;
    }
    Outcome outcome = queued(connection, connection.queue().offer(frame));
    if (outcome == Outcome.WRITTEN) {
      connection.questions().written(message.type());
      connection.protocol().written(message, now);
    }
    return outcome;
  }

  /**
   * An unsolicited response, or a type that the peer doesn't know, would be a protocol violation.
   */
  private static boolean isUnderstood(ServerConnection connection, WireMessage message) {
    MessageType type = message.type();
    return SENDABLE.contains(type)
        && (!type.isExtension() || connection.facts().traits().hasExtensions())
        && (type != MessageType.PEER_RESPONSE || connection.questions().owesPeers());
  }

  /** Queues a request or a reply in the data lane. */
  Outcome data(ServerConnection connection, byte[] frame) {
    return queued(connection, connection.queue().offer(frame));
  }

  /** Marks the connection for the flush at the end of this event-loop task. */
  void touch(ServerConnection connection) {
    touched.add(connection);
  }

  /** Queues a message of the server's own, ahead of all data. */
  Outcome control(ServerConnection connection, WireMessage message) {
    return control(connection, Frame.encode(message));
  }

  /** Queues a frame of the server's own, ahead of all data. */
  Outcome control(ServerConnection connection, byte[] frame) {
    return queued(connection, connection.queue().offerControl(frame));
  }

  /** Queues a ping: ahead of all data, unless it is too long for that. */
  Outcome ping(ServerConnection connection, WireMessage ping) {
    return queued(connection, connection.queue().offerPing(Frame.encode(ping)));
  }

  /**
   * Queues the last frame of a connection, behind all others. It leaves with the end of this turn,
   * even if a write is in flight: the connection's time is short.
   */
  void last(ServerConnection connection, byte[] frame) {
    connection.queue().offerLast(frame);
    touched.add(connection);
  }

  private Outcome queued(ServerConnection connection, Outcome outcome) {
    touched.add(connection);
    return outcome;
  }

  /** Ends an event-loop task: writes to every socket that has data and no write in flight. */
  void flush(long now) {
    if (!touched.isEmpty()) {
      List<ServerConnection> turn = touched;
      touched = new ArrayList<>();
      turn.forEach(connection -> start(connection, now));
    }
  }

  /** The write in flight has left for the kernel. */
  void written(ServerConnection connection) {
    if (!connection.is(ConnectionState.CLOSED)) {
      connection.queue().written();
      long left = connection.queue().batchesToTell();
      if (left > 0) {
        port.written(connection, left);
      }
      connection.deadlines().clear(TimeoutKind.STALL);
      touched.add(connection);
    }
  }

  private void start(ServerConnection connection, long now) {
    SendQueue queue = connection.queue();
    UnreadBytesTracker unread = connection.unread();
    boolean closing = connection.is(ConnectionState.CLOSING);
    boolean more = connection.streams().isWaiting();
    boolean room = closing || !hasPongs(connection) || unread.hasRoom(queue.sent(), now);
    if (!connection.is(ConnectionState.CLOSED) && queue.isReady(room, more, closing)) {
      connection.activity().writeStarted(now);
      connection.deadlines().set(TimeoutKind.STALL, now + stallNanos);
      List<byte[]> streams = room
          ? connection.streams().take(STREAM_BYTES).stream().map(Frame::encode).toList()
          : List.of();
      List<byte[]> frames = queue.take(room, streams);
      NoncePing mark = hasPongs(connection) ? unread.mark(queue.sent(), now) : null;
      if (mark != null) {
        frames.add(Frame.encode(mark));
      }
      connection.socket().write(frames);
    } else if (!room && !connection.deadlines().isSet(TimeoutKind.UNREAD)) {
      connection.deadlines().set(TimeoutKind.UNREAD, now + UnreadBytesTracker.PONG_TIMEOUT_NANOS);
    }
  }

  private static boolean hasPongs(ServerConnection connection) {
    return connection.is(ConnectionState.LIVE) && connection.facts().traits().hasExtensions();
  }

  /** Handles a pong. That of a marker ping may open the window for more data. */
  boolean answered(ServerConnection connection, NoncePong pong, long now) {
    boolean meant = connection.unread().answered(pong.nonce(), now);
    if (meant) {
      NoncePing next = connection.unread().mark(connection.queue().sent(), now);
      if (next != null) {
        control(connection, next);
      }
      touched.add(connection);
    }
    return meant;
  }
}
