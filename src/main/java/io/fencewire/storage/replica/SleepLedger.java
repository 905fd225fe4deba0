package io.fencewire.storage.replica;

import io.fencewire.bus.message.CursorEvent;
import io.fencewire.bus.message.Delivery;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.EnvelopeFormat;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Knows how long the machine has slept since each batch arrived. That time counts toward a time to live. It is kept out
 * of the batch's age, on which retention and the start of a reader depend.
 */
public final class SleepLedger {
  private static final int WAKES_MAX = 64;
  private static final int RANGES_MAX = 64;

  private final Map<LogId, LogIndex> logs;
  private final LongSupplier clock;

  /** For each log, the batches that arrived after the machine had slept for so long in all. */
  private final Map<LogId, NavigableMap<Long, RangeSet>> arrivals = new HashMap<>();

  private final long sleptAtStart;
  private long slept;

  SleepLedger(Map<LogId, LogIndex> logs, LongSupplier sleptNanos) {
    this.logs = logs;
    this.clock = sleptNanos;
    this.sleptAtStart = sleptNanos.getAsLong();
    this.slept = sleptAtStart;
  }

  /** Begins a turn, and returns the nanoseconds of sleep since the last one. */
  public long advance() {
    long before = slept;
    slept = clock.getAsLong();
    return slept - before;
  }

  /** The sum of all sleeps, at the start of this turn. */
  public long sleptNanos() {
    return slept;
  }

  /** A batch has arrived, whose age includes all time until now. Beyond the limits, batches count less sleep. */
  void arrived(Batch batch) {
    LogIndex log = slept == sleptAtStart ? null : logs.get(batch.log());
    if (log == null) {
      return;
    }
    NavigableMap<Long, RangeSet> wakes =
        arrivals.computeIfAbsent(log.id(), none -> new TreeMap<>());
    RangeSet latest = wakes.computeIfAbsent(slept, none -> new RangeSet());
    latest.add(batch.number());
    limit(latest);
    if (wakes.size() > WAKES_MAX) {
      RangeSet oldest = wakes.pollFirstEntry().getValue();
      wakes.firstEntry().getValue().addAll(oldest);
      limit(wakes.firstEntry().getValue());
    }
  }

  /** A log has left the index. */
  void forget(LogId log) {
    arrivals.remove(log);
  }

  private static void limit(RangeSet numbers) {
    if (numbers.rangeCount() > RANGES_MAX) {
      numbers.add(numbers.next(0), numbers.last());
    }
  }

  private long sleptAtArrival(Batch batch) {
    LogIndex log = slept == sleptAtStart ? null : logs.get(batch.log());
    if (log == null) {
      return slept;
    }
    for (Map.Entry<Long, RangeSet> wake : arrivals
        .getOrDefault(log.id(), Collections.emptyNavigableMap())
        .descendingMap()
        .entrySet()) {
      if (wake.getValue().has(batch.number())) {
        return wake.getKey();
      }
    }
    return sleptAtStart;
  }

  /** Builds a batch's delivery. It moves the publish time back by the sleep since the batch arrived. */
  public Delivery.Part part(Batch batch, @Nullable CursorEvent event, long publishedAt) {
    return new Delivery.Part(
        batch, null, null, event, publishedAt - (slept - sleptAtArrival(batch)), slept);
  }

  /** The age to give a peer with a stored batch. */
  public long ageToSend(Batch batch, long ageMillis) {
    return addSleep(batch, ageMillis, sleptAtArrival(batch));
  }

  /**
   * Adds the sleep since an earlier {@link #sleptNanos}, where only one age can be passed on. Retention and the start of a
   * reader see that age too, so it adds only what makes a message expire.
   */
  public long addSleep(Batch batch, long ageMillis, long sleptBefore) {
    if (slept == sleptBefore) {
      return ageMillis;
    }
    long withSleep = ageMillis + (slept - sleptBefore) / 1_000_000;
    return Math.max(ageMillis, longestExpired(batch, withSleep));
  }

  /**
   * The nanoseconds by which a batch's age may be too high for a comparison with the start of a subscription. The
   * sender may have added its sleep to the age, but that start does not count this machine's sleep.
   *
   * @param sleptBefore {@link #sleptNanos} at the start of the subscription
   */
  public long ageTolerance(Batch batch, long ageMillis, long sleptBefore) {
    return slept != sleptBefore && longestExpired(batch, ageMillis) > 0
        ? Math.max(0, sleptAtArrival(batch) - sleptBefore)
        : 0;
  }

  /** The longest time to live that has passed at this age; 0 if none has. */
  private static long longestExpired(Batch batch, long ageMillis) {
    return batch.messages().stream()
        .map(body -> EnvelopeFormat.read(body.unwrap()))
        .mapToLong(head -> EnvelopeFormat.timeToLiveMillis(head.get(EnvelopeFormat.TIME_TO_LIVE)))
        .filter(timeToLive -> timeToLive <= ageMillis)
        .max()
        .orElse(0);
  }
}
