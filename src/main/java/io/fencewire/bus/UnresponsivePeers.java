package io.fencewire.bus;

import io.fencewire.bus.message.RoleMessage.Responsiveness;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerId;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A service's view of the unresponsive connections. An entry expires unless its server repeats it, so
 * a lost report excludes no peer for long. One thread writes, and any may read.
 */
public final class UnresponsivePeers {
  private static final long EXPIRY_NANOS = Responsiveness.REPEAT_NANOS * 5 / 2;

  private record Entry(PeerId peer, long until) {}

  private volatile Map<ConnectionToken, Entry> entries = Map.of();

  /** Takes a server's report. */
  public void update(Responsiveness report, long now) {
    PeerConnection connection = report.connection();
    if (report.isResponsive()) {
      remove(connection);
      return;
    }
    Map<ConnectionToken, Entry> next = new HashMap<>(entries);
    next.values().removeIf(entry -> now - entry.until >= 0);
    next.put(connection.token(), new Entry(connection.peer(), now + EXPIRY_NANOS));
    entries = next;
  }

  /** A connection has closed, or responds again. */
  public void remove(PeerConnection connection) {
    if (entries.containsKey(connection.token())) {
      Map<ConnectionToken, Entry> next = new HashMap<>(entries);
      next.remove(connection.token());
      entries = next;
    }
  }

  /** Whether this connection is unresponsive. */
  public boolean contains(PeerConnection connection, long now) {
    Entry entry = entries.get(connection.token());
    return entry != null && now - entry.until < 0;
  }

  /** The peers that have an unresponsive connection. */
  public Set<PeerId> peers(long now) {
    return entries.isEmpty()
        ? Set.of()
        : entries.values().stream()
            .filter(entry -> now - entry.until < 0)
            .map(Entry::peer)
            .collect(Collectors.toSet());
  }
}
