package io.fencewire.storage.journal;

import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.Batch;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The entries of one segment in memory, while it is written or scanned. */
final class SegmentIndex {
  private static final int LONGS = 5;

  final SegmentSummary summary = new SegmentSummary();
  private final Map<LogId, Entries> logs = new LinkedHashMap<>();

  /** One log's entries, sorted by batch number. */
  private static final class Entries extends AbstractList<IndexEntry> {
    private final String topic;
    private long time;
    private long[] values = new long[LONGS];
    private int size;

    private Entries(String topic) {
      this.topic = topic;
    }

    @Override
    public IndexEntry get(int index) {
      int at = index * LONGS;
      return IndexEntry.unpack(
          values[at], values[at + 1], values[at + 2], values[at + 3], values[at + 4]);
    }

    @Override
    public int size() {
      return size;
    }

    private int countBelow(long number) {
      int low = size > 0 && values[(size - 1) * LONGS] < number ? size : 0;
      int high = size;
      while (low < high) {
        int middle = (low + high) >>> 1;
        if (values[middle * LONGS] < number) {
          low = middle + 1;
        } else {
          high = middle;
        }
      }
      return low;
    }

    private void put(IndexEntry entry, long authorTime) {
      int at = countBelow(entry.number()) * LONGS;
      int end = size * LONGS;
      if (at == end || values[at] != entry.number()) {
        if (end == values.length) {
          values = Arrays.copyOf(values, (size + size / 4 + 1) * LONGS);
        }
        System.arraycopy(values, at, values, at + LONGS, end - at);
        size++;
      }
      values[at] = entry.number();
      values[at + 1] = entry.packed();
      values[at + 2] = entry.nextMessage();
      values[at + 3] = entry.time();
      values[at + 4] = entry.order();
      time = at == 0 ? authorTime : time;
    }
  }

  /** Adds a batch. It replaces an earlier copy. */
  void add(Batch batch, IndexEntry entry) {
    summary.newestBatch =
        logs.isEmpty() ? entry.time() : Math.max(summary.newestBatch, entry.time());
    summary.addTime(entry.time());
    logs.computeIfAbsent(batch.log(), log -> new Entries(batch.topic())).put(entry, batch.time());
  }

  /** A view that grows with the segment. */
  Collection<LogId> logs() {
    return logs.keySet();
  }

  String topic(LogId log) {
    return Objects.requireNonNull(logs.get(log)).topic;
  }

  /** A view of a log's entries. */
  List<IndexEntry> entries(LogId log) {
    return Objects.requireNonNull(logs.get(log));
  }

  /** A copy of the entries of a range. */
  List<IndexEntry> entries(LogId log, long from, long to) {
    Entries all = Objects.requireNonNull(logs.get(log));
    return new ArrayList<>(all.subList(all.countBelow(from), all.countBelow(to + 1)));
  }

  /** Completes the summary, and so gives each entry its slot. */
  void finish(SegmentInfo segment) {
    int slot = 0;
    for (Map.Entry<LogId, Entries> log : logs.entrySet()) {
      Entries all = log.getValue();
      summary.logs.add(new SegmentSummary.LogExtents(
          log.getKey(),
          all.topic,
          all.time,
          SegmentBatchRange.of(segment, all, slot, entry -> true)));
      slot += all.size;
    }
  }
}
