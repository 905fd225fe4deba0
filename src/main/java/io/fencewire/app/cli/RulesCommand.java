package io.fencewire.app.cli;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code fencewire rule}: says how full the refusing rules of a running node are, and what they wait for. */
@Command(
    name = "rule",
    description = "Shows the refusing retention rules of a running node.",
    mixinStandardHelpOptions = true)
public final class RulesCommand {
  @Mixin
  private final AdminPortMixin admin;

  RulesCommand(AdminPortMixin admin) {
    this.admin = admin;
  }

  @Command(
      name = "list",
      description =
          "Says how full each refusing retention rule of a running node is, and what it waits for.",
      mixinStandardHelpOptions = true)
  void list() throws IOException {
    admin.print(
        admin.client().get("/rules"),
        list -> list.getJsonArray("rules").stream()
            .map(rule -> TerminalFormat.escaped(((JsonObject) rule).getString("summary")))
            .reduce((one, next) -> one + System.lineSeparator() + next)
            .orElse("no refusing rules"));
  }
}
