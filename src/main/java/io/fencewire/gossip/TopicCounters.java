package io.fencewire.gossip;

import io.fencewire.protocol.wire.TopicMessage;
import java.util.HashMap;
import java.util.Map;

/**
 * Counts delivered messages by topic. Peers choose the topics, so only the first ones get their own
 * counter. Further topics and internal topics share one.
 */
final class TopicCounters {
  /** Topics that are counted one by one. */
  static final int TOPICS_MAX = 100;

  private final Map<String, Long> delivered = new HashMap<>();
  private long others;

  void add(String topic, int messages) {
    boolean isNamed = !topic.startsWith(TopicMessage.OF_NODES)
        && (delivered.containsKey(topic) || delivered.size() < TOPICS_MAX);
    if (isNamed) {
      delivered.merge(topic, (long) messages, Long::sum);
    } else {
      others += messages;
    }
  }

  /** Messages by topic. */
  Map<String, Long> delivered() {
    return Map.copyOf(delivered);
  }

  /** Messages of all other topics. */
  long others() {
    return others;
  }
}
