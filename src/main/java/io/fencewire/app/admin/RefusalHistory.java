package io.fencewire.app.admin;

import io.fencewire.bus.message.ServerAnswer.Refusal;
import io.fencewire.common.EnumNames;
import io.fencewire.peer.Outcome;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Merges the commands that the fence refused into the timeline of their connections. */
final class RefusalHistory {
  private static final long MILLI_NANOS = 1_000_000;

  private final String node;
  private final List<JsonObject> before;
  private final Map<String, JsonObject> connections = new HashMap<>();
  private final Map<String, Long> ends = new HashMap<>();

  /**
   * Selects the connections.
   *
   * @param now the open connections, as JSON
   * @param before the events of these and earlier connections, oldest first
   */
  RefusalHistory(String node, List<JsonObject> now, List<JsonObject> before) {
    this.node = node;
    this.before = before;
    Stream.concat(now.stream(), before.stream())
        .filter(json -> json.containsKey("token"))
        .forEach(json -> connections.put(json.getString("token"), json));
    before.stream()
        .filter(json -> json.containsKey("reason") && json.containsKey("token"))
        .forEach(json -> ends.put(json.getString("token"), json.getLong("at")));
  }

  /** Events and refusals in order, with wall-clock times in milliseconds. */
  List<JsonObject> merge(List<Refusal> refusals, long nowMillis) {
    List<JsonObject> all = new ArrayList<>(before);
    for (Refusal refusal : refusals) {
      JsonObject connection = connections.get(refusal.token().text());
      if (connection != null) {
        all.add(entry(refusal, connection, nowMillis));
      }
    }
    all.sort(Comparator.comparing(json -> json.getLong("at"))); // a stable sort
    return all;
  }

  private JsonObject entry(Refusal refusal, JsonObject connection, long nowMillis) {
    String token = refusal.token().text();
    String outcome = EnumNames.of(refusal.outcome());
    long at = nowMillis - refusal.ageNanos() / MILLI_NANOS;
    if (refusal.outcome() == Outcome.STALE) {
      // The close event arrived late over the bus, but this refusal came after the close.
      at = Math.max(at, ends.getOrDefault(token, at));
    }
    String often = refusal.times() == 1 ? "" : " " + refusal.times() + " times";
    return new JsonObject()
        .put("event", "refused")
        .put("token", token)
        .put("peer", connection.getString("peer"))
        .put("session", connection.getString("session"))
        .put("command", refusal.command())
        .put("outcome", outcome)
        .put("times", refusal.times())
        .put(
            "why",
            refusal.command() + " was refused" + often + ": " + CloseReasonTexts.ofOutcome(outcome)
                + ".")
        .put("node", node)
        .put("at", at);
  }
}
