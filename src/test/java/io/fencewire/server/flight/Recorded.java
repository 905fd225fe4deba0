package io.fencewire.server.flight;

import io.fencewire.peer.CloseOrigin;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Direction;
import io.fencewire.peer.Lease;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.Outcome;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Role;
import io.fencewire.peer.ServerId;
import io.fencewire.server.flight.FlightEvent.Became;
import io.fencewire.server.flight.FlightEvent.Began;
import io.fencewire.server.flight.FlightEvent.Commanded;
import io.fencewire.server.flight.FlightEvent.Connected;
import io.fencewire.server.flight.FlightEvent.Ended;
import io.fencewire.server.flight.FlightEvent.Leased;
import io.fencewire.server.flight.FlightEvent.Order;
import io.fencewire.server.flight.FlightEvent.Prepared;
import io.fencewire.server.flight.FlightEvent.Timed;
import io.fencewire.server.flight.FlightEvent.Timing;
import io.fencewire.server.flight.FlightSnapshot.Header;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** A record made by hand: two whole lives of connections to one peer, to be doctored. */
final class Recorded {
  static final ServerId SERVER = new ServerId(0x9f3a01c2_00000000L, 7);
  static final PeerId PEER = PeerId.parse("5a".repeat(32));
  static final Lease BEAT = new Lease(1);
  static final Lease GOSSIP = new Lease(2);
  private static final ListenAddress ADDRESS = new ListenAddress("127.0.0.1", 4131);

  final List<FlightEntry> entries = new ArrayList<>();
  private long number;
  private long at = 1_000_000_000L;

  /** Two lives; the second one ends by the peer. */
  static Recorded twoLives() {
    Recorded recorded = new Recorded();
    recorded.live(1);
    recorded.note(1, send(1, Outcome.WRITTEN));
    recorded.note(1, new Timed(Timing.FIRED, recorded.at));
    recorded.note(1, command(Order.CLOSE, 1, Lease.NONE, 5, Outcome.WRITTEN));
    recorded.end(1, CloseReason.ROTATION, CloseOrigin.COMMAND);
    recorded.note(0, send(1, Outcome.STALE));
    recorded.live(2);
    recorded.note(2, send(2, Outcome.WRITTEN));
    recorded.end(2, CloseReason.SHUTDOWN, CloseOrigin.PEER);
    return recorded;
  }

  static ConnectionToken token(long connection) {
    return new ConnectionToken(SERVER, connection);
  }

  static Commanded send(long named, Outcome outcome) {
    return command(Order.SEND, named, GOSSIP, 5, outcome);
  }

  static Commanded command(Order order, long named, Lease lease, long left, Outcome outcome) {
    return new Commanded(
        order, order == Order.CLOSE ? "ROTATION" : "PUBLISH", token(named), lease, left, outcome);
  }

  /** From the dial to the announcement. */
  void live(long connection) {
    begin(connection);
    note(connection, new Became(ConnectionState.PREPARING, ConnectionState.LIVE, "all prepared"));
    note(connection, new Connected());
  }

  /** From the dial to the preparation. */
  void begin(long connection) {
    approach(connection, new Began(Direction.OUTBOUND, ADDRESS));
    approach(connection, new Became(ConnectionState.DIALING, ConnectionState.HANDSHAKING, "open"));
    note(connection, new Became(ConnectionState.HANDSHAKING, ConnectionState.PREPARING, "proven"));
    note(connection, new Leased(Role.HEARTBEAT, BEAT, "heartbeat.01"));
    note(connection, new Leased(Role.GOSSIP, GOSSIP, "gossip.02"));
    note(connection, new Timed(Timing.ARMED, at + 2_000_000_000L));
    note(connection, new Prepared(Role.HEARTBEAT, BEAT));
  }

  void end(long connection, CloseReason reason, CloseOrigin origin) {
    note(connection, new Became(ConnectionState.LIVE, ConnectionState.CLOSING, reason.name()));
    note(connection, new Ended(true, reason, origin, "because"));
    note(connection, new Became(ConnectionState.CLOSING, ConnectionState.CLOSED, reason.name()));
    note(connection, new Timed(Timing.CANCELLED, at));
  }

  /** Of a connection that has its token, or of none. */
  void note(long connection, FlightEvent note) {
    boolean met = connection != 0;
    entries.add(new FlightEntry(
        ++number,
        at += 1_000_000,
        connection,
        met ? token(connection) : null,
        met ? PEER : null,
        note));
  }

  void approach(long connection, FlightEvent note) {
    entries.add(new FlightEntry(++number, at += 1_000_000, connection, null, null, note));
  }

  /** Removes the first entry with this note's class from where the connection's entries begin. */
  void remove(long connection, Class<? extends FlightEvent> type) {
    FlightEntry first = entries.stream()
        .filter(entry -> entry.connection() == connection && type.isInstance(entry.note()))
        .findFirst()
        .orElseThrow();
    entries.remove(first);
  }

  long now() {
    return at;
  }

  FlightSnapshot record() {
    return record(0);
  }

  FlightSnapshot record(long lifeDropped) {
    Map<FlightCategory, Long> dropped = new EnumMap<>(FlightCategory.class);
    for (FlightCategory lane : FlightCategory.values()) {
      dropped.put(lane, lane == FlightCategory.LIFE ? lifeDropped : 0);
    }
    return new FlightSnapshot(
        new Header("alpha", SERVER.toString(), at, 1_700_000_000_000L, "asked for", dropped),
        List.copyOf(entries));
  }
}
