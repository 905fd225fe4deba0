package io.fencewire.server;

import io.fencewire.peer.CloseOrigin;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.Direction;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.Outcome;
import io.fencewire.protocol.wire.Disconnect;
import io.fencewire.protocol.wire.Frame;
import io.fencewire.protocol.wire.HandshakeVerdict;
import io.fencewire.protocol.wire.Reply;
import io.fencewire.server.flight.FlightEvent;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Closes connections; nothing else does. Closing is idempotent: the first reason stands, the roles
 * are notified once, and the clean-up runs once, when the socket closes or half a second later.
 */
final class ConnectionCloser {
  /** Reasons that an unauthenticated peer gets too: they help an honest one, and reveal nothing. */
  private static final Set<CloseReason> PUBLIC_REASONS = EnumSet.of(
      CloseReason.SELF_CONNECTION,
      CloseReason.OUTDATED_VERSION,
      CloseReason.OTHER_NETWORK,
      CloseReason.INVALID_CHALLENGE_RESPONSE);

  private final ConnectionTable table;
  private final MessageSender sender;
  private final ServerPort port;
  private final ServerCounters counters;
  private final ReferralSelector referrals;
  private final @Nullable StrandedPeerDetector stranded;
  private final ExchangeRouter exchanges;
  private final long flushNanos;
  private List<ServerConnection> freed = new ArrayList<>();

  ConnectionCloser(
      ConnectionTable table,
      MessageSender sender,
      ServerPort port,
      ServerCounters counters,
      ReferralSelector referrals,
      @Nullable StrandedPeerDetector stranded,
      ExchangeRouter exchanges,
      long flushNanos) {
    this.table = table;
    this.sender = sender;
    this.port = port;
    this.counters = counters;
    this.referrals = referrals;
    this.stranded = stranded;
    this.exchanges = exchanges;
    this.flushNanos = flushNanos;
  }

  /**
   * Closes a connection. If we close it and the peer is authenticated, the peer gets the reason.
   * The socket then ends when the peer closes it, or at the flush timeout.
   */
  void close(ServerConnection connection, ServerPort.Ending ending, long now) {
    boolean fromOutside =
        ending.origin() == CloseOrigin.PEER || ending.origin() == CloseOrigin.SOCKET;
    switch (connection.state()) {
      case CLOSED -> {}
      case CLOSING -> {
        if (fromOutside) {
          finish(connection);
        }
      }
      case DIALING, HANDSHAKING, PREPARING, LIVE -> end(connection, ending, fromOutside, now);
    }
  }

  /** Closes a connection by this server's decision; {@code why} is a readable detail. */
  void close(ServerConnection connection, CloseReason reason, String why, long now) {
    close(connection, new ServerPort.Ending(reason, CloseOrigin.SERVER, why), now);
  }

  /** Closes the connection that the permit names, if the permit is still valid. */
  Outcome close(MessageSender.Permit permit, CloseReason reason, long now) {
    ServerConnection connection = table.at(permit.token());
    Outcome outcome = table.admit(permit, now);
    boolean spared =
        reason == CloseReason.ROTATION && connection != null && connection.isInUse(now);
    if (outcome == Outcome.WRITTEN && spared) {
      outcome = Outcome.BUSY;
    }
    port.note(connection, permit.told(FlightEvent.Order.CLOSE, reason.name(), outcome, now));
    if (outcome == Outcome.WRITTEN && connection != null) {
      close(connection, new ServerPort.Ending(reason, CloseOrigin.COMMAND, "requested"), now);
    }
    return outcome;
  }

  /** Closes an on-demand connection to make room, if it is idle. Returns whether it was. */
  boolean release(@Nullable ServerConnection connection, long now) {
    if (connection == null || !connection.isReleasable(now)) {
      return false;
    }
    close(connection, CloseReason.ROTATION, "idle on-demand connection makes room", now);
    return true;
  }

  /** Closes the socket and removes the connection. */
  void finish(ServerConnection connection) {
    if (connection.is(ConnectionState.CLOSED)) {
      return;
    }
    connection.become(ConnectionState.CLOSED, connection.ending().reason().name());
    table.remove(connection);
    counters.carried(connection.received().fed(), connection.queue().sent());
    connection.deadlines().end();
    connection.queue().discard();
    connection.socket().close();
  }

  /** The waiting connections whose older rival has ended, or was too slow, since the last call. */
  List<ServerConnection> takeFreed() {
    List<ServerConnection> taken = freed;
    freed = new ArrayList<>();
    return taken;
  }

  private void end(
      ServerConnection connection, ServerPort.Ending ending, boolean fromOutside, long now) {
    ConnectionState before = connection.state();
    connection.ending(ending);
    // The final frame lists the open requests, so it is made before they end.
    byte[] finalFrame = fromOutside ? null : finalFrame(connection, now);
    exchanges.end(connection, ending, now);
    if (finalFrame == null) {
      finish(connection);
    } else {
      beginClosing(connection, finalFrame, now);
    }
    endContest(connection);
    announce(connection, before);
  }

  private void beginClosing(ServerConnection connection, byte[] finalFrame, long now) {
    connection.become(ConnectionState.CLOSING, connection.ending().reason().name());
    table.release(connection);
    sender.last(connection, finalFrame);
    connection.deadlines().set(TimeoutKind.FLUSH, now + flushNanos);
    connection.adjustReading(now);
  }

  /** The last frame for the peer; null unless it is authenticated or the reason is public. */
  private byte @Nullable [] finalFrame(ServerConnection connection, long now) {
    CloseReason reason = connection.ending().reason();
    boolean told = connection.isProven() || PUBLIC_REASONS.contains(reason);
    if (connection.is(ConnectionState.DIALING) || !told) {
      return null;
    }
    if (connection.is(ConnectionState.HANDSHAKING)) {
      boolean full = reason == CloseReason.SURPLUS && connection.isProven();
      return connection.handshake().farewell(reason, full ? refer(connection, now) : List.of());
    }
    boolean extensions = connection.facts().traits().hasExtensions();
    if (reason == CloseReason.EVICTED && extensions) {
      return Frame.encode(
          new HandshakeVerdict(false, reason.code(true), referrals.instead(connection, now)));
    }
    byte[] disconnect = Frame.encode(new Disconnect(reason.code(extensions), 0));
    // A request may be on its way. The notice lets the peer send it again.
    Reply begun =
        reason == CloseReason.ROTATION && extensions ? connection.requests().closeNotice() : null;
    if (begun == null) {
      return disconnect;
    }
    byte[] notice = Frame.encode(begun);
    return ByteBuffer.allocate(notice.length + disconnect.length)
        .put(notice)
        .put(disconnect)
        .array();
  }

  /** The referrals for a peer for which there is no slot. */
  private List<ListenAddress> refer(ServerConnection connection, long now) {
    List<ListenAddress> others = referrals.instead(connection, now);
    if (stranded != null
        && connection.direction() == Direction.INBOUND
        && !connection.handshake().isModest()) {
      int peers = stranded.refused(connection.handshake().proven().peer(), !others.isEmpty(), now);
      if (peers > 0) {
        port.stranded(peers);
      }
    }
    return others;
  }

  private void endContest(ServerConnection connection) {
    connection.rivals().clear();
    ServerConnection incumbent = connection.incumbent();
    if (incumbent != null) {
      incumbent.contender(null);
    }
    free(connection);
  }

  /** If another connection waits for this one, it waits no more. */
  void free(ServerConnection incumbent) {
    ServerConnection contender = incumbent.contender();
    if (contender != null) {
      incumbent.contender(null);
      freed.add(contender);
    }
  }

  private void announce(ServerConnection connection, ConnectionState before) {
    ServerPort.Ending ending = connection.ending();
    boolean isProbe = isProbe(connection);
    if (!isProbe) {
      counters.closed(ending.reason(), ending.origin());
    }
    boolean wasLive = before == ConnectionState.LIVE;
    port.note(
        connection, new FlightEvent.Ended(wasLive, ending.reason(), ending.origin(), ending.why()));
    if (connection.hasToken()) {
      port.ended(connection, wasLive, ending);
    } else if (connection.isProven()) {
      if (!connection.membership().isEnrolling()) {
        port.abandoned(connection, ending);
      }
    } else if (!connection.wasDialled() && !isProbe) {
      port.turnedAway(connection, ending);
    }
    if (!wasLive && connection.wasDialled()) {
      port.dialFailed(connection, ending);
    }
  }

  /** A TCP health check connects, sends nothing, and closes. It counts only as accepted. */
  private static boolean isProbe(ServerConnection connection) {
    CloseReason reason = connection.ending().reason();
    return connection.direction() == Direction.INBOUND
        && (reason == CloseReason.SOCKET_CLOSED || reason == CloseReason.SOCKET_FAILED)
        && connection.socket().isSilent();
  }
}
