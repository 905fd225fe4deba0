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
  /** No command is executed and no timer is armed or fired on a closed connection. */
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
  /** The close of a connection is announced once. */
  ENDED_TWICE,
  /** A connection that was LIVE ends only for a permitted reason. */
  WRONGFUL_CLOSE;

  /** All violations in a record, in its order. */
  public static List<InvariantViolation> check(FlightSnapshot record) {
    TraceState history =
        new TraceState(record.header().dropped().getOrDefault(FlightCategory.LIFE, 0L) > 0);
    List<InvariantViolation> violations = new ArrayList<>();
    for (FlightEntry entry : record.entries()) {
      for (FlightInvariant invariant : values()) {
        String wrong = invariant.violation(entry, history);
        if (wrong != null) {
          violations.add(new InvariantViolation(invariant, entry, wrong));
        }
      }
      history.take(entry);
    }
    return violations;
  }

  /** How an entry violates this invariant, given the entries before it; null if it does not. */
  private @Nullable String violation(FlightEntry entry, TraceState history) {
    return switch (this) {
      case OTHER_TOKEN -> otherToken(entry);
      case NOT_LIVE -> notLive(entry, history);
      case AFTER_THE_END -> afterTheEnd(entry, history);
      case DEADLINE_MISSED -> deadlineMissed(entry);
      case OLD_LEASE -> oldLease(entry, history);
      case TOKEN_REUSED -> tokenReused(entry, history);
      case STATE_BROKEN -> stateBroken(entry, history);
      case CONNECTED_TWICE -> connectedTwice(entry, history);
      case CONNECTED_NOT_LIVE -> connectedNotLive(entry, history);
      case ENDED_TWICE -> endedTwice(entry, history);
      case WRONGFUL_CLOSE -> wrongfulClose(entry, history);
    };
  }

  private static @Nullable String otherToken(FlightEntry entry) {
    Commanded command = executed(entry);
    return command != null && !command.named().equals(entry.token())
        ? "a command for " + command.named() + " was executed on " + entry.token()
        : null;
  }

  private static @Nullable String notLive(FlightEntry entry, TraceState history) {
    ConnectionState state = history.trace(entry).state();
    return executed(entry) != null && state == ConnectionState.PREPARING
        ? "a command was executed while the connection was being prepared"
        : null;
  }

  private static @Nullable String afterTheEnd(FlightEntry entry, TraceState history) {
    ConnectionTrace trace = history.trace(entry);
    boolean over = trace.isEnded() || trace.isAtLeast(ConnectionState.CLOSING);
    if (executed(entry) != null && over) {
      return "a command was executed after the close";
    }
    return entry.note() instanceof Timed timed
            && timed.timing() != Timing.CANCELLED
            && trace.isAtLeast(ConnectionState.CLOSED)
        ? "a timer was " + EnumNames.of(timed.timing()) + " after the close"
        : null;
  }

  private static @Nullable String deadlineMissed(FlightEntry entry) {
    Commanded command = executed(entry);
    return command != null && command.leftNanos() < 0
        ? "a command was executed " + -command.leftNanos() + " ns after its deadline"
        : null;
  }

  private static @Nullable String oldLease(FlightEntry entry, TraceState history) {
    Commanded command = executed(entry);
    return command != null && !history.trace(entry).honours(command.lease())
        ? "a command was executed under lease " + command.lease().number() + ", which is stale"
        : null;
  }

  private static @Nullable String tokenReused(FlightEntry entry, TraceState history) {
    ConnectionToken token = entry.token();
    return token != null
            && history.hasOther(token, entry.connection())
            && entry.note() instanceof Became
        ? token + " had been given to another connection"
        : null;
  }

  private static @Nullable String stateBroken(FlightEntry entry, TraceState history) {
    if (!(entry.note() instanceof Became step)) {
      return null;
    }
    ConnectionState known = history.trace(entry).state();
    boolean joins = known == null || known == step.from();
    return joins && step.to().compareTo(step.from()) > 0
        ? null
        : "it was " + (known == null ? step.from() : known) + ", and became " + step.to() + " from "
            + step.from();
  }

  private static @Nullable String connectedTwice(FlightEntry entry, TraceState history) {
    ConnectionToken token = entry.token();
    return entry.note() instanceof Connected && token != null && history.wasConnected(token)
        ? token + " was announced as connected again"
        : null;
  }

  private static @Nullable String connectedNotLive(FlightEntry entry, TraceState history) {
    ConnectionState state = history.trace(entry).state();
    return entry.note() instanceof Connected && state != null && state != ConnectionState.LIVE
        ? entry.token() + " was announced as connected while it was " + state
        : null;
  }

  private static @Nullable String endedTwice(FlightEntry entry, TraceState history) {
    return entry.note() instanceof Ended && history.trace(entry).isEnded()
        ? "its close was announced again"
        : null;
  }

  private static @Nullable String wrongfulClose(FlightEntry entry, TraceState history) {
    if (!(entry.note() instanceof Ended end) || !history.isLifeKnown()) {
      return null;
    }
    return WrongfulCloseRules.objection(end, history.trace(entry)).orElse(null);
  }

  /** The command of an entry, if it was executed. */
  private static @Nullable Commanded executed(FlightEntry entry) {
    return entry.note() instanceof Commanded command && command.isExecuted() ? command : null;
  }
}
