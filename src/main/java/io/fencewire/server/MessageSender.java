package io.fencewire.server;

import io.fencewire.bus.message.LinkStatus;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Lease;
import io.fencewire.peer.Outcome;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.BlobId;
import io.fencewire.protocol.wire.Frame;
import io.fencewire.protocol.wire.MessageType;
import io.fencewire.protocol.wire.NoncePing;
import io.fencewire.protocol.wire.NoncePong;
import io.fencewire.protocol.wire.Reply;
import io.fencewire.protocol.wire.Request;
import io.fencewire.protocol.wire.StreamData;
import io.fencewire.protocol.wire.TopicFilter;
import io.fencewire.protocol.wire.UplinkStatus;
import io.fencewire.protocol.wire.WireMessage;
import io.fencewire.server.SendQueue.Lane;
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
      MessageType.GONE,
      MessageType.TOPICS,
      MessageType.UPLINK);

  /** These overtake batches. Have and Gone don't: the peer would ask for what is on its way. */
  private static final Set<MessageType> URGENT =
      EnumSet.of(MessageType.WANT, MessageType.STOP, MessageType.TOPICS, MessageType.UPLINK);

  /** The bulk bytes of one write on a fast link. An urgent frame may wait behind them. */
  private static final int WRITE_BYTES = 64 * 1024;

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
        if (nonce != NoncePing.PROBE.nonce()) {
          connection.questions().pinged(ping);
          connection.activity().pinged(nonce, now);
        }
        connection.replies().pinged(now);
      }
    }
    port.note(connection, permit.told(Order.PING, MessageType.PING.name(), outcome, now));
    return counters.sent(outcome);
  }

  private Outcome write(
      ServerConnection connection, WireMessage message, byte[] frame, boolean vouched, long now) {
    if (!isUnderstood(connection, message) || !isReadable(connection, message)) {
      return Outcome.UNSUPPORTED;
    }
    int size = frame.length - Integer.BYTES;
    Outcome refusal = connection.protocol().refusal(message, size, vouched, now);
    if (refusal != null) {
      return refusal;
    }
    Lane lane = URGENT.contains(message.type()) ? Lane.URGENT : Lane.GOSSIP;
    Outcome outcome = queued(connection, connection.queue().offer(lane, frame));
    if (outcome == Outcome.WRITTEN) {
      connection.questions().written(message.type());
      connection.protocol().written(message, now);
      if (message instanceof TopicFilter filter) {
        connection.ownTopics(filter);
      } else if (message instanceof UplinkStatus status) {
        connection.ownStatus(status);
      }
    }
    return outcome;
  }

  /**
   * An unsolicited response, or a type that the peer doesn't know, would be a protocol violation.
   */
  private static boolean isUnderstood(ServerConnection connection, WireMessage message) {
    MessageType type = message.type();
    return SENDABLE.contains(type)
        && type.isIn(connection.facts().traits().extensions())
        && (type != MessageType.PEER_RESPONSE || connection.questions().owesPeers());
  }

  /** Gossip may have chosen a batch under an older policy. */
  private static boolean isReadable(ServerConnection connection, WireMessage message) {
    return !(message instanceof Batch batch)
        || connection.membership().scope().allows(batch.log(), batch.topic());
  }

  /** Queues a request or a reply. A small one overtakes bulk data. */
  Outcome data(ServerConnection connection, byte[] frame) {
    return queued(connection, connection.queue().offer(laneOf(frame.length), frame));
  }

  /** The same for a reply. One that waits is offered after each write, so it is encoded only when it fits. */
  Outcome reply(ServerConnection connection, Reply reply) {
    int length = Frame.length(reply);
    Request request =
        length > SendQueue.SMALL_BYTES ? connection.requests().handled(reply.id()) : null;
    boolean isSlice = request != null && request.topic().equals(BlobId.REQUEST_TOPIC);
    Lane lane = isSlice ? Lane.FILES : laneOf(length);
    SendQueue queue = connection.queue();
    return queued(
        connection,
        queue.fits(lane, length) ? queue.offer(lane, Frame.encode(reply)) : Outcome.FULL);
  }

  private static Lane laneOf(int length) {
    return length <= SendQueue.SMALL_BYTES ? Lane.URGENT : Lane.EXCHANGE;
  }

  /** Queues a frame behind all requests. */
  Outcome behindRequests(ServerConnection connection, byte[] frame) {
    return connection.queue().hasExchanges()
        ? queued(connection, connection.queue().offer(Lane.EXCHANGE, frame))
        : data(connection, frame);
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

  /** Queues a policy. It is never refused, and precedes all that was accepted under it. */
  void policy(ServerConnection connection, byte[] frame) {
    connection.queue().offerPolicy(frame);
    touched.add(connection);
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
      report(connection, false);
      touched.add(connection);
    }
  }

  /** Tells gossip what was measured of the connection, if that is news. */
  void report(ServerConnection connection, boolean isReceiving) {
    if (!connection.is(ConnectionState.LIVE)) {
      return;
    }
    CongestionWindow window = connection.window();
    long written = connection.queue().batchesWritten();
    LinkStatus status = new LinkStatus(
        written,
        window.delivered(written),
        hasPongs(connection) ? window.rttNanos() : 0,
        hasPongs(connection) ? window.bytesPerSecond() : LinkStatus.UNKNOWN.bytesPerSecond(),
        isReceiving);
    if (status.isNewsAfter(connection.reported())) {
      connection.reported(status);
      port.measured(connection, status);
    }
  }

  private void start(ServerConnection connection, long now) {
    SendQueue queue = connection.queue();
    List<byte[]> frames = new ArrayList<>();
    boolean moves = false;
    if (connection.is(ConnectionState.CLOSING)) {
      queue.takeAll(frames);
    } else if (!connection.is(ConnectionState.CLOSED) && !queue.isWriting()) {
      moves = !isBlocked(connection);
      take(connection, frames, now);
    } else {
      return;
    }
    if (!frames.isEmpty()) {
      if (moves) {
        connection.activity().progressed(now);
      }
      queue.writing(frames);
      connection.socket().write(frames);
    }
    if (!isWaiting(connection)) {
      connection.deadlines().clear(TimeoutKind.STALL);
    } else if (!connection.deadlines().isSet(TimeoutKind.STALL)) {
      connection.deadlines().set(TimeoutKind.STALL, now + stallNanos);
    }
    if (isBlocked(connection)) {
      connection.deadlines().set(TimeoutKind.MARKER, connection.window().repeatAt());
    }
  }

  /** The frames of one write: the urgent ones, a chunk of bulk data, and perhaps a marker. */
  private static void take(ServerConnection connection, List<byte[]> frames, long now) {
    SendQueue queue = connection.queue();
    CongestionWindow window = connection.window();
    queue.takeUrgent(frames);
    connection.streams().takeControl().forEach(message -> frames.add(Frame.encode(message)));
    if (!hasPongs(connection)) {
      queue.takeBulk(frames, WRITE_BYTES, false, max -> null);
      return;
    }
    NoncePing marker = null;
    if (window.hasRoom()) {
      int bytes = queue.takeBulk(
          frames, Math.min(WRITE_BYTES, window.chunk()), window.chunk() < WRITE_BYTES, max -> {
            StreamData data = connection.streams().takeData(max);
            return data == null ? null : Frame.encode(data);
          });
      marker = bytes == 0 ? null : window.sent(bytes, queue.batchesTaken(), now);
    } else if (isBlocked(connection)) {
      marker = window.repeat(queue.batchesTaken(), now);
    }
    if (marker != null) {
      frames.add(Frame.encode(marker));
    }
  }

  /** Whether the connection waits for the kernel, or for the peer to read. */
  static boolean isWaiting(ServerConnection connection) {
    return connection.queue().isWriting() || isBlocked(connection);
  }

  /** Whether bulk data waits for room in the congestion window. */
  private static boolean isBlocked(ServerConnection connection) {
    return hasPongs(connection)
        && !connection.window().hasRoom()
        && (connection.queue().hasBulk() || connection.streams().hasData());
  }

  private static boolean hasPongs(ServerConnection connection) {
    return connection.is(ConnectionState.LIVE) && connection.facts().traits().hasExtensions();
  }

  /** Handles a pong. That of a marker may open the window for more data. */
  boolean answered(ServerConnection connection, NoncePong pong, long now) {
    boolean isMarker = connection.window().answered(pong.nonce(), now);
    if (isMarker) {
      connection.activity().progressed(now);
      report(connection, false);
      touched.add(connection);
    }
    return isMarker;
  }
}
