package io.fencewire.storage.journal;

import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.storage.file.StorageDirectory;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.function.Predicate;

/** Replaces closed segments with copies that lack some records, one at a time. It blocks. */
final class SegmentRewriter {
  private final SegmentStore store;
  private final StorageDirectory disk;

  SegmentRewriter(SegmentStore store) {
    this.store = store;
    this.disk = store.disk;
  }

  /** The batches to drop have left the index. The caller holds no lock of the store. */
  synchronized void rewrite(SegmentInfo segment, Predicate<SegmentReader> isDropped)
      throws IOException {
    String draft = segment.name() + SegmentInfo.DRAFT;
    try {
      replace(segment, draft, copy(segment, draft, isDropped));
    } catch (NoSuchFileException problem) {
      store.missing(segment, problem);
    } finally {
      disk.delete(draft);
    }
  }

  /** Returns how many bytes of the segment are damaged. */
  private long copy(SegmentInfo segment, String draft, Predicate<SegmentReader> isDropped)
      throws IOException {
    try (SegmentReader reader = new SegmentReader(disk.open(segment.name()));
        SegmentWriter copy =
            new SegmentWriter(disk.create(draft), segment.number, store.newSyncMarker())) {
      while (reader.next()) {
        Batch batch = reader.batch();
        if (isDropped.test(reader) || reader.kind() == SegmentWriter.ORDER) {
          continue;
        }
        if (batch != null) {
          copy.putBatch(batch, reader.time(), reader.order());
        } else {
          ByteReader in = reader.body();
          byte[] body = in.array(in.remaining(), "body");
          copy.put(reader.kind(), reader.time(), body.length, out -> out.put(body));
        }
      }
      copy.fsync();
      return reader.damaged();
    } catch (WireException impossible) {
      throw new IOException(impossible);
    }
  }

  private void replace(SegmentInfo segment, String draft, long damaged) throws IOException {
    SegmentScan copy = store.scan(segment, draft);
    synchronized (store.fileLock) {
      if (store.index.isListed(segment)) { // else it was evicted meanwhile
        if (damaged > segment.damaged
            || !copy.incomplete(store.index.summaryOf(segment)).isEmpty()) {
          store.rebuild(segment);
        }
        segment.isIndexSaved = false; // a rename that fails may have happened
        disk.delete(segment.indexName());
        disk.rename(draft, segment.name());
        segment.isTorn = false;
        segment.damaged = 0;
        store.replaceIndex(segment, copy.entries());
      }
    }
  }
}
