package io.fencewire.server;

import io.fencewire.bus.message.LinkStatus;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Direction;
import io.fencewire.peer.Lease;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.Role;
import io.fencewire.peer.RoleInstance;
import io.fencewire.protocol.handshake.AuthenticatedPeer;
import io.fencewire.protocol.handshake.NetworkProtocol;
import io.fencewire.server.flight.FlightEvent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Promotes an authenticated connection to LIVE. The connection gets its token, and every role that
 * acts on connections is asked to prepare. It becomes LIVE, and is announced, once each role has
 * replied, is known to be absent or has timed out. Nothing can be sent on it before.
 */
final class ConnectionPromoter {
  /** The idle timeout of an on-demand connection: time without a request or a stream. */
  static final long IDLE_NANOS = 60_000_000_000L;

  /** The same if no application has used it. */
  static final long INTERNAL_IDLE_NANOS = 5_000_000_000L;

  private final boolean onDemand;
  private final Set<Role> prepared;
  private final ConnectionTable table;
  private final RoleInstances instances;
  private final DuplicateConnectionResolver duplicates;
  private final NetworkProtocol protocol;
  private final ServerPort port;
  private final ServerCounters counters;
  private final ServerOptions.Times times;
  private List<ServerConnection> promoted = new ArrayList<>();
  private long leases;

  /** Prepares these roles for each connection. */
  ConnectionPromoter(
      boolean onDemand,
      Set<Role> prepared,
      ConnectionTable table,
      RoleInstances instances,
      DuplicateConnectionResolver duplicates,
      NetworkProtocol protocol,
      ServerPort port,
      ServerCounters counters,
      ServerOptions.Times times) {
    this.onDemand = onDemand;
    this.prepared = prepared;
    this.table = table;
    this.instances = instances;
    this.duplicates = duplicates;
    this.protocol = protocol;
    this.port = port;
    this.counters = counters;
    this.times = times;
  }

  /** Assigns the token and asks the roles to prepare. */
  void begin(ServerConnection connection, long now) {
    AuthenticatedPeer proven = connection.handshake().proven();

    PeerConnection facts = new PeerConnection(
        table.drawToken(),
        proven.peer(),
        address(connection),
        connection.direction(),
        proven.traits(),
        proven.session());
    counters.handshakes().add(connection.named(facts, protocol.with(proven.traits()), now));
    connection.become(ConnectionState.PREPARING, "peer authenticated");
    table.hold(connection);
    connection.awaited().addAll(prepared);
    connection.deadlines().set(TimeoutKind.PREPARE, now + times.prepare().toNanos());
    for (Role role : prepared) {
      assign(connection, role, instances.choose(role, null));
    }
    promoteIfPrepared(connection, now);
  }

  /** An address with port 0 is never dialled, saved or passed on. So a shared address stays between the two ends. */
  private static ListenAddress address(ServerConnection connection) {
    if (connection.isUpgrade()) {
      return new ListenAddress(connection.remote().ip(), 0);
    }
    return connection.direction() == Direction.OUTBOUND
        ? connection.remote()
        : connection.claimedAddress();
  }

  /** A role has set up its state under a lease, or is known to be absent. */
  void prepared(ConnectionToken token, Role role, Lease lease, long now) {
    ServerConnection connection = table.at(token);
    if (connection == null
        || !connection.is(ConnectionState.PREPARING)
        || !connection.leases().lease(role).equals(lease)) {
      return;
    }
    connection.awaited().remove(role);
    promoteIfPrepared(connection, now);
  }

  /** A role has stayed silent for too long: the next snapshot will catch it up. */
  void late(ServerConnection connection, long now) {
    counters.count(ServerCounters.Event.PROMOTED_LATE);
    promote(connection, "not waiting for " + connection.awaited(), now);
  }

  /**
   * Reassigns connections after an instance of a role has joined or left. They get new leases, so
   * commands of the previous instance are STALE.
   *
   * @return the instances that were assigned a connection
   */
  Set<RoleInstance> reassign(Role role, long now) {
    if (!prepared.contains(role)) {
      return Set.of();
    }
    Set<RoleInstance> assigned = new LinkedHashSet<>();
    for (ServerConnection connection : table.listHeld()) {
      RoleInstance present = connection.leases().holder(role);
      RoleInstance chosen = instances.choose(role, present);
      if (!Objects.equals(chosen, present)) {
        assign(connection, role, chosen);
        promoteIfPrepared(connection, now);
        if (chosen != null) {
          assigned.add(chosen);
        }
      }
    }
    return Collections.unmodifiableSet(assigned);
  }

  /** The connections that became LIVE since the last call; something may have waited for that. */
  List<ServerConnection> takePromoted() {
    List<ServerConnection> taken = promoted;
    promoted = new ArrayList<>();
    return taken;
  }

  /**
   * Assigns a role instance. While the connection is PREPARING, that instance must prepare first.
   */
  private void assign(ServerConnection connection, Role role, @Nullable RoleInstance chosen) {
    Lease lease = nextLease();
    connection.leases().give(role, chosen, lease);
    if (role == Role.GOSSIP) {
      connection.credit().taken(connection.credit().received()); // the old instance returns none
      connection.queue().countAnew();
      connection.reported(LinkStatus.UNKNOWN);
    }
    port.note(
        connection, new FlightEvent.Leased(role, lease, chosen == null ? "" : chosen.toString()));
    if (!connection.is(ConnectionState.PREPARING)) {
      return;
    }
    if (chosen == null) {
      connection.awaited().remove(role);
    } else {
      connection.awaited().add(role);
      port.prepare(role, connection);
    }
  }

  private void promoteIfPrepared(ServerConnection connection, long now) {
    if (connection.is(ConnectionState.PREPARING) && connection.awaited().isEmpty()) {
      promote(connection, "all roles prepared", now);
    }
  }

  private void promote(ServerConnection connection, String why, long now) {
    connection.awaited().clear();
    connection.deadlines().clear(TimeoutKind.PREPARE);
    connection.become(ConnectionState.LIVE, why);
    connection.activity().heard(now);
    connection.deadlines().set(TimeoutKind.SILENCE, now + times.silence().toNanos());
    if (onDemand) {
      connection.exchanged(
          now, !connection.isUpgrade()); // an application's traffic has caused an upgrade
      connection.deadlines().set(TimeoutKind.IDLE, connection.idleAt());
    }
    counters.count(ServerCounters.Event.PROMOTED);
    counters.preparations().add(connection.age(now));
    port.promoted(connection);
    duplicates.promoted(connection, now);
    promoted.add(connection);
    if (connection.wasDialled()) {
      port.dialSucceeded(connection);
    }
  }

  private Lease nextLease() {
    return new Lease(++leases);
  }
}
