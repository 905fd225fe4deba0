package io.fencewire.protocol.wire;

import io.fencewire.peer.LogId;

/**
 * The number in the name of a log. It has the author's start in it, which grows with each start, so
 * that every node can tell what an author said before a restart from what it said after it,
 * whatever the author's clock says.
 *
 * <pre>
 * 10 bits  a mark
 * 26 bits  the start: 0 for the first one of an identity
 * 28 bits  drawn at the start for the first topic, and one more for each further topic
 * </pre>
 *
 * <p>Nodes of the first release draw all 64 bits. Such logs are ordered by their first time, before
 * those with the mark.
 */
public final class LogRunNumber {
  /** The highest start that fits. */
  public static final long START_MAX = (1L << 26) - 1;

  private static final int TOPIC_BITS = 28;
  private static final int MARK_SHIFT = 54;
  private static final long MARK = 0x2ca;

  private LogRunNumber() {}

  /**
   * The number of one log.
   *
   * @param topic differs between all topics of a start
   */
  public static long of(long start, long topic) {
    return (MARK << MARK_SHIFT)
        | (Math.min(start, START_MAX) << TOPIC_BITS)
        | (topic & ((1L << TOPIC_BITS) - 1));
  }

  private static boolean isMarked(LogId log) {
    return log.run() >>> MARK_SHIFT == MARK;
  }

  /** The start number in the name of a log; -1 if it has none. */
  public static long start(LogId log) {
    return isMarked(log) ? log.run() >>> TOPIC_BITS & START_MAX : -1;
  }

  /** Whether its author has never started before. */
  public static boolean isFirst(LogId log) {
    return start(log) == 0;
  }

  /** Whether one author began the first of these logs at an earlier start than the other. */
  public static boolean isEarlier(LogId one, LogId other) {
    return one.author().equals(other.author())
        && isMarked(one)
        && isMarked(other)
        && start(one) < start(other);
  }

  /**
   * In which order one author has written two logs of a topic.
   *
   * @param time when the first batch that is known of a log was written, on its author's clock
   */
  public static int compare(LogId one, long time, LogId other, long otherTime) {
    int byStart = Long.compare(start(one), start(other));
    int byTime = byStart != 0 ? byStart : Long.compare(time, otherTime);
    return byTime != 0 ? byTime : Long.compare(one.run(), other.run());
  }
}
