package io.fencewire.storage.file;

import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts failures, and logs each kind at most once in ten seconds. Thread-safe. */
public final class FailureLog {
  private static final Logger LOG = LoggerFactory.getLogger(FailureLog.class);
  private static final long INTERVAL_NANOS = 10_000_000_000L;

  private final String source;
  private final LongSupplier nanoTime;
  private final Map<String, Long> loggedAt = new HashMap<>();
  private long count;

  /** Each line begins with the source, a directory or a node. */
  public FailureLog(String source, LongSupplier nanoTime) {
    this.source = source;
    this.nanoTime = nanoTime;
  }

  /** Reports that an action failed. The action is a constant text, such as "save a table". */
  public void report(String action, Throwable cause) {
    report(action, cause.toString());
  }

  /** The same for a cause that is no exception. */
  public synchronized void report(String action, String cause) {
    count++;
    long now = nanoTime.getAsLong();
    Long last = loggedAt.get(action);
    if (last == null || now - last >= INTERVAL_NANOS) {
      loggedAt.put(action, now);
      LOG.warn("{}: could not {}: {} (failure {})", source, action, cause, count);
    }
  }

  /** Counts a failure that the caller has logged. */
  synchronized void countLogged() {
    count++;
  }

  /** The number of failures, logged or not. */
  public synchronized long count() {
    return count;
  }
}
