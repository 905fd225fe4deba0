package io.fencewire.api.table;

import io.fencewire.api.ConfiguredTable;
import io.fencewire.api.client.EnvelopeCodec;
import io.fencewire.bus.NodeBus;
import io.fencewire.storage.table.LastValueMap;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.shareddata.LocalMap;
import io.vertx.core.shareddata.Shareable;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements a {@link ConfiguredTable}: it keeps the table open, and lets JSON queries find it. */
public final class ConfiguredTableRunner {
  private static final Logger LOG = LoggerFactory.getLogger(ConfiguredTable.class);

  private final String node;
  private final String topic;
  private final String name;
  private final String keyField;
  private final String removedField;
  private @Nullable TableHandle<Buffer> table;
  private long unknownKeys;
  private long nextWarning = 1;

  private record Open(ConfiguredTableRunner owner, TableHandle<Buffer> table)
      implements Shareable {}

  public ConfiguredTableRunner(
      String node, String topic, String name, String keyField, String removedField) {
    this.node = node;
    this.topic = topic;
    this.name = name;
    this.keyField = keyField;
    this.removedField = removedField;
  }

  private static LocalMap<String, Open> all(Vertx vertx, String node) {
    return vertx.sharedData().getLocalMap("fencewire.configured-tables." + node);
  }

  /** The node's table in this JVM with these fields, and with this name unless that is null. */
  public static @Nullable TableHandle<Buffer> find(
      Vertx vertx, String node, String topic, @Nullable String name, String key, String removed) {
    return all(vertx, node).values().stream()
        .filter(open -> open.owner.topic.equals(topic)
            && (name == null || open.owner.name.equals(name))
            && open.owner.keyField.equals(key)
            && open.owner.removedField.equals(removed))
        .min(Comparator.comparing(open -> open.owner.name))
        .map(Open::table)
        .orElse(null);
  }

  private String id() {
    return topic + "\0" + name;
  }

  public Future<?> start(Vertx vertx, NodeBus bus) {
    TableHandle<Buffer> opened = new TableHandle<>(
        new Object(),
        vertx,
        bus,
        topic,
        name,
        EnvelopeCodec.BYTES,
        message -> key(message.body()),
        null);
    table = opened;
    opened.serveOnlyWhole();
    opened.setKeyField(keyField);
    all(vertx, node).put(id(), new Open(this, opened));
    return opened
        .attached()
        .onFailure(problem -> all(vertx, node).remove(id()))
        .recover(problem -> Future.failedFuture(new IllegalStateException(
            "tables.definitions: table '" + name + "' of '" + topic + "' can't be opened: "
                + problem,
            problem)));
  }

  public Future<?> stop(Vertx vertx) {
    all(vertx, node).remove(id());
    // The node logs and counts a failed save.
    return table == null ? Future.succeededFuture() : table.close().otherwiseEmpty();
  }

  private TableKey key(Buffer message) {
    try {
      TableKey key = TableKey.ofField(message, keyField, removedField);
      return key.text().startsWith(LastValueMap.UNKNOWN_PREFIX) ? unknown() : key;
    } catch (RuntimeException noKey) {
      return unknown();
    }
  }

  /** Warns at the first such message, the tenth, the hundredth and so on. */
  private TableKey unknown() {
    if (++unknownKeys == nextWarning) {
      nextWarning *= 10;
      LOG.warn(
          "tables.definitions: table '{}' of '{}' got a message that is not a JSON object with a key in the"
              + " field '{}' ({} so far). It keeps them all, within tables.maxBytes",
          name,
          topic,
          keyField,
          unknownKeys);
    }
    return TableKey.UNKNOWN;
  }
}
