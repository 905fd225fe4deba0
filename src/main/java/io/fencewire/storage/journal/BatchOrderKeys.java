package io.fencewire.storage.journal;

import java.util.HashMap;
import java.util.Map;

/** The order keys of a segment's batches where no record names one. */
final class BatchOrderKeys {
  private Map<String, Integer> counts = new HashMap<>();
  private long millis;

  /** For the next batch: from its timestamp, and its rank in its topic in that millisecond. */
  long next(String topic, long time) {
    if (time != millis) {
      millis = time;
      counts = new HashMap<>();
    }
    int rank = counts.merge(topic, 1, Integer::sum) - 1;
    return Math.max(1, time * BatchStore.ORDER_PER_MILLI + rank);
  }
}
