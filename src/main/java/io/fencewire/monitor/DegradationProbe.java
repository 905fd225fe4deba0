package io.fencewire.monitor;

import io.fencewire.bus.HealthRegistry;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.BusRecord;
import io.fencewire.bus.message.MemberMessage;
import io.fencewire.bus.message.RoleAnswer;
import io.fencewire.bus.message.RoleQuestion;
import io.fencewire.bus.message.RuleStatus;
import io.fencewire.bus.message.ServerCommand;
import io.fencewire.bus.message.StoreMessage;
import io.fencewire.peer.Role;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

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
    Map<String, Future<String>> checks = new HashMap<>(nodeChecks(bus));
    bus.health()
        .applicationFindings()
        .forEach((cause, findings) -> checks.merge(
            cause,
            applicationSummary(bus, findings),
            (own, added) -> added.compose(text -> withFinding(own, text))));
    return checks;
  }

  /** No other check would show that an application hangs. */
  private static Future<String> applicationSummary(NodeBus bus, List<Future<String>> findings) {
    return Future.all(findings.stream()
            .map(finding -> bus.callWithin(PartClient.ANSWER_MILLIS, () -> finding)
                .otherwise("the application's check does not answer"))
            .toList())
        .map(all -> HealthRegistry.summary(
            all.<String>list().stream().filter(text -> !text.isEmpty()).sorted().toList()));
  }

  private static Map<String, Future<String>> nodeChecks(NodeBus bus) {
    Future<Map<String, Long>> gossip =
        gauges(bus, bus.addresses().role(Role.GOSSIP), new RoleQuestion.AskStats());
    Future<Map<String, Long>> member =
        gauges(bus, bus.addresses().policies(bus.jvm()), new ServerCommand.AskStats());
    Future<Map<String, Long>> history =
        gauges(bus, bus.addresses().history(bus.jvm()), new RoleQuestion.AskStats());
    return Map.of(
        "disk",
        findings(bus, HealthRegistry.Subject.WRITE)
            .compose(files -> withFinding(disk(gossip, history, member), files)),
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
        "loss",
        gossip.map(gauges -> loss(gauges.getOrDefault("unaccepted_losses", 0L))),
        "membership",
        membership(bus),
        "reader",
        findings(bus, HealthRegistry.Subject.READER),
        "redundancy",
        findings(bus, HealthRegistry.Subject.REDUNDANCY));
  }

  private static String loss(long messages) {
    return messages == 0
        ? ""
        : messages + (messages == 1 ? " own message was" : " own messages were")
            + " deleted without a confirmed copy; a flush with acceptLoss or --accept-loss names the loss, and accepts it";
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
    return bus.callWithin(PartClient.ANSWER_MILLIS, () -> bus.health().findings(subject))
        .map(HealthRegistry::summary);
  }

  /** A finding counts, even if a part does not reply. */
  private static Future<String> withFinding(Future<String> parts, String finding) {
    return finding.isEmpty()
        ? parts
        : parts.otherwise("").map(text -> text.isEmpty() ? finding : text + "; " + finding);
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

  private static Future<String> membership(NodeBus bus) {
    return bus.askHere(
            bus.addresses().policies(bus.jvm()),
            new MemberMessage.AskAdmission(),
            PartClient.ANSWER_MILLIS,
            MemberMessage.Admission.class)
        .map(MemberMessage.Admission::finding)
        .recover(problem ->
            NodeBus.isAbsence(problem) ? Future.succeededFuture("") : Future.failedFuture(problem));
  }
}
