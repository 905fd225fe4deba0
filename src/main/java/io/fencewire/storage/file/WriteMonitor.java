package io.fencewire.storage.file;

import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Whether the writes of one writer fail or hang. Any thread may ask. */
public final class WriteMonitor {
  /** A write that takes so long hangs. */
  public static final long HUNG_NANOS = 30_000_000_000L;

  /** Work moves to another hub or gateway if a disk has made no progress for so long. */
  public static final long STALLED_NANOS = 8_000_000_000L;

  private final LongSupplier nanoTime;
  private volatile @Nullable Long writingSince;
  // When the first write after the last successful one began.
  private volatile @Nullable Long tryingSince;
  private volatile boolean hasFailed;

  /** A monitor that has seen no write. */
  public WriteMonitor(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** A write begins. */
  public void begin() {
    writingSince = nanoTime.getAsLong();
    if (!hasFailed) {
      tryingSince = writingSince;
    }
  }

  /** That write has ended. */
  public void end(boolean isWritten) {
    hasFailed = !isWritten;
    if (isWritten) {
      tryingSince = null;
    }
    writingSince = null;
  }

  /** Whether the last write has failed, or the running one hangs. */
  public boolean isFailing() {
    return hasFailed || isHanging();
  }

  /** Whether the running write has taken 30 s. */
  public boolean isHanging() {
    Long since = writingSince;
    return since != null && nanoTime.getAsLong() - since >= HUNG_NANOS;
  }

  /** Whether it has tried to write for {@link #STALLED_NANOS}, without success. */
  public boolean isStalled() {
    Long since = tryingSince;
    return since != null && nanoTime.getAsLong() - since >= STALLED_NANOS;
  }
}
