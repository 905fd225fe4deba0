package io.fencewire.app.cli;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code fencewire status}: says on one screen whether a running node is well. */
@Command(
    name = "status",
    description = {
      "Says whether a running node is well. The first line is the verdict. Then follow the node's member, hubs, outbox, copies, groups and storage, and each problem with what to do.",
      "The exit code is 0 only if the node is well. It is 1 if the node is degraded or down, if a part of it does not answer, and if it can't be asked. Without --timeout, it waits 10 s for each answer."
    },
    mixinStandardHelpOptions = true)
public final class StatusCommand implements Callable<Integer> {
  /** Longer than the node waits for its own parts, so that it can name a silent one. */
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  @Mixin
  private final AdminPortMixin admin;

  StatusCommand(AdminPortMixin admin) {
    this.admin = admin;
  }

  @Override
  public Integer call() {
    JsonObject status = ask();
    admin.print(status, StatusReport::text);
    return status.getBoolean("isWell") ? 0 : 1;
  }

  private JsonObject ask() {
    Path data = admin.directoryWithPort();
    // Other commands try the default port then, as released. Another node may have it.
    if (data != null && Files.isDirectory(data) && !AdminAddressFile.isIn(data)) {
      return StatusReport.unreached(
          StatusReport.Verdict.UNKNOWN,
          "no node has opened an admin port with the data directory " + data
              + "; start it with --admin");
    }
    try {
      AdminClient client =
          admin.given("--timeout").isEmpty() ? admin.clientWithTimeout(TIMEOUT) : admin.client();
      JsonObject doctor = client.get("/doctor");
      if (!doctor.containsKey("checks") || !doctor.containsKey("findings")) {
        throw new IOException("the server has sent no report, so it is not a node's admin port");
      }
      Map<String, JsonObject> replies = new HashMap<>();
      Map<String, String> failures = new LinkedHashMap<>();
      IOException hang = null;
      for (String route : StatusReport.ROUTES) {
        try {
          if (hang == null) {
            replies.put(route, client.get("/" + route + (route.equals("files") ? "?most=1" : "")));
          } else { // each further request would take the whole timeout
            failures.put(route, String.valueOf(hang.getMessage()));
          }
        } catch (IOException problem) {
          failures.put(route, String.valueOf(problem.getMessage()));
          hang = isTimeout(problem) ? problem : null;
        }
      }
      return new StatusReport(doctor, replies, failures).toJson();
    } catch (AdminClient.NotRunningException problem) {
      return StatusReport.unreached(
          StatusReport.Verdict.NOT_RUNNING, String.valueOf(problem.getMessage()));
    } catch (AdminClient.TokenRefusedException problem) {
      return StatusReport.unreached(
          StatusReport.Verdict.TOKEN_REFUSED, String.valueOf(problem.getMessage()));
    } catch (IOException problem) {
      return StatusReport.unreached(
          isTimeout(problem) ? StatusReport.Verdict.NO_ANSWER : StatusReport.Verdict.UNKNOWN,
          String.valueOf(problem.getMessage()));
    }
  }

  private static boolean isTimeout(IOException problem) {
    return problem.getCause() instanceof TimeoutException
        || problem.getCause() instanceof SocketTimeoutException;
  }
}
