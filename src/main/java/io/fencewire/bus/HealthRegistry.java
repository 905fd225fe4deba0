package io.fencewire.bus;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.LocalMap;
import io.vertx.core.shareddata.Shareable;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The health checks that the parts and readers of a node add in this JVM. Thread-safe. */
public final class HealthRegistry {

  private static final int NAMED_MAX = 10;

  private final LocalMap<Check, String> checks;
  private final LocalMap<DiskCheck, String> diskChecks;
  private final LocalMap<ApplicationCheck, String> applicationChecks;
  private final String node;

  /** What a check looks for. */
  public enum Subject {
    /** A durable reader is stuck, which degrades the node. */
    READER,
    /** Messages have waited long in an event-bus bridge, which degrades the node. */
    BRIDGE,
    /** A damaged file is set aside, which degrades the node. */
    DAMAGE,
    /** A file can't be written, which degrades the node. */
    WRITE,
    /** The admin port's certificate is not valid, or can't be renewed, which degrades the node. */
    CERTIFICATE,
    /** A machine that stands in for this one is missing, which degrades the node. */
    REDUNDANCY,

    /** The node is not enrolled, or its enroller can't enrol, which degrades the node. */
    ENROLMENT,
    /** Another node's clock is ahead. That may be its own fault, so it does not degrade this node. */
    CLOCK,
    /** Strangers can join. The operator may want that, so it does not degrade the node. */
    EXPOSURE
  }

  /** A check. Its finding is empty if all is well. */
  public record Check(Subject subject, Supplier<Future<String>> finding) implements Shareable {}

  private record DiskCheck(Supplier<DiskCondition> condition) implements Shareable {}

  private record ApplicationCheck(String cause, Supplier<Future<String>> finding)
      implements Shareable {}

  /** The checks of this node. */
  public HealthRegistry(Vertx vertx, String node) {
    this.checks = vertx.sharedData().getLocalMap("fencewire.health");
    this.diskChecks = vertx.sharedData().getLocalMap("fencewire.health.disk");
    this.applicationChecks = vertx.sharedData().getLocalMap("fencewire.health.application");
    this.node = node;
  }

  /** Adds a check of the storage directory, and returns what removes it. It may be called on any thread. */
  public Runnable addDiskCheck(Supplier<DiskCondition> condition) {
    DiskCheck check = new DiskCheck(condition);
    diskChecks.put(check, node);
    return () -> diskChecks.remove(check);
  }

  /** The worst condition that a check of the storage directory finds. Groups leave a hub whose disk does not work. */
  public DiskCondition diskCondition() {
    return diskChecks.entrySet().stream()
        .filter(one -> one.getValue().equals(node))
        .map(one -> one.getKey().condition.get())
        .max(Comparator.naturalOrder())
        .orElse(DiskCondition.WORKING);
  }

  /** Adds a check, and returns what removes it. */
  public Runnable add(Subject subject, Supplier<Future<String>> finding) {
    Check check = new Check(subject, finding);
    checks.put(check, node);
    return () -> checks.remove(check);
  }

  /** Adds an application's check for a cause of any name, and returns what removes it. */
  public Runnable addForApplication(String cause, Supplier<Future<String>> finding) {
    ApplicationCheck check = new ApplicationCheck(cause, finding);
    applicationChecks.put(check, node);
    return () -> applicationChecks.remove(check);
  }

  /** Runs the applications' checks, and returns the findings of each cause. */
  public Map<String, List<Future<String>>> applicationFindings() {
    return applicationChecks.entrySet().stream()
        .filter(one -> one.getValue().equals(node))
        .map(Map.Entry::getKey)
        .collect(Collectors.groupingBy(
            ApplicationCheck::cause,
            Collectors.mapping(check -> check.finding.get(), Collectors.toList())));
  }

  /** Whether any part has added a check of this subject. */
  public boolean has(Subject subject) {
    return checks.entrySet().stream()
        .anyMatch(one -> one.getValue().equals(node) && one.getKey().subject == subject);
  }

  /** Runs the checks of a subject, and sorts what they find. */
  public Future<List<String>> findings(Subject subject) {
    return Future.all(checks.entrySet().stream()
            .filter(one -> one.getValue().equals(node) && one.getKey().subject == subject)
            .map(one -> one.getKey().finding.get())
            .toList())
        .map(all ->
            all.<String>list().stream().filter(text -> !text.isEmpty()).sorted().toList());
  }

  /** Joins the first findings, and counts the rest. */
  public static String summary(List<String> findings) {
    int named = Math.min(findings.size(), NAMED_MAX);
    return String.join("; ", findings.subList(0, named))
        + (named < findings.size() ? "; and " + (findings.size() - named) + " more" : "");
  }
}
