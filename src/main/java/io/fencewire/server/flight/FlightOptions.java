package io.fencewire.server.flight;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of the flight recorder.
 *
 * @param entries how many entries of each {@link FlightCategory} a server retains
 * @param folder the directory for a dump when a close violates an invariant; null for none
 */
public record FlightOptions(int entries, @Nullable Path folder) {
  /** Kept in memory, and written on demand only. */
  public static final FlightOptions DEFAULT = new FlightOptions(4_096, null);
}
