package io.fencewire.app.admin;

import io.fencewire.bus.message.RoleAnswer.RoleStats;
import io.fencewire.bus.message.ServerAnswer.ServerStats;
import io.fencewire.monitor.PartStats;
import io.fencewire.peer.ServerId;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A snapshot of a node's metrics. A part that did not reply is omitted.
 *
 * @param servers the metrics by server
 * @param parts those of the other parts; in a cluster, one per instance
 */
record NodeMetrics(Map<ServerId, ServerStats> servers, List<PartStats> parts) {
  /** All metrics, sorted by name. */
  JsonObject toJson() {
    Map<String, ServerStats> named = new TreeMap<>();
    servers.forEach((server, stats) -> named.put(server.toString(), stats));
    JsonObject byServer = new JsonObject();
    named.forEach((server, stats) -> byServer.put(server, json(stats.gauges(), stats.counters())));
    JsonObject json = new JsonObject().put("servers", byServer);
    Map<String, RoleStats> sums = new TreeMap<>();
    parts.forEach(part -> sums.merge(part.name(), part.stats(), RoleStats::plus));
    sums.forEach((name, stats) -> json.put(name, json(stats)));
    return json;
  }

  /** The metrics of one part. */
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
