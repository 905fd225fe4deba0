package io.fencewire.server;

import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Direction;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.Outcome;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.ServerId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * All connections of one server, and the fence: {@link #admit} decides whether a command with a
 * token may act on a connection, in the same event-loop task in which it acts.
 *
 * <p>An entry is removed only for the same connection object, so the late close of one connection
 * can't remove its successor.
 */
final class ConnectionTable {
  private final ServerId serverId;
  private final Set<ServerConnection> all = new LinkedHashSet<>();
  private final Map<ConnectionToken, ServerConnection> byToken = new HashMap<>();
  private final Map<PeerId, ServerConnection> byPeer = new HashMap<>();
  // Subsets of all, so that no event of a hub scans its inbound peers.
  private final Set<ServerConnection> withoutToken = new LinkedHashSet<>();
  private final Set<ServerConnection> outbound = new LinkedHashSet<>();
  private int inbound;
  private long sequence;
  private long begun;

  ConnectionTable(ServerId serverId) {
    this.serverId = serverId;
  }

  /**
   * The fence. WRITTEN means that the command may be executed on {@link #at} this token, now; any
   * other outcome is its answer.
   */
  Outcome admit(MessageSender.Permit permit, long now) {
    ServerConnection connection = byToken.get(permit.token());
    if (connection == null || !connection.leases().honours(permit.lease())) {
      return Outcome.STALE;
    }
    if (now - permit.deadline() > 0) {
      return Outcome.EXPIRED;
    }
    return switch (connection.state()) {
      case PREPARING -> Outcome.NOT_READY;
      case LIVE -> Outcome.WRITTEN;
      case CLOSING -> Outcome.CLOSING;
      case DIALING, HANDSHAKING, CLOSED -> Outcome.STALE;
    };
  }

  /** The connection with this token, or null. */
  @Nullable
  ServerConnection at(ConnectionToken token) {
    return byToken.get(token);
  }

  /** The one connection that this peer holds, PREPARING or LIVE, or null. */
  @Nullable
  ServerConnection of(PeerId peer) {
    return byPeer.get(peer);
  }

  /** A connection begins. */
  void add(ServerConnection connection) {
    all.add(connection);
    withoutToken.add(connection);
    if (connection.direction() == Direction.OUTBOUND) {
      outbound.add(connection);
    }
    connection.begun(++begun);
  }

  /** Draws a token; no two are ever the same. */
  ConnectionToken drawToken() {
    return new ConnectionToken(serverId, ++sequence);
  }

  /** A connection has got its token and takes its peer's slot. */
  void hold(ServerConnection connection) {
    byToken.put(connection.token(), connection);
    withoutToken.remove(connection);
    inbound +=
        inboundCount(connection) - inboundCount(byPeer.put(connection.facts().peer(), connection));
  }

  private static int inboundCount(@Nullable ServerConnection connection) {
    return connection != null && connection.direction() == Direction.INBOUND ? 1 : 0;
  }

  /** A connection gives its peer's slot back; its token is still known while it is CLOSING. */
  void release(ServerConnection connection) {
    if (connection.hasToken() && byPeer.remove(connection.facts().peer(), connection)) {
      inbound -= inboundCount(connection);
    }
  }

  /** A connection is CLOSED. */
  void remove(ServerConnection connection) {
    all.remove(connection);
    withoutToken.remove(connection);
    outbound.remove(connection);
    release(connection);
    if (connection.hasToken()) {
      byToken.remove(connection.token(), connection);
    }
  }

  /** How many are PREPARING or LIVE. */
  int held() {
    return byPeer.size();
  }

  /** How many of those are inbound. */
  int inbound() {
    return inbound;
  }

  /** How many of those we have dialled. */
  int dialled() {
    return held() - inbound();
  }

  /** How many inbound ones have not proven who they are. */
  int pending() {
    return listPending().size();
  }

  /** The inbound ones that have not proven who they are, or wait for an older one's probe. */
  List<ServerConnection> listPending() {
    return withoutToken.stream()
        .filter(c -> c.is(ConnectionState.HANDSHAKING) && c.direction() == Direction.INBOUND)
        .toList();
  }

  /** How many outbound ones are not yet PREPARING. */
  int dialing() {
    return (int) withoutToken.stream()
        .filter(c -> c.state().compareTo(ConnectionState.HANDSHAKING) <= 0)
        .filter(c -> c.direction() == Direction.OUTBOUND)
        .count();
  }

  /**
   * The connection that is not over and for which we dialled this address, or null. That a peer
   * which dialled us says it listens there counts for nothing: anybody behind the same IP address
   * can.
   */
  @Nullable
  ServerConnection to(ListenAddress address) {
    return outbound.stream()
        .filter(c -> address.equals(c.remote()))
        .filter(c -> c.state().compareTo(ConnectionState.CLOSING) < 0)
        .findFirst()
        .orElse(null);
  }

  /** All that are PREPARING or LIVE. */
  List<ServerConnection> listHeld() {
    return new ArrayList<>(byPeer.values());
  }

  /** All that have not reached PREPARING. */
  List<ServerConnection> listWithoutToken() {
    return new ArrayList<>(withoutToken);
  }

  /** All that are LIVE. */
  List<ServerConnection> listLive() {
    return byPeer.values().stream().filter(c -> c.is(ConnectionState.LIVE)).toList();
  }

  /** All that are not CLOSED. */
  List<ServerConnection> list() {
    return new ArrayList<>(all);
  }

  /** How many are not CLOSED. */
  int size() {
    return all.size();
  }
}
