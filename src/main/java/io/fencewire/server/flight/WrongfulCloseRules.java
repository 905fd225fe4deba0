package io.fencewire.server.flight;

import io.fencewire.peer.CloseOrigin;
import io.fencewire.peer.CloseReason;
import io.fencewire.server.flight.FlightEvent.Ended;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/**
 * The rules for closing a LIVE connection. Closes by the peer or the network always pass. Our own
 * need a reason that is valid for a LIVE connection. A close by command needs a command with this
 * connection's token, and a timeout needs the peer to be late, not our timer.
 */
final class WrongfulCloseRules {
  /** A timer fires later than this only after a process pause; the peer is then checked again. */
  private static final long LATE_NANOS = 500_000_000L;

  /** The reasons for which a server may close a LIVE connection by itself. */
  private static final Set<CloseReason> SERVER_REASONS = EnumSet.of(
      CloseReason.PROTOCOL_VIOLATION,
      CloseReason.SILENT,
      CloseReason.STALLED,
      CloseReason.SUPERSEDED,
      CloseReason.EVICTED,
      CloseReason.ROTATION, // of an idle on-demand connection
      CloseReason.FLOODING,
      CloseReason.TIE_BREAK,
      CloseReason.NOT_ADMITTED,
      CloseReason.TLS_ON_PLAIN);

  /** For these the peer was too late. */
  private static final Set<CloseReason> TIMEOUTS =
      EnumSet.of(CloseReason.SILENT, CloseReason.STALLED, CloseReason.SUPERSEDED);

  /** Commands about a peer or a whole node, which name no generation. */
  private static final Set<CloseReason> WHOLESALE =
      EnumSet.of(CloseReason.BANNED, CloseReason.SHUTDOWN);

  private WrongfulCloseRules() {}

  /** Whether the answer depends on what happened before. */
  static boolean needsTrace(Ended end) {
    return end.announced()
        && (isByCommand(end)
            || (end.origin() == CloseOrigin.SERVER && TIMEOUTS.contains(end.reason())));
  }

  /** Why this close is wrongful, given the connection's trace; empty if it is valid. */
  static Optional<String> objection(Ended end, ConnectionTrace trace) {
    if (!end.announced()) {
      return Optional.empty();
    }
    return switch (end.origin()) {
      case PEER, SOCKET -> Optional.empty();
      case COMMAND ->
        isByCommand(end) && !trace.isCloseCommanded()
            ? Optional.of("no close command with its token was executed")
            : Optional.empty();
      case SERVER -> objectionToServerClose(end, trace);
    };
  }

  private static Optional<String> objectionToServerClose(Ended end, ConnectionTrace trace) {
    if (!SERVER_REASONS.contains(end.reason())) {
      return Optional.of(
          end.reason() + " is not a valid reason for a server to close a LIVE connection");
    }
    boolean blamed = TIMEOUTS.contains(end.reason());
    return blamed && trace.firedLateNanos() > LATE_NANOS
        ? Optional.of("the peer was blamed though our own timer was "
            + trace.firedLateNanos() / 1_000_000 + " ms late")
        : Optional.empty();
  }

  private static boolean isByCommand(Ended end) {
    return end.origin() == CloseOrigin.COMMAND && !WHOLESALE.contains(end.reason());
  }
}
