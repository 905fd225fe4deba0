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
  /**
   * Later than this a timer fires only if the process stood still; then the peer is looked at
   * again.
   */
  private static final long LATE_NANOS = 500_000_000L;

  /** What a server may judge of a LIVE connection by itself. */
  private static final Set<CloseReason> JUDGED = EnumSet.of(
      CloseReason.PROTOCOL_VIOLATION,
      CloseReason.SILENT,
      CloseReason.STALLED,
      CloseReason.SUPERSEDED,
      CloseReason.EVICTED,
      CloseReason.ROTATION, // of a guest that has nothing open any more
      CloseReason.FLOODING,
      CloseReason.TIE_BREAK,
      CloseReason.NOT_ADMITTED,
      CloseReason.TLS_ON_PLAIN);

  /** For these the peer was too late. */
  private static final Set<CloseReason> LATENESS =
      EnumSet.of(CloseReason.SILENT, CloseReason.STALLED, CloseReason.SUPERSEDED);

  /** Commands about a peer or a whole node, which name no generation. */
  private static final Set<CloseReason> WHOLESALE =
      EnumSet.of(CloseReason.BANNED, CloseReason.SHUTDOWN);

  private WrongfulCloseRules() {}

  /** Whether the answer depends on what happened before. */
  static boolean needsCourse(Ended end) {
    return end.announced()
        && (isByCommand(end)
            || (end.origin() == CloseOrigin.SERVER && LATENESS.contains(end.reason())));
  }

  /** What is wrong with this end of a connection of that course; empty if it is in order. */
  static Optional<String> objection(Ended end, ConnectionTrace course) {
    if (!end.announced()) {
      return Optional.empty();
    }
    return switch (end.origin()) {
      case PEER, SOCKET -> Optional.empty();
      case COMMAND ->
        isByCommand(end) && !course.isCloseCommanded()
            ? Optional.of("no close command with its token was executed")
            : Optional.empty();
      case SERVER -> objectionToJudgement(end, course);
    };
  }

  private static Optional<String> objectionToJudgement(Ended end, ConnectionTrace course) {
    if (!JUDGED.contains(end.reason())) {
      return Optional.of(
          end.reason() + " is not a valid reason for a server to close a LIVE connection");
    }
    boolean blamed = LATENESS.contains(end.reason());
    return blamed && course.firedLateNanos() > LATE_NANOS
        ? Optional.of("the peer was blamed though our own timer was "
            + course.firedLateNanos() / 1_000_000 + " ms late")
        : Optional.empty();
  }

  private static boolean isByCommand(Ended end) {
    return end.origin() == CloseOrigin.COMMAND && !WHOLESALE.contains(end.reason());
  }
}
