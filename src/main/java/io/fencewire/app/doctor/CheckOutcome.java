package io.fencewire.app.doctor;

import io.fencewire.common.EnumNames;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.FileSystemException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What one check has found, or why it has not run. */
public final class CheckOutcome {
  private final String name;
  private final JsonArray findings = new JsonArray();
  private String status = "passed";
  private @Nullable String reason;

  /** A check that has run, and has found nothing so far. */
  CheckOutcome(String name) {
    this.name = name;
  }

  /** A check that has no facts to work on, as is expected. */
  public static CheckOutcome skipped(String name, String reason) {
    return notRun(name, "skipped", reason);
  }

  /** A check whose facts should be there, but could not be read. */
  public static CheckOutcome unknown(String name, Throwable cause) {
    return notRun(
        name,
        "unknown",
        cause instanceof FileSystemException || cause.getMessage() == null
            ? cause.toString()
            : cause.getMessage());
  }

  private static CheckOutcome notRun(String name, String status, @Nullable String reason) {
    CheckOutcome outcome = new CheckOutcome(name);
    outcome.status = status;
    outcome.reason = reason;
    return outcome;
  }

  /** Adds a finding if the condition holds. The commands are part of its fix. */
  CheckOutcome addIf(
      boolean isFound, FindingKind kind, String problem, String fix, String... commands) {
    if (isFound) {
      status = reason == null ? "found" : status;
      findings.add(JsonObject.of(
          "id",
          kind.id(),
          "severity",
          EnumNames.of(kind.severity),
          "check",
          name,
          "problem",
          problem,
          "fix",
          fix,
          "commands",
          new JsonArray(List.of(commands))));
    }
    return this;
  }

  /** A report of these outcomes. */
  public static JsonObject report(List<CheckOutcome> outcomes) {
    JsonObject report = JsonObject.of("checks", new JsonArray(), "findings", new JsonArray());
    outcomes.forEach(outcome -> outcome.addTo(report));
    return report;
  }

  /** Adds this outcome to a report. */
  public void addTo(JsonObject report) {
    report
        .getJsonArray("checks")
        .add(JsonObject.of("check", name, "status", status, "reason", reason));
    report.getJsonArray("findings").addAll(findings);
  }
}
