package io.fencewire.storage.file;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Whether the reads of a directory fail or hang. Several threads may read at once. */
public final class ReadMonitor {

  /** Without a further read, a failure counts for so long. */
  private static final long FAILURE_NANOS = 60_000_000_000L;

  private final LongSupplier nanoTime;
  private final List<Long> runningSince = new ArrayList<>();
  private @Nullable Long failingSince;
  private long failedAt;

  /** A blocking read. */
  public interface Read<T> {
    T run() throws IOException;
  }

  /** A monitor that has seen no read. */
  public ReadMonitor(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** Runs a read on the caller's thread. */
  public <T> T watch(Read<T> read) throws IOException {
    Long since = begin();
    boolean isRead = false;
    try {
      T result = read.run();
      isRead = true;
      return result;
    } finally {
      end(since, isRead);
    }
  }

  private synchronized Long begin() {
    Long now = nanoTime.getAsLong();
    runningSince.add(now);
    return now;
  }

  private synchronized void end(Long since, boolean isRead) {
    runningSince.remove(since);
    long now = nanoTime.getAsLong();
    if (isRead) {
      failingSince = null;
    } else {
      failingSince = failingSince == null || now - failedAt >= FAILURE_NANOS ? now : failingSince;
      failedAt = now;
    }
  }

  /** Whether a read has hung for {@link WriteMonitor#STALLED_NANOS}, or all reads have failed for as long. */
  public synchronized boolean isStalled() {
    long now = nanoTime.getAsLong();
    return runningSince.stream().anyMatch(since -> now - since >= WriteMonitor.STALLED_NANOS)
        || (failingSince != null
            && failedAt - failingSince >= WriteMonitor.STALLED_NANOS
            && now - failedAt < FAILURE_NANOS);
  }
}
