package io.fencewire.app.cli;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Formats the connections of a node, and the timeline of a peer.
 *
 * @param full whether tokens and identities are printed whole
 */
record PeerFormatter(boolean full) {
  private static final List<String> HEAD = List.of(
      "TOKEN", "PEER", "ADDRESS", "DIRECTION", "STATE", "AGE", "RTT", "IN", "OUT", "QUEUED");
  private static final int BRIEF = 8;
  private static final String UNKNOWN = "-";

  String table(JsonObject list) {
    JsonArray connections = list.getJsonArray("peers");
    if (connections.isEmpty()) {
      return "no connections";
    }
    List<JsonObject> all = connections.stream().map(JsonObject.class::cast).toList();
    boolean hasMembers = all.stream().anyMatch(connection -> connection.containsKey("member"));
    List<List<String>> rows = new ArrayList<>();

    rows.add(extended(HEAD, hasMembers ? List.of("MEMBER", "ROLE") : List.of(), "PATH"));
    for (JsonObject connection : all) {
      List<String> member = hasMembers
          ? List.of(connection.getString("member", UNKNOWN), connection.getString("role", UNKNOWN))
          : List.of();
      rows.add(extended(connectionRow(connection), member, path(connection)));
    }
    return TerminalFormat.table(rows);
  }

  /** The columns of later releases come last, so that the others keep their place. */
  private static List<String> extended(List<String> row, List<String> member, String path) {
    return Stream.of(row, member, List.of(path)).flatMap(List::stream).toList();
  }

  private static String path(JsonObject connection) {
    String reason = connection.getString("pathReason");
    return connection.getString("path", UNKNOWN) + (reason == null ? "" : " (" + reason + ")");
  }

  private List<String> connectionRow(JsonObject connection) {
    Long age = connection.getLong("ageMillis");
    JsonObject rtt = connection.getJsonObject("rtt");
    return List.of(
        token(connection),
        brief(connection.getString("peer")),
        place(connection, connection.getString("address")),
        connection.getString("direction"),
        connection.getString("state"),
        age == null ? UNKNOWN : TerminalFormat.duration(Duration.ofMillis(age)),
        rtt == null ? UNKNOWN : millis(rtt.getLong("smoothedMicros")),
        bytes(connection, "bytesIn"),
        bytes(connection, "bytesOut"),
        bytes(connection, "queuedBytes"));
  }

  String timeline(JsonObject timeline) {
    List<String> parts = new ArrayList<>();
    parts.add(
        TerminalFormat.line(timeline.getString("peer") + ": " + timeline.getString("summary")));
    JsonArray history = timeline.getJsonArray("history");
    if (!history.isEmpty()) {
      List<List<String>> rows = new ArrayList<>(List.of(List.of("AT", "EVENT", "TOKEN", "WHY")));
      history.forEach(event -> rows.add(eventRow((JsonObject) event)));
      parts.add(TerminalFormat.table(rows));
    }
    return String.join(System.lineSeparator(), parts);
  }

  private List<String> eventRow(JsonObject event) {
    Instant at = Instant.ofEpochMilli(event.getLong("at"));
    return List.of(
        at.truncatedTo(ChronoUnit.SECONDS).toString(),
        event.getString("event"),
        token(event),
        event.getString("why", place(event, "")));
  }

  /** Through which other node a connection runs; or this, if it is direct. */
  private String place(JsonObject connection, String otherwise) {
    String relay = connection.getString("through");
    return relay == null ? otherwise : "through " + brief(relay);
  }

  private String token(JsonObject json) {
    String token = json.getString("token", UNKNOWN);
    int at = token.indexOf('@');
    return at < 0 ? token : token.substring(0, at + 1) + brief(token.substring(at + 1));
  }

  private String brief(String digits) {
    return full || digits.length() < BRIEF ? digits : digits.substring(0, BRIEF);
  }

  private static String bytes(JsonObject connection, String field) {
    Long count = connection.getLong(field);
    return count == null ? UNKNOWN : TerminalFormat.bytes(count);
  }

  private static String millis(long micros) {
    return String.format(Locale.ROOT, "%.1fms", micros / 1e3);
  }
}
