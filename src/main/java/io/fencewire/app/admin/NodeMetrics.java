package io.fencewire.app.admin;

import io.fencewire.bus.message.RoleAnswer.RoleStats;
import io.fencewire.bus.message.ServerAnswer.ServerStats;
import io.fencewire.peer.ServerId;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What the parts of a node count, as they said when they were asked. A part that did not answer is
 * not there.
 *
 * @param servers by server
 * @param parts of the others; in a cluster one for each instance of a part
 */
record NodeMetrics(Map<ServerId, ServerStats> servers, List<Part> parts) {
  /**
   * What one instance of a part counts.
   *
   * @param name the role's word, or {@code reach}
   * @param instance which one, or empty outside of a cluster, where there is one
   */
  record Part(String name, String instance, RoleStats stats) {}

  /** All of them, in the order of their names. */
  JsonObject toJson() {
    Map<String, ServerStats> named = new TreeMap<>();
    servers.forEach((server, stats) -> named.put(server.toString(), stats));
    JsonObject byServer = new JsonObject();
    named.forEach((server, stats) -> byServer.put(server, json(stats.gauges(), stats.counters())));
    JsonObject json = new JsonObject().put("servers", byServer);
    Map<String, RoleStats> sums = new TreeMap<>();
    parts.forEach(part -> sums.merge(part.name, part.stats, RoleStats::plus));
    sums.forEach((name, stats) -> json.put(name, json(stats)));
    return json;
  }

  /** What one part counts. */
  static JsonObject json(RoleStats stats) {
    return json(stats.gauges(), stats.counters());
  }

  private static JsonObject json(Map<String, Long> gauges, Map<String, Long> counters) {
    return new JsonObject().put("gauges", numbers(gauges)).put("counters", numbers(counters));
  }

  private static JsonObject numbers(Map<String, Long> numbers) {
    JsonObject json = new JsonObject();
    new TreeMap<>(numbers).forEach(json::put);
    return json;
  }
}
