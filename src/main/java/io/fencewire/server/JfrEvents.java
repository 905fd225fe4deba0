package io.fencewire.server;

import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Outcome;
import jdk.jfr.Category;
import jdk.jfr.Event;
import jdk.jfr.FlightRecorder;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;
import org.jspecify.annotations.Nullable;

/**
 * The JDK Flight Recorder events of a server: connection state transitions, and commands that the
 * fence refused. They cost almost nothing unless a recording runs. Without the module jdk.jfr they
 * do nothing.
 */
final class JfrEvents {
  private static final boolean THERE = ModuleLayer.boot().findModule("jdk.jfr").isPresent();

  private JfrEvents() {}

  /** Loading an event class loads all of JFR's metadata, which would block the first handshake. */
  private static boolean mayRecord() {
    return THERE && FlightRecorder.isInitialized();
  }

  /** A connection has changed its state. */
  static void transition(ServerConnection connection, ConnectionState from, String why) {
    if (mayRecord()) {
      Transition.record(connection, from, why);
    }
  }

  /** A command was refused. */
  static void refused(ConnectionToken token, Outcome outcome) {
    if (mayRecord()) {
      Refusal.record(token, outcome);
    }
  }

  @SuppressWarnings("UnusedVariable") // the recorder reads the fields
  @Name("io.fencewire.Transition")
  @Label("Connection Transition")
  @Category("Fencewire")
  @StackTrace(false)
  private static final class Transition extends Event {
    @Label("Connection")
    private @Nullable String connection;

    @Label("From")
    private @Nullable String from;

    @Label("To")
    private @Nullable String to;

    @Label("Why")
    private @Nullable String why;

    private static void record(ServerConnection connection, ConnectionState from, String why) {
      Transition event = new Transition();
      if (event.isEnabled()) {
        event.connection = connection.toString();
        event.from = from.name();
        event.to = connection.state().name();
        event.why = why;
        event.commit();
      }
    }
  }

  @SuppressWarnings("UnusedVariable") // the recorder reads the fields
  @Name("io.fencewire.RefusedCommand")
  @Label("Refused Command")
  @Category("Fencewire")
  @StackTrace(false)
  private static final class Refusal extends Event {
    @Label("Token")
    private @Nullable String token;

    @Label("Outcome")
    private @Nullable String outcome;

    private static void record(ConnectionToken token, Outcome outcome) {
      Refusal event = new Refusal();
      if (event.isEnabled()) {
        event.token = token.text();
        event.outcome = outcome.name();
        event.commit();
      }
    }
  }
}
