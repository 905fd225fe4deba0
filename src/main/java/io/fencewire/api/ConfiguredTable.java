package io.fencewire.api;

import io.fencewire.storage.table.LastValueMap;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.buffer.Buffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one table of {@code tables.definitions} open for other nodes to copy. The node deploys it. It keeps
 * every message in which it finds no key, because an application may find one.
 */
public final class ConfiguredTable extends VerticleBase {
  private static final Logger LOG = LoggerFactory.getLogger(ConfiguredTable.class);

  private final String node;
  private final String topic;
  private final String name;
  private final String keyField;
  private final String removedField;
  private @Nullable Latest<Buffer> table;
  private long unknownKeys;
  private long nextWarning = 1;

  /**
   * Creates a table of the node with this name.
   *
   * @param removedField the field that is true in a tombstone; empty for none
   */
  public ConfiguredTable(
      String node, String topic, String name, String keyField, String removedField) {
    this.node = node;
    this.topic = topic;
    this.name = name;
    this.keyField = keyField;
    this.removedField = removedField;
  }

  /** Waits until the table is listed: a peer that came earlier would take its absence as final. */
  @Override
  public Future<?> start() {
    Latest<Buffer> opened =
        PeerNetwork.of(vertx, node).topic(topic, PeerNetwork.BYTES).latest(name, this::key);
    table = opened;
    opened.serveOnlyWhole();
    opened.setKeyField(keyField);
    return opened
        .attached()
        .recover(problem -> Future.failedFuture(new IllegalStateException(
            "tables.definitions: table '" + name + "' of '" + topic + "' can't be opened: "
                + problem,
            problem)));
  }

  @Override
  public Future<?> stop() {
    // The node logs and counts a failed save.
    return table == null ? Future.succeededFuture() : table.close().otherwiseEmpty();
  }

  private Key key(Buffer message) {
    try {
      Key key = JsonTableCommands.key(message, keyField, removedField);
      return key.text().startsWith(LastValueMap.UNKNOWN_PREFIX) ? unknown() : key;
    } catch (RuntimeException noKey) {
      return unknown();
    }
  }

  /** Warns at the first such message, the tenth, the hundredth and so on. */
  private Key unknown() {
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
    return Key.UNKNOWN;
  }
}
