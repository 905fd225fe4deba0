package io.fencewire.server.flight;

import io.fencewire.common.EnumNames;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;
import io.fencewire.server.flight.FlightEvent.Became;
import io.fencewire.server.flight.FlightEvent.Began;
import io.fencewire.server.flight.FlightEvent.Commanded;
import io.fencewire.server.flight.FlightEvent.Connected;
import io.fencewire.server.flight.FlightEvent.Ended;
import io.fencewire.server.flight.FlightEvent.Leased;
import io.fencewire.server.flight.FlightEvent.Prepared;
import io.fencewire.server.flight.FlightEvent.Timed;
import io.fencewire.server.flight.FlightSnapshot.Header;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Formats a flight record as JSON lines: a header with the version, then one line per entry. */
public final class FlightFormatter {
  /** The key of the format version; it also marks a header line. */
  static final String VERSION_KEY = "flight";

  static final int VERSION = 1;

  /** The maximum characters of a text from a peer; the rest is truncated. */
  private static final int TEXT_MAX = 200;

  private FlightFormatter() {}

  /** The lines of a record, without line terminators. */
  public static List<String> of(FlightSnapshot record) {
    List<String> lines = new ArrayList<>(record.entries().size() + 1);
    lines.add(header(record.header()).encode());
    record.entries().forEach(entry -> lines.add(json(entry).encode()));
    return lines;
  }

  private static JsonObject header(Header header) {
    JsonObject dropped = new JsonObject();
    header.dropped().forEach((category, count) -> dropped.put(EnumNames.of(category), count));
    return new JsonObject()
        .put(VERSION_KEY, VERSION)
        .put("node", header.node())
        .put("server", header.server())
        .put("at", header.at())
        .put("wallMillis", header.wallMillis())
        .put("why", truncate(header.why()))
        .put("dropped", dropped);
  }

  private static JsonObject json(FlightEntry entry) {
    JsonObject json = new JsonObject()
        .put("number", entry.number())
        .put("at", entry.at())
        .put("connection", entry.connection());
    if (entry.token() != null) {
      json.put("token", entry.token().text());
    }
    if (entry.peer() != null) {
      json.put("peer", entry.peer().toString());
    }
    return entry.note() instanceof Commanded command
        ? command(json.put("what", "commanded"), command)
        : note(json, entry.note());
  }

  private static JsonObject command(JsonObject json, Commanded command) {
    return json.put("order", EnumNames.of(command.order()))
        .put("of", command.what().toLowerCase(Locale.ROOT))
        .put("named", command.named().text())
        .put("lease", command.lease().number())
        .put("leftNanos", command.leftNanos())
        .put("outcome", EnumNames.of(command.outcome()));
  }

  private static JsonObject note(JsonObject json, FlightEvent event) {
    if (event instanceof Began began) {
      PeerId relay = began.remote().relay();
      json.put("what", "began").put("direction", EnumNames.of(began.direction()));
      return relay == null
          ? json.put(
              "address",
              began.remote().proxiedHost() == null
                  ? began.remote().toString()
                  : began.remote().ip() + ":" + began.remote().port())
          : json.put("address", new ListenAddress("0.0.0.0", began.remote().port()).toString())
              .put("through", relay.toString());
    }
    if (event instanceof Became step) {
      return json.put("what", "became")
          .put("from", EnumNames.of(step.from()))
          .put("to", EnumNames.of(step.to()))
          .put("why", truncate(step.why()));
    }
    if (event instanceof Leased leased) {
      return json.put("what", "leased")
          .put("role", EnumNames.of(leased.role()))
          .put("lease", leased.lease().number())
          .put("holder", leased.holder());
    }
    if (event instanceof Prepared prepared) {
      return json.put("what", "prepared")
          .put("role", EnumNames.of(prepared.role()))
          .put("lease", prepared.lease().number());
    }
    if (event instanceof Timed timed) {
      return json.put("what", EnumNames.of(timed.timing())).put("due", timed.due());
    }
    return end(json, event);
  }

  private static JsonObject end(JsonObject json, FlightEvent event) {
    if (event instanceof Ended end) {
      return json.put("what", end.announced() ? "disconnected" : "ended")
          .put("reason", EnumNames.of(end.reason()))
          .put("origin", EnumNames.of(end.origin()))
          .put("why", truncate(end.why()));
    }
    assert event instanceof Connected : event;
    return json.put("what", "connected");
  }

  private static String truncate(String text) {
    return text.length() <= TEXT_MAX ? text : text.substring(0, TEXT_MAX) + "…";
  }
}
