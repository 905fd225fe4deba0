package io.fencewire.api;

import io.fencewire.api.table.ConfiguredTableRunner;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;

/**
 * Keeps one table of {@code tables.definitions} open for other nodes to copy. The node deploys it. It keeps
 * every message in which it finds no key, because an application may find one.
 */
public final class ConfiguredTable extends VerticleBase {
  private final String node;
  private final ConfiguredTableRunner runner;

  /**
   * Creates a table of the node with this name.
   *
   * @param removedField the field that is true in a tombstone; empty for none
   */
  public ConfiguredTable(
      String node, String topic, String name, String keyField, String removedField) {
    this.node = node;
    this.runner = new ConfiguredTableRunner(node, topic, name, keyField, removedField);
  }

  /** Waits until the table is listed: a peer that came earlier would take its absence as final. */
  @Override
  public Future<?> start() {
    return runner.start(vertx, PeerNetwork.of(vertx, node).bus());
  }

  @Override
  public Future<?> stop() {
    return runner.stop(vertx);
  }
}
