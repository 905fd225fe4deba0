package io.fencewire.app.cli;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Formats a list of the admin port as a table. Every cell is escaped. */
final class ListFormatter {
  /** The cell of a value that is unknown or not set. */
  static final String NONE = "-";

  private ListFormatter() {}

  /** One row for each entry, or the sentence for an empty list. */
  static String table(
      JsonArray entries,
      String ifEmpty,
      List<String> head,
      Function<JsonObject, List<String>> row) {
    if (entries.isEmpty()) {
      return ifEmpty;
    }
    List<List<String>> rows = new ArrayList<>(List.of(head));
    entries.forEach(entry -> rows.add(
        row.apply((JsonObject) entry).stream().map(TerminalFormat::escaped).toList()));
    return TerminalFormat.table(rows);
  }

  /** The cell of a field. A flag is yes or no. */
  static String cell(JsonObject entry, String field) {
    Object value = entry.getValue(field);
    if (value instanceof Boolean flag) {
      return flag ? "yes" : "no";
    }
    return value == null ? NONE : value.toString();
  }

  /** The cell of a size. */
  static String bytes(@Nullable Long count) {
    return count == null ? NONE : TerminalFormat.bytes(count);
  }

  /** The key, time to live and headers of a message in one line; empty if it has none. */
  static String headers(JsonObject message) {
    List<String> all = new ArrayList<>();
    for (String field : List.of("key", "timeToLive")) {
      if (message.containsKey(field)) {
        all.add(field + "=" + TerminalFormat.escaped(message.getString(field)));
      }
    }
    JsonObject headers = message.getJsonObject("headers", new JsonObject());
    for (String name : headers.fieldNames()) {
      headers
          .getJsonArray(name)
          .forEach(value -> all.add(
              TerminalFormat.escaped(name) + ": " + TerminalFormat.escaped((String) value)));
    }
    return String.join(", ", all);
  }
}
