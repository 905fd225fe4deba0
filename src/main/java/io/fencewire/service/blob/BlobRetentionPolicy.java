package io.fencewire.service.blob;

import io.fencewire.peer.MessageId;
import io.fencewire.policy.Authorizer;
import io.fencewire.service.blob.BlobEntry.Grade;
import io.fencewire.service.blob.BlobEntry.Reference;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Decides when content ends: with its references, or to make room. */
final class BlobRetentionPolicy {
  /** Content that no stored message refers to stays this long after its last use, for a retry and for neighbours. */
  static final long UNREFERENCED_MILLIS = 600_000;

  /** An eviction may take one part in so many of the files, and of their bytes, beyond what it needs. */
  private static final int SLACK_SHARE = 100;

  /** A smaller correction of the clock must not turn the newest files into the oldest. */
  static final long CLOCK_STEP_MILLIS = 3_600_000;

  private BlobRetentionPolicy() {}

  /** Where a message is on this node. */
  enum MessageState {
    STORED,
    /** It was evicted, has expired, or was freed by a refusing rule. */
    REMOVED,
    /** It is void, was lost, or has never been stored. */
    UNLISTED
  }

  /** On whose behalf content needs room. */
  enum Claim {
    /** An edge node has asked a hub for it. It displaces only cached content. */
    CACHE,
    /** This node fetches a copy by itself. It displaces nothing newer, or a new hub would fetch a history for nothing. */
    BACKGROUND,
    /** A node waits for this copy. */
    COPY,
    /** A device has asked this gateway for it. It displaces no upload that is still on its way to a hub. */
    DEVICE,
    /** An application of this node waits for it. */
    APPLICATION
  }

  /**
   * Whether an entry has ended, unless a table or a dead letter refers to it.
   *
   * @param messages null on a node without a directory
   */
  static boolean hasEnded(
      BlobEntry entry,
      @Nullable Function<MessageId, MessageState> messages,
      BlobSettings settings,
      Authorizer policy,
      long wallMillis,
      long now) {
    if (entry.users > 0) {
      return false;
    }
    boolean isIdle = now - entry.usedAt >= UNREFERENCED_MILLIS;
    boolean hasExpired = wallMillis - entry.timeMillis > settings.keepMillis(entry.id.topic());
    if (entry.references.isEmpty()) {
      return (entry.hasLostReferences && entry.usedBytes() > 0) ? hasExpired : isIdle;
    }
    if (messages == null) { // only own messages are known, and they are in memory
      return hasExpired;
    }
    // A gateway's rule frees a message when a hub has that, which may be long before the hub has
    // its content.
    if (entry.isHeld && settings.keepsHeld(entry.id) && !hasExpired) {
      return false;
    }
    for (Reference reference : entry.references) {
      boolean isKept = switch (messages.apply(reference.id())) {
        case STORED -> true;
        case REMOVED -> false;
        case UNLISTED -> !isIdle || (entry.isVoid(reference, policy) && !hasExpired);
      };
      if (isKept) {
        return false;
      }
    }
    return true;
  }

  /** Whether a claim may evict this content, if nothing else needs it. A time in the future is from a wrong clock. */
  static boolean mayEvict(
      BlobEntry victim, @Nullable BlobEntry candidate, Claim claim, long wallMillis) {
    int order = candidate == null ? -1 : victim.grade().compareTo(candidate.grade());
    boolean isNewer = candidate != null
        && victim.arrivalMillis() > candidate.arrivalMillis()
        && victim.arrivalMillis() <= wallMillis;
    return switch (claim) {
      case CACHE -> victim.grade() == Grade.CACHED;
      case BACKGROUND -> order < 0 || (order == 0 && !isNewer);
      case COPY -> order <= 0;
      case DEVICE -> victim.grade() != Grade.HELD;
      case APPLICATION -> true;
    };
  }

  /**
   * The first of these entries that free so many bytes: cached content, then the oldest of the topics that are above their share, and then the
   * oldest of the topic that needs the room. Null if those are too few. Among many small ones it takes a few more, so that a full store need not
   * look through all for each new file.
   *
   * @param isUnshared whether content may go whatever its topic's share is
   */
  static @Nullable List<BlobEntry> victims(
      Collection<BlobEntry> evictable,
      long bytes,
      SharePolicy shares,
      Predicate<BlobEntry> isUnshared,
      long wallMillis) {
    Set<BlobEntry> victims = new LinkedHashSet<>();
    List<BlobEntry> order = inEvictionOrder(evictable, wallMillis);
    long slack = evictable.stream().mapToLong(BlobEntry::usedBytes).sum() / SLACK_SHARE;
    long left = bytes;
    for (Predicate<BlobEntry> mayGo : List.of(
        isUnshared.or(entry -> shares.isAboveShare(entry.id.topic())),
        (Predicate<BlobEntry>) shares::isOwn)) {
      for (BlobEntry entry : left > 0 ? order : List.<BlobEntry>of()) {
        if (entry.usedBytes() == 0 || victims.contains(entry) || !mayGo.test(entry)) {
          continue;
        }
        boolean isSpare = victims.size() < evictable.size() / SLACK_SHARE
            && entry.usedBytes() - left <= slack
            && !entry.isOnlyCopy();
        if (left <= 0 && !isSpare) {
          break;
        }
        victims.add(entry);
        shares.take(entry);
        left -= entry.usedBytes();
      }
    }
    return left > 0 ? null : List.copyOf(victims);
  }

  /** Content with a time far in the future was stored before the clock was set back, so it is the oldest. */
  static List<BlobEntry> inEvictionOrder(Collection<BlobEntry> entries, long wallMillis) {
    return entries.stream()
        .sorted(Comparator.comparing(BlobEntry::grade)
            .thenComparing(entry -> entry.arrivalMillis() <= wallMillis + CLOCK_STEP_MILLIS)
            .thenComparingLong(BlobEntry::arrivalMillis))
        .toList();
  }
}
