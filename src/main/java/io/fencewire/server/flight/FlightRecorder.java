package io.fencewire.server.flight;

import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.PeerId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Records the recent connection events of one server. Each {@link FlightCategory} retains a fixed
 * number of entries and evicts its oldest. Only the server's event loop may use it.
 */
public final class FlightRecorder {
  private final Map<FlightCategory, Ring> lanes = new EnumMap<>(FlightCategory.class);
  private long number;

  /** An empty one that keeps so many entries of each lane. */
  public FlightRecorder(int entriesMax) {
    for (FlightCategory category : FlightCategory.values()) {
      lanes.put(category, new Ring(entriesMax));
    }
  }

  /** Notes what has happened; the parameters are those of an {@link FlightEntry}. */
  public void note(
      long at,
      long connection,
      @Nullable ConnectionToken token,
      @Nullable PeerId peer,
      FlightEvent event) {
    FlightEntry entry = new FlightEntry(++number, at, connection, token, peer, event);
    Objects.requireNonNull(lanes.get(entry.category())).add(entry);
  }

  /** What may not happen about the end that was just noted for this connection, if it has. */
  public Optional<String> objection(long connection, FlightEvent.Ended end) {
    ConnectionTrace trace = new ConnectionTrace();
    if (WrongfulCloseRules.needsTrace(end)) {
      entries(entry -> entry.connection() == connection).forEach(trace::take);
    }
    return WrongfulCloseRules.objection(end, trace);
  }

  /** All that is kept, oldest first. */
  public List<FlightEntry> entries() {
    return entries(any -> true);
  }

  private List<FlightEntry> entries(Predicate<FlightEntry> wanted) {
    List<FlightEntry> found = new ArrayList<>();
    for (Ring ring : lanes.values()) {
      for (FlightEntry entry : ring.entries) {
        if (wanted.test(entry)) {
          found.add(entry);
        }
      }
    }
    found.sort(Comparator.comparingLong(FlightEntry::number));
    return found;
  }

  /** How many entries each lane has forgotten. */
  public Map<FlightCategory, Long> dropped() {
    Map<FlightCategory, Long> dropped = new EnumMap<>(FlightCategory.class);
    lanes.forEach((category, ring) -> dropped.put(category, ring.added - ring.size()));
    return dropped;
  }

  /** How many entries are kept. */
  public int size() {
    return lanes.values().stream().mapToInt(Ring::size).sum();
  }

  /** The last entries of a lane; it takes the room that it needs, up to its bound. */
  private static final class Ring {
    private final int max;
    private final List<FlightEntry> entries = new ArrayList<>();
    private long added;

    private Ring(int max) {
      this.max = max;
    }

    private void add(FlightEntry entry) {
      if (entries.size() < max) {
        entries.add(entry);
      } else {
        entries.set((int) (added % max), entry);
      }
      added++;
    }

    private int size() {
      return entries.size();
    }
  }
}
