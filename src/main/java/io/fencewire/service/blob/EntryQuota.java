package io.fencewire.service.blob;

import io.fencewire.common.AuthorShare;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.BlobId;
import io.fencewire.storage.journal.JournalOptions;
import io.fencewire.storage.journal.RetentionClass;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Counts the entries of a store, and divides {@code files.maxCount} among its topics and its consumer groups. */
final class EntryQuota {

  /** Stored files are trimmed to this part of their limits, so that a new entry seldom meets those. */
  private static final double STORED_PART = 0.9;

  /** Entries whose content is not expected may fill the limits up to this part. */
  private static final double KNOWN_PART = 0.95;

  private final JournalOptions storage;
  private final Map<String, Integer> byTopic = new HashMap<>();
  private final Map<GroupPart, Integer> ofGroups = new HashMap<>();
  private int total;

  /** The files of a rule of consumer groups; with an author, only those of that node. */
  private record GroupPart(RetentionClass rule, @Nullable PeerId author) {}

  EntryQuota(JournalOptions storage) {
    this.storage = storage;
  }

  void add(BlobId file) {
    count(file, 1);
  }

  void remove(BlobId file) {
    count(file, -1);
  }

  private void count(BlobId file, int change) {
    total += change;
    byTopic.merge(file.topic(), change, EntryQuota::sumOrNull);
    groupParts(file).forEach(part -> ofGroups.merge(part, change, EntryQuota::sumOrNull));
  }

  private static @Nullable Integer sumOrNull(int one, int other) {
    return one + other == 0 ? null : one + other;
  }

  private List<GroupPart> groupParts(BlobId file) {
    RetentionClass rule = storage.rules().retentionClass(file.topic());
    return rule == null || rule.origin() != RetentionClass.Origin.GROUPS
        ? List.of()
        : List.of(new GroupPart(rule, null), new GroupPart(rule, file.author()));
  }

  /** Why a topic can have no further entry; null if it can. One within its share may exceed the limit by a tenth, until the others are trimmed. */
  @Nullable
  String refusal(String topic) {
    int limit = storage.fileCount();
    int own = byTopic.getOrDefault(topic, 0);
    int topics = byTopic.size() + (own == 0 ? 1 : 0);
    return total >= limit && (own >= limit / topics || total > limit + limit / 10)
        ? "this node knows " + limit + " files, which is the limit of files.maxCount"
        : null;
  }

  /** The same for a file, whose consumer groups have a share too. */
  @Nullable
  String refusal(BlobId file) {
    String ofTopic = refusal(file.topic());
    return ofTopic == null && (exceedsGroupShare(file, 1) || !leavesAuthorReserve(file))
        ? "the files of '" + groupParts(file).get(0).rule
            + "' have used their share of files.maxCount"
        : ofTopic;
  }

  private boolean exceedsGroupShare(BlobId file, double fraction) {
    return total >= storage.fileCount() / 2
        && groupParts(file).stream().anyMatch(part -> exceedsShare(part, fraction));
  }

  /** Trimming keeps the end of a group's share free. That is for authors with few entries, so that failing ones can't fill it together. */
  private boolean leavesAuthorReserve(BlobId file) {
    List<GroupPart> parts = groupParts(file);
    if (parts.isEmpty()
        || total < storage.fileCount() / 2
        || !exceedsShare(parts.get(0), KNOWN_PART)) {
      return true;
    }
    RetentionClass rule = parts.get(0).rule;
    return AuthorShare.allows(
        ofGroups.getOrDefault(parts.get(1), 0),
        1,
        (int) ofGroups.keySet().stream()
            .filter(part -> part.author != null && part.rule.equals(rule))
            .count(),
        (long) share(rule) - ofGroups.getOrDefault(parts.get(0), 0));
  }

  /** The groups have the part of the limit that their messages have of the directory. */
  private double share(RetentionClass rule) {
    return (double) storage.fileCount() * storage.keepBytes(rule) / storage.keepBytes();
  }

  /** One author has half of the groups' share. */
  private boolean exceedsShare(GroupPart part, double fraction) {
    double share = fraction * share(part.rule);
    return ofGroups.getOrDefault(part, 0) >= (part.author == null ? share : share / 2);
  }

  /** Whether it is time to look for a {@link #surplus}. */
  boolean needsTrim(Collection<BlobEntry> all) {
    return total > KNOWN_PART * storage.fileCount()
        || all.stream().filter(EntryQuota::isStored).count() > STORED_PART * storage.fileCount()
        || (total >= storage.fileCount() / 2
            && ofGroups.keySet().stream().anyMatch(part -> exceedsShare(part, KNOWN_PART)));
  }

  /**
   * The entries that are to make way for new ones. A stored file makes way only for files that are stored or needed, because the content of another entry may never
   * arrive. A topic keeps its files while it is within its share.
   *
   * @param unneeded those of all entries that may go, in the order of eviction
   * @param isAwaited whether an entry without content stays, because that is about to be fetched
   */
  List<BlobEntry> surplus(
      Collection<BlobEntry> all, List<BlobEntry> unneeded, Predicate<BlobEntry> isAwaited) {
    List<BlobEntry> stored = unneeded.stream().filter(EntryQuota::isStored).toList();
    List<BlobEntry> empty = unneeded.stream().filter(entry -> !isStored(entry)).toList();
    EntryQuota rest = new EntryQuota(storage);
    all.forEach(entry -> rest.add(entry.id));
    empty.forEach(entry -> rest.remove(entry.id));
    Set<BlobEntry> surplus = new LinkedHashSet<>();
    rest.trim(stored, STORED_PART, true, surplus);
    empty.forEach(entry -> rest.add(entry.id));
    List<BlobEntry> idle = empty.stream().filter(isAwaited.negate()).toList();
    rest.trim(idle, KNOWN_PART, true, surplus);
    rest.trim(idle, KNOWN_PART, false, surplus);
    return List.copyOf(surplus);
  }

  private static boolean isStored(BlobEntry entry) {
    return entry.content == BlobEntry.Content.COMPLETE;
  }

  private void trim(
      List<BlobEntry> order, double fraction, boolean keepsShares, Set<BlobEntry> surplus) {
    double target = fraction * storage.fileCount();
    for (BlobEntry entry : order) {
      boolean isWithinShare = keepsShares
          && entry.isWanted
          && byTopic.getOrDefault(entry.id.topic(), 0) <= target / byTopic.size();
      if (((total > target && !isWithinShare) || exceedsGroupShare(entry.id, fraction))
          && surplus.add(entry)) {
        remove(entry.id);
      }
    }
  }
}
