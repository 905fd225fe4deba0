package io.fencewire.storage.journal;

import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.WireException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Removes a topic from all closed segments. It can be repeated after a failure. */
final class TopicPurger {
  /** Index files deleted before a rewrite. On a full disk their blocks take the first copy. */
  private static final int INDEXES_FREED = 8;

  private final SegmentStore store;
  private final StorageDirectory disk;
  private final String topic;

  TopicPurger(SegmentStore store, String topic) {
    this.store = store;
    this.disk = store.disk;
    this.topic = topic;
  }

  /** Rewrites the segments with the least remaining data first, to free space. */
  void run() throws IOException {
    List<SegmentInfo> affected;
    synchronized (store.index) {
      store.index.purge(topic);
      affected = store.index.segments().stream()
          .filter(one -> !one.isOpen() && one.mayHave(topic))
          .toList();
    }
    store.state.purge(topic);
    store.saveState();
    Map<SegmentInfo, Long> toCopy = new LinkedHashMap<>();
    for (SegmentInfo one : affected) {
      try {
        long others = otherBatches(one);
        if (others == 0 && !one.equals(store.index.metadataSegment())) {
          store.remove(one, BatchIndex.Removal.LOST);
        } else {
          toCopy.put(one, others);
        }
      } catch (NoSuchFileException problem) {
        store.missing(one, problem);
      }
    }
    store.deleteRemoved();
    List<SegmentInfo> sorted = toCopy.entrySet().stream()
        .sorted(Map.Entry.comparingByValue())
        .map(Map.Entry::getKey)
        .toList();
    for (SegmentInfo one : sorted.subList(0, Math.min(INDEXES_FREED, sorted.size()))) {
      disk.delete(one.indexName());
    }
    for (SegmentInfo one : sorted) {
      String draft = one.name() + SegmentInfo.DRAFT;
      try {
        copy(one, draft);
        replace(one, draft);
      } catch (NoSuchFileException problem) {
        store.missing(one, problem);
      } finally {
        disk.delete(draft);
      }
    }
    store.deleteRemoved();
    disk.fsyncDirectory();
    store.state.save();
  }

  private long otherBatches(SegmentInfo segment) throws IOException {
    SegmentSummary saved = store.readSummary(segment);
    SegmentSummary summary = saved != null ? saved : store.scan(segment, segment.name()).summary;
    return summary.foreign
        + summary.logs.stream()
            .filter(log -> !log.topic().equals(topic))
            .flatMap(log -> log.extents().stream())
            .mapToLong(SegmentBatchRange::count)
            .sum();
  }

  private void copy(SegmentInfo segment, String draft) throws IOException {
    byte[] utf8 = topic.getBytes(StandardCharsets.UTF_8);
    try (SegmentReader reader = new SegmentReader(disk.open(segment.name()));
        SegmentWriter copy =
            new SegmentWriter(disk.create(draft), segment.number, store.newSyncMarker())) {
      while (reader.next()) {
        Batch batch = reader.batch();
        if (reader.isBatch(utf8) || reader.kind() == SegmentWriter.ORDER) {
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
      store.countDamage(segment, reader.damaged() - segment.damaged);
    } catch (WireException impossible) {
      throw new IOException(impossible);
    }
  }

  private void replace(SegmentInfo segment, String draft) throws IOException {
    SegmentIndex entries = store.scan(segment, draft);
    synchronized (store.fileLock) {
      if (store.index.isListed(segment)) { // else it was evicted meanwhile
        segment.isIndexSaved = false; // a rename that fails may have happened
        disk.delete(segment.indexName());
        disk.rename(draft, segment.name());
        segment.isTorn = false;
        segment.damaged = 0;
        store.replaceIndex(segment, entries);
      }
    }
  }
}
