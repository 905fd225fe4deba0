package io.fencewire.service.table;

import io.fencewire.bus.TableService.Coverage;
import io.fencewire.bus.TableService.Kept;
import io.fencewire.bus.TableService.Mark;
import io.fencewire.bus.TableService.Saved;
import io.fencewire.bus.message.SyncMessage.Compaction;
import io.fencewire.common.RangeMap;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.StateFileCodec;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.storage.journal.NetworkBatchFilter;
import io.fencewire.storage.table.LastValueMap;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Recovers the values of a damaged table. Its signature proves each batch. No checksum vouches for the
 * keys or the ranges, so the keys are computed again, and the logs are read again.
 */
final class TableSalvager {
  /** Where a snapshot states its number of batches. */
  private static final int COUNT_AT = StateFileCodec.HEADER_SIZE + Integer.BYTES;

  private static final int BATCH_BYTES_MAX = 4 * Batch.SIZE_MAX;

  private final Predicate<Batch> isSigned;
  private final List<Kept> intact = new ArrayList<>();
  private final List<LogRange> damaged = new ArrayList<>();
  private byte @Nullable [] topic;

  private TableSalvager(Predicate<Batch> isSigned) {
    this.isSigned = isSigned;
  }

  /** A table that lacks the batches that may be lost, so it is incomplete until it has them. Null if neither a batch nor the ranges are left. */
  static @Nullable Saved salvage(byte[] snapshot, byte[] changes, NetworkBatchFilter network) {
    TableSalvager found = new TableSalvager(network::isSigned);
    found.search(snapshot);
    boolean areAllNamed = snapshot.length >= COUNT_AT + Integer.BYTES
        && (found.damaged.isEmpty() || !found.intact.isEmpty())
        && numberAt(snapshot, COUNT_AT) == found.intact.size() + found.damaged.size();
    found.search(changes);
    // A batch is lost with its id. The damage is there, so the ranges are probably right.
    Coverage stated = areAllNamed ? null : TableFile.coverageOf(snapshot, network.id());
    if (found.intact.isEmpty() && stated == null) {
      return null;
    }
    RangeMap<LogId> held =
        RangeMap.of(found.intact.stream().map(kept -> LogRange.of(kept.batch())).toList());
    RangeMap<LogId> lacking = RangeMap.of(found.damaged);
    if (!areAllNamed) {
      held.forEach((log, numbers) -> lacking.add(log, 1, numbers.last()));
    }
    if (stated != null) {
      Stream.concat(stated.applied().stream(), stated.covered().stream())
          .forEach(range -> lacking.add(range.log(), range.from(), range.to()));
    }
    return new Saved(
        found.intact,
        new Coverage(
            List.of(),
            held.list(LogRange::new),
            List.of(),
            List.of(),
            List.of(),
            Map.of(),
            Compaction.NO_HORIZON,
            Long.MIN_VALUE,
            List.of(),
            lacking.without(held, LogRange::new),
            List.of(),
            Bytes.EMPTY));
  }

  private void search(byte[] file) {
    for (int at = 0; at + Integer.BYTES < file.length; ) {
      ByteReader in = new ByteReader(file, at, file.length);
      Kept kept = mayBeBatch(file, at) ? read(in) : null;
      if (kept == null) {
        at++;
      } else if (isSigned.test(kept.batch())) {
        keep(kept);
        at += Integer.BYTES + kept.batch().size(); // the lengths of its keys may be wrong
      } else {
        at += Integer.BYTES + kept.batch().size();
        if (isListed(kept.batch(), file, at)) {
          damaged.add(LogRange.of(kept.batch()));
        }
      }
    }
  }

  private boolean mayBeBatch(byte[] file, int at) {
    int length = numberAt(file, at);
    int from = at + Integer.BYTES;
    return length > 0
        && length <= Math.min(BATCH_BYTES_MAX, file.length - from)
        && (topic == null || Batch.isOn(topic, file, from, length));
  }

  private static @Nullable Kept read(ByteReader in) {
    try {
      Kept kept = TableFile.readBatch(in);
      return !kept.marks().isEmpty()
              && kept.marks().stream()
                  .allMatch(mark -> mark.index() < kept.batch().count())
          ? kept
          : null;
    } catch (WireException | IllegalArgumentException noBatch) {
      return null;
    }
  }

  /** A table runs its key function on each message that was saved as undecodable. */
  private void keep(Kept kept) {
    topic = kept.batch().topic().getBytes(StandardCharsets.UTF_8);
    intact.add(new Kept(
        kept.batch(),
        kept.marks().stream()
            .map(mark -> new Mark(mark.index(), LastValueMap.UNDECODABLE, false))
            .toList()));
  }

  /** Whether one of the file's ranges confirms the id of a damaged batch. A table would wait for a wrong id for ever. */
  private static boolean isListed(Batch batch, byte[] file, int from) {
    byte[] log = new ByteWriter(64).log(batch.log()).toArray();
    ByteBuffer numbers = ByteBuffer.wrap(file).order(ByteOrder.LITTLE_ENDIAN);
    for (int end = file.length - 2 * Long.BYTES; end - log.length >= from; end--) {
      if (Arrays.equals(file, end - log.length, end, log, 0, log.length)
          && numbers.getLong(end) <= batch.number()
          && batch.number() <= numbers.getLong(end + Long.BYTES)) {
        return true;
      }
    }
    return false;
  }

  private static int numberAt(byte[] file, int at) {
    return ByteBuffer.wrap(file).order(ByteOrder.LITTLE_ENDIAN).getInt(at);
  }
}
