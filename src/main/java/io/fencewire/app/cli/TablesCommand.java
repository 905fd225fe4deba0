package io.fencewire.app.cli;

import static io.fencewire.app.cli.ListFormatter.cell;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code fencewire table}: lists the last-value tables of a running node. */
@Command(
    name = "table",
    description = "Shows the last-value tables of a running node.",
    mixinStandardHelpOptions = true)
public final class TablesCommand {
  private static final List<String> HEAD =
      List.of("TOPIC", "TABLE", "KEYS", "SIZE", "OPEN", "COMPLETE", "CONFIGURED");

  @Mixin
  private final AdminPortMixin admin;

  TablesCommand(AdminPortMixin admin) {
    this.admin = admin;
  }

  @Command(
      name = "list",
      description = "Lists the last-value tables of a running node, with their keys and size.",
      mixinStandardHelpOptions = true)
  void list() throws IOException {
    admin.print(
        admin.client().get("/tables"),
        list -> ListFormatter.table(
            list.getJsonArray("tables"), "no tables", HEAD, TablesCommand::row));
  }

  private static List<String> row(JsonObject table) {
    String name = table.getString("table"); // null for a closed table of an earlier release
    return List.of(
        table.getString("topic"),
        name == null ? "?" : name.isEmpty() ? ListFormatter.NONE : name,
        cell(table, "keys"),
        ListFormatter.bytes(table.getLong("bytes")),
        cell(table, "isOpen"),
        cell(table, "isComplete"),
        cell(table, "isConfigured"));
  }
}
