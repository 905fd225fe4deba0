package io.fencewire.api;

import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Last-value tables for JSON clients. Messages are JSON objects, and one field is the key. A table
 * stays open after its first query.
 */
final class JsonTableCommands {
  private static final int TABLES_MAX = 64;

  /** After this timeout the reply has the values so far, marked as incomplete. */
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private static final int READ = 100;
  private static final int READ_MAX = 1_000;

  private final PeerNetwork network;
  private final Map<Name, Latest<Buffer>> tables = new HashMap<>();

  /** Identifies a table. A topic may have several. */
  private record Name(String topic, @Nullable String table, String key, String removed) {}

  JsonTableCommands(PeerNetwork network) {
    this.network = network;
  }

  /** Returns a page of values in key order, or a single value. */
  Future<JsonObject> read(Object body) {
    try {
      JsonCommandParser request = JsonCommandParser.of(body);
      Name name = new Name(
          request.text("topic", JsonCommands::topic),
          request.has("table") ? request.text("table") : null,
          request.text("key"),
          request.has("removed") ? request.text("removed") : "");
      int most = (int) request.number("most", 1, READ_MAX, READ);
      String after = request.has("after") ? request.text("after") : "";
      String of = request.has("of") ? request.text("of") : null;
      request.end();
      Latest<Buffer> table = table(name);
      return table.readable().timeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).transform(done -> {
        if (done.failed() && !(done.cause() instanceof TimeoutException)) {
          tables.remove(name, table); // the next command opens it again
          return Future.failedFuture(done.cause());
        }
        return Future.succeededFuture(
            of == null ? values(table, after, most) : values(table, Set.of(of), 1));
      });
    } catch (RuntimeException problem) {
      return Future.failedFuture(problem);
    }
  }

  private Latest<Buffer> table(Name name) {
    Latest<Buffer> table = tables.get(name);
    if (table == null) {
      if (tables.size() >= TABLES_MAX) {
        throw new IllegalStateException("can't open a table of '" + name.topic
            + "': the gateway is at its limit of " + TABLES_MAX + " tables");
      }
      table = network
          .topic(name.topic, PeerNetwork.BYTES)
          .latest(
              name.table != null ? name.table : "json " + name.key + " " + name.removed,
              message -> key(message, name.key, name.removed));
      table.setKeyField(name.key);
      tables.put(name, table);
    }
    return table;
  }

  /** Throws if the message is no JSON object, or lacks the key field. */
  static Key key(Buffer message, String keyField, String removedField) {
    JsonObject json = new JsonObject(message);
    Object keyValue = json.getValue(keyField);
    if (keyValue == null) {
      throw new IllegalArgumentException("the message has no field '" + keyField + "'");
    }
    String key = keyValue.toString();
    return Boolean.TRUE.equals(json.getValue(removedField)) ? Key.removed(key) : Key.of(key);
  }

  private static JsonObject values(Latest<Buffer> table, String after, int most) {
    return values(
        table, table.keys().stream().filter(key -> key.compareTo(after) > 0).toList(), most);
  }

  private static JsonObject values(Latest<Buffer> table, Iterable<String> keys, int most) {
    JsonObject values = new JsonObject();
    boolean isAll = true;
    JsonPage page = new JsonPage(most);
    for (String key : keys) {
      Message<Buffer> message = table.message(key);
      if (message != null) {
        JsonObject json = JsonCommands.message(message);
        if (!page.add(key, json)) {
          isAll = false;
          break;
        }
        values.put(key, json);
      }
    }
    return new JsonObject()
        .put("values", values)
        .put("isAll", isAll)
        .put("isComplete", table.isComplete());
  }
}
