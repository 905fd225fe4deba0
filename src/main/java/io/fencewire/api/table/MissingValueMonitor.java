package io.fencewire.api.table;

import io.fencewire.api.BatchRange;
import io.fencewire.api.Latest;
import io.fencewire.api.client.LogText;
import io.fencewire.bus.SingleTimer;
import io.fencewire.bus.message.CursorEvent.RangesCovered;
import io.fencewire.bus.message.Delivery;
import io.fencewire.storage.table.LackingBatchTracker.SourceKey;
import io.fencewire.storage.table.LastValueMap.Version;
import io.fencewire.storage.table.TableReplica;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Retries a table's undecodable messages, compares other tables' keys with its own, and logs what it
 * lacks. It runs on the table's context, and calls the application outside the lock.
 */
final class MissingValueMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(Latest.class);

  /** The pause between retries doubles while none succeeds. */
  private static final long PAUSE_MILLIS = 1_000;

  private static final long PAUSE_MILLIS_MAX = 60_000;

  /** The messages of one retry, or of one comparison of keys. */
  private static final int SAMPLES = 64;

  private final TableSession<?> session;
  private final Object lock;
  private final TableReplica replica;
  private final TableDecoder<?> decoder;
  private final SingleTimer timer;
  private long pauseMillis = PAUSE_MILLIS;
  private long nextWarning = 1;
  private boolean isArmed;

  MissingValueMonitor(
      TableSession<?> session,
      Object lock,
      TableReplica replica,
      TableDecoder<?> decoder,
      SingleTimer timer) {
    this.session = session;
    this.lock = lock;
    this.replica = replica;
    this.decoder = decoder;
    this.timer = timer;
  }

  MissingValueCounts values() {
    synchronized (lock) {
      return new MissingValueCounts(
          replica.table().undecodableCount(),
          replica.table().deferredCount(),
          replica.lacking().ranges().stream()
              .map(range -> new BatchRange(range.log(), range.from(), range.to()))
              .toList());
    }
  }

  /** Compares the keys that this part needs, or that waited for a value like these. */
  void compareKeys(Delivery.Part part, List<Version> versions) {
    List<SourceKey> sources;
    List<Version> samples = versions;
    int keys;
    synchronized (lock) {
      keys = replica.table().size();
      sources = replica.lacking().undecidedSources();
      if (part.event() instanceof RangesCovered covered) {
        SourceKey source = SourceKey.of(covered.keyTag(), covered.horizon());
        if (replica.lacking().needsVerdict(source, keys)) {
          sources = List.of(source);
          samples = replica.table().samples(SAMPLES);
        }
      }
    }
    for (SourceKey source : sources) {
      compare(source, samples.stream().filter(Version::hasKey).toList(), keys);
    }
  }

  private void compare(SourceKey source, List<Version> samples, int keys) {
    if (samples.isEmpty()) {
      return;
    }
    String field = decoder.coarserField(source, samples);
    synchronized (lock) {
      replica.lacking().decide(source, field != null, keys);
    }
    if (field != null) {
      LOG.warn(
          "{} copies from a table whose key is only the field '{}'. It is incomplete while it lacks"
              + " what that has dropped. Correct the key in tables.definitions{}",
          session.label(),
          LogText.printable(field),
          source.mergesAuthors() ? ", or raise that node's tables.maxBytes" : "");
    }
  }

  /** Plans a retry. Warns at the first undecodable message, and at each tenfold of their number. */
  void watch() {
    int count = undecodable();
    if (count >= nextWarning) {
      nextWarning = 10L * count;
      LOG.warn(
          "{} is incomplete: its codec can't decode {} of its messages; see Latest.missingValues. {}",
          session.label(),
          count,
          decoder.lastFailure());
    }
    if (count == 0) {
      pauseMillis = PAUSE_MILLIS;
    } else if (!isArmed) {
      isArmed = true;
      timer.arm(
          pauseMillis,
          () -> session.inTurn(() -> {
            pauseMillis = retry(SAMPLES)
                ? 1
                : Math.min(Math.max(PAUSE_MILLIS, 2 * pauseMillis), PAUSE_MILLIS_MAX);
            isArmed = false;
            watch();
          }));
    }
  }

  private int undecodable() {
    synchronized (lock) {
      return replica.table().undecodableCount();
    }
  }

  /** Decodes the messages that have waited longest. Returns whether one has succeeded. */
  boolean retry(int most) {
    int readIn = session.epoch();
    List<Version> waiting;
    boolean hasSkipped;
    synchronized (lock) {
      waiting = replica.table().nextUndecodable(most);
      hasSkipped = replica.lacking().hasSkipped();
    }
    boolean hasSucceeded = false;
    for (Version before : waiting) {
      Version after = decoder.version(before.batch(), before.index());
      if (after == null || !after.isUndecodable()) {
        hasSucceeded = true;
        session.update(readIn, wall -> replica.decoded(before, after, wall));
      }
    }
    if (hasSucceeded && hasSkipped && undecodable() == 0) {
      session.resubscribe();
    }
    session.settle();
    return hasSucceeded;
  }

  void stop() {
    timer.disarm();
  }
}
