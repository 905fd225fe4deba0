package io.fencewire.server.flight;

import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.PeerId;
import io.fencewire.server.flight.FlightEvent.Commanded;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The entries of one connection, or the commands for one that closed before the record starts.
 *
 * @param token its token, or the one that the commands name; null if it never got one
 * @param peer its peer, if the record has it
 * @param entries its entries, in order
 */
public record ConnectionTimeline(
    @Nullable ConnectionToken token, @Nullable PeerId peer, List<FlightEntry> entries) {

  /** All timelines of a record, in the order in which they start. */
  public static Collection<ConnectionTimeline> of(FlightSnapshot record) {
    Map<ConnectionToken, Long> owners = new HashMap<>();
    for (FlightEntry entry : record.entries()) {
      if (entry.token() != null && entry.connection() != 0) {
        owners.putIfAbsent(entry.token(), entry.connection());
      }
    }
    Map<Object, List<FlightEntry>> parts = new LinkedHashMap<>();
    for (FlightEntry entry : record.entries()) {
      parts.computeIfAbsent(heading(entry, owners), first -> new ArrayList<>()).add(entry);
    }
    return parts.values().stream().map(ConnectionTimeline::about).toList();
  }

  /** Whether its peer's identity or its token starts with this prefix. */
  public boolean isAbout(String who) {
    return (peer != null && peer.toString().startsWith(who))
        || (token != null && token.text().startsWith(who));
  }

  /** A command that met no connection belongs to the one that it names, if that is known. */
  private static Object heading(FlightEntry entry, Map<ConnectionToken, Long> owners) {
    if (entry.connection() != 0 || !(entry.note() instanceof Commanded command)) {
      return entry.connection();
    }
    Long owner = owners.get(command.named());
    return owner == null ? command.named() : owner;
  }

  private static ConnectionTimeline about(List<FlightEntry> entries) {
    return new ConnectionTimeline(
        first(
            entries,
            entry -> entry.note() instanceof Commanded command ? command.named() : entry.token()),
        first(entries, FlightEntry::peer),
        List.copyOf(entries));
  }

  private static <T> @Nullable T first(
      List<FlightEntry> entries, Function<FlightEntry, @Nullable T> part) {
    return entries.stream().map(part).filter(Objects::nonNull).findFirst().orElse(null);
  }
}
