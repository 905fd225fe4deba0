package io.fencewire.refresh;

import io.fencewire.bus.ServerClient;
import io.fencewire.peer.ServerId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Map.Entry;
import java.util.Optional;

/** The servers of this node that were active lately. They hold the connections, and dial. */
final class OwnServerRegistry {
  /**
   * Servers that are remembered, as many as one of them remembers. A further one is ignored until
   * another is silent, and its peers are dialled as if they were not there.
   */
  static final int SIZE_MAX = ServerClient.SERVERS_MAX;

  /** The timeout of a silent server; a live one sends a message every 5 s. */
  static final long SILENCE_NANOS = 15_000_000_000L;

  private final Map<ServerId, Seen> seen = new LinkedHashMap<>();
  private long refused;

  /** Records a server's message; returns whether the server is new. */
  boolean heard(ServerId server, long now) {
    Seen known = seen.get(server);
    if (known != null) {
      known.at = now;
      return false;
    }
    if (seen.size() == SIZE_MAX) {
      refused++;
      return false;
    }
    seen.put(server, new Seen(now));
    return true;
  }

  /** A server has so many connections. */
  void holds(ServerId server, int connections) {
    Seen known = seen.get(server);
    if (known != null) {
      known.connections = connections;
    }
  }

  void forget(ServerId server) {
    seen.remove(server);
  }

  /** All of them, without those that have been silent for too long. */
  List<ServerId> all(long now) {
    seen.values().removeIf(known -> now - known.at >= SILENCE_NANOS);
    return List.copyOf(seen.keySet());
  }

  /** The one with the fewest connections, to dial with. Its new connection is counted at once. */
  Optional<ServerId> takeLeastLoaded() {
    Optional<Entry<ServerId, Seen>> least = seen.entrySet().stream()
        .min(Entry.comparingByValue((a, b) -> a.connections - b.connections));
    least.ifPresent(entry -> entry.getValue().connections++);
    return least.map(Entry::getKey);
  }

  int size() {
    return seen.size();
  }

  /** How often a server was ignored because there were too many. */
  long refusedCount() {
    return refused;
  }

  /** What is known of one server. */
  private static final class Seen {
    private long at;
    private int connections;

    private Seen(long at) {
      this.at = at;
    }
  }
}
