package io.fencewire.monitor;

import io.fencewire.bus.HealthRegistry;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.BusRecord;
import io.fencewire.bus.message.RoleAnswer;
import io.fencewire.bus.message.RoleQuestion;
import io.fencewire.bus.message.RuleStatus;
import io.fencewire.bus.message.ServerAnswer;
import io.fencewire.bus.message.ServerCommand;
import io.fencewire.bus.message.StoreMessage;
import io.fencewire.common.EnumNames;
import io.fencewire.peer.MemberState;
import io.fencewire.peer.Role;
import io.fencewire.policy.PolicyState;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Finds why a running node needs an operator. Health and metrics both show its result for this JVM. */
public final class DegradationProbe {

  private DegradationProbe() {}

  /** The description of each present cause. A part that does not reply is left to the checks of {@link HealthProbe}. */
  public static Future<Map<String, String>> causes(NodeBus bus) {
    Map<String, Future<String>> checks = checks(bus);
    return Future.join(List.copyOf(checks.values())).transform(all -> {
      Map<String, String> causes = new TreeMap<>();
      checks.forEach((cause, check) -> {
        if (check.succeeded() && !check.result().isEmpty()) {
          causes.put(cause, check.result());
        }
      });
      return Future.succeededFuture(causes);
    });
  }

  /** A description for each possible cause; empty if it is absent, failed if that is unknown. */
  public static Map<String, Future<String>> checks(NodeBus bus) {
    Future<Map<String, Long>> gossip =
        gauges(bus, bus.addresses().role(Role.GOSSIP), new RoleQuestion.AskStats());
    Future<Map<String, Long>> member =
        gauges(bus, bus.addresses().policies(bus.jvm()), new ServerCommand.AskStats());
    Future<Map<String, Long>> history =
        gauges(bus, bus.addresses().history(bus.jvm()), new RoleQuestion.AskStats());
    return Map.of(
        "disk",
        findings(bus, HealthRegistry.Subject.WRITE)
            .compose(files -> withFiles(disk(gossip, history, member), files)),
        "backlog",
        stuckRules(bus),
        "bridge",
        findings(bus, HealthRegistry.Subject.BRIDGE),
        "certificate",
        findings(bus, HealthRegistry.Subject.CERTIFICATE),
        "damage",
        findings(bus, HealthRegistry.Subject.DAMAGE),
        "enrolment",
        findings(bus, HealthRegistry.Subject.ENROLMENT),
        "membership",
        member.compose(gauges -> membership(bus, gauges)),
        "reader",
        findings(bus, HealthRegistry.Subject.READER),
        "redundancy",
        findings(bus, HealthRegistry.Subject.REDUNDANCY));
  }

  private static Future<String> stuckRules(NodeBus bus) {
    return bus.askHere(
            bus.addresses().role(Role.GOSSIP),
            new StoreMessage.ListWaits(),
            PartClient.ANSWER_MILLIS,
            StoreMessage.WaitList.class)
        .map(waits -> HealthRegistry.summary(waits.rules().stream()
            .filter(RuleStatus::isStuck)
            .map(RuleStatus::summary)
            .toList()))
        .recover(problem ->
            NodeBus.isAbsence(problem) ? Future.succeededFuture("") : Future.failedFuture(problem));
  }

  /** A check may run on an event loop that is blocked. */
  private static Future<String> findings(NodeBus bus, HealthRegistry.Subject subject) {
    return bus.call(() -> bus.health().findings(subject))
        .timeout(PartClient.ANSWER_MILLIS, TimeUnit.MILLISECONDS)
        .map(HealthRegistry::summary);
  }

  /** A file that fails counts, even if a part does not reply. */
  private static Future<String> withFiles(Future<String> parts, String files) {
    return files.isEmpty()
        ? parts
        : parts.otherwise("").map(text -> text.isEmpty() ? files : text + "; " + files);
  }

  private static Future<Map<String, Long>> gauges(NodeBus bus, String address, BusRecord question) {
    return bus.askHere(address, question, PartClient.ANSWER_MILLIS, RoleAnswer.RoleStats.class)
        .map(RoleAnswer.RoleStats::gauges)
        .recover(problem -> NodeBus.isAbsence(problem)
            ? Future.succeededFuture(Map.of())
            : Future.failedFuture(problem));
  }

  /** One part's failure counts, even if another does not reply. */
  private static Future<String> disk(
      Future<Map<String, Long>> gossip,
      Future<Map<String, Long>> history,
      Future<Map<String, Long>> member) {
    Future<?> all = Future.join(gossip, history, member);
    return all.transform(end -> {
      if (isFailing(gossip) || isFailing(history)) {
        return Future.succeededFuture(
            "writes to storage.directory fail or hang; the disk may be full");
      }
      return isFailing(member)
          ? Future.succeededFuture("the policy can't be saved; see the log for the cause")
          : all.map("");
    });
  }

  private static boolean isFailing(Future<Map<String, Long>> gauges) {
    return gauges.succeeded() && gauges.result().getOrDefault("disk_failing", 0L) > 0;
  }

  /** A node that was off at its removal learns only of refusals. While a peer admits it, those mean nothing. */
  private static Future<String> membership(NodeBus bus, Map<String, Long> gauges) {
    PolicyState policy = bus.policy();
    if (policy != null && policy.awaitsGrant()) {
      return Future.succeededFuture(""); // the cause "enrolment" says why
    }
    if (policy != null && !policy.status().isActive()) {
      MemberState state = policy.status().state();
      return Future.succeededFuture("this node is "
          + switch (state) {
            case UNKNOWN -> "not admitted to its private network";
            // A removal begins with a suspension, and the node gets no later policy.
            case SUSPENDED -> "suspended or removed";
            default -> EnumNames.of(state);
          });
    }
    if (gauges.getOrDefault("refusals_in_a_row", 0L) == 0) {
      return Future.succeededFuture("");
    }
    return new PartClient(bus)
        .servers(new ServerCommand.AskStats(), ServerAnswer.ServerStats.class)
        .timeout(PartClient.ANSWER_MILLIS, TimeUnit.MILLISECONDS)
        .map(servers ->
            servers.values().stream().anyMatch(stats -> stats.gauges().getOrDefault("held", 0L) > 0)
                ? ""
                : "peers refuse this node; it may be suspended or removed");
  }
}
