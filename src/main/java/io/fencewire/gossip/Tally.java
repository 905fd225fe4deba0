package io.fencewire.gossip;

import io.fencewire.common.Word;
import io.fencewire.protocol.wire.Batch;
import java.util.LinkedHashMap;
import java.util.Map;

/** The counters of one gossip role. */
final class Tally {
  private final long[] counts = new long[Count.values().length];
  private final TopicTally topics = new TopicTally();

  void add(Count count) {
    add(count, 1);
  }

  void add(Count count, long more) {
    counts[count.ordinal()] += more;
  }

  /** A batch is accepted. */
  void accepted(Batch batch, Entry.Use use) {
    add(Count.ACCEPTED);
    if (use.isForSubscribers()) {
      add(Count.DELIVERED, batch.count());
      add(Count.DELIVERED_BYTES, batch.bodyBytes());
      topics.add(batch.topic(), batch.count());
    }
  }

  Map<String, Long> byWord() {
    Map<String, Long> byWord = new LinkedHashMap<>();
    for (Count count : Count.values()) {
      byWord.put(Word.of(count), counts[count.ordinal()]);
    }
    return byWord;
  }

  TopicTally topics() {
    return topics;
  }
}
