package io.fencewire.monitor;

import io.fencewire.bus.NodeBus;
import io.fencewire.bus.VertxInternals;
import io.fencewire.bus.message.ServerAnswer.ServerStats;
import io.fencewire.bus.message.ServerCommand.AskStats;
import io.fencewire.peer.Role;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.spi.cluster.ClusterManager;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** The health checks of a node. A part is up if it replies, even without peers. */
public final class HealthProbe {
  private HealthProbe() {}

  /** The check of each part, by name. A part that does not reply in time is down. */
  public static Map<String, Supplier<Future<PartHealth>>> checks(Vertx vertx, String node) {
    PartClient parts = new PartClient(new NodeBus(vertx, node));
    Map<String, Supplier<Future<PartHealth>>> checks = new LinkedHashMap<>();
    checks.put(Role.SERVER.word(), () -> servers(parts, node));
    PartClient.ROLES.forEach(role -> checks.put(role.word(), () -> role(parts, role)));
    return checks;
  }

  /** Whether this JVM is a cluster member. A single member passes: it may be the first. */
  public static PartHealth membership(Vertx clustered) {
    ClusterManager manager = VertxInternals.clusterManager(clustered);
    try {
      List<String> members = manager.getNodes();
      return members.contains(manager.getNodeId())
          ? new PartHealth(true, Map.of("members", members.size()))
          : PartHealth.down("this JVM is not a member of the cluster that it sees");
    } catch (IllegalStateException left) {
      return PartHealth.down("this JVM is not a member of the cluster: " + left.getMessage());
    }
  }

  private static Future<PartHealth> servers(PartClient parts, String node) {
    return parts.servers(new AskStats(), ServerStats.class).map(servers -> {
      if (servers.isEmpty()) {
        return PartHealth.down("no server of node '" + node + "' answers");
      }
      Map<String, Object> data = new LinkedHashMap<>();
      data.put("servers", servers.size());
      data.put(
          "connections",
          servers.values().stream()
              .mapToLong(stats -> stats.gauges().getOrDefault("held", 0L))
              .sum());
      return new PartHealth(true, data);
    });
  }

  /** A node whose disk fails keeps running, so it is still up. */
  private static Future<PartHealth> role(PartClient parts, Role role) {
    return parts
        .role(role)
        .map(part -> new PartHealth(
            true,
            part.stats().gauges().getOrDefault("disk_failing", 0L) > 0
                ? Map.of("disk", "messages are kept in memory only; see the log for the cause")
                : Map.of()))
        .otherwise(problem -> PartHealth.down(String.valueOf(problem.getMessage())));
  }
}
