package io.fencewire.service.blob;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** Counts the bytes of a store by topic. */
final class StoreUsage {

  private final Map<String, Share> byTopic = new HashMap<>();

  private Share total = Share.NONE;

  /**
   * What some entries take.
   *
   * @param keptBytes those of the used bytes that are not cached content
   * @param missingBytes what their wanted content has yet to take
   */
  record Share(int entries, long usedBytes, long keptBytes, long missingBytes) {
    static final Share NONE = new Share(0, 0, 0, 0);

    private static Share of(BlobEntry entry) {
      long used = entry.usedBytes();
      return new Share(
          1,
          used,
          entry.isWanted ? used : 0,
          entry.isWanted && !entry.isNotFound ? entry.id.size() - used : 0);
    }

    private Share plus(Share other, int sign) {
      return new Share(
          entries + sign * other.entries,
          usedBytes + sign * other.usedBytes,
          keptBytes + sign * other.keptBytes,
          missingBytes + sign * other.missingBytes);
    }
  }

  /** An entry has changed, or has left the store. */
  void update(BlobEntry entry, boolean isStored) {
    Share next = isStored ? Share.of(entry) : Share.NONE;
    Share change = next.plus(entry.counted, -1);
    entry.counted = next;
    total = total.plus(change, 1);
    byTopic.compute(entry.id.topic(), (topic, before) -> {
      Share sum = Objects.requireNonNullElse(before, Share.NONE).plus(change, 1);
      return sum.entries == 0 ? null : sum;
    });
  }

  Share total() {
    return total;
  }

  /** The caller must not change the result. */
  Map<String, Share> byTopic() {
    return byTopic;
  }

  Share of(String topic) {
    return byTopic.getOrDefault(topic, Share.NONE);
  }
}
