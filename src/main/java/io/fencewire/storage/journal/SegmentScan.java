package io.fencewire.storage.journal;

import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.storage.file.SnapshotFile;
import io.fencewire.storage.file.StorageDirectory;
import io.fencewire.storage.journal.SegmentSummary.LogExtents;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The result of reading a whole segment.
 *
 * @param entries its intact records
 * @param damagedEnds the logs that end in a damaged record, as far as that still says so
 * @param tornBytes see {@link SegmentReader#torn}
 * @param isRecovered see {@link SegmentReader#isRecovered}
 */
record SegmentScan(
    SegmentIndex entries, List<LogExtents> damagedEnds, long tornBytes, boolean isRecovered) {
  static final String NO_INDEX =
      "; no index lists the lost messages, so the last ones of a log may get no gap";

  private static final int TOPICS_NAMED_MAX = 5;

  /** Reads a segment, or its draft, and closes the file. Blocks. */
  static SegmentScan of(
      SegmentInfo segment, StorageDirectory.Input file, NetworkBatchFilter network)
      throws IOException {
    SegmentIndex entries = new SegmentIndex();
    SegmentSummary summary = entries.summary;
    try (SegmentReader reader = new SegmentReader(file)) {
      while (reader.next()) {
        Batch batch = reader.batch();
        if (batch != null && network.accepts(batch, reader.network())) {
          entries.add(batch, IndexEntry.of(batch, reader.offset(), reader.time(), reader.order()));
        } else if (batch != null) {
          summary.foreign++;
          summary.addTime(reader.time());
        } else if (reader.kind() == SegmentWriter.METADATA) {
          addMetadata(reader, summary);
        }
        summary.isFetchedOthers |= reader.kind() == SegmentWriter.FETCHED_OTHERS;
      }
      summary.syncMarker = reader.syncMarker();
      summary.bytes = reader.size();
      summary.damaged = reader.damaged();
      entries.finish(segment);
      return new SegmentScan(
          entries,
          damagedEnds(segment, entries, reader.unverified()),
          reader.torn(),
          reader.isRecovered());
    }
  }

  /** A damaged batch counts only if it continues an intact one exactly. A wrong number would skip later messages. */
  private static List<LogExtents> damagedEnds(
      SegmentInfo segment, SegmentIndex entries, List<Batch> unverified) {
    List<LogExtents> ends = new ArrayList<>();
    for (Batch batch : unverified) {
      if (entries.logs().contains(batch.log())) {
        List<IndexEntry> intact = entries.entries(batch.log());
        IndexEntry last = intact.get(intact.size() - 1);
        if (batch.number() == last.number() + 1 && batch.first() == last.nextMessage()) {
          SegmentBatchRange extent = SegmentBatchRange.of(
              segment,
              IndexEntry.of(batch, 0, last.time(), last.order()),
              SegmentBatchRange.UNSAVED);
          ends.add(new LogExtents(
              batch.log(), entries.topic(batch.log()), last.time(), List.of(extent)));
        }
      }
    }
    return ends;
  }

  private static void addMetadata(SegmentReader reader, SegmentSummary summary) {
    try {
      summary.decodeMetadata(reader.body());
      summary.addTime(reader.time());
    } catch (WireException later) {
      // a later version wrote it
    }
  }

  /** What an index file says of this segment. One from before a rewrite has another sync marker, and says nothing. */
  SegmentSummary expectedBy(@Nullable SegmentSummary saved) {
    int marker = entries.summary.syncMarker;
    return saved != null && (marker == 0 || marker == saved.syncMarker)
        ? saved
        : new SegmentSummary();
  }

  /** The logs of which an expected batch is missing. Without an index, only the damaged records can tell. */
  List<LogExtents> incomplete(SegmentSummary expected) {
    if (expected.bytes == 0 && entries.summary.damaged > tornBytes) {
      return damagedEnds;
    }
    return expected.logs.stream()
        .filter(log -> !entries.logs().contains(log.log())
            || log.extents().stream()
                .anyMatch(
                    one -> entries.entries(log.log(), one.from(), one.to()).size() < one.count()))
        .toList();
  }

  /** The damage that is new since the segment was indexed; empty if there is none. */
  String problem(SegmentSummary expected) {
    List<LogExtents> incomplete = incomplete(expected);
    long unreadable = entries.summary.damaged - tornBytes - expected.damaged;
    if (!incomplete.isEmpty()) {
      return "it has lost " + messagesOf(incomplete);
    }
    if (unreadable > 0) {
      return unreadable + " bytes are unreadable" + (expected.bytes == 0 ? NO_INDEX : "");
    }
    if (entries.summary.bytes < expectedBy(expected).bytes) {
      return "it is truncated";
    }
    return isRecovered ? SnapshotFile.REPAIRED : "";
  }

  /** Names the first topics of some logs. */
  static String messagesOf(List<LogExtents> logs) {
    List<String> topics = logs.stream()
        .map(LogExtents::topic)
        .filter(topic -> !TopicMessage.isInternal(topic))
        .distinct()
        .sorted()
        .toList();
    int more = topics.size() - TOPICS_NAMED_MAX;
    return topics.isEmpty()
        ? "internal messages"
        : topics.stream()
            .limit(TOPICS_NAMED_MAX)
            .collect(Collectors.joining(
                "', '", "messages of '", more > 0 ? "' and " + more + " more topics" : "'"));
  }
}
