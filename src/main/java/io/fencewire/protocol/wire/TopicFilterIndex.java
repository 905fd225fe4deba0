package io.fencewire.protocol.wire;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/** Finds the owners of the filters that name a topic, without a look at the others. */
public final class TopicFilterIndex<T> {
  /** A longer filter is tested whole: its entries would take many times its size. */
  private static final int NAMES_MAX = 64;

  private final Map<T, TopicFilter> filters = new HashMap<>();
  private final Map<T, TopicFilter> unindexed = new LinkedHashMap<>();
  private final Map<String, Set<T>> byTopic = new HashMap<>();
  private final Map<String, Set<T>> byPrefix = new HashMap<>();
  private final TreeMap<Integer, Integer> prefixLengths = new TreeMap<>();

  /** Sets an owner's filter. */
  public void put(T owner, TopicFilter filter) {
    remove(owner);
    if (filter.topics().size() + filter.prefixes().size() > NAMES_MAX) {
      unindexed.put(owner, filter);
      return;
    }
    filters.put(owner, filter);
    filter.topics().forEach(topic -> add(byTopic, topic, owner));
    for (String prefix : filter.prefixes()) {
      add(byPrefix, prefix, owner);
      prefixLengths.merge(prefix.length(), 1, Integer::sum);
    }
  }

  /** Removes an owner, if it is there. */
  public void remove(T owner) {
    unindexed.remove(owner);
    TopicFilter filter = Objects.requireNonNullElse(filters.remove(owner), TopicFilter.NONE);
    filter.topics().forEach(topic -> drop(byTopic, topic, owner));
    for (String prefix : filter.prefixes()) {
      drop(byPrefix, prefix, owner);
      prefixLengths.computeIfPresent(
          prefix.length(), (length, count) -> count == 1 ? null : count - 1);
    }
  }

  private void add(Map<String, Set<T>> index, String name, T owner) {
    index.computeIfAbsent(name, none -> new LinkedHashSet<>(2)).add(owner);
  }

  private void drop(Map<String, Set<T>> index, String name, T owner) {
    index.computeIfPresent(name, (same, all) -> all.remove(owner) && all.isEmpty() ? null : all);
  }

  /** The owners that want an application's topic. The result is valid until the next change. */
  public Set<T> matching(String topic) {
    Set<T> exact = byTopic.getOrDefault(topic, Set.of());
    if (byPrefix.isEmpty() && unindexed.isEmpty()) {
      return exact;
    }
    Set<T> all = new LinkedHashSet<>(exact);
    for (int length : prefixLengths.headMap(topic.length(), true).keySet()) {
      all.addAll(byPrefix.getOrDefault(topic.substring(0, length), Set.of()));
    }
    unindexed.forEach((owner, filter) -> {
      if (filter.matches(topic)) {
        all.add(owner);
      }
    });
    return all;
  }
}
