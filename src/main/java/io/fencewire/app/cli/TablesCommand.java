package io.fencewire.app.cli;

import static io.fencewire.app.cli.ListFormatter.cell;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code fencewire tables}: lists the last-value tables of a running node. */
@Command(
    name = "tables",
    description = "Lists the last-value tables of a running node.",
    mixinStandardHelpOptions = true)
public final class TablesCommand implements Callable<Integer> {
  private static final List<String> HEAD =
      List.of("TOPIC", "TABLE", "KEYS", "SIZE", "OPEN", "COMPLETE", "CONFIGURED");

  @Mixin
  private final AdminPortMixin admin;

  TablesCommand(AdminPortMixin admin) {
    this.admin = admin;
  }

  @Override
  public Integer call() throws IOException {
    admin.print(
        admin.client().get("/tables"),
        list -> ListFormatter.table(
            list.getJsonArray("tables"), "no tables", HEAD, TablesCommand::row));
    return 0;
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
