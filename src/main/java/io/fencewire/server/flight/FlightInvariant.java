package io.fencewire.server.flight;

import io.fencewire.common.EnumNames;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.server.flight.FlightEvent.Became;
import io.fencewire.server.flight.FlightEvent.Commanded;
import io.fencewire.server.flight.FlightEvent.Connected;
import io.fencewire.server.flight.FlightEvent.Ended;
import io.fencewire.server.flight.FlightEvent.Timed;
import io.fencewire.server.flight.FlightEvent.Timing;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The invariants of a flight record, each a rule about one entry and those before it. A rule
 * reports nothing if the record starts too late to decide it.
 */
public enum FlightInvariant {
  /** A command acts on the connection that it names. */
  OTHER_TOKEN,
  /** A command acts on no connection that is still being prepared. */
  NOT_LIVE,
  /** Nothing is executed, fired or begun on a connection that is over. */
  AFTER_THE_END,
  /** A command acts before its deadline. */
  DEADLINE_MISSED,
  /** A command acts under a lease that is in force. */
  OLD_LEASE,
  /** Each connection has a token of its own. */
  TOKEN_REUSED,
  /** A connection moves through its states in one direction, from each to the next. */
  STATE_BROKEN,
  /** A token is announced as connected once. */
  CONNECTED_TWICE,
  /** A connection is announced as connected while it is LIVE, neither before nor after. */
  CONNECTED_NOT_LIVE,
  /** A connection is said to be over once. */
  ENDED_TWICE,
  /** A connection that was LIVE ends only for a permitted reason. */
  WRONGFUL_CLOSE;

  /** All that a record shows to be broken, in its order. */
  public static List<InvariantViolation> check(FlightRecord record) {
    TraceState past =
        new TraceState(record.header().dropped().getOrDefault(FlightCategory.LIFE, 0L) > 0);
    List<InvariantViolation> breaches = new ArrayList<>();
    for (FlightEntry entry : record.entries()) {
      for (FlightInvariant invariant : values()) {
        String wrong = invariant.breach(entry, past);
        if (wrong != null) {
          breaches.add(new InvariantViolation(invariant, entry, wrong));
        }
      }
      past.take(entry);
    }
    return breaches;
  }

  /** What is wrong with an entry, after what was before; null if nothing is. */
  private @Nullable String breach(FlightEntry entry, TraceState past) {
    return switch (this) {
      case OTHER_TOKEN -> otherToken(entry);
      case NOT_LIVE -> notLive(entry, past);
      case AFTER_THE_END -> afterTheEnd(entry, past);
      case DEADLINE_MISSED -> deadlineMissed(entry);
      case OLD_LEASE -> oldLease(entry, past);
      case TOKEN_REUSED -> tokenReused(entry, past);
      case STATE_BROKEN -> stateBroken(entry, past);
      case CONNECTED_TWICE -> connectedTwice(entry, past);
      case CONNECTED_NOT_LIVE -> connectedNotLive(entry, past);
      case ENDED_TWICE -> endedTwice(entry, past);
      case WRONGFUL_CLOSE -> wrongfulClose(entry, past);
    };
  }

  private static @Nullable String otherToken(FlightEntry entry) {
    Commanded command = executed(entry);
    return command != null && !command.named().equals(entry.token())
        ? "a command for " + command.named() + " was executed on " + entry.token()
        : null;
  }

  private static @Nullable String notLive(FlightEntry entry, TraceState past) {
    ConnectionState state = past.course(entry).state();
    return executed(entry) != null && state == ConnectionState.PREPARING
        ? "a command was executed while the connection was being prepared"
        : null;
  }

  private static @Nullable String afterTheEnd(FlightEntry entry, TraceState past) {
    ConnectionTrace course = past.course(entry);
    boolean over = course.isEnded() || course.isAtLeast(ConnectionState.CLOSING);
    if (executed(entry) != null && over) {
      return "a command was executed after the close";
    }
    return entry.note() instanceof Timed timed
            && timed.timing() != Timing.CANCELLED
            && course.isAtLeast(ConnectionState.CLOSED)
        ? "a timer was " + EnumNames.of(timed.timing()) + " after the close"
        : null;
  }

  private static @Nullable String deadlineMissed(FlightEntry entry) {
    Commanded command = executed(entry);
    return command != null && command.leftNanos() < 0
        ? "a command was executed " + -command.leftNanos() + " ns after its deadline"
        : null;
  }

  private static @Nullable String oldLease(FlightEntry entry, TraceState past) {
    Commanded command = executed(entry);
    return command != null && !past.course(entry).honours(command.lease())
        ? "a command was executed under lease " + command.lease().number() + ", which is stale"
        : null;
  }

  private static @Nullable String tokenReused(FlightEntry entry, TraceState past) {
    ConnectionToken token = entry.token();
    return token != null
            && past.hasOther(token, entry.connection())
            && entry.note() instanceof Became
        ? token + " had been given to another connection"
        : null;
  }

  private static @Nullable String stateBroken(FlightEntry entry, TraceState past) {
    if (!(entry.note() instanceof Became step)) {
      return null;
    }
    ConnectionState known = past.course(entry).state();
    boolean joins = known == null || known == step.from();
    return joins && step.to().compareTo(step.from()) > 0
        ? null
        : "it was " + (known == null ? step.from() : known) + ", and became " + step.to() + " from "
            + step.from();
  }

  private static @Nullable String connectedTwice(FlightEntry entry, TraceState past) {
    ConnectionToken token = entry.token();
    return entry.note() instanceof Connected && token != null && past.wasConnected(token)
        ? token + " was announced as connected again"
        : null;
  }

  private static @Nullable String connectedNotLive(FlightEntry entry, TraceState past) {
    ConnectionState state = past.course(entry).state();
    return entry.note() instanceof Connected && state != null && state != ConnectionState.LIVE
        ? entry.token() + " was announced as connected while it was " + state
        : null;
  }

  private static @Nullable String endedTwice(FlightEntry entry, TraceState past) {
    return entry.note() instanceof Ended && past.course(entry).isEnded()
        ? "its close was announced again"
        : null;
  }

  private static @Nullable String wrongfulClose(FlightEntry entry, TraceState past) {
    if (!(entry.note() instanceof Ended end) || !past.isLifeKnown()) {
      return null;
    }
    return WrongfulCloseRules.objection(end, past.course(entry)).orElse(null);
  }

  /** The command of an entry, if it was carried out. */
  private static @Nullable Commanded executed(FlightEntry entry) {
    return entry.note() instanceof Commanded command && command.isExecuted() ? command : null;
  }
}
