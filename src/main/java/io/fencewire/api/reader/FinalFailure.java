package io.fencewire.api.reader;

import io.fencewire.api.FileTransferException;
import io.fencewire.bus.VertxInternals;
import org.jspecify.annotations.Nullable;

/**
 * A handler's failure that no retry can repair. Its message becomes a dead letter at once, and says nothing about the health
 * of the handler. {@link #isIn} decides for readers and groups which exceptions are such failures.
 */
@SuppressWarnings("OverrideThrowableToString")
public final class FinalFailure extends Exception {
  private static final long serialVersionUID = 1;

  /** Ends the log line of such a failure. */
  public static final String LOG_SUFFIX = "; the failure is final, so it becomes a dead letter";

  /** A chain of causes may be a cycle. */
  private static final int CAUSES_MAX = 64;

  /** The text is that of the dead letter. */
  public FinalFailure(String text) {
    super(text, null, false, false);
  }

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
      if (cause instanceof FinalFailure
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

  @Override
  public String toString() {
    return String.valueOf(getMessage());
  }
}
