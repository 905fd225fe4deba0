package io.fencewire.service.blob;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;

/**
 * Divides a store among its topics, so that one writer can't cost another its files. A topic may use space that is free, and loses it
 * again only while it is above its share.
 */
final class SharePolicy {
  private final StoreUsage usage;
  private final String topic;
  private final long capacity;
  private final long size;
  // The shares of the topics whose newest file is larger than an equal share.
  private final Map<String, Long> largeShares = new HashMap<>();
  private final long usualShare;
  private final Map<String, Long> taken = new HashMap<>();

  /**
   * The shares while one file needs room. All topics have equal ones, but up to half of the store is for topics whose newest
   * file is larger than that. The new file comes first, and then the others, from the newest on.
   *
   * @param entries those of the store
   * @param capacity what the quota and the volume hold
   * @param size that of the file, as far as it is known
   */
  SharePolicy(
      StoreUsage usage, Collection<BlobEntry> entries, long capacity, String topic, long size) {
    this.usage = usage;
    this.topic = topic;
    this.capacity = capacity;
    this.size = size;
    long topics = 1
        + usage.byTopic().entrySet().stream()
            .filter(one -> !one.getKey().equals(topic) && one.getValue().keptBytes() > 0)
            .count();
    long equalShare = capacity / topics;
    long left = capacity / 2;
    if (Math.min(size, left) > equalShare) {
      largeShares.put(topic, Math.min(size, left));
      left -= Math.min(size, left);
    }
    for (BlobEntry newest : newestOfEachTopic(entries)) {
      if (!isOwn(newest) && newest.id.size() > equalShare && newest.id.size() <= left) {
        largeShares.put(newest.id.topic(), newest.id.size());
        left -= newest.id.size();
      }
    }
    this.usualShare = (capacity - (capacity / 2 - left)) / Math.max(1, topics - largeShares.size());
  }

  /** The newest whole copy of each topic, from the newest on. */
  private static List<BlobEntry> newestOfEachTopic(Collection<BlobEntry> entries) {
    Comparator<BlobEntry> byArrival = Comparator.comparingLong(BlobEntry::arrivalMillis);
    Map<String, BlobEntry> newest = new LinkedHashMap<>();
    entries.stream()
        .filter(one -> one.isWanted && one.content == BlobEntry.Content.COMPLETE)
        .forEach(one -> newest.merge(one.id.topic(), one, BinaryOperator.maxBy(byArrival)));
    return newest.values().stream().sorted(byArrival.reversed()).toList();
  }

  private long shareOf(String one) {
    return largeShares.getOrDefault(one, usualShare);
  }

  /** Whether this content is on the topic that needs the room. */
  boolean isOwn(BlobEntry entry) {
    return entry.id.topic().equals(topic);
  }

  /** Whether a topic is above its share, without what was taken from it so far, and with the new file. */
  boolean isAboveShare(String one) {
    long kept = usage.of(one).keptBytes() - taken.getOrDefault(one, 0L);
    return one.equals(topic) ? exceedsOwnShare(kept) : kept > shareOf(one);
  }

  /** Whether the new file would exceed the share of its topic beside so many bytes. */
  boolean exceedsOwnShare(long bytes) {
    return bytes + size > shareOf(topic);
  }

  /** This content is going to be evicted. */
  void take(BlobEntry entry) {
    taken.merge(entry.id.topic(), entry.counted.keptBytes(), Long::sum);
  }

  /** The room that the other topics lack of their shares for content that is still to be fetched. It is 0 while this topic is within its own. */
  long promisedToOthers() {
    long share = capacity
        / Math.max(
            1,
            usage.byTopic().values().stream()
                .filter(one -> one.keptBytes() + one.missingBytes() > 0)
                .count());
    long kept = usage.of(topic).keptBytes();
    return kept == 0 || kept + size <= share
        ? 0
        : usage.byTopic().entrySet().stream()
            .filter(one -> !one.getKey().equals(topic))
            .mapToLong(one -> Math.min(
                one.getValue().missingBytes(),
                Math.max(0, share - one.getValue().keptBytes())))
            .sum();
  }
}
