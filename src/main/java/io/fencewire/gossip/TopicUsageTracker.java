package io.fencewire.gossip;

import io.fencewire.common.BoundedMap;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.TopicSelector;
import io.fencewire.storage.journal.RetentionClass;
import io.fencewire.storage.journal.StorageRules;
import io.fencewire.storage.journal.TopicUsePeriod;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Tracks the topics that this node's applications publish on or subscribe to. Such a topic keeps
 * its reserved quota until it has been idle for long. The configuration may name further topics.
 */
final class TopicUsageTracker {
  private static final long DAY_NANOS = 86_400_000_000_000L;

  /** After this idle time a topic loses its reserved quota. */
  static final long KEPT_NANOS = TopicUsePeriod.IDLE_MILLIS * 1_000_000;

  private static final int TOPICS_MAX = 10_000;

  private final Map<String, Long> used = new BoundedMap<>(TOPICS_MAX, true);
  private final Map<String, TopicSelector> patterns =
      new BoundedMap<>(TopicUsePeriod.PATTERNS_MAX, true);
  private final Consumer<String> news;
  private boolean usesAll;
  private StorageRules rules = StorageRules.NONE;

  /**
   * Creates an empty tracker.
   *
   * @param news is called when a topic comes into use, and once a day while it is
   */
  TopicUsageTracker(Consumer<String> news) {
    this.news = news;
  }

  /** Sets the storage rules, before any batch is accepted. */
  void configure(StorageRules configured) {
    rules = configured;
    usesAll |= configured.retainsAll();
  }

  /** A gateway gets only its site's topics, and retains all of them. */
  void useAll() {
    usesAll = true;
  }

  /** An application uses a topic now, or all topics of a pattern. */
  void use(String topic, long now) {
    boolean isPattern = TopicSelector.isPattern(topic);
    if (isPattern) {
      patterns.computeIfAbsent(topic, TopicSelector::of);
    } else if (rules.retentionClass(topic) != null) {
      return; // so its first use after the rule is removed is news
    }
    Long before = used.get(topic);
    if ((before == null || now - before > DAY_NANOS)
        && (isPattern || !TopicMessage.isInternal(topic))) {
      used.put(topic, now);
      news.accept(topic);
    }
  }

  /** Restores a topic's last use before this start. */
  void wasUsed(String topic, long at) {
    used.put(topic, at);
    if (TopicSelector.isPattern(topic)) {
      patterns.computeIfAbsent(topic, TopicSelector::of);
    }
  }

  /** The retention class of a topic. */
  RetentionClass retention(String topic, long now) {
    RetentionClass ofRule = rules.retentionClass(topic);
    if (ofRule != null
        || rules.hasTable(topic)
        || (usesAll && !topic.startsWith(TopicMessage.OF_NODES))) {
      return ofRule != null ? ofRule : RetentionClass.WANTED;
    }
    if (isInUse(topic, now)) {
      return RetentionClass.WANTED;
    }
    for (TopicSelector pattern : patterns.values()) {
      if (pattern.matches(topic) && isInUse(pattern.name(), now)) {
        return RetentionClass.WANTED;
      }
    }
    return RetentionClass.OTHERS;
  }

  private boolean isInUse(String name, long now) {
    Long last = used.get(name);
    return last != null && now - last < KEPT_NANOS;
  }
}
