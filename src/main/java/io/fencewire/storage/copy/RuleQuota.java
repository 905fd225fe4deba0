package io.fencewire.storage.copy;

import io.fencewire.common.AuthorShare;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.WireLimits;
import io.fencewire.storage.journal.BacklogSize;
import io.fencewire.storage.journal.Backpressure;
import java.util.HashMap;
import java.util.Map;

/**
 * The space of a refusing rule. New batches leave a reserve for those that a reader waits for. It is
 * larger than the two open segments, which can't be freed.
 *
 * <p>A group's share also keeps its last three segments for authors with a small backlog. So authors whose messages keep
 * failing can't fill it together.
 */
final class RuleQuota {
  /** More than the batch of the longest message takes. */
  private static final long BATCH_BYTES_MAX = WireLimits.PRIVATE_BODY_MAX + 4_096L;

  /** Batches that stay for dead letters take this much beside the rule's space. That is twice the limit of a reader's letters. */
  static final long LETTER_BYTES = 32 << 20;

  private final long keepBytes;
  private final long segmentBytes;
  private final long authorBytes;
  private final boolean keepsAuthorReserve;
  // Each author's backlog at the last measurement, plus what was added since that began.
  private Map<PeerId, Long> authors = new HashMap<>();
  private Map<PeerId, Long> added = new HashMap<>();
  private long backlogBytes;
  private long letterBytes;
  private boolean isMeasured;

  RuleQuota(long keepBytes, long segmentBytes, long authorBytes, boolean keepsAuthorReserve) {
    this.keepsAuthorReserve = keepsAuthorReserve;
    this.keepBytes = keepBytes;
    this.segmentBytes = segmentBytes;
    this.authorBytes = authorBytes;
  }

  /** The size up to which new batches are taken. */
  long limitBytes() {
    return keepBytes - segmentBytes * 9 / 4;
  }

  /** The size to free the rule down to, so that writes need not wait for that. */
  long targetBytes() {
    return limitBytes() - 3 * segmentBytes;
  }

  /** Half of the space between the target and the limit. */
  long marginBytes() {
    return (limitBytes() - targetBytes()) / 2;
  }

  boolean fits(long usedBytes, PeerId author, long bytes) {
    return usedBytes + bytes <= limitBytes()
        && fitsShare(author, bytes)
        && leavesAuthorReserve(usedBytes, author, bytes);
  }

  /**
   * The reserve begins at the size that a sweep frees down to, so only what can't be freed reaches into it. Small
   * backlogs share one segment of it. The rest is for the handled messages in open segments.
   */
  private boolean leavesAuthorReserve(long usedBytes, PeerId author, long bytes) {
    return !keepsAuthorReserve
        || usedBytes <= targetBytes()
        || backlogBytes <= limitBytes() / 2
        || AuthorShare.allows(
            authors.getOrDefault(author, 0L),
            bytes,
            authors.size(),
            targetBytes() + segmentBytes - backlogBytes);
  }

  /** An author without a backlog may add a batch of any size, or that one would never fit. */
  boolean fitsShare(PeerId author, long bytes) {
    long backlog = authors.getOrDefault(author, 0L);
    return authorBytes == Backpressure.NO_SHARE
        || (isMeasured
            && (backlog + bytes <= authorBytes || (backlog == 0 && bytes <= BATCH_BYTES_MAX)));
  }

  /** Whether there is space for one more batch that a reader waits for. */
  boolean fitsReserve(long usedBytes, PeerId author) {
    return usedBytes < keepBytes && authors.getOrDefault(author, 0L) - segmentBytes < authorBytes;
  }

  /** Batches that no reader can reach yet leave half of the space to those that it can. */
  boolean fitsBehindHole(long bytes) {
    return isMeasured && backlogBytes + bytes <= limitBytes() / 2;
  }

  void add(PeerId author, long bytes) {
    authors.merge(author, bytes, Long::sum);
    added.merge(author, bytes, Long::sum);
    backlogBytes += bytes;
  }

  void beginMeasuring() {
    added = new HashMap<>();
  }

  void measured(BacklogSize size) {
    authors = new HashMap<>(size.authors());
    added.forEach((author, bytes) -> authors.merge(author, bytes, Long::sum));
    authors.values().removeIf(bytes -> bytes == 0);
    letterBytes = size.letterBytes();
    backlogBytes =
        authors.values().stream().mapToLong(Long::longValue).sum() + letterBytes - exemptBytes();
    isMeasured = true;
  }

  /** The bytes on disk that do not count, because they stay for dead letters. */
  long exemptBytes() {
    return Math.min(letterBytes, LETTER_BYTES);
  }

  /** Whether dead letters take space from other messages. */
  boolean hasSurplusLetters() {
    return letterBytes > LETTER_BYTES;
  }

  long backlogBytes() {
    return backlogBytes;
  }

  /** The backlog in percent of the size at which refusals begin, or that of an author in percent of the share if it is more. */
  long percent() {
    long largest = authors.values().stream().mapToLong(Long::longValue).max().orElse(0);
    long fullBytes = keepsAuthorReserve ? targetBytes() : limitBytes();
    return Math.min(100, Math.max(100 * backlogBytes / fullBytes, 100 * largest / authorBytes));
  }
}
