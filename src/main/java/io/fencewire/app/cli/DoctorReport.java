package io.fencewire.app.cli;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The result of {@code fencewire doctor}, as text and as JSON.
 *
 * @param accepted the ids of the findings that the operator has accepted
 */
record DoctorReport(JsonObject report, List<String> accepted) {
  private static final int COMMANDS_MAX = 10;
  private static final List<String> LABELS = List.of("error", "warning", "note", "accepted");

  boolean isReady() {
    return count("error") + count("warning") == 0 && checks("unknown").findAny().isEmpty();
  }

  JsonObject toJson() {
    return report
        .copy()
        .put(
            "findings",
            new JsonArray(findings()
                .map(one -> one.copy().put("isAccepted", label(one).equals("accepted")))
                .toList()))
        .put("isReady", isReady());
  }

  String text() {
    List<String> lines = new ArrayList<>();
    findings().forEach(finding -> {
      lines.add(
          label(finding) + " " + finding.getString("id") + ": " + finding.getString("problem"));
      if (!label(finding).equals("accepted")) {
        lines.add("  fix: " + finding.getString("fix"));
        JsonArray commands = finding.getJsonArray("commands");
        commands.stream().limit(COMMANDS_MAX).forEach(command -> lines.add("    " + command));
        if (commands.size() > COMMANDS_MAX) {
          lines.add("    # --json has " + (commands.size() - COMMANDS_MAX) + " more commands");
        }
      }
      lines.add("");
    });
    for (String status : List.of("passed", "skipped", "unknown")) {
      Map<String, String> byReason = new LinkedHashMap<>();
      checks(status)
          .forEach(check -> byReason.merge(
              check.getString("reason") == null ? "" : " (" + check.getString("reason") + ")",
              check.getString("check"),
              (some, next) -> some + ", " + next));
      byReason.forEach((reason, names) -> lines.add(status + ": " + names + reason));
    }
    String subject = switch (report.getString("subject")) {
      case "node" -> "The running node";
      case "owner" -> "The owner's directory";
      default -> "The configuration";
    };
    lines.add(subject + " has " + counted("error") + " and " + counted("warning")
        + (checks("unknown").findAny().isEmpty() ? "." : ", but some checks could not run."));
    return lines.stream()
        .map(TerminalFormat::line)
        .collect(Collectors.joining(System.lineSeparator()));
  }

  private String counted(String label) {
    return count(label) + " " + label + (count(label) == 1 ? "" : "s");
  }

  private long count(String label) {
    return findings().filter(finding -> label(finding).equals(label)).count();
  }

  private String label(JsonObject finding) {
    return accepted.contains(finding.getString("id")) ? "accepted" : finding.getString("severity");
  }

  private Stream<JsonObject> findings() {
    return report.getJsonArray("findings").stream()
        .map(JsonObject.class::cast)
        .sorted(Comparator.comparingInt(finding -> LABELS.indexOf(label(finding))));
  }

  private Stream<JsonObject> checks(String status) {
    return report.getJsonArray("checks").stream()
        .map(JsonObject.class::cast)
        .filter(check -> check.getString("status").equals(status));
  }
}
