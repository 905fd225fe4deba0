package io.fencewire.storage.journal;

import io.fencewire.peer.LogId;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** What stays in memory of a segment. Once it is listed, {@link BatchIndex} guards its changes. */
final class SegmentInfo {
  private static final Pattern NAME =
      Pattern.compile("(\\p{Nd}{19})-(wanted|others|fetched)\\.log");

  /** The suffix of a segment while it is rewritten. */
  static final String DRAFT = ".draft";

  final long number;

  /** Whether it begins with all metadata records. */
  final boolean hasMetadata;

  private final String stem;
  SegmentKind kind;
  int syncMarker;
  long bytes;

  /** The lowest and the highest timestamp of its records. */
  long from = Long.MAX_VALUE;

  long to;

  /** The highest timestamp of its batches. */
  long newestBatch;

  /** No indexed batch has a lower timestamp. */
  long oldestIndexed = Long.MAX_VALUE;

  /** Whether a void batch of it has left the index since the start. */
  volatile boolean hasVoid;

  /** The number of batches of other networks. They are not indexed. */
  long foreign;

  /** Its damaged bytes that have been counted. */
  long damaged;

  /** Whether it may have records that its index does not name. */
  volatile boolean isTorn;

  /** Whether the clock was behind when it was written. */
  volatile boolean isBackdated;

  /** The node's uptime at the last write; 0 if that was before this start. */
  volatile long writtenUptimeMillis;

  /** The wall clock at the last write; null if that was before this start. */
  volatile @Nullable Long writtenMillis;

  /** False if its index file could not be replaced. Guarded by the file lock. */
  boolean isIndexSaved = true;

  /** Its index while it is written. */
  volatile @Nullable SegmentIndex openIndex;

  Collection<LogId> logs = List.of();

  /** The logs of this node, once it is closed. */
  List<LogId> ownLogs = List.of();

  // Sorted hashes, also of expired batches. After a collision the segment is read in vain.
  private int[] topics = {};

  SegmentInfo(long number, SegmentKind kind) {
    this.number = number;
    this.kind = kind;
    this.hasMetadata = kind.equals(SegmentKind.WANTED);
    this.stem = String.format(Locale.ROOT, "%019d-%s", number, kind.word());
  }

  /** The segment with this file name; null if it names none. */
  static @Nullable SegmentInfo of(String name) {
    Matcher parts = NAME.matcher(name);
    return parts.matches()
        ? new SegmentInfo(Long.parseLong(parts.group(1)), SegmentKind.of(parts.group(2)))
        : null;
  }

  /** The segment whose index file has this name; null if it names none. */
  static @Nullable SegmentInfo ofIndex(String name) {
    SegmentInfo segment = of(name.replace(".idx", ".log"));
    return segment != null && segment.indexName().equals(name) ? segment : null;
  }

  String name() {
    return stem + ".log";
  }

  String indexName() {
    return stem + ".idx";
  }

  boolean isOpen() {
    return openIndex != null;
  }

  void update(SegmentSummary summary) {
    syncMarker = summary.syncMarker;
    bytes = summary.bytes;
    from = summary.from;
    to = summary.to;
    newestBatch = summary.newestBatch;
    foreign = summary.foreign;
  }

  void close(SegmentSummary summary) {
    topics = summary.logs.stream()
        .mapToInt(log -> log.topic().hashCode())
        .distinct()
        .sorted()
        .toArray();
    openIndex = null;
  }

  /** Whether a closed segment has any batch. */
  boolean hasMessages() {
    return topics.length > 0 || foreign > 0;
  }

  /** Whether a closed segment may have bytes of this topic. */
  boolean mayHave(String topic) {
    return isTorn || foreign > 0 || Arrays.binarySearch(topics, topic.hashCode()) >= 0;
  }

  /** How many topics the file of a closed segment has. */
  int topicCount() {
    return topics.length;
  }
}
