package io.fencewire.app.admin;

import io.vertx.core.json.JsonObject;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Predicate;

/**
 * A bounded history of the connection events of all nodes since the admin port opened. The oldest
 * entry is evicted first.
 */
final class EventHistory {
  /** The maximum number of entries. */
  static final int SIZE_MAX = 4_096;

  private final ArrayDeque<Entry> entries = new ArrayDeque<>();
  private final long first;
  private long sequence;

  /** Numbers start after {@code first}, so they differ from those before a restart. */
  EventHistory(long first) {
    this.first = first;
    this.sequence = first;
  }

  /**
   * One event.
   *
   * @param sequence increases without gaps
   * @param node the node that published it
   * @param json the event, with {@code node} and {@code at}
   */
  record Entry(long sequence, String node, JsonObject json) {}

  /** Adds an event, with the wall-clock time in milliseconds. */
  Entry add(String node, JsonObject announced, long atMillis) {
    JsonObject json = announced.put("node", node).put("at", atMillis);
    Entry entry = new Entry(++sequence, node, json);
    if (entries.size() == SIZE_MAX) {
      entries.removeFirst();
    }
    entries.addLast(entry);
    return entry;
  }

  /** The entries after this sequence number, oldest first. */
  List<Entry> since(long known) {
    return entries.stream().filter(entry -> entry.sequence > known).toList();
  }

  /** The matching events of one node, oldest first. */
  List<JsonObject> of(String node, Predicate<JsonObject> filter) {
    return entries.stream()
        .filter(entry -> entry.node.equals(node))
        .map(Entry::json)
        .filter(filter)
        .toList();
  }

  /** The number of entries. */
  int size() {
    return entries.size();
  }

  /** The number of evicted entries. */
  long forgotten() {
    return sequence - first - entries.size();
  }
}
