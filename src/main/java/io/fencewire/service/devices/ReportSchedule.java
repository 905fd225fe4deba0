package io.fencewire.service.devices;

import io.fencewire.peer.PeerId;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Decides when a device reports: after it has connected, daily, and when it has news, but at most once a minute. Times are milliseconds. */
final class ReportSchedule {
  static final long PAUSE_MILLIS = 60_000;
  static final long DAY_MILLIS = 24 * 3_600_000L;
  private static final long RETRY_MIN_MILLIS = 2_000;
  private static final long UNLISTED_EARLY_MILLIS = 16_000;
  private static final long UNLISTED_MAX_MILLIS = 3_600_000;

  private @Nullable DeviceReport confirmed;
  private long confirmedAt;
  private Set<PeerId> hubs = Set.of();
  private long notBefore = Long.MIN_VALUE;
  private long retryMillis = RETRY_MIN_MILLIS;
  private long repeatMillis = DAY_MILLIS;

  /** The device has a new uplink, whose hub may know nothing of it. */
  void connected() {
    confirmed = null;
  }

  /** Whether no peer has wanted the last report, so that it is worth looking for further hubs. */
  boolean isRefused() {
    return repeatMillis != DAY_MILLIS;
  }

  /** These peers may be hubs. One that is new may want the report that the others have refused. */
  void hubsFound(List<PeerId> found) {
    if (!hubs.containsAll(found)) {
      confirmed = null;
    }
    hubs = Set.copyOf(found);
  }

  /** Whether a report could be due, so that it is worth collecting one. */
  boolean mayReport(long now) {
    return now >= notBefore;
  }

  boolean isDue(DeviceReport present, long now) {
    return mayReport(now)
        && (confirmed == null
            || present.isNewsAfter(confirmed)
            || now - confirmedAt >= repeatMillis);
  }

  /** No peer that was asked keeps a list. The device may not know its hubs yet, or they may be upgraded later. Returns the backoff. */
  long refused(DeviceReport report, long now) {
    // A device learns its hubs within seconds. Later tries are rare, because each may open a
    // relayed connection.
    repeatMillis = repeatMillis == DAY_MILLIS
        ? RETRY_MIN_MILLIS
        : repeatMillis < UNLISTED_EARLY_MILLIS ? 2 * repeatMillis : UNLISTED_MAX_MILLIS;
    confirmed = report;
    confirmedAt = now;
    notBefore = now + Math.min(PAUSE_MILLIS, repeatMillis);
    return repeatMillis;
  }

  /** A hub has the report. */
  void sent(DeviceReport report, long now) {
    repeatMillis = DAY_MILLIS;
    confirmed = report;
    confirmedAt = now;
    notBefore = now + PAUSE_MILLIS;
    retryMillis = RETRY_MIN_MILLIS;
  }

  /** No hub was reached. Returns the backoff. */
  long failed(long now) {
    long backoff = retryMillis;
    notBefore = now + backoff;
    retryMillis = Math.min(PAUSE_MILLIS / 2, 2 * backoff);
    return backoff;
  }
}
