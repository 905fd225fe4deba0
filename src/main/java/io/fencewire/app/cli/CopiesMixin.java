package io.fencewire.app.cli;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.PrintWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options with which a publish waits for copies at other nodes. */
final class CopiesMixin {
  @Option(
      names = "--copies",
      paramLabel = "N",
      description = "Wait until N other nodes have fsynced it. --timeout limits the wait.")
  private @Nullable Integer copies;

  @Option(
      names = "--replica",
      paramLabel = "IDENTITY",
      split = ",",
      description = "A node whose copy counts; may be repeated. Implies a wait for copies.")
  private @Nullable List<String> replicas;

  @Option(
      names = "--replica-role",
      paramLabel = "ROLE",
      description =
          "In a private network, the role of the nodes whose copies count. Implies a wait for copies.")
  private @Nullable String replicaRole;

  @Option(
      names = "--min-copies",
      paramLabel = "N",
      description = "Accept N copies while a replica is down, and say so on standard error.")
  private @Nullable Integer minCopies;

  /** Adds the fields of the given options to a command. */
  void addTo(JsonObject command) {
    if (copies != null) {
      command.put("copies", copies);
    }
    if (replicas != null) {
      command.put("replicas", new JsonArray(replicas));
    }
    if (replicaRole != null) {
      command.put("replicaRole", replicaRole);
    }
    if (minCopies != null) {
      command.put("minCopies", minCopies);
    }
  }

  /** Whether the options give a number of copies, or their nodes. */
  boolean isGiven() {
    return copies != null || needsAny();
  }

  boolean namesReplicas() {
    return replicas != null || replicaRole != null;
  }

  /** Whether a publish that succeeds has a copy. */
  boolean needsAny() {
    return copies == null ? namesReplicas() || minCopies != null : copies > 0;
  }

  /** Says so if the response of a publish has fewer copies than were asked for. */
  void noteShortfall(String what, JsonObject result, PrintWriter err) {
    if (copies != null && result.getInteger("copies", copies) < copies) {
      err.println("note: the " + what + " has " + result.getInteger("copies") + " of " + copies
          + " copies, because a replica is down");
    }
  }
}
