package io.fencewire.service.blob;

import io.fencewire.peer.PeerId;
import io.fencewire.storage.journal.RetentionClass;
import io.fencewire.storage.journal.StorageRules;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Counts the bytes and the entries of a store by topic, and the entries of consumer groups by rule and by author. */
final class StoreUsage {
  private final StorageRules rules;
  private final Map<String, Share> byTopic = new HashMap<>();
  private final Map<GroupPart, Integer> ofGroups = new HashMap<>();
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

  /** The files of a rule of consumer groups; with an author, only those of that node. */
  private record GroupPart(RetentionClass rule, @Nullable PeerId author) {}

  StoreUsage(StorageRules rules) {
    this.rules = rules;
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
    RetentionClass rule = change.entries == 0 ? null : groupRule(entry.id.topic());
    if (rule != null) {
      for (GroupPart part :
          List.of(new GroupPart(rule, null), new GroupPart(rule, entry.id.author()))) {
        ofGroups.merge(
            part, change.entries, (before, more) -> before + more == 0 ? null : before + more);
      }
    }
  }

  /** The rule that keeps a topic for consumer groups; null if there is none. */
  @Nullable
  RetentionClass groupRule(String topic) {
    RetentionClass rule = rules.retentionClass(topic);
    return rule != null && rule.origin() == RetentionClass.Origin.GROUPS ? rule : null;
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

  /** The entries of a rule of groups; with an author, those of that node. */
  int entriesOf(RetentionClass rule, @Nullable PeerId author) {
    return ofGroups.getOrDefault(new GroupPart(rule, author), 0);
  }
}
