package io.fencewire.service.devices;

import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.EnvelopeFormat;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.LogRunNumber;
import io.fencewire.storage.journal.BatchStore;
import io.fencewire.storage.journal.BatchStore.StoredBatch;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds stored messages, for a trace and for a hub's first device list. It blocks. */
final class MessageFinder {
  /** A search by key ends at the first of these limits. */
  private static final long BYTES_MAX = 256L << 20;

  private static final long SEARCH_NANOS = 5_000_000_000L;
  private static final int READ_BYTES = 1 << 20;
  private static final int FIRST_STEP = 16;
  private static final int STEP_MAX = 4_096;

  /** So many messages of one key are traced: the newest. */
  static final int FOUND_MAX = 10;

  private final BatchStore store;
  private final LongSupplier nanoTime;

  /** A message in its batch. */
  record Found(StoredBatch stored, int index) {
    MessageId id() {
      return new MessageId(stored.batch().log(), stored.batch().first() + index);
    }

    EnvelopeFormat.Head head() {
      return EnvelopeFormat.read(stored.batch().message(index));
    }
  }

  /**
   * The result of a search by key.
   *
   * @param matches how many messages have the key; {@code found} has the newest
   * @param completeMillis all stored messages that are younger than this were searched; {@code Long.MAX_VALUE} if all were
   */
  record Search(List<Found> found, long matches, long messages, long completeMillis) {}

  /** How far back one log has been read. */
  private static final class Progress {
    private final LogId log;
    private final long first;
    private long next;
    private long ageMillis;

    private Progress(LogId log, RangeSet batches) {
      this.log = log;
      this.first = batches.next(0);
      this.next = batches.last();
    }
  }

  MessageFinder(BatchStore store, LongSupplier nanoTime) {
    this.store = store;
    this.nanoTime = nanoTime;
  }

  /** Null if it is not stored. */
  @Nullable
  Found find(MessageId id) throws IOException {
    BatchStore.BatchMark mark = store.find(id);
    return mark == null
        ? null
        : store
            .read(List.of(new LogRange(id.log(), mark.number(), mark.number())), READ_BYTES)
            .stream()
            .map(stored -> new Found(stored, (int) (id.number() - stored.batch().first())))
            .filter(
                found -> found.index >= 0 && found.index < found.stored.batch().count())
            .findFirst()
            .orElse(null);
  }

  /** The topic of a log, if any of its batches is left. */
  @Nullable
  String topicOf(LogId log) throws IOException {
    StoredBatch last = lastBatch(log);
    return last == null ? null : last.batch().topic();
  }

  private @Nullable StoredBatch lastBatch(LogId log) throws IOException {
    long last = store.storedBatches(log).last();
    return last > 0
        ? store.read(List.of(new LogRange(log, last, last)), READ_BYTES).stream()
            .findFirst()
            .orElse(null)
        : store.end(log);
  }

  /** Passes on the last batch of each of these logs that is of its author's latest start. */
  void readLastBatches(List<LogId> logs, Consumer<StoredBatch> reader) throws IOException {
    Map<PeerId, Long> starts = new HashMap<>();
    logs.forEach(log -> starts.merge(log.author(), LogRunNumber.start(log), Math::max));
    for (LogId log : logs) {
      StoredBatch last =
          Objects.equals(starts.get(log.author()), LogRunNumber.start(log)) ? lastBatch(log) : null;
      if (last != null) {
        reader.accept(last);
      }
    }
  }

  /** Reads the logs backwards and in turns, so that the newest messages of all authors come first. */
  Search search(List<LogId> logs, String key) throws IOException {
    long end = nanoTime.getAsLong() + SEARCH_NANOS;
    ArrayDeque<Progress> open = logs.stream()
        .sorted(Comparator.comparingLong(LogRunNumber::start).reversed())
        .map(log -> new Progress(log, store.storedBatches(log)))
        .filter(log -> log.next >= log.first)
        .collect(Collectors.toCollection(ArrayDeque::new));
    PriorityQueue<Found> newest = new PriorityQueue<>(NEWEST_FIRST.reversed());
    long matches = 0;
    long messages = 0;
    long bytes = 0;
    for (int step = FIRST_STEP, left = open.size();
        !open.isEmpty() && bytes < BYTES_MAX && nanoTime.getAsLong() < end; ) {
      Progress log = open.remove();
      long from = Math.max(log.first, log.next - step + 1);
      for (long at = store.storedBatches(log.log).next(from); at <= log.next; ) {
        List<StoredBatch> read =
            store.read(List.of(new LogRange(log.log, at, log.next)), READ_BYTES);
        for (StoredBatch stored : read) {
          bytes += stored.batch().size();
          messages += stored.batch().count();
          log.ageMillis = Math.max(log.ageMillis, stored.age());
          for (int index = 0; index < stored.batch().count(); index++) {
            Found one = new Found(stored, index);
            if (key.equals(one.head().get(EnvelopeFormat.KEY))) {
              matches++;
              newest.add(one);
            }
            if (newest.size() > FOUND_MAX) {
              newest.remove();
            }
          }
        }
        at = store
            .storedBatches(log.log)
            .next((read.isEmpty() ? at : read.get(read.size() - 1).batch().number()) + 1);
      }
      log.next = from - 1;
      if (log.next >= log.first) {
        open.add(log);
      }
      if (--left == 0) {
        left = open.size();
        step = Math.min(STEP_MAX, 2 * step);
      }
    }
    return new Search(
        newest.stream().sorted(NEWEST_FIRST).toList(),
        matches,
        messages,
        open.stream().mapToLong(log -> log.ageMillis).min().orElse(Long.MAX_VALUE));
  }

  private static final Comparator<Found> NEWEST_FIRST = Comparator.<Found>comparingLong(
          one -> -one.stored.order())
      .thenComparingLong(one -> -one.id().number());
}
