package io.fencewire.api.reader;

import io.fencewire.common.InvisibleCharacters;
import io.fencewire.peer.MessageId;

/** Says when a durable reader is stuck. A backlog alone never counts. */
final class ReaderStallPolicy {
  static final long STUCK_NANOS = 60_000_000_000L;
  static final int STUCK_ATTEMPTS = 5;

  private ReaderStallPolicy() {}

  /** How long a call may take: a minute, or a longer handler timeout. */
  static long callNanos(long timeoutMillis) {
    return Math.max(STUCK_NANOS, Math.min(timeoutMillis, Long.MAX_VALUE / 1_000_000) * 1_000_000);
  }

  /** Why an item holds up its reader; empty if it does not. */
  static String cause(ReaderItem<?> item, long callNanos, long now) {
    if (item.state == ReaderItem.State.DONE) {
      return "";
    }
    if (item.hasWaitedForSpace && item.deadLetter != null) {
      return "its dead letters have no space for message " + item.id();
    }
    if (item.attempts >= STUCK_ATTEMPTS
        || (item.attempts > 0 && now - item.firstFailedNanos >= STUCK_NANOS)) {
      return "attempt " + item.attempts + " at message " + item.id() + " has failed";
    }
    return item.state == ReaderItem.State.RUNNING && now - item.takenNanos >= callNanos
        ? unfinished(item.id(), callNanos)
        : "";
  }

  /** The same for the first item of a blocked window that is full. */
  static String overflow(ReaderItem<?> first, long now) {
    return first.attempts > 0 && now - first.queuedNanos >= STUCK_NANOS
        ? "too many messages wait behind the failed message " + first.id()
            + ", so its author's other keys wait too"
        : "";
  }

  /** The same for the next item of a slow key whose messages fill a window. */
  static String slowKey(ReaderItem<?> next) {
    return (next.key.isEmpty()
            ? "the messages without a key"
            : "the messages of key " + InvisibleCharacters.quoted(next.key))
        + " are handled too slowly. So many wait behind message " + next.id()
        + " that its author's other keys have waited for a minute";
  }

  /**
   * Why the first item of a key blocks the later ones; empty if it does not. That is said long before it is stuck.
   *
   * @param isReserved whether a dead letter of its key is being retried
   */
  static String blockage(ReaderItem<?> item, boolean isReserved, long now) {
    if (item.hasWaitedForSpace && item.deadLetter != null) {
      return "the dead letters have no space for its author: " + item.deadLetter.cause();
    }
    if (item.deadLetter == null && item.attempts > 0) {
      return item.lastFailure.isEmpty() ? "its handler has failed" : item.lastFailure;
    }
    if (item.state == ReaderItem.State.RUNNING && now - item.takenNanos >= ReaderQueue.SLOW_NANOS) {
      return "its handler has not finished in " + (now - item.takenNanos) / 1_000_000_000 + " s";
    }
    return isReserved && now - item.queuedNanos >= ReaderQueue.SLOW_NANOS
        ? "it waits for the retry of a dead letter with its key"
        : "";
  }

  /** Whether an advancing download excuses an item's call. It does not after many failures, because a
   * handler that always fails after its fetch would then look healthy during each attempt.
   */
  static boolean mayAwaitDownload(ReaderItem<?> item) {
    return item.state == ReaderItem.State.RUNNING
        && item.needsAttempt()
        && item.attempts < STUCK_ATTEMPTS;
  }

  static String unfinished(MessageId id, long callNanos) {
    return "its handler has not finished message " + id + " in " + callNanos / 1_000_000_000 + " s";
  }
}
