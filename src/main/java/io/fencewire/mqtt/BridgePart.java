package io.fencewire.mqtt;

import io.vertx.core.Future;
import java.util.stream.Stream;

/** A part of the MQTT bridge. The bridge's verticle calls it, always on the same context. */
interface BridgePart {
  /** Called at the start, and then every second. It begins or retries whatever is due. */
  void tick();

  /** What keeps it from working now, for the node's health. */
  Stream<String> problems();

  /** Takes no new message, and completes when those in flight are finished. */
  default Future<Void> drain() {
    return Future.succeededFuture();
  }

  /** Releases its resources, after the drain has ended or timed out. */
  Future<Void> close();
}
