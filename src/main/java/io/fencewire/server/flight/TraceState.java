package io.fencewire.server.flight;

import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.server.flight.FlightEvent.Connected;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** The state that the invariant checks have built from the entries before the current one. */
final class TraceState {
  private final Map<Long, ConnectionTrace> courses = new HashMap<>();
  private final Map<ConnectionToken, Long> owners = new HashMap<>();
  private final Set<ConnectionToken> connected = new HashSet<>();
  private final boolean forgotten;
  private boolean lifeKnown;

  /** The past of a record whose lane of lives has forgotten something, or has not. */
  TraceState(boolean forgotten) {
    this.forgotten = forgotten;
    lifeKnown = !forgotten;
  }

  /** The course of the connection that an entry is about. */
  ConnectionTrace course(FlightEntry entry) {
    return courses.computeIfAbsent(entry.connection(), first -> new ConnectionTrace());
  }

  /** Whether another connection had this token. */
  boolean hasOther(ConnectionToken token, long connection) {
    return owners.getOrDefault(token, connection) != connection;
  }

  /** Whether this token was announced as connected. */
  boolean wasConnected(ConnectionToken token) {
    return connected.contains(token);
  }

  /** Whether what led to the end that comes next is in the record. */
  boolean isLifeKnown() {
    return lifeKnown;
  }

  /** Takes an entry in. */
  void take(FlightEntry entry) {
    ConnectionToken token = entry.token();
    // of one that is still on its approach nobody knows what it became, once lives were forgotten
    if (token != null || !forgotten) {
      course(entry).take(entry);
    }
    if (token == null) {
      return;
    }
    owners.putIfAbsent(token, entry.connection());
    if (entry.note() instanceof Connected) {
      connected.add(token);
    }
    // a command to close, the state and the end follow each other: the first may be forgotten alone
    lifeKnown |=
        entry.lane() == FlightCategory.LIFE && !course(entry).isAtLeast(ConnectionState.CLOSING);
  }
}
