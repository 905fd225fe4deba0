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
  private final Map<Long, ConnectionTrace> traces = new HashMap<>();
  private final Map<ConnectionToken, Long> owners = new HashMap<>();
  private final Set<ConnectionToken> connected = new HashSet<>();
  private final boolean evicted;
  private boolean lifeKnown;

  /** {@code evicted} says whether the record has lost LIFE entries. */
  TraceState(boolean evicted) {
    this.evicted = evicted;
    lifeKnown = !evicted;
  }

  /** The trace of an entry's connection. */
  ConnectionTrace trace(FlightEntry entry) {
    return traces.computeIfAbsent(entry.connection(), first -> new ConnectionTrace());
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

  /** Applies an entry. */
  void take(FlightEntry entry) {
    ConnectionToken token = entry.token();
    // once LIFE entries were evicted, the later state of a connection without a token is unknown
    if (token != null || !evicted) {
      trace(entry).take(entry);
    }
    if (token == null) {
      return;
    }
    owners.putIfAbsent(token, entry.connection());
    if (entry.note() instanceof Connected) {
      connected.add(token);
    }
    // a command to close, the state and the end follow each other: the first alone may be evicted
    lifeKnown |=
        entry.category() == FlightCategory.LIFE && !trace(entry).isAtLeast(ConnectionState.CLOSING);
  }
}
