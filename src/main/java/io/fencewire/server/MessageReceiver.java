package io.fencewire.server;

import io.fencewire.peer.CloseOrigin;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.Direction;
import io.fencewire.peer.Outcome;
import io.fencewire.peer.Role;
import io.fencewire.protocol.wire.AddressResponse;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Disconnect;
import io.fencewire.protocol.wire.HandshakeVerdict;
import io.fencewire.protocol.wire.MessageType;
import io.fencewire.protocol.wire.NoncePing;
import io.fencewire.protocol.wire.NoncePong;
import io.fencewire.protocol.wire.Ping;
import io.fencewire.protocol.wire.PolicyMessage;
import io.fencewire.protocol.wire.Pong;
import io.fencewire.protocol.wire.TopicFilter;
import io.fencewire.protocol.wire.UplinkStatus;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.protocol.wire.WireMessage;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Dispatches each incoming message, by the state of its connection. The server answers pings
 * itself, so that a dead or slow role can't cost a connection. Other messages go to their roles.
 */
record MessageReceiver(
    HandshakeDriver handshakes,
    DuplicateConnectionResolver duplicates,
    ConnectionCloser closer,
    ExchangeRouter exchanges,
    MemberGate members,
    MessageSender sender,
    ServerPort port,
    ServerCounters counters) {
  private static final long READ_PAUSE_NANOS = 1_000_000_000L;

  /** What carries messages of applications. */
  private static final Set<MessageType> GOSSIP = EnumSet.of(
      MessageType.UNCONFIRMED_SOLUTION, MessageType.UNCONFIRMED_TRANSACTION, MessageType.BATCH);

  /** Bytes have arrived. */
  void received(ServerConnection connection, byte[] bytes, long now) {
    connection.replies().heard(now);
    connection.activity().heard(now);
    connection.received().feed(bytes);
    drain(connection, now);
    if (connection.received().hasPartialFrame()) {
      connection.activity().heardPart(bytes.length);
    }
    if (connection.received().hasPartialFrame()
        && connection.is(ConnectionState.LIVE)
        && connection.facts().traits().hasExtensions()
        && connection.activity().mayReportReceiving(connection.received().fed(), now)) {
      sender.report(connection, true); // else gossip would ask another peer for that frame
    }
  }

  /** Handles everything that has arrived and may be taken, then reads on or pauses. */
  void drain(ServerConnection connection, long now) {
    try {
      boolean more = true;
      while (more && connection.mayTake()) {
        more = connection.is(ConnectionState.HANDSHAKING)
            ? handshakes.take(connection, now)
            : takeNext(connection, now);
      }
    } catch (WireException e) {
      CloseReason reason = e.isTls() ? CloseReason.TLS_ON_PLAIN : CloseReason.PROTOCOL_VIOLATION;
      closer.close(connection, reason, String.valueOf(e.getMessage()), now);
    }
    // not before all is read: a peer that says goodbye behind its pong is not there any more
    if (connection.questions().takeProbeAnswered()) {
      duplicates.answered(connection, now);
    }
    adjustReading(connection, now);
  }

  private boolean takeNext(ServerConnection connection, long now) throws WireException {
    ReceiveBuffer.Arrived arrived = next(connection);
    if (arrived != null) {
      handle(connection, arrived, now);
    }
    return arrived != null;
  }

  private static ReceiveBuffer.@Nullable Arrived next(ServerConnection connection)
      throws WireException {
    ReceiveBuffer.Arrived held =
        connection.is(ConnectionState.LIVE) ? connection.received().release() : null;
    return held != null ? held : connection.received().decode();
  }

  private void handle(ServerConnection connection, ReceiveBuffer.Arrived arrived, long now)
      throws WireException {
    members.check(arrived.message());
    switch (connection.state()) {
      case PREPARING -> early(connection, arrived, now);
      case LIVE -> live(connection, arrived, now);
      case CLOSING -> {
        if (arrived.message() instanceof Disconnect) {
          closer.finish(connection);
        }
      }
      case DIALING, HANDSHAKING, CLOSED ->
        throw new AssertionError("unexpected message in the state of " + connection);
    }
  }

  /** The other end may be LIVE first: what can't wait is answered, the rest is kept. */
  private void early(ServerConnection connection, ReceiveBuffer.Arrived arrived, long now)
      throws WireException {
    switch (arrived.message().type()) {
      case PING, NONCE_PING, POLICY -> live(connection, arrived, now);
      case DISCONNECT, VERDICT -> {
        releaseHeldGossip(connection);
        live(connection, arrived, now);
      }
      case PONG, NONCE_PONG -> {
        connection.questions().answered(arrived.message());
        connection.received().hold(arrived);
      }
      default -> connection.received().hold(arrived);
    }
  }

  /** The peer is leaving. If this end was not LIVE yet, its held gossip is still delivered. */
  void releaseHeldGossip(ServerConnection connection) {
    if (!connection.is(ConnectionState.PREPARING)) {
      return;
    }
    ReceiveBuffer.Arrived held = connection.received().release();
    while (held != null) {
      if (GOSSIP.contains(held.message().type())) {
        gossip(connection, held);
      }
      held = connection.received().release();
    }
  }

  private void live(ServerConnection connection, ReceiveBuffer.Arrived arrived, long now)
      throws WireException {
    WireMessage message = arrived.message();
    if (!message.type().isIn(connection.facts().traits().extensions())) {
      violation(connection, message.type() + " without extensions", now);
      return;
    }
    count(connection, arrived, now);
    switch (message.type()) {
      case PING -> answer(connection, (Ping) message, now);
      case NONCE_PING -> pong(connection, new NoncePong(((NoncePing) message).nonce()));
      case PONG, NONCE_PONG -> ponged(connection, arrived, now);
      case DISCONNECT -> disconnected(connection, ((Disconnect) message).code(), now);
      case VERDICT -> evicted(connection, (HandshakeVerdict) message, now);
      case PEER_REQUEST ->
        forward(Role.REFRESH, connection, arrived, connection.questions().mayAskForPeers(now));
      case PEER_RESPONSE -> peers(connection, arrived, now);
      case UNCONFIRMED_SOLUTION, UNCONFIRMED_TRANSACTION, BATCH, HAVE, WANT, STOP, GONE ->
        gossip(connection, arrived);
      case REQUEST, REPLY, STREAM_OPEN, STREAM_DATA, STREAM_CREDIT, STREAM_RESET ->
        exchanges.received(connection, message, arrived.size(), now);
      case PUZZLE_REQUEST, BLOCK_REQUEST -> request(connection, message, now);
      case TOPICS -> filter(connection, arrived);
      case UPLINK -> uplinkStatus(connection, arrived);
      case POLICY -> members.received(connection, (PolicyMessage) message);
      case BLOCK_RESPONSE,
          PUZZLE_RESPONSE,
          CHALLENGE_REQUEST,
          CHALLENGE_RESPONSE,
          FRAGMENT,
          ENROLMENT -> violation(connection, message.type() + " was not requested", now);
    }
  }

  /**
   * Each kind of message has a rate limit. Requests and streams have credit:
   * {@link ExchangeRouter}.
   */
  private static void count(ServerConnection connection, ReceiveBuffer.Arrived arrived, long now) {
    switch (arrived.message().type()) {
      case BATCH ->
        connection.rate().take((Batch) arrived.message(), connection.facts().peer(), now);
      case UNCONFIRMED_SOLUTION, UNCONFIRMED_TRANSACTION ->
        connection.rate().takeItem(arrived.size(), now);
      case REQUEST, REPLY, STREAM_OPEN, STREAM_DATA, STREAM_CREDIT, STREAM_RESET -> {}
      default -> connection.rate().take(arrived.size(), now);
    }
  }

  private void answer(ServerConnection connection, Ping ping, long now) {
    if (!connection.handshake().accepts(ping.version())
        || ping.nodeType() != connection.facts().traits().nodeType()) {
      violation(connection, "the version or node type of a Ping differs from the handshake", now);
      return;
    }
    connection.protocol().pinged(ping);
    if (connection.protocol().returnsPings()) {
      port.received(Role.HEARTBEAT, connection, ping.withoutBlocks());
    }
    pong(connection, new Pong(Pong.Fork.NO_FORK));
  }

  private void pong(ServerConnection connection, WireMessage pong) {
    boolean full = sender.control(connection, pong) == Outcome.FULL;
    counters.count(full ? ServerCounters.Event.PONGS_DROPPED : ServerCounters.Event.PONGS);
  }

  /** Marker pings only measure how far the peer has read; their pongs are not forwarded. */
  private void ponged(ServerConnection connection, ReceiveBuffer.Arrived arrived, long now) {
    if (arrived.message() instanceof NoncePong pong) {
      if (ReplyMonitor.isOfProbe(pong) || sender.answered(connection, pong, now)) {
        return;
      }
      connection.activity().ponged(pong.nonce(), now).ifPresent(connection.window()::measured);
      sender.report(connection, false);
    }
    connection.questions().answered(arrived.message());
    forward(Role.HEARTBEAT, connection, arrived, connection.questions().expectedPong());
  }

  /** The peer had accepted us, and evicts us now. It lists nodes that may have free slots. */
  private void evicted(ServerConnection connection, HandshakeVerdict verdict, long now) {
    if (verdict.accepted()) {
      violation(connection, "a second handshake acceptance", now);
      return;
    }
    port.received(Role.REFRESH, connection, new AddressResponse(verdict.others()));
    disconnected(connection, verdict.code(), now);
  }

  private void disconnected(ServerConnection connection, int code, long now) {
    CloseReason reason = CloseReason.ofCode(code);
    closer.close(connection, new ServerPort.Ending(reason, CloseOrigin.PEER, ""), now);
  }

  /**
   * Handles a request for blocks or the puzzle, which only an application can serve. Dropping one
   * is harmless.
   */
  private void request(ServerConnection connection, WireMessage request, long now) {
    switch (connection.protocol().take(request, now)) {
      case ASKED -> {
        counters.count(ServerCounters.Event.REQUESTS_ASKED);
        port.asked(connection, request);
      }
      case REFUSED -> counters.count(ServerCounters.Event.REQUESTS_REFUSED);
      case IGNORED -> counters.count(ServerCounters.Event.IGNORED);
    }
  }

  private void forward(
      Role role, ServerConnection connection, ReceiveBuffer.Arrived arrived, boolean expected) {
    if (expected) {
      port.received(role, connection, arrived.message());
    } else {
      counters.count(ServerCounters.Event.IGNORED);
    }
  }

  private void peers(ServerConnection connection, ReceiveBuffer.Arrived arrived, long now) {
    if (connection.questions().expectedPeers()) {
      port.received(Role.REFRESH, connection, arrived.message());
    } else {
      violation(connection, "a PeerResponse that was not requested", now);
    }
  }

  /** The server keeps an edge node's filter, so that a snapshot repairs a lost one. */
  private void filter(ServerConnection connection, ReceiveBuffer.Arrived arrived) {
    connection.peerTopics((TopicFilter) arrived.message());
    members.noteTopics(connection);
    gossip(connection, arrived);
  }

  /** The server keeps the status of a peer that it has dialled. The refresher reads it in its next snapshot. */
  private void uplinkStatus(ServerConnection connection, ReceiveBuffer.Arrived arrived) {
    boolean isNews = connection.direction() == Direction.OUTBOUND
        && !arrived.message().equals(connection.peerStatus());
    if (isNews) {
      connection.peerStatus((UplinkStatus) arrived.message());
    }
    forward(Role.REFRESH, connection, arrived, isNews);
  }

  private void gossip(ServerConnection connection, ReceiveBuffer.Arrived arrived) {
    if (connection.credit().take(arrived.size())) {
      port.received(Role.GOSSIP, connection, arrived.message());
    } else {
      counters.count(ServerCounters.Event.SHED);
    }
  }

  private void adjustReading(ServerConnection connection, long now) {
    if (connection.isHeld() && connection.rate().isFlood(now)) {
      closer.close(connection, CloseReason.FLOODING, "", now);
    }
    connection.adjustReading(now);
    if (!connection.is(ConnectionState.LIVE) || !connection.credit().isPaused()) {
      connection.deadlines().clear(TimeoutKind.READING);
    } else if (!connection.deadlines().isSet(TimeoutKind.READING)) {
      // reading may have been paused since before this end was LIVE, when there was no such limit
      counters.count(ServerCounters.Event.READ_PAUSES);
      connection.deadlines().set(TimeoutKind.READING, now + READ_PAUSE_NANOS);
    }
    if (connection.isHeld()
        && connection.rate().isPaused()
        && !connection.deadlines().isSet(TimeoutKind.RATE)) {
      counters.count(ServerCounters.Event.RATE_PAUSES);
      connection.deadlines().set(TimeoutKind.RATE, now + ReceiveRateLimiter.PAUSE_NANOS);
    }
  }

  private void violation(ServerConnection connection, String what, long now) {
    closer.close(connection, CloseReason.PROTOCOL_VIOLATION, what, now);
  }
}
