package io.fencewire.gossip;

import io.fencewire.common.EnumNames;
import io.fencewire.protocol.wire.Batch;
import java.util.LinkedHashMap;
import java.util.Map;

/** The counters of one gossip role. */
final class GossipCounters {
  private final long[] counts = new long[GossipCounter.values().length];
  private final TopicCounters topics = new TopicCounters();

  void add(GossipCounter count) {
    add(count, 1);
  }

  void add(GossipCounter count, long more) {
    counts[count.ordinal()] += more;
  }

  /** A batch is accepted. */
  void accepted(Batch batch, CachedBatch.Use use) {
    add(GossipCounter.ACCEPTED);
    if (use.isForSubscribers()) {
      int count =
          batch.count() - batch.verdicts().refusedCount() - batch.verdicts().failedCount();
      add(GossipCounter.DELIVERED, count);
      add(GossipCounter.DELIVERED_BYTES, batch.bodyBytes());
      topics.add(batch.topic(), count);
    }
  }

  Map<String, Long> byName() {
    Map<String, Long> byName = new LinkedHashMap<>();
    for (GossipCounter count : GossipCounter.values()) {
      byName.put(EnumNames.of(count), counts[count.ordinal()]);
    }
    return byName;
  }

  TopicCounters topics() {
    return topics;
  }
}
