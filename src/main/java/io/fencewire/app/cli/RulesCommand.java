package io.fencewire.app.cli;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code fencewire rules}: says how full the refusing rules of a running node are, and what they wait for. */
@Command(
    name = "rules",
    description =
        "Says how full each refusing retention rule of a running node is, and what it waits for.",
    mixinStandardHelpOptions = true)
public final class RulesCommand implements Callable<Integer> {
  @Mixin
  private final AdminPortMixin admin;

  RulesCommand(AdminPortMixin admin) {
    this.admin = admin;
  }

  @Override
  public Integer call() throws IOException {
    admin.print(
        admin.client().get("/rules"),
        list -> list.getJsonArray("rules").stream()
            .map(rule -> TerminalFormat.escaped(((JsonObject) rule).getString("summary")))
            .reduce((one, next) -> one + System.lineSeparator() + next)
            .orElse("no refusing rules"));
    return 0;
  }
}
