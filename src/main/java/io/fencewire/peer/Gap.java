package io.fencewire.peer;

/**
 * A range of messages that a subscriber will not receive.
 *
 * @param from the number of the first message
 * @param to the number of the last message, inclusive
 */
public record Gap(LogId log, long from, long to, Reason reason) {
  /** Why the messages are missing. */
  public enum Reason {
    /** No node that was asked supplied them, or their validator timed out or kept failing. */
    LOST,
    /** The subscriber was too slow: they were evicted before it read them, or a seek to a time has skipped them. */
    TOO_LATE,
    /** The message has arrived, but the topic's codec can't decode it. */
    UNREADABLE
  }
}
