package io.fencewire.journal;

import java.util.Arrays;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** One file of the journal: what has to be known of it all the time. */
final class Volume {
  private static final Pattern NAME =
      Pattern.compile("(\\p{Nd}{19})-(wanted|others|fetched)\\.log");

  /** The suffix of a segment while it is rewritten. */
  static final String DRAFT = ".draft";

  final long number;
  final Row row;

  /** When its first record came, and its last, in milliseconds since 1970. */
  long from = Long.MAX_VALUE;

  long to;
  long bytes;

  /** The number of batches of other networks. They are not part of its contents. */
  long foreign;

  /** Whether a failed write may have left records that are not part of its contents. */
  boolean isTorn;

  /** Whether the clock was behind when it was written. */
  volatile boolean isBackdated;

  /** The node's uptime at the last write; 0 if that was before this start. */
  volatile long writtenUptimeMillis;

  /** What is in it, as long as it is being written. */
  @Nullable
  Contents contents = new Contents();

  // The topics that it has; two may share a number, and then it is read in vain.
  private int[] topics = {};

  Volume(long number, Row row) {
    this.number = number;
    this.row = row;
  }

  /** The one whose file is called so; null if it is no file of ours. */
  static @Nullable Volume of(String name) {
    Matcher parts = NAME.matcher(name);
    return parts.matches()
        ? new Volume(Long.parseLong(parts.group(1)), Row.of(parts.group(2)))
        : null;
  }

  String name() {
    return String.format(Locale.ROOT, "%019d-%s.log", number, row.word());
  }

  /** Where it says what is in the file. It can always be made again. */
  String summary() {
    return String.format(Locale.ROOT, "%019d-%s.sum", number, row.word());
  }

  /** Something has come. */
  void came(long time) {
    from = Math.min(from, time);
    to = Math.max(to, time);
  }

  /** It is complete. */
  void close(Contents whole) {
    topics = whole.topics().stream().mapToInt(String::hashCode).sorted().toArray();
    contents = null;
  }

  /** Whether a closed segment has any batch. */
  boolean hasMessages() {
    return topics.length > 0 || foreign > 0;
  }

  boolean mayHave(String topic) {
    Contents present = contents;
    return present == null
        ? Arrays.binarySearch(topics, topic.hashCode()) >= 0
        : present.topics().contains(topic);
  }
}
