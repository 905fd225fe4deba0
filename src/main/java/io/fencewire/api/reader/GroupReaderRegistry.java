package io.fencewire.api.reader;

import io.vertx.core.Vertx;
import java.util.Map;

/** The readers that belong to the consumer groups of this JVM. */
public final class GroupReaderRegistry {
  private GroupReaderRegistry() {}

  public static void add(Vertx vertx, String node, String selector, String group) {
    selectors(vertx).put(key(node, group), selector);
  }

  public static void remove(Vertx vertx, String node, String group) {
    selectors(vertx).remove(key(node, group));
  }

  /** Throws if a group of this JVM has this reader. As a standby, another would take its messages after a seek. */
  static void requireNoGroup(Vertx vertx, String node, String selector, String reader) {
    if (selector.equals(selectors(vertx).get(key(node, reader)))) {
      throw new IllegalStateException(
          "reader '" + reader + "' belongs to a consumer group; use consume, or another name");
    }
  }

  private static Map<String, String> selectors(Vertx vertx) {
    return vertx.sharedData().getLocalMap("fencewire.groups");
  }

  private static String key(String node, String group) {
    return node + "/" + group;
  }
}
