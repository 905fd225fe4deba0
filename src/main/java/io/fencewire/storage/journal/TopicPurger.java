package io.fencewire.storage.journal;

import io.fencewire.storage.file.FileKind;
import io.fencewire.storage.file.StorageDirectory;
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
    store.ends.purge(topic);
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
    byte[] utf8 = topic.getBytes(StandardCharsets.UTF_8);
    for (SegmentInfo one : sorted) {
      store.rewriter.rewrite(one, reader -> reader.isBatch(utf8));
    }
    store.deleteRemoved();
    disk.fsyncDirectory();
    store.state.refused().stream()
        .filter(
            one -> one.topic().equals(topic) && !store.index.batches(one.log()).has(one.number()))
        .forEach(one -> store.state.purgeMixed(one.id()));
    store.state.save();
    store.ends.save();
    // Nobody can tell which topics the unreadable bytes had.
    store
        .guard
        .quarantine()
        .erase(name -> FileKind.SEGMENT.matches(name)
            || name.equals(LogEndFile.NAME)
            || name.equals(StateFile.NAME));
  }

  private long otherBatches(SegmentInfo segment) throws IOException {
    SegmentSummary saved = store.readSummary(segment);
    SegmentSummary summary =
        saved != null ? saved : store.scan(segment, segment.name()).entries().summary;
    return summary.foreign
        + summary.logs.stream()
            .filter(log -> !log.topic().equals(topic))
            .flatMap(log -> log.extents().stream())
            .mapToLong(SegmentBatchRange::count)
            .sum();
  }
}
