package io.fencewire.storage.journal;

import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.storage.file.StorageDirectory;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Merges the small segments that short runs leave, before the journal opens. The result replaces
 * the newest of them. A crash leaves some batches twice.
 */
final class SegmentMerger {
  /** Fewer segments are not worth a rewrite. */
  static final int SEGMENTS_MIN = 8;

  private static final long BYTES_MAX = 1 << 20;

  /** Keeps the segments of a clock that was not set apart from the others. */
  private static final long SPAN_MAX_MILLIS = Duration.ofDays(365).toMillis();

  private final SegmentStore store;
  private final StorageDirectory disk;

  /** Consecutive segments of one kind, and the summary of their sizes, times and metadata. */
  private record Group(List<SegmentInfo> segments, SegmentSummary total) {}

  SegmentMerger(SegmentStore store) {
    this.store = store;
    this.disk = store.disk;
  }

  void run() throws IOException {
    List<SegmentInfo> all =
        disk.names().stream().map(SegmentInfo::of).filter(Objects::nonNull).toList();
    if (all.size() < SEGMENTS_MIN) {
      return;
    }
    try {
      for (Group group : groups(all)) {
        if (group.segments.size() >= SEGMENTS_MIN) {
          merge(group);
        }
      }
    } catch (IOException problem) { // a full disk must not prevent the start
      store.failures.report("merge small segments", problem);
    }
  }

  private List<Group> groups(List<SegmentInfo> all) throws IOException {
    List<Group> groups = new ArrayList<>();
    Map<SegmentKind, Group> open = new HashMap<>();
    for (SegmentInfo segment : all) {
      SegmentSummary summary = isSmall(segment) ? store.examine(segment) : null;
      if (summary == null || summary.damaged > 0 || summary.foreign > 0) {
        open.keySet().removeIf(kind -> kind.word().equals(segment.kind.word()));
      } else if (summary.from <= summary.to) { // else it is empty, and will be deleted
        Group group = open.get(segment.kind);
        if (group == null || !fits(group.total, summary, segment.kind.retentionClass())) {
          group = new Group(new ArrayList<>(), new SegmentSummary());
          open.put(segment.kind, group);
          groups.add(group);
        }
        group.segments.add(segment);
        group.total.bytes += summary.bytes;
        group.total.addTime(summary.from);
        group.total.addTime(summary.to);
        group.total.metadata.putAll(summary.metadata);
      }
    }
    return groups;
  }

  private boolean isSmall(SegmentInfo segment) throws IOException {
    try (StorageDirectory.Input file = disk.open(segment.name())) {
      return file.size() < BYTES_MAX;
    }
  }

  /** Segments are deleted whole, so the result is no larger and no longer than one of a single run. */
  private boolean fits(SegmentSummary total, SegmentSummary next, RetentionClass retentionClass) {
    long span = Math.max(total.to, next.to) - Math.min(total.from, next.from);
    return total.bytes + next.bytes
            <= Math.min(BYTES_MAX, store.options.segmentBytes(retentionClass))
        && span <= Math.min(SPAN_MAX_MILLIS, store.options.keepMillis(retentionClass) / 10);
  }

  private void merge(Group group) throws IOException {
    for (SegmentInfo segment : group.segments) {
      store.verify(segment);
    }
    int older = group.segments.size() - 1;
    SegmentInfo newest = group.segments.get(older);
    String draft = newest.name() + SegmentInfo.DRAFT;
    try {
      write(group, newest, draft);
      disk.delete(newest.indexName());
      disk.rename(draft, newest.name());
    } finally {
      disk.delete(draft);
    }
    disk.fsyncDirectory();
    for (SegmentInfo segment : group.segments.subList(0, older)) {
      disk.delete(segment.indexName());
      disk.delete(segment.name());
    }
  }

  private void write(Group group, SegmentInfo newest, String draft) throws IOException {
    try (SegmentWriter out =
        new SegmentWriter(disk.create(draft), newest.number, store.newSyncMarker())) {
      out.putPreamble(newest.kind, store.context.network().id(), group.total.from);
      for (Map.Entry<String, Bytes> entry : group.total.metadata.entrySet()) {
        out.putMetadata(entry.getKey(), entry.getValue(), group.total.to);
      }
      for (SegmentInfo segment : group.segments) {
        copyBatches(segment, out);
      }
      out.fsync();
    }
  }

  private void copyBatches(SegmentInfo segment, SegmentWriter out) throws IOException {
    try (SegmentReader reader = new SegmentReader(disk.open(segment.name()))) {
      while (reader.next()) {
        Batch batch = reader.batch();
        if (batch != null) {
          out.putBatch(batch, reader.time(), reader.order());
        }
      }
      if (reader.damaged() > 0) {

        throw new IOException(segment.name() + " is damaged");
      }
    }
  }
}
