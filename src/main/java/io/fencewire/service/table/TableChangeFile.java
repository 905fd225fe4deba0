package io.fencewire.service.table;

import io.fencewire.bus.TableService.Coverage;
import io.fencewire.bus.TableService.Kept;
import io.fencewire.bus.TableService.Mark;
import io.fencewire.bus.TableService.Saved;
import io.fencewire.common.RangeMap;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.BatchId;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.WireException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The file of a table's changes since its snapshot. Each record is the difference between two saves.
 * docs/internals/formats.md has the format.
 */
final class TableChangeFile {
  static final String ENDING = ".changes";

  private TableChangeFile() {}

  /** What a save had, without the bodies: a hash for each message of a batch, 0 if it does not count. */
  record Digest(Map<BatchId, int[]> hashes, Coverage coverage) {
    /** Null if no record can follow this table. A void batch may have a valid one's id. */
    static @Nullable Digest of(Saved table) {
      Map<BatchId, int[]> all = new LinkedHashMap<>();
      for (Kept kept : table.batches()) {
        int[] hashes = new int[kept.batch().count()];
        int signature = kept.batch().signature().hashCode();
        for (Mark mark : kept.marks()) {
          hashes[mark.index()] =
              ((signature ^ mark.key().hashCode()) << 2) | (mark.isRemoved() ? 3 : 1);
        }
        if (all.put(BatchId.of(kept.batch()), hashes) != null) {
          return null;
        }
      }
      return table.coverage() == null ? null : new Digest(all, table.coverage());
    }

    boolean isSame(Digest other) {
      return coverage.equals(other.coverage)
          && hashes.size() == other.hashes.size()
          && hashes.entrySet().stream()
              .allMatch(one -> Arrays.equals(one.getValue(), other.hashes.get(one.getKey())));
    }
  }

  /** The record that leads to this table. It belongs to the snapshot with this checksum. */
  static byte[] encode(long checksum, Digest before, Digest after, Saved table) {
    ByteWriter out = new ByteWriter(256).u32(checksum);
    Map<BatchId, BitSet> removed = new LinkedHashMap<>();
    before.hashes.forEach((id, hashes) -> {
      BitSet gone = without(hashes, after.hashes.get(id));
      if (!gone.isEmpty()) {
        removed.put(id, gone);
      }
    });
    out.u32(removed.size());
    removed.forEach((id, gone) ->
        out.log(id.log()).u64(id.number()).u8(gone.toByteArray().length).bytes(gone.toByteArray()));
    TableFile.writeBatches(out, added(before, after, table));
    writeCoverage(out, before.coverage, after.coverage);
    return out.toArray();
  }

  /** The batches with a message that has begun to count. */
  static List<Kept> added(Digest before, Digest after, Saved table) {
    return table.batches().stream()
        .filter(kept -> {
          BatchId id = BatchId.of(kept.batch());
          return !without(Objects.requireNonNull(after.hashes.get(id)), before.hashes.get(id))
              .isEmpty();
        })
        .toList();
  }

  private static BitSet without(int[] hashes, int @Nullable [] other) {
    BitSet rest = new BitSet();
    for (int i = 0; i < hashes.length; i++) {
      if (hashes[i] != 0
          && (other == null || other.length != hashes.length || other[i] != hashes[i])) {
        rest.set(i);
      }
    }
    return rest;
  }

  private static List<String> without(List<String> keys, List<String> other) {
    Set<String> except = new HashSet<>(other);
    return keys.stream().filter(key -> !except.contains(key)).toList();
  }

  private static void writeCoverage(ByteWriter out, Coverage before, Coverage after) {
    List<RangeMap<LogId>> old = ranges(before);
    List<RangeMap<LogId>> now = ranges(after);
    for (int i = 0; i < old.size(); i++) {
      TableFile.writeRanges(out, old.get(i).without(now.get(i), LogRange::new));
      TableFile.writeRanges(out, now.get(i).without(old.get(i), LogRange::new));
    }
    Map<LogId, Long> times = new LinkedHashMap<>(after.dropTimes());
    before.dropTimes().forEach(times::remove);
    TableFile.writeTimes(out, times);
    out.u64(after.horizon()).u64(after.coveredAt());
    TableFile.writeKeys(out, without(before.staleKeys(), after.staleKeys()));
    TableFile.writeKeys(out, without(after.staleKeys(), before.staleKeys()));
  }

  private static List<RangeMap<LogId>> ranges(Coverage all) {
    return List.of(
        RangeMap.of(all.applied()),
        RangeMap.of(all.covered()),
        RangeMap.of(all.refused()),
        RangeMap.of(all.forgotten()),
        RangeMap.of(all.dropped()),
        RangeMap.of(all.lacking()),
        RangeMap.of(all.dismissed()));
  }

  /** Applies the records to their snapshot, up to the first that is another snapshot's. */
  static Saved apply(Saved snapshot, long checksum, List<byte[]> records) throws WireException {
    if (snapshot.coverage() == null) {
      return snapshot;
    }
    Fold fold = new Fold(snapshot.batches(), snapshot.coverage());
    boolean hasRecords = false;
    for (byte[] record : records) {
      ByteReader in = new ByteReader(record, 0, record.length);
      if (in.u32("checksum") != checksum) {
        break;
      }
      fold.apply(in);
      hasRecords = true;
    }
    return hasRecords ? fold.table() : snapshot;
  }

  /** A table after some records. */
  private static final class Fold {
    private final Map<BatchId, Kept> batches = new LinkedHashMap<>();
    private final List<RangeMap<LogId>> ranges;
    private final Map<LogId, Long> dropTimes;
    private final Set<String> staleKeys;
    private final Bytes finished;
    private long horizon;
    private long coveredAt;

    private Fold(List<Kept> snapshot, Coverage coverage) {
      snapshot.forEach(kept -> batches.put(BatchId.of(kept.batch()), kept));
      ranges = ranges(coverage);
      finished = coverage.finished();
      dropTimes = new LinkedHashMap<>(coverage.dropTimes());
      staleKeys = new LinkedHashSet<>(coverage.staleKeys());
    }

    private void apply(ByteReader in) throws WireException {
      for (long left = in.u32("removals"); left > 0; left--) {
        BatchId id = new BatchId(in.log(), in.u64("batch"));
        BitSet gone = BitSet.valueOf(in.array(in.u8("length"), "mask"));
        batches.computeIfPresent(id, (same, kept) -> {
          List<Mark> rest =
              kept.marks().stream().filter(mark -> !gone.get(mark.index())).toList();
          return rest.isEmpty() ? null : new Kept(kept.batch(), rest);
        });
      }
      TableFile.readBatches(in).forEach(kept -> batches.put(BatchId.of(kept.batch()), kept));
      for (RangeMap<LogId> some : ranges) {
        TableFile.readRanges(in).forEach(some::remove);
        TableFile.readRanges(in).forEach(some::add);
      }
      dropTimes.putAll(TableFile.readTimes(in));
      horizon = in.u64("horizon");
      coveredAt = in.u64("time");
      TableFile.readKeys(in).forEach(staleKeys::remove);
      staleKeys.addAll(TableFile.readKeys(in));
    }

    private Saved table() {
      return new Saved(
          new ArrayList<>(batches.values()),
          new Coverage(
              list(0),
              list(1),
              list(2),
              list(3),
              list(4),
              dropTimes,
              horizon,
              coveredAt,
              List.copyOf(staleKeys),
              list(5),
              list(6),
              finished));
    }

    private List<LogRange> list(int index) {
      return ranges.get(index).list(LogRange::new);
    }
  }
}
