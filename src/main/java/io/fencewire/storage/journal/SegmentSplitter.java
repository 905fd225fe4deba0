package io.fencewire.storage.journal;

import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.storage.file.StorageDirectory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rewrites the segments that don't fit the retention rules, before the journal opens. Afterwards
 * each rule has segments of its own. A crash leaves some batches twice, and the next start goes on.
 */
final class SegmentSplitter {
  private static final Logger LOG = LoggerFactory.getLogger(SegmentSplitter.class);

  /** The numbers that the parts of one segment may take. */
  private static final int PARTS_MAX = 1_024;

  private final SegmentStore store;
  private final StorageDirectory disk;
  private final JournalOptions options;
  private final Map<RetentionClass, SegmentWriter> parts = new LinkedHashMap<>();
  private long nextNumber;

  SegmentSplitter(SegmentStore store) {
    this.store = store;
    this.disk = store.disk;
    this.options = store.options;
  }

  /**
   * Numbers are the order of eviction. So all later segments get new ones too, the newest first.
   */
  void run() throws IOException {
    if (options.rules().retentionClasses().isEmpty()) {
      return;
    }
    List<SegmentInfo> later = new ArrayList<>();
    Set<SegmentInfo> toSplit = new HashSet<>();
    for (String name : disk.names()) {
      SegmentInfo segment = SegmentInfo.of(name);
      if (segment != null && needsSplit(segment)) {
        toSplit.add(segment);
      }
      if (segment != null && !toSplit.isEmpty()) {
        later.add(segment);
      }
    }
    if (toSplit.isEmpty()) {
      return;
    }
    LOG.info(
        "{}: the retention rules have changed; rewriting {} segments with {} MiB",
        disk,
        toSplit.size(),
        toSplit.stream().mapToLong(one -> one.bytes).sum() >> 20);
    long first = later.get(later.size() - 1).number + 1;
    for (int i = later.size() - 1; i >= 0; i--) {
      SegmentInfo segment = later.get(i);
      nextNumber = first + (long) i * PARTS_MAX;
      if (toSplit.contains(segment)) {
        split(segment);
      } else {
        rename(segment, new SegmentInfo(nextNumber, segment.kind));
      }
    }
    disk.fsyncDirectory();
  }

  /** Whether it mixes a rule's topics with anything else, or is too large a part of its rule. */
  private boolean needsSplit(SegmentInfo segment) throws IOException {
    SegmentSummary summary = store.examine(segment);
    segment.update(summary);
    RetentionClass retentionClass = segment.kind.retentionClass();
    return retentionClass.rule() == null
        ? summary.logs.stream().anyMatch(log -> store.ruleOf(log.log(), log.topic()) != null)
        : summary.bytes > 2 * (options.segmentBytes(retentionClass) + Batch.SIZE_MAX);
  }

  private void rename(SegmentInfo segment, SegmentInfo renamed) throws IOException {
    disk.rename(segment.name(), renamed.name());
    if (disk.has(segment.indexName())) {
      disk.rename(segment.indexName(), renamed.indexName());
    }
  }

  private void split(SegmentInfo segment) throws IOException {
    store.verify(segment);
    long lastRoll = nextNumber + PARTS_MAX - options.rules().retentionClasses().size() - 2;
    try (SegmentReader reader = new SegmentReader(disk.open(segment.name()))) {
      while (reader.next()) {
        Batch batch = reader.batch();
        if (batch != null) {
          RetentionClass retentionClass = Objects.requireNonNullElse(
              store.ruleOf(batch.log(), batch.topic()), segment.kind.retentionClass());
          SegmentWriter part = part(retentionClass, segment, reader);
          part.putBatch(batch, reader.time(), reader.order());
          if (retentionClass.rule() != null
              && part.size() >= options.segmentBytes(retentionClass)
              && nextNumber < lastRoll) {
            part.fsync();
            parts.remove(retentionClass);
            part.close();
          }
        } else if (reader.kind() == SegmentWriter.METADATA
            && segment.kind.retentionClass() == RetentionClass.WANTED) {
          ByteReader in = reader.body();
          byte[] body = in.array(in.remaining(), "metadata");
          part(RetentionClass.WANTED, segment, reader)
              .put(SegmentWriter.METADATA, reader.time(), body.length, out -> out.put(body));
        }
      }
      for (SegmentWriter part : parts.values()) {
        part.fsync();
      }
    } catch (WireException impossible) {
      throw new IOException(impossible);
    } finally {
      closeParts();
    }
    disk.fsyncDirectory();
    disk.delete(segment.indexName());
    disk.delete(segment.name());
  }

  private SegmentWriter part(
      RetentionClass retentionClass, SegmentInfo source, SegmentReader reader) throws IOException {
    SegmentWriter part = parts.get(retentionClass);
    if (part == null) {
      SegmentInfo info =
          new SegmentInfo(nextNumber++, new SegmentKind(retentionClass, source.kind.isFetched()));
      part = new SegmentWriter(disk.create(info.name()), info.number, store.newSyncMarker());
      parts.put(retentionClass, part);
      part.putPreamble(
          info.kind, Objects.requireNonNullElse(reader.network(), Bytes.EMPTY), source.from);
      // An empty metadata record dates it like its source. Else overlapping times would look like a
      // wrong clock.
      part.putMetadata("", Bytes.EMPTY, source.from);
    }
    return part;
  }

  /** After a failure this truncates what had no fsync. The source still has it. */
  private void closeParts() {
    for (SegmentWriter part : parts.values()) {
      try {
        part.close();
      } catch (IOException problem) {
        store.failures.report("close a segment", problem);
      }
    }
    parts.clear();
  }
}
