package io.fencewire.storage.journal;

import io.fencewire.common.RangeMap;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.policy.Authorizer;
import io.fencewire.policy.Manifest;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.storage.journal.BatchStore.LogSummary;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Takes void batches out of the index, and puts them back if a later policy permits them. Their
 * records stay on disk: a stolen owner key must not be able to delete anything. It blocks.
 */
final class VoidBatchSweeper {
  private static final int READ_BYTES = 1 << 20;

  private final SegmentStore store;
  private final BatchIndex index;
  private final BatchReader reader;
  // Logs with restored batches. They outlast a sweep that fails.
  private final Set<LogId> unreported = new HashSet<>();
  private Set<Manifest.Name> manifests = Set.of();

  VoidBatchSweeper(SegmentStore store, BatchReader reader) {
    this.store = store;
    this.index = store.index;
    this.reader = reader;
  }

  /** See {@link BatchStore#sweep}. */
  synchronized List<LogSummary> sweep(boolean mayVoid) throws IOException {
    Authorizer authorizer = store.authorizer.get();
    boolean hasNewManifest = !manifests.containsAll(authorizer.manifests().keySet());
    RangeMap<LogId> hidden = index.hidden((log, one) -> hasNewManifest
        || one.issuers().stream()
            .anyMatch(issuer -> authorizer.permits(log.author(), issuer, one.topic())));
    synchronized (store.fileLock) { // a read in between could hide a batch again
      for (SegmentInfo segment : hidden.isEmpty() ? List.<SegmentInfo>of() : index.segments()) {
        restore(segment, hidden);
      }
      index.unhide(hidden);
    }
    unreported.addAll(hidden.keys());
    List<LogSummary> restored = new ArrayList<>();
    for (LogLocations log :
        mayVoid || !unreported.isEmpty() ? index.logs() : List.<LogLocations>of()) {
      if (mayVoid || unreported.contains(log.id)) {
        check(log.id, authorizer);
      }
      LogSummary summary =
          unreported.contains(log.id) ? new StartupReader(store).summary(log, reader) : null;
      if (summary != null) {
        restored.add(summary);
      }
    }
    store.ends.sweep(mayVoid);
    store.saveEnds();
    unreported.clear();
    manifests = Set.copyOf(authorizer.manifests().keySet());
    return restored;
  }

  private void restore(SegmentInfo segment, RangeMap<LogId> hidden) throws IOException {
    SegmentIndex open = segment.openIndex;
    if (open != null) {
      synchronized (index) {
        hidden.forEach((log, numbers) -> {
          if (open.logs().contains(log)) {
            index.restore(
                log,
                open.topic(log),
                segment,
                open.entries(log),
                SegmentBatchRange.UNSAVED,
                numbers);
          }
        });
      }
      return;
    }
    SegmentSummary summary = index.isListed(segment) ? store.readSummary(segment) : null;
    if (summary == null && index.isListed(segment)) {
      store.rebuild(segment);
      throw new IOException("the index file of " + segment.name() + " had to be rebuilt");
    }
    for (SegmentSummary.LogExtents one :
        summary == null ? List.<SegmentSummary.LogExtents>of() : summary.logs) {
      RangeSet numbers = hidden.get(one.log());
      for (SegmentBatchRange extent :
          numbers.isEmpty() ? List.<SegmentBatchRange>of() : one.extents()) {
        List<IndexEntry> entries = store.entries(one.log(), extent, extent.from(), extent.to());
        if (entries == null) {
          throw new IOException("the index file of " + segment.name() + " had to be rebuilt");
        }
        index.restore(
            one.log(),
            one.topic(),
            segment,
            entries,
            extent.slot(),
            Objects.requireNonNull(numbers));
      }
    }
  }

  /**
   * A read hides what is void. An honest author has one certificate in a log, so a permitted batch
   * ends the check. Any other void batch is hidden when a cursor or a peer asks for it.
   */
  private void check(LogId log, Authorizer authorizer) throws IOException {
    List<BatchReader.Found> found = reader.read(new LogRange(log, 1, LogLocations.NUMBER_MAX), 0);
    while (!found.isEmpty()) {
      Batch last = found.get(found.size() - 1).stored().batch();
      if (authorizer.permits(last) || last.number() >= LogRange.NUMBER_MAX) {
        return;
      }
      found =
          reader.read(new LogRange(log, last.number() + 1, LogLocations.NUMBER_MAX), READ_BYTES);
    }
  }
}
