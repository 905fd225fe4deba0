package io.fencewire.app.cli;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code fencewire flush}: waits for the copies of a running node's messages. It takes no topic, because a mistyped one would succeed. */
@Command(
    name = "flush",
    description = {
      "Waits until the messages and files that a running node has published have their copies.",
      "It fails if they lack copies after --timeout, or if some were deleted without a copy. It then names those."
    },
    mixinStandardHelpOptions = true)
public final class FlushCommand implements Callable<Integer> {
  @Mixin
  private final AdminPortMixin admin;

  @Option(
      names = "--accept-loss",
      description =
          "Give up the lost messages, which ends the health cause 'loss'. If no earlier flush has named them, this one does, and exits with 1.")
  private boolean acceptsLoss;

  FlushCommand(AdminPortMixin admin) {
    this.admin = admin;
  }

  @Override
  public Integer call() throws IOException {
    JsonObject request = JsonObject.of(
        "seconds", Math.max(1, admin.timeout().toSeconds()), "acceptLoss", acceptsLoss);
    admin.print(
        admin.client(AdminPortMixin.GRACE).post("/flush", request),
        done -> "no message or file waits for a copy");
    return 0;
  }
}
