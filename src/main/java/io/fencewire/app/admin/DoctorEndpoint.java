package io.fencewire.app.admin;

import io.fencewire.app.doctor.CheckOutcome;
import io.fencewire.app.doctor.ConfigurationFacts;
import io.fencewire.app.doctor.MachineChecks;
import io.fencewire.app.doctor.NodeInspector;
import io.fencewire.bus.HealthRegistry;
import io.fencewire.bus.JsonBus;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.RoleAnswer;
import io.fencewire.bus.message.RoleQuestion;
import io.fencewire.bus.message.ServerAnswer.ServerStats;
import io.fencewire.bus.message.ServerCommand;
import io.fencewire.monitor.CoalescingQuery;
import io.fencewire.monitor.DegradationProbe;
import io.fencewire.monitor.HealthProbe;
import io.fencewire.monitor.PartClient;
import io.fencewire.monitor.PartHealth;
import io.fencewire.options.NodeSettings;
import io.fencewire.peer.Role;
import io.fencewire.peer.ServerId;
import io.fencewire.policy.PolicyState;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Gathers the facts of a running node for {@code fencewire doctor}. Use it from one context. */
final class DoctorEndpoint {
  private final Vertx vertx;
  private final NodeBus bus;
  private final PartClient parts;
  private final NodeClient node;
  private final JsonObject configuration;
  private final CoalescingQuery<JsonObject> report = new CoalescingQuery<>(this::gather);

  /** The configuration is that of this node, with its secrets. No report has any of them. */
  DoctorEndpoint(Vertx vertx, NodeClient node, JsonObject configuration) {
    this.vertx = vertx;
    this.node = node;
    this.bus = new NodeBus(vertx, node.name());
    this.parts = new PartClient(bus);
    this.configuration = configuration;
  }

  /** The outcomes of all checks, and the node's time. */
  Future<JsonObject> report(NodeClient asked) {
    if (!asked.equals(node)) {
      throw QueryParameters.invalid(
          "node", "this port has only the configuration of node '" + node.name() + "'");
    }
    return report.ask();
  }

  private Future<JsonObject> gather() {
    PolicyState policy = bus.policy();
    Future<ConfigurationFacts> facts = vertx.executeBlocking(
        () -> ConfigurationFacts.of(NodeSettings.read(configuration).withStoredMembership()),
        false);
    return facts
        .compose(
            known -> vertx.executeBlocking(() -> NodeInspector.ofRunningNode(known, policy), false))
        .otherwise(problem -> Stream.of(
                "settings", "access", "addresses", "groups", "disk", "policy", "hubs")
            .map(name -> CheckOutcome.unknown(name, problem))
            .toList())
        .compose(stored -> Future.all(
                facts
                    .compose(this::connections)
                    .otherwise(problem -> CheckOutcome.unknown("connections", problem)),
                facts
                    .compose(this::heap)
                    .otherwise(problem -> CheckOutcome.unknown("heap", problem)),
                health(),
                peerClocks())
            .compose(live -> enroller()
                .map(ofEnroller -> CheckOutcome.report(
                        Stream.of(stored, live.<CheckOutcome>list(), ofEnroller)
                            .flatMap(List::stream)
                            .toList())
                    .put("time", Instant.now().toString()))));
  }

  /** Most nodes have no enroller, and so no such check. */
  private Future<List<CheckOutcome>> enroller() {
    return new JsonBus(vertx, bus)
        .askNear(bus.addresses().enrollerUsage(), new JsonObject(), PartClient.ANSWER_MILLIS)
        .map(usage -> usage.isEmpty()
            ? List.<CheckOutcome>of()
            : List.of(
                NodeInspector.ofEnroller(usage.getInteger("grants"), usage.getInteger("limit"))))
        .otherwise(problem -> NodeBus.isAbsence(problem)
            ? List.of()
            : List.of(CheckOutcome.unknown("enroller", problem)));
  }

  private Future<CheckOutcome> connections(ConfigurationFacts facts) {
    PolicyState policy = bus.policy();
    if (policy != null && policy.awaitsGrant()) {
      return Future.succeededFuture(
          CheckOutcome.skipped("connections", "a node gets no connection before its enrolment"));
    }
    return parts
        .ask(Role.REFRESH, new RoleQuestion.AskUplink(), RoleAnswer.UplinkAnswer.class)
        .compose(uplink -> servers()
            .map(servers -> MachineChecks.connections(
                facts, uplink, sum(servers, "peers_inbound"), sum(servers, "places"))));
  }

  private Future<CheckOutcome> heap(ConfigurationFacts facts) {
    return servers()
        .map(servers ->
            MachineChecks.heap(facts, Runtime.getRuntime().maxMemory(), sum(servers, "held")));
  }

  private Future<Map<ServerId, ServerStats>> servers() {
    return parts
        .servers(new ServerCommand.AskStats(), ServerStats.class)
        .compose(servers -> servers.isEmpty()
            ? Future.failedFuture("no server of the node replies")
            : Future.succeededFuture(servers));
  }

  private static long sum(Map<ServerId, ServerStats> servers, String gauge) {
    return servers.values().stream()
        .mapToLong(stats ->
            Objects.requireNonNull(stats.gauges().get(gauge), "a server does not report " + gauge))
        .sum();
  }

  private Future<CheckOutcome> health() {
    Map<String, String> down = new TreeMap<>();
    Map<String, String> causes = new TreeMap<>();
    List<Future<?>> checks = new ArrayList<>();
    Map<String, Future<PartHealth>> components = new TreeMap<>();
    HealthProbe.checks(vertx, node.name())
        .forEach((part, check) -> components.put(part, check.get()));
    Map<String, Future<String>> degradations = DegradationProbe.checks(bus);
    checks.addAll(components.values());
    checks.addAll(degradations.values());
    return Future.join(checks).transform(all -> {
      components.forEach((part, health) -> {
        if (health.succeeded() && !health.result().isUp()) {
          down.put(
              part,
              health.result().data().values().stream()
                  .map(String::valueOf)
                  .collect(Collectors.joining("; ")));
        }
      });
      degradations.forEach(
          (cause, detail) -> causes.put(cause, detail.succeeded() ? detail.result() : ""));
      return Future.succeededFuture(MachineChecks.health(down, causes, all.cause()));
    });
  }

  private Future<CheckOutcome> peerClocks() {
    return bus.health().has(HealthRegistry.Subject.CLOCK)
        ? bus.health().findings(HealthRegistry.Subject.CLOCK).map(MachineChecks::peerClocks)
        : Future.succeededFuture(CheckOutcome.skipped(
            "peer-clocks", "no message of another node has arrived since the start"));
  }
}
