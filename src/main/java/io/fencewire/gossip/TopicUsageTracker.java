package io.fencewire.gossip;

import io.fencewire.common.BoundedMap;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.storage.journal.RetentionClass;
import io.fencewire.storage.journal.StorageRules;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The topics that applications of this node use: they publish on them, or listen. Such a topic has
 * its share of the room until it has rested for long, also if nobody uses it at the moment. The
 * configuration may name further topics.
 */
final class TopicUsageTracker {
  private static final long DAY_NANOS = 86_400_000_000_000L;

  /** After so long without use a topic is one of the others again. */
  static final long KEPT_NANOS = 30 * DAY_NANOS;

  private static final int TOPICS_MAX = 10_000;

  private final Map<String, Long> used = new BoundedMap<>(TOPICS_MAX, true);
  private final Consumer<String> news;
  private StorageRules rules = StorageRules.NONE;

  /**
   * No topic is in use.
   *
   * @param news is told of a topic that comes into use, and once a day that it still is
   */
  TopicUsageTracker(Consumer<String> news) {
    this.news = news;
  }

  /** Sets what the configuration says, before any batch is accepted. */
  void configure(StorageRules configured) {
    rules = configured;
  }

  /** An application uses it now. */
  void use(String topic, long now) {
    if (rules.row(topic) != null) {
      return; // so its first use after the rule is removed is news
    }
    Long before = used.get(topic);
    if ((before == null || now - before > DAY_NANOS) && !topic.startsWith(TopicMessage.OF_NODES)) {
      used.put(topic, now);
      news.accept(topic);
    }
  }

  /** Before this start of the node it was in use then. */
  void wasUsed(String topic, long at) {
    used.put(topic, at);
  }

  /** With which topics it shares the room. */
  RetentionClass row(String topic, long now) {
    RetentionClass ofRule = rules.row(topic);
    if (ofRule != null || rules.hasTable(topic)) {
      return ofRule != null ? ofRule : RetentionClass.WANTED;
    }
    Long last = used.get(topic);
    return last != null && now - last < KEPT_NANOS ? RetentionClass.WANTED : RetentionClass.OTHERS;
  }
}
