package io.fencewire.storage.journal;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Reads the segments of earlier runs once, in the background. So their damage is found while replicas
 * still have the messages. It has one caller at a time.
 */
public final class SegmentScrubber {
  private static final long STEP_BYTES = 8L << 20;

  /** A read error may pass, so it is damage only after so many steps. */
  private static final int ATTEMPTS = 5;

  private final SegmentStore store;
  private final Queue<SegmentInfo> waiting;
  private boolean isClosed;
  private int failures;

  SegmentScrubber(SegmentStore store) {
    this.store = store;
    this.waiting = new ConcurrentLinkedQueue<>(store.index.segments());
  }

  /** Whether all are read. */
  public boolean isDone() {
    return waiting.isEmpty();
  }

  /** Reads the next segment, or several small ones. Blocks. */
  public void step() {
    for (long left = STEP_BYTES; left > 0; ) {
      SegmentInfo segment = waiting.peek();
      if (segment == null) {
        return;
      }
      left -= segment.bytes;
      try {
        if (isSuspect(segment)) {
          rebuild(segment);
        }
      } catch (IOException problem) { // a reader that needs the segment gets the error too
        store.failures.report("verify a segment", problem);
        if (++failures < ATTEMPTS) {
          return;
        }
        reportUnreadable(segment, problem);
      }
      failures = 0;
      waiting.remove(segment);
    }
  }

  /** It takes no lock, so that no reader waits. The segment may be rewritten or evicted meanwhile. */
  private boolean isSuspect(SegmentInfo segment) throws IOException {
    try {
      return !store
          .scan(segment, segment.name())
          .problem(store.index.summaryOf(segment))
          .isEmpty();
    } catch (NoSuchFileException missing) {
      return true;
    }
  }

  private synchronized void rebuild(SegmentInfo segment) throws IOException {
    synchronized (store.fileLock) {
      if (!isClosed && store.index.isListed(segment)) {
        store.rebuild(segment);
      }
    }
  }

  private synchronized void reportUnreadable(SegmentInfo segment, IOException problem) {
    if (!isClosed && store.index.isListed(segment)) {
      store
          .guard
          .damage()
          .damaged(
              segment.name(),
              "it can't be read: " + problem.getMessage()
                  + "; readers get that error until you restore or delete the file");
    }
  }

  synchronized void close() {
    isClosed = true;
    waiting.clear();
  }
}
