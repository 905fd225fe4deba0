package io.fencewire.server.flight;

import io.fencewire.common.EnumNames;
import io.fencewire.peer.Direction;
import io.fencewire.peer.PeerId;
import io.fencewire.server.flight.FlightEvent.Became;
import io.fencewire.server.flight.FlightEvent.Began;
import io.fencewire.server.flight.FlightEvent.Commanded;
import io.fencewire.server.flight.FlightEvent.Ended;
import io.fencewire.server.flight.FlightEvent.Leased;
import io.fencewire.server.flight.FlightEvent.Prepared;
import io.fencewire.server.flight.FlightEvent.Timed;
import java.util.Locale;

/** Formats a flight entry as a readable line. */
public final class EntryFormatter {
  private EntryFormatter() {}

  /** The text of an entry, without its time. */
  public static String of(FlightEntry entry) {
    FlightEvent event = entry.note();
    if (event instanceof Began began) {
      PeerId relay = began.remote().relay();
      boolean dialled = began.direction() == Direction.OUTBOUND;
      return relay == null
          ? (dialled ? "dialled " : "accepted from ") + began.remote()
          : (dialled ? "dialled through " : "accepted through ") + relay;
    }
    if (event instanceof Became step) {
      return step.to() + because(step.why());
    }
    if (event instanceof Leased leased) {
      String role = leased.role().word();
      return leased.holder().isEmpty()
          ? "no instance holds it for role " + role
          : leased.holder() + " holds it, under lease " + leased.lease().number();
    }
    if (event instanceof Prepared prepared) {
      return prepared.role().word() + " is prepared";
    }
    if (event instanceof Ended end) {
      return (end.announced() ? "announced as disconnected: " : "closed before it was live: ")
          + EnumNames.of(end.reason()) + " by " + EnumNames.of(end.origin()) + because(end.why());
    }
    if (event instanceof Commanded command) {
      return command(command);
    }
    return event instanceof Timed timed ? timer(entry, timed) : "announced as connected";
  }

  private static String command(Commanded command) {
    String lease =
        command.lease().number() == 0 ? "" : " under lease " + command.lease().number();
    String left = command.leftNanos() < 0 ? ", " + millis(-command.leftNanos()) + " too late" : "";
    return EnumNames.of(command.order()) + " " + command.what().toLowerCase(Locale.ROOT) + " for "
        + command.named() + lease + left + ": " + EnumNames.of(command.outcome());
  }

  private static String timer(FlightEntry entry, Timed timed) {
    return switch (timed.timing()) {
      case ARMED -> "timer armed, due in " + millis(timed.due() - entry.at());
      case FIRED -> "timer fired, " + millis(entry.at() - timed.due()) + " late";
      case CANCELLED -> "timer cancelled";
    };
  }

  private static String because(String why) {
    return why.isEmpty() ? "" : " (" + why + ")";
  }

  private static String millis(long nanos) {
    return String.format(Locale.ROOT, "%.1f ms", nanos / 1e6);
  }
}
