package io.fencewire.api.reader;

import io.fencewire.api.FileTransferException;
import io.fencewire.api.MessageRejectedException;
import io.fencewire.bus.VertxInternals;
import org.jspecify.annotations.Nullable;

/**
 * Decides for readers and groups which failures of a handler no retry can repair: a rejection, and a file that is gone.
 * Such a failure makes a dead letter at once, and says nothing about the health of the handler.
 */
public final class FinalFailure {

  /** Ends the log line of such a failure. */
  public static final String LOG_SUFFIX = "; the failure is final, so it becomes a dead letter";

  /** A chain of causes may be a cycle. */
  private static final int CAUSES_MAX = 64;

  private FinalFailure() {}

  /** Whether a handler's exception, or one of its causes, makes the failure final. */
  public static boolean isIn(Throwable problem) {
    return find(problem) != null;
  }

  private static @Nullable Throwable find(Throwable problem) {
    if (ReaderHandler.isUndecodable(problem)) {
      return null;
    }
    Throwable cause = problem;
    for (int depth = 0; cause != null && depth < CAUSES_MAX; depth++) {
      if (cause instanceof MessageRejectedException
          || (cause instanceof FileTransferException transfer
              && transfer.reason() == FileTransferException.Reason.NOT_FOUND)) {
        return cause;
      }
      cause = cause.getCause();
    }
    return null;
  }

  /** The text of any failure of a handler. It includes the cause that makes the failure final, if there is one. */
  public static String describe(Throwable problem) {
    String text = VertxInternals.describe(problem);
    Throwable cause = find(problem);
    return cause == null || text.contains(String.valueOf(cause.getMessage()))
        ? text
        : text + "; caused by " + VertxInternals.describe(cause);
  }
}
