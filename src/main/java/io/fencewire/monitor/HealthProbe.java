package io.fencewire.monitor;

import io.fencewire.bus.HealthRegistry;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.PolicyRegistry;
import io.fencewire.bus.VertxInternals;
import io.fencewire.bus.message.RoleAnswer;
import io.fencewire.bus.message.RoleAnswer.RoleStats;
import io.fencewire.bus.message.RoleQuestion;
import io.fencewire.bus.message.RuleStatus;
import io.fencewire.bus.message.ServerAnswer.ServerStats;
import io.fencewire.bus.message.ServerCommand.AskStats;
import io.fencewire.bus.message.StoreMessage;
import io.fencewire.common.EnumNames;
import io.fencewire.peer.MemberStatus;
import io.fencewire.peer.Role;
import io.fencewire.policy.PolicyState;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.spi.cluster.ClusterManager;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;

/** The health checks of a node. A part is up if it replies, even without peers. */
public final class HealthProbe {
  private static final long MEMBERSHIP_MILLIS = 2_000;

  private HealthProbe() {}

  /** The check of each part, by name. A part that does not reply in time is down. */
  public static Map<String, Supplier<Future<PartHealth>>> checks(Vertx vertx, String node) {
    PartClient parts = new PartClient(new NodeBus(vertx, node));
    Map<String, Supplier<Future<PartHealth>>> checks = new LinkedHashMap<>();
    checks.put(
        Role.SERVER.word(),
        () -> new HealthRegistry(vertx, node)
            .findings(HealthRegistry.Subject.EXPOSURE)
            .compose(found -> servers(parts, node, String.join("; ", found))));
    PartClient.ROLES.forEach(role -> checks.put(role.word(), () -> role(parts, role)));
    checks.put("uplink", () -> uplink(parts));
    if (PolicyRegistry.ofNode(vertx, node) != null) {
      checks.put("membership", () -> membership(new NodeBus(vertx, node)));
    }
    return checks;
  }

  /** A node without an uplink still serves its site, so this is always up. A silent refresher fails its own check. */
  private static Future<PartHealth> uplink(PartClient parts) {
    return parts
        .ask(Role.REFRESH, new RoleQuestion.AskUplink(), RoleAnswer.UplinkAnswer.class)
        .map(uplink -> {
          Map<String, Object> data = new LinkedHashMap<>();
          data.put("via", uplink.via());
          data.put("fallback", uplink.isFallback());
          data.put("gateways", uplink.gateways());
          data.put("gatewaysLost", uplink.lostGateways());
          if (!uplink.problem().isEmpty()) {
            data.put("problem", uplink.problem());
          }
          return new PartHealth(true, data);
        })
        .otherwise(problem ->
            new PartHealth(true, Map.of("problem", String.valueOf(problem.getMessage()))));
  }

  /** A node that is no member is still up: else the owner could not reach it to change that. */
  private static Future<PartHealth> membership(NodeBus bus) {
    return bus.askHere(
            bus.addresses().policies(bus.jvm()), new AskStats(), MEMBERSHIP_MILLIS, RoleStats.class)
        .map(stats -> {
          PolicyState state = Objects.requireNonNull(bus.policy(), "the node has stopped");
          MemberStatus self = state.status();
          Map<String, Object> data = new LinkedHashMap<>();
          data.put("network", state.network().name());
          data.put("policy", state.current().version().toString());
          data.put("name", self.name());
          data.put("role", self.role());
          data.put("state", EnumNames.of(self.state()));
          Map.of(
                  "refusals_in_a_row",
                  "peers refuse this node; it may be suspended or removed",
                  "missing_manifests",
                  "a manifest is missing, so replays may wait",
                  "disk_failing",
                  "the policy can't be saved; see the log for the cause")
              .entrySet()
              .stream()
              .filter(one -> stats.gauges().getOrDefault(one.getKey(), 0L) > 0)
              .map(Map.Entry::getValue)
              .sorted()
              .reduce((one, other) -> one + ". " + other)
              .ifPresent(problems -> data.put("problem", problems));
          return new PartHealth(true, data);
        })
        .otherwise(problem -> PartHealth.down(String.valueOf(problem.getMessage())));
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

  private static Future<PartHealth> servers(PartClient parts, String node, String warning) {
    return parts
        .servers(new AskStats(), ServerStats.class)
        .map(servers -> {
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
          if (!warning.isEmpty()) {
            data.put("warning", warning);
          }
          return new PartHealth(true, data);
        })
        .otherwise(problem ->
            PartHealth.down("no server of node '" + node + "' answers: " + problem.getMessage()));
  }

  /** A node whose disk fails keeps running, so it is still up. */
  private static Future<PartHealth> role(PartClient parts, Role role) {
    Future<StoreMessage.WaitList> waits = role == Role.GOSSIP
        ? parts.ask(role, new StoreMessage.ListWaits(), StoreMessage.WaitList.class)
        : Future.succeededFuture(new StoreMessage.WaitList(List.of(), List.of()));
    return parts
        .role(role)
        .compose(part ->
            waits.map(list -> new PartHealth(true, data(part.stats().gauges(), list))))
        .otherwise(problem -> PartHealth.down(String.valueOf(problem.getMessage())));
  }

  private static Map<String, Object> data(Map<String, Long> gauges, StoreMessage.WaitList waits) {
    Map<String, Object> data = new LinkedHashMap<>();
    if (gauges.getOrDefault("disk_failing", 0L) > 0) {
      data.put("disk", "messages are kept in memory only; see the log for the cause");
    }
    Map<String, Map<String, Object>> backlogs = BacklogGauge.health(gauges);
    waits.rules().stream()
        .filter(rule -> !rule.waits().isEmpty())
        .forEach(rule -> backlogs
            .computeIfAbsent(rule.rule(), none -> new TreeMap<>())
            .put("summary", rule.summary()));
    if (!backlogs.isEmpty()) {
      data.put("backlog", backlogs);
    }
    List<String> stalls = waits.cursors().stream()
        .filter(wait -> wait.millis() >= RuleStatus.STALL_MILLIS)
        .map(wait -> "reading '" + wait.topic() + "' has waited " + wait.millis() / 1_000
            + " s for " + wait.reason().text())
        .toList();
    if (!stalls.isEmpty()) {
      data.put("waits", HealthRegistry.summary(stalls));
    }
    return data;
  }
}
