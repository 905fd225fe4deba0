package io.fencewire.server.exchange;

import io.fencewire.protocol.wire.TopicMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Requests or replies that wait to be written. Topics take turns. Every other turn belongs to the internal
 * topics: with strict priority, a long replication would starve the applications.
 */
final class RoundRobinQueue<T> {
  // In both, the topic whose turn it is comes first.
  private final Map<String, ArrayDeque<T>> internal = new LinkedHashMap<>();
  private final Map<String, ArrayDeque<T>> application = new LinkedHashMap<>();
  private boolean isInternalTurn = true;
  private int size;

  void add(String topic, T item) {
    (TopicMessage.isInternal(topic) ? internal : application)
        .computeIfAbsent(topic, none -> new ArrayDeque<>())
        .add(item);
    size++;
  }

  /**
   * Writes and removes items.
   *
   * @param isReady a topic is skipped while its first item is not ready
   * @param write false ends the call, and the item keeps its turn
   */
  void drain(Predicate<T> isReady, Predicate<T> write) {
    while (size > 0) {
      String topic = firstReady(isInternalTurn ? internal : application, isReady);
      topic = topic != null ? topic : firstReady(isInternalTurn ? application : internal, isReady);
      if (topic == null || !writeFirst(topic, write)) {
        return;
      }
    }
  }

  private @Nullable String firstReady(Map<String, ArrayDeque<T>> topics, Predicate<T> isReady) {
    for (Map.Entry<String, ArrayDeque<T>> topic : topics.entrySet()) {
      if (isReady.test(topic.getValue().element())) {
        return topic.getKey();
      }
    }
    return null;
  }

  private boolean writeFirst(String topic, Predicate<T> write) {
    boolean isInternal = TopicMessage.isInternal(topic);
    Map<String, ArrayDeque<T>> topics = isInternal ? internal : application;
    ArrayDeque<T> items = Objects.requireNonNull(topics.get(topic));
    if (!write.test(items.element())) {
      return false;
    }
    items.remove();
    size--;
    topics.remove(topic);
    if (!items.isEmpty()) {
      topics.put(topic, items);
    }
    isInternalTurn = !isInternal;
    return true;
  }

  /**
   * Writes and removes items out of turn, the internal ones first.
   *
   * @param write false ends the search in that topic
   */
  void overtake(Predicate<String> isTopicReady, Predicate<T> mayOvertake, Predicate<T> write) {
    if (size == 0) {
      return;
    }
    for (Map<String, ArrayDeque<T>> topics : List.of(internal, application)) {
      topics.forEach((topic, items) -> {
        if (isTopicReady.test(topic)) {
          overtake(items.iterator(), mayOvertake, write);
        }
      });
      topics.values().removeIf(ArrayDeque::isEmpty);
    }
  }

  private void overtake(Iterator<T> items, Predicate<T> mayOvertake, Predicate<T> write) {
    while (items.hasNext()) {
      T item = items.next();
      if (mayOvertake.test(item)) {
        if (!write.test(item)) {
          return;
        }
        items.remove();
        size--;
      }
    }
  }

  /** Removes and returns the items that match. */
  List<T> remove(Predicate<T> matches) {
    List<T> removed = new ArrayList<>();
    for (Map<String, ArrayDeque<T>> topics : List.of(internal, application)) {
      topics
          .values()
          .forEach(items -> items.removeIf(one -> matches.test(one) && removed.add(one)));
      topics.values().removeIf(ArrayDeque::isEmpty);
    }
    size -= removed.size();
    return removed;
  }

  Stream<T> stream() {
    return Stream.concat(internal.values().stream(), application.values().stream())
        .flatMap(ArrayDeque::stream);
  }

  int size() {
    return size;
  }
}
