package io.fencewire.api.json;

import io.fencewire.api.Message;
import io.fencewire.api.client.EnvelopeCodec;
import io.fencewire.api.client.PermissionCheck;
import io.fencewire.api.table.ConfiguredTableRunner;
import io.fencewire.api.table.TableHandle;
import io.fencewire.api.table.TableKey;
import io.fencewire.bus.FutureLoops;
import io.fencewire.storage.table.LastValueMap;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Last-value tables for JSON clients. Messages are JSON objects, and one field is the key. A table
 * stays open after its first query, until another one needs its place.
 */
final class JsonTableCommands {
  private static final int TABLES_MAX = 64;

  /** After this timeout the reply has the values so far, marked as incomplete. */
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private static final int READ = 100;
  private static final int READ_MAX = 1_000;

  private final Vertx vertx;
  private final String node;
  private final JsonPort port;
  private final Map<Name, TableHandle<Buffer>> tables =
      new LinkedHashMap<>(16, 0.75f, true); // by last use
  // The open tables that only scoped tokens have asked for.
  private final Set<Name> scoped = new HashSet<>();
  private final Map<Name, Integer> waitingQueries = new HashMap<>();

  /** Identifies a table. A topic may have several. */
  private record Name(
      String topic, @Nullable String table, String key, String removed, boolean isByAuthor) {}

  JsonTableCommands(Vertx vertx, String node, JsonPort port) {
    this.vertx = vertx;
    this.node = node;
    this.port = port;
  }

  /** Returns a page of values in key order, or a single value. */
  Future<JsonObject> read(Object body) {
    try {
      JsonCommandParser request = JsonCommandParser.of(body);
      Name name = new Name(
          request.text("topic", JsonCommandParser::topic),
          request.has("table") ? request.text("table") : null,
          request.text("key"),
          request.has("removed") ? request.text("removed") : "",
          request.flag("byAuthor"));
      int most = (int) request.number("most", 1, READ_MAX, READ);
      String after = request.has("after") ? request.text("after") : "";
      String of = request.has("of") ? request.text("of") : null;
      boolean dismisses = request.flag("dismissMissing");
      boolean isScoped = request.flag("isScoped");
      request.end();
      if (!isScoped && scoped.contains(name) && !waitingQueries.containsKey(name)) {
        // It may lack keys that the tokens' share had no room for.
        return close(name).transform(closed -> read(body));
      }
      TableHandle<Buffer> table = table(name, isScoped);
      waitingQueries.merge(name, 1, Integer::sum);
      return readable(name, table)
          .compose(done -> dismisses ? table.dismissMissing() : Future.<Void>succeededFuture())
          .map(done -> of == null
              ? values(
                  table,
                  Stream.iterate(table.keyAfter(after), Objects::nonNull, table::keyAfter),
                  most)
              : values(
                  table,
                  Stream.of(of).filter(key -> !key.startsWith(LastValueMap.UNKNOWN_PREFIX)),
                  1))
          .andThen(done -> waitingQueries.computeIfPresent(
              name, (same, count) -> count == 1 ? null : count - 1));
    } catch (RuntimeException problem) {
      return Future.failedFuture(problem);
    }
  }

  private Future<Void> readable(Name name, TableHandle<Buffer> table) {
    return FutureLoops.withTimeout(vertx.getOrCreateContext(), table.readable(), TIMEOUT.toMillis())
        .recover(problem -> {
          if (problem instanceof TimeoutException) {
            return Future.succeededFuture();
          }
          close(name); // the next command opens it again
          return Future.failedFuture(problem);
        });
  }

  /** The node logs and counts a failed save. */
  private Future<Void> close(Name name) {
    scoped.remove(name);
    TableHandle<Buffer> table = tables.remove(name);
    return table == null ? Future.succeededFuture() : table.close();
  }

  /** The least recently used table that no query waits for. Empty ones go first: they may be mistyped. */
  private Name idlest(String topic) {
    return tables.entrySet().stream()
        .filter(one -> !waitingQueries.containsKey(one.getKey()))
        .min(Comparator.comparing(one -> one.getValue().size() > 0))
        .map(Map.Entry::getKey)
        .orElseThrow(() -> new IllegalStateException("can't open a table of '" + topic
            + "': the gateway is at its limit of " + TABLES_MAX + " tables, and all are loading"));
  }

  private TableHandle<Buffer> table(Name name, boolean isScoped) {
    TableHandle<Buffer> configured = name.isByAuthor
        ? null
        : ConfiguredTableRunner.find(vertx, node, name.topic, name.table, name.key, name.removed);
    TableHandle<Buffer> table = configured != null ? configured : tables.get(name);
    if (table == null) {
      if (tables.size() >= TABLES_MAX) {
        close(idlest(name.topic));
      }
      PermissionCheck.requireToRead(port.bus(), name.topic);
      table = new TableHandle<>(
          new Object(),
          vertx,
          port.bus(),
          name.topic,
          name.table != null
              ? name.table
              : (name.isByAuthor ? "json-by-author " : "json ") + name.key + " " + name.removed,
          EnvelopeCodec.BYTES,
          message -> TableKey.ofField(message.body(), name.key, name.removed)
              .withPrefix(name.isByAuthor ? message.author() + "/" : ""),
          null);
      if (!name.isByAuthor) {
        table.setKeyField(name.key);
      }
      if (isScoped) {
        table.setScoped();
        scoped.add(name);
      }
      tables.put(name, table);
    }
    return table;
  }

  private static JsonObject values(TableHandle<Buffer> table, Stream<String> keys, int most) {
    JsonObject values = new JsonObject();
    boolean isAll = true;
    JsonPage page = new JsonPage(most);
    for (Iterator<String> rest = keys.iterator(); rest.hasNext(); ) {
      String key = rest.next();
      Message<Buffer> message = table.message(key);
      if (message != null) {
        JsonObject json = JsonFormat.message(message);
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
