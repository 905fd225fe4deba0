package io.fencewire.api.reader;

import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Says when a reader's handler can take a call, and how much. It is called on the reader's context. */
public interface ReaderTarget {
  /** The limit of the next call; null while it can take none. The call may not follow. */
  @Nullable
  BatchLimit next();

  /** The present limit of calls, with those that run or wait to begin. */
  default int capacity() {
    return Integer.MAX_VALUE;
  }

  /** This JVM holds the reader's name. It must run the listener whenever {@link #mayRead} has changed. */
  default void acquired(Runnable listener) {}

  /** It has released the name, perhaps only to open it again. May be called on any thread. */
  default void released() {}

  /** While this is false, the name stays taken, and no reader runs. */
  default boolean mayRead() {
    return true;
  }

  /** The reader runs in this JVM. It must be woken when {@link #next} may allow more. */
  default void attach(Runnable wake) {}

  /** That reader says on request which messages block their authors. */
  default void watch(Supplier<List<ReaderBlockage>> blockages) {}

  /** That reader has ended. Its running calls no longer count. */
  default void detach(Runnable wake) {}

  /** Whether other processes handle the messages, and apply the timeout. */
  default boolean isRemote() {
    return false;
  }

  /** Whether a handler may run in this process. If not, its crash is no attempt. */
  default boolean hasLocalHandler() {
    return true;
  }

  /** The handler has not begun a call. Its messages are queued again at once, and use up no attempt. */
  final class NotDeliveredException extends Exception {
    private static final long serialVersionUID = 1;

    public NotDeliveredException(String why) {
      super(why, null, false, false);
    }
  }
}
