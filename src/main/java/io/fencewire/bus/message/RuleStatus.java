package io.fencewire.bus.message;

import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * How full a refusing rule is, and what it waits for.
 *
 * @param isDeferring whether batches wait for space
 * @param waits the stalled ones first, and then those that hold the most messages
 * @param others how many further waits are not listed
 */
public record RuleStatus(
    String rule, long percent, long bytes, boolean isDeferring, List<RuleWait> waits, int others) {
  /** From this level on a rule is a problem, as in the alert. */
  public static final int WARNING_PERCENT = 60;

  /** A wait without progress for this long is a stall. */
  public static final long STALL_MILLIS = 60_000;

  private static final int NAMED_MAX = 5;

  /** What messages wait for. */
  public enum Reason {
    /** A reader has not passed them. */
    READER,
    /** Their topic is outside the patterns of all readers. */
    UNCOVERED_TOPIC,
    /** A reader first needs earlier messages, which no reachable node has. */
    HOLE,
    /** They are this node's own, and have no copy. */
    COPY,
    /** They are dead letters of a reader on another node, and take more than the space for those. */
    DEAD_LETTERS,
    /** They are only in memory, because the disk fails or hangs. */
    DISK
  }

  /**
   * What the messages of one topic wait for.
   *
   * @param reader as in the metrics; null unless the messages wait for a reader
   * @param millis the longest time without progress among the topic's authors
   * @param text it continues the words "waits for"
   */
  public record RuleWait(
      Reason reason,
      String topic,
      @Nullable String reader,
      long messages,
      long millis,
      String text) {
    public boolean isStalled() {
      return millis >= STALL_MILLIS;
    }
  }

  /** Whether it needs an operator. A reader or a replica may be away for long, while the rule has space. */
  public boolean isStuck() {
    return waits.stream()
        .filter(RuleWait::isStalled)
        .anyMatch(wait -> isDeferring
            || percent >= WARNING_PERCENT
            || wait.reason == Reason.UNCOVERED_TOPIC
            || wait.reason == Reason.HOLE);
  }

  /** One sentence with its first waits. */
  public String summary() {
    int rest = others + Math.max(0, waits.size() - NAMED_MAX);
    return "'" + rule + "' is " + percent + " % full, and waits for "
        + (waits.isEmpty()
            ? "nothing"
            : waits.stream()
                .limit(NAMED_MAX)
                .map(RuleWait::text)
                .collect(Collectors.joining("; for ")))
        + (rest == 0 ? "" : "; and for " + rest + " more");
  }
}
