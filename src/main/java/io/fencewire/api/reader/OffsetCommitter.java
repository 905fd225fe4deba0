package io.fencewire.api.reader;

import io.fencewire.bus.EventLoopRegistry;
import io.fencewire.bus.ReaderOffsets.Bookmark;
import io.fencewire.bus.SingleTimer;
import io.fencewire.bus.message.Attempts;
import io.fencewire.bus.message.Delivery.Position;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.Collection;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Decides when a reader's offsets are written, and whether the reader waits for that. Use it from the reader's context. */
final class OffsetCommitter {
  /** With a commit interval, the reader waits when so many finished messages are not written. */
  static final int UNWRITTEN_MAX = 10_000;

  /** Finding out who else uses the thread costs more than a write. */
  private static final int RECHECK_WRITES = 64;

  private final Context context;
  private final EventLoopRegistry loops;
  private final Bookmark bookmark;
  private final long intervalMillis;
  private final Consumer<AsyncResult<?>> onWritten;
  private final SingleTimer timer;
  // A crash counts as an attempt only for a message near the saved offset. So after a crash, the
  // interval begins only when the reader has passed all that it may have to repeat.
  private long strictMessages;
  // The finished messages for which no write has begun, and those whose write runs.
  private int queued;
  private int writing;
  private long strictWrites;
  private boolean mayBlock;

  /** {@code onWritten} gets the result of each write that has not ended immediately. */
  OffsetCommitter(
      Context context,
      EventLoopRegistry loops,
      Bookmark bookmark,
      long intervalMillis,
      @Nullable Attempts saved,
      Consumer<AsyncResult<?>> onWritten) {
    this.context = context;
    this.loops = loops;
    this.bookmark = bookmark;
    this.intervalMillis = intervalMillis;
    this.onWritten = onWritten;
    this.timer = new SingleTimer(context.owner());
    this.strictMessages = intervalMillis == 0
        ? Long.MAX_VALUE
        : saved != null && saved.isOpen() ? 2 * UNWRITTEN_MAX : 0;
  }

  /** A call has finished so many messages, and has moved these offsets. */
  void commit(Collection<Position> offsets, int messages) {
    if (offsets.isEmpty() && isStrict()) {
      return;
    }
    offsets.forEach(bookmark::put);
    queued += messages;
    if (isStrict()) {
      strictMessages -= messages;
      mayBlock = strictWrites++ % RECHECK_WRITES == 0 ? loops.mayBlock(context) : mayBlock;
      write(mayBlock);
    } else if (queued >= UNWRITTEN_MAX / 2) {
      timer.disarm();
      write(false);
    } else if (queued == messages) {
      timer.arm(intervalMillis, () -> context.runOnContext(turn -> write(false)));
    }
  }

  /** Whether each offset is written before the next call. Once the node is closed, the process may exit at any moment. */
  private boolean isStrict() {
    return strictMessages > 0 || bookmark.isNodeClosed();
  }

  private void write(boolean onThisThread) {
    int messages = queued;
    queued = 0;
    Future<?> written = bookmark.write(onThisThread);
    if (!written.succeeded()) {
      writing += messages;
      written.onComplete(end -> context.runOnContext(turn -> {
        writing -= messages;
        onWritten.accept(end);
      }));
    }
  }

  /** Whether no call may begin until a write has ended. */
  boolean isWaiting() {
    return writing > 0 && (isStrict() || queued + writing >= UNWRITTEN_MAX);
  }

  /** The release of the bookmark writes what is left. */
  void close() {
    timer.disarm();
  }
}
