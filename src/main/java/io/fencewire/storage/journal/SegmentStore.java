package io.fencewire.storage.journal;

import io.fencewire.common.BoundedMap;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.Authorizer;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.TopicSelector;
import io.fencewire.storage.file.DirectoryGuard;
import io.fencewire.storage.file.FailureLog;
import io.fencewire.storage.file.FileKind;
import io.fencewire.storage.file.StorageDirectory;
import io.fencewire.storage.journal.BatchIndex.Removal;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the files and the index in step: loads, indexes and deletes segments. Locks are taken in
 * this order: {@link #fileLock}, the writer, the index, the state file.
 */
final class SegmentStore {
  private static final Logger LOG = LoggerFactory.getLogger(SegmentStore.class);

  /**
   * The limit of metadata records; the newest are retained. Each segment begins with all of them,
   * so they must fit.
   */
  private static final int METADATA_MAX = 10_000;

  private static final int BYTES_PER_METADATA_RECORD = 8 * 1024;

  /** How many indexes stay in memory because their files have failed. */
  private static final int CACHED_MAX = 2;

  /** Held while a closed segment or its index file is read, replaced or deleted. */
  final Object fileLock = new Object();

  final StorageDirectory disk;
  final JournalOptions options;
  final JournalContext context;
  final SegmentExpiryTracker retention;
  final FailureLog failures;
  final DirectoryGuard guard;
  final SegmentRecovery recovery;
  final StateFile state;
  final BatchIndex index;
  final EvictionPolicy eviction;
  final SegmentRewriter rewriter;
  final LogEndStore ends;
  private final boolean hadMixedAtStart;
  private List<BatchStore.OwnMessages> ownAtStart = List.of();

  /** Whether a batch was written since the last eviction. The record of a topic's use evicts nothing. */
  volatile boolean hasGrown = true;

  /** Judges each batch that is read. */
  volatile Supplier<Authorizer> authorizer = () -> Authorizer.OPEN;

  // Guarded by the index.
  private final Map<String, Bytes> metadata;
  // By the names of their metadata records.
  private final Map<String, TopicSelector> usedPatterns =
      new BoundedMap<>(TopicUsePeriod.PATTERNS_MAX, true);
  private final Set<SegmentInfo> toDelete = new LinkedHashSet<>();

  private Supplier<List<SegmentInfo>> awaitedVictims = List::of;

  // Guarded by the file lock.
  private final Map<SegmentInfo, SegmentIndex> cached = new BoundedMap<>(CACHED_MAX, true);
  private long lastNumber;

  SegmentStore(StorageDirectory disk, JournalOptions options, JournalContext context)
      throws IOException {
    this.disk = disk;
    this.options = options;
    this.context = context;
    retention = new SegmentExpiryTracker(
        options, context.wallMillis(), context.nanoTime(), context.sleptNanos());
    failures = new FailureLog(disk.toString(), context.nanoTime());
    metadata = new BoundedMap<>(
        (int) Math.min(
            METADATA_MAX, options.keepBytes(RetentionClass.WANTED) / BYTES_PER_METADATA_RECORD),
        true);
    guard = new DirectoryGuard(disk, failures, context.wallMillis(), context.nanoTime());
    DirectoryRepair.run(disk, guard);
    state = new StateFile(disk, guard, context.random());
    hadMixedAtStart = state.refused().stream().anyMatch(BatchStore.RefusedBatch::isMixed);
    index = new BatchIndex(context.self(), state::raiseFloor);
    eviction = new EvictionPolicy(index, retention, options);
    rewriter = new SegmentRewriter(this);
    recovery = new SegmentRecovery(this);
    SegmentRecovery.Orphans orphans = recovery.readOrphans();
    lastNumber =
        orphans.summaries().keySet().stream().mapToLong(one -> one.number).max().orElse(0);
    new SegmentSplitter(this).run();
    new SegmentMerger(this).run();
    Map<PeerId, PeerId> authors = new HashMap<>();
    for (String name : disk.names()) {
      SegmentInfo segment = SegmentInfo.of(name);
      if (segment != null) {
        load(segment, authors);
      }
    }
    ends = new LogEndStore(this);
    recovery.handleOrphans(orphans);
    if (retention.start(index.segments())) {
      LOG.warn(
          "{}: the downtime exceeds storage.maxAge or a rule's keepFor. Expired messages"
              + " are not delivered. The clock may be wrong, so they are deleted only later",
          disk);
    }
    long foreign = index.segments().stream().mapToLong(one -> one.foreign).sum();
    if (foreign > 0) {
      LOG.warn(
          "{}: {} batches belong to another network and are not delivered. Check network.name, or"
              + " give each network its own storage.directory",
          disk,
          foreign);
    }
    ownAtStart = index.ownMessages();
    tidyAtStart();
    saveState();
  }

  /** The own messages that the start has found, before it evicted any. Only the first call gets them. */
  List<BatchStore.OwnMessages> takeOwnAtStart() {
    List<BatchStore.OwnMessages> found = ownAtStart;
    ownAtStart = List.of();
    return found;
  }

  /** A limit may have been lowered by mistake. The small surplus of an open segment is normal. */
  private void tidyAtStart() {
    long before = storedBytes();
    tidy();
    if (before - options.keepBytes() > options.keepBytes() / 8 && storedBytes() < before) {
      LOG.warn(
          "{}: the start has evicted {} KiB of messages, because storage.maxBytes is only {} KiB",
          disk,
          (before - storedBytes()) >> 10,
          options.keepBytes() >> 10);
    }
  }

  private long storedBytes() {
    return options.retentionClasses().stream().mapToLong(index::bytes).sum();
  }

  /** Reads or rebuilds the summary of a segment that is not listed yet, and sets its kind. */
  SegmentSummary examine(SegmentInfo segment) throws IOException {
    SegmentSummary summary = readSummary(segment);
    if (summary == null) {
      fsync(segment);
      summary = verify(segment);
    }
    segment.kind = new SegmentKind(rowOf(segment, summary), segment.kind.isFetched());
    return summary;
  }

  /** Reads and indexes a segment that is not listed yet, so that none of its damage goes unnoticed. */
  SegmentSummary verify(SegmentInfo segment) throws IOException {
    SegmentIndex entries = recovery.inspect(segment);
    writeIndex(segment, entries);
    return entries.summary;
  }

  /** The retention class of the rule that a log is under; null if there is none. */
  @Nullable
  RetentionClass ruleOf(LogId log, String topic) {
    return options.rules().retentionClass(topic, log.author().equals(context.self()));
  }

  /** No file names its rule, because rules change. A segment with only a rule's topics is its. */
  private RetentionClass rowOf(SegmentInfo segment, SegmentSummary summary) {
    RetentionClass shared =
        summary.isFetchedOthers ? RetentionClass.OTHERS : segment.kind.retentionClass();
    List<RetentionClass> retentionClasses = summary.logs.stream()
        .map(log -> Objects.requireNonNullElse(ruleOf(log.log(), log.topic()), shared))
        .distinct()
        .toList();
    return retentionClasses.size() == 1 && !segment.kind.equals(SegmentKind.WANTED)
        ? retentionClasses.get(0)
        : shared;
  }

  private void load(SegmentInfo segment, Map<PeerId, PeerId> authors) throws IOException {
    lastNumber = Math.max(lastNumber, segment.number);
    SegmentSummary summary = examine(segment);
    segment.damaged = summary.damaged;
    segment.isTorn = summary.damaged > 0;
    if (summary.logs.isEmpty() && summary.metadata.isEmpty() && summary.foreign == 0) {
      if (summary.damaged == 0 || recovery.setAside(segment)) {
        toDelete.add(segment);
      }
    } else {
      summary.metadata.forEach(this::putMetadata); // each file begins with all that held then
      index.load(segment, summary, authors);
    }
  }

  /**
   * A killed process may have left records in the page cache alone. They are about to count as
   * durable.
   */
  private void fsync(SegmentInfo segment) {
    try (StorageDirectory.Output file = disk.update(segment.name())) {
      file.fsync();
      disk.fsyncDirectory();
    } catch (IOException problem) {
      failures.report("fsync a recovered segment", problem);
    }
  }

  // Index files.

  /** Null if the index file is missing, damaged or outdated. */
  @Nullable
  SegmentSummary readSummary(SegmentInfo segment) throws IOException {
    SegmentSummary summary = savedSummary(segment);
    if (summary == null || summary.syncMarker == 0) {
      return null;
    }
    try (StorageDirectory.Input file = disk.open(segment.name())) {
      return file.size() == summary.bytes
              && SegmentWriter.syncMarker(file.readAt(0, SegmentWriter.HEADER_SIZE))
                  == summary.syncMarker
          ? summary
          : null;
    }
  }

  /** What the index file says, whether or not its segment agrees. Null if it is missing or damaged. */
  @Nullable
  SegmentSummary savedSummary(SegmentInfo segment) {
    return readIndex(
        segment,
        file -> IndexFile.readSummary(file, segment, context.network().id(), hadMixedAtStart));
  }

  private interface IndexDecoder<T> {
    @Nullable
    T read(StorageDirectory.Input file) throws IOException;
  }

  private <T> @Nullable T readIndex(SegmentInfo segment, IndexDecoder<T> decoder) {
    try (StorageDirectory.Input file = disk.open(segment.indexName())) {
      return decoder.read(file);
    } catch (NoSuchFileException missing) {
      return null;
    } catch (IOException problem) {
      failures.report("read an index file", problem);
      return null;
    }
  }

  /** Reads a segment, or its draft, and indexes the intact records. */
  SegmentScan scan(SegmentInfo segment, String name) throws IOException {
    return SegmentScan.of(segment, disk.open(name), context.network());
  }

  private void writeIndex(SegmentInfo segment, SegmentIndex entries) {
    segment.isIndexSaved = false;
    cached.remove(segment);
    try {
      guard.write(segment.indexName(), () -> {
        if (state.hasLost()) {
          state.save(); // until then only the old index file says what is lost
        }
        disk.write(
            segment.indexName(), IndexFile.encode(entries, context.network().id()));
      });
      segment.isIndexSaved = true;
    } catch (IOException problem) {
      cached.put(segment, entries);
      failures.report("write an index file", problem);
    }
  }

  /** Writes the index files that have failed, up to the first that fails again. */
  void retryIndexes() throws IOException {
    for (String name :
        guard.failingFiles().stream().filter(FileKind.INDEX::matches).toList()) {
      synchronized (fileLock) {
        SegmentInfo segment = index.segments().stream()
            .filter(one -> one.indexName().equals(name))
            .findAny()
            .orElse(null);
        if (segment == null) {
          guard.forget(name);
          continue;
        }
        rebuild(segment);
        if (!segment.isIndexSaved) {
          return;
        }
      }
    }
  }

  /** Saves the index of a segment that was closed, rewritten or scanned, and uses it. */
  void replaceIndex(SegmentInfo segment, SegmentIndex entries) {
    synchronized (fileLock) {
      if (index.isListed(segment)) {
        writeIndex(segment, entries);
        index.reindex(segment, entries);
      }
    }
  }

  /** Scans a closed segment again. Needs the file lock. */
  void rebuild(SegmentInfo segment) throws IOException {
    try {
      SegmentIndex entries = recovery.inspectListed(segment);
      replaceIndex(segment, entries);
      cached.put(segment, entries); // the new file may be unreadable too
    } catch (NoSuchFileException problem) {
      missing(segment, problem);
    }
  }

  /**
   * The entries of a part of an extent. Needs the file lock.
   *
   * @return null if the segment had to be indexed again, so the extent is outdated
   */
  @Nullable
  List<IndexEntry> entries(LogId log, SegmentBatchRange extent, long from, long to)
      throws IOException {
    SegmentInfo segment = extent.segment();
    SegmentIndex inMemory = segment.isOpen() ? segment.openIndex : cached.get(segment);
    if (inMemory != null) {
      synchronized (index) {
        return inMemory.entries(log, from, to);
      }
    }
    List<IndexEntry> entries = segment.isIndexSaved
        ? readIndex(segment, file -> IndexFile.readEntries(file, extent, from, to))
        : null;
    if (entries == null) {
      rebuild(segment);
    }
    return entries;
  }

  /** The entries of one batch of each log, which may have left the index. Needs the file lock. */
  List<IndexEntry> findEntries(SegmentInfo segment, Map<LogId, Long> numbers) throws IOException {
    List<IndexEntry> found = new ArrayList<>();
    SegmentIndex open = segment.openIndex;
    SegmentSummary summary = open == null ? readSummary(segment) : null;
    for (SegmentSummary.LogExtents log :
        summary == null ? List.<SegmentSummary.LogExtents>of() : summary.logs) {
      long number = numbers.getOrDefault(log.log(), 0L);
      for (SegmentBatchRange extent : log.extents()) {
        if (extent.from() <= number && number <= extent.to()) {
          found.addAll(Objects.requireNonNullElse(
              readIndex(segment, file -> IndexFile.readEntries(file, extent, number, number)),
              List.of()));
        }
      }
    }
    if (found.size() < numbers.size()) {
      SegmentIndex all = open == null ? scan(segment, segment.name()).entries() : open;
      found.clear();
      synchronized (index) {
        numbers.forEach((log, number) ->
            found.addAll(all.logs().contains(log) ? all.entries(log, number, number) : List.of()));
      }
    }
    return found;
  }

  // New segments.

  /** For the writer's thread. */
  long nextNumber() {
    return ++lastNumber;
  }

  int newSyncMarker() {
    return context.random().nextInt() | 1;
  }

  // Removing segments.

  /** A segment could not be opened. Its batches are lost only if the file is known to be gone. */
  void missing(SegmentInfo segment, NoSuchFileException problem) throws NoSuchFileException {
    if (disk.has(segment.name())) {
      throw problem;
    }
    if (index.isListed(segment)) {
      recovery.lostSegment(segment, index.summaryOf(segment).logs);
    }
    if (segment.isOpen()) { // the writer will notice it
      index.clear(segment, Removal.LOST);
    } else {
      remove(segment, Removal.LOST);
    }
  }

  /** Drops segments whose files were deleted from outside. No segment is open. */
  void removeMissing() {
    for (SegmentInfo segment : index.segments()) {
      if (!disk.has(segment.name())) {
        recovery.lostSegment(segment, index.summaryOf(segment).logs);
        remove(segment, Removal.LOST);
      }
    }
    if (!disk.has(StateFile.NAME)) {
      state.invalidate();
    }
  }

  /** Takes a segment out of the index. Its files are deleted later, so this does not block. */
  void remove(SegmentInfo segment, Removal why) {
    if (segment.hasVoid && why == Removal.DISCARDED) {
      LOG.warn(
          "{}: deleting {}. Messages that it still holds back can't be approved any more",
          disk,
          segment.name());
    }
    synchronized (index) {
      index.remove(segment, why);
      toDelete.add(segment);
    }
  }

  /**
   * Deletes expired segments, then the oldest of the retention class that has more than its share.
   */
  void tidy() {
    synchronized (index) {
      for (SegmentInfo one : expired()) {
        if (!one.equals(index.metadataSegment())) {
          remove(one, Removal.DISCARDED);
        }
      }
    }
    if (hasGrown) {
      evict(Map.of());
    } else {
      tryDeleteRemoved();
    }
  }

  /**
   * On a nearly full volume, index files count too. Else it could fill before anything is evicted.
   */
  void evictIfFreeBelow(long bytes) {
    if (disk.freeBytes() < bytes) {
      Map<SegmentInfo, Long> sizes = new LinkedHashMap<>();
      for (SegmentInfo one : index.segments()) {
        sizes.put(
            one, Objects.requireNonNullElse(readIndex(one, StorageDirectory.Input::size), 0L));
      }
      evict(sizes);
    }
  }

  private void evict(Map<SegmentInfo, Long> indexSizes) {
    evictEach(() -> {
      Map<RetentionClass, Long> extra = new HashMap<>();
      indexSizes.forEach((segment, size) -> extra.merge(
          segment.kind.retentionClass(), index.isListed(segment) ? size : 0, Long::sum));
      return eviction.surplus(extra);
    });
    // What is too much now is in open segments, and goes when they close.
    hasGrown = storedBytes() > options.keepBytes()
        || options.rules().retentionClasses().stream()
            .anyMatch(one -> index.bytes(one) > options.keepBytes(one));
  }

  /** A fetched batch needs the space of segments that only the writer's thread can evict. */
  void awaitEviction(Supplier<List<SegmentInfo>> victims) {
    synchronized (index) {
      awaitedVictims = victims;
    }
  }

  /** Evicts those, and deletes the files of all removed segments. */
  void evictAwaited() {
    evictEach(() -> {
      List<SegmentInfo> victims = awaitedVictims.get();
      if (victims.isEmpty()) {
        awaitedVictims = List::of;
        return null;
      }
      return victims.get(0);
    });
  }

  /** Topics that have come into use stay in a victim. So a use itself needs no space. */
  private void evictEach(Supplier<@Nullable SegmentInfo> victims) {
    while (true) {
      SegmentInfo victim;
      Set<String> kept;
      synchronized (index) {
        victim = victims.get();
        if (victim == null) {
          break;
        }
        kept = reservedTopics(victim);
        if (kept.isEmpty()) {
          remove(victim, Removal.DISCARDED);
        } else {
          index.reserve(victim, kept);
        }
      }
      if (!kept.isEmpty() && kept.size() < victim.topicCount()) {
        keepOnly(victim, kept);
      }
    }
    tryDeleteRemoved();
  }

  private void keepOnly(SegmentInfo segment, Set<String> topics) {
    tryDeleteRemoved();
    saveState();
    try {
      rewriter.rewrite(segment, reader -> {
        Batch batch = reader.batch();
        return batch != null && !topics.contains(batch.topic());
      });
    } catch (IOException problem) { // it stays whole, until its new class evicts it
      failures.report("rewrite an old segment", problem);
    }
  }

  /** The topics in use that have their only copy in a segment of other topics. Needs the index's lock. */
  Set<String> reservedTopics(SegmentInfo segment) {
    Set<String> topics = new HashSet<>();
    if (segment.kind.retentionClass() == RetentionClass.OTHERS) {
      long now = context.wallMillis().getAsLong();
      for (LogLocations log : index.logsOf(segment)) {
        if (usePeriod(log.topic).isInUse(now)
            && log.extents(segment).stream()
                .anyMatch(one -> log.batches(
                            one.from(),
                            one.to(),
                            kind -> kind.retentionClass() == RetentionClass.WANTED)
                        .count()
                    < one.count())) {
          topics.add(log.topic);
        }
      }
    }
    return topics;
  }

  void tryDeleteRemoved() {
    try {
      deleteRemoved();
    } catch (IOException problem) {
      failures.report("delete an old segment", problem);
    }
  }

  /** Deletes the files of removed segments. The next call retries those that fail. */
  void deleteRemoved() throws IOException {
    List<SegmentInfo> all;
    synchronized (index) {
      all = List.copyOf(toDelete);
    }
    if (all.stream().anyMatch(one -> one.hasMessages() || state.hasLost())) {
      saveState(); // floors and ends first; on a full disk the segments are deleted anyway
    }
    IOException failure = null;
    for (SegmentInfo segment : all) {
      try {
        delete(segment);
      } catch (IOException problem) {
        failure = problem;
      }
    }
    if (failure != null) {
      throw failure;
    }
  }

  private void delete(SegmentInfo segment) throws IOException {
    synchronized (fileLock) {
      cached.remove(segment);
      disk.delete(segment.indexName());
      disk.delete(segment.name());
    }
    synchronized (index) {
      toDelete.remove(segment);
    }
  }

  /** False, and reported, if it fails. */
  boolean saveState() {
    boolean hasEnds = saveEnds();
    try {
      state.save();
      return hasEnds;
    } catch (IOException problem) {
      failures.report("save " + StateFile.NAME, problem);
      return false;
    }
  }

  boolean saveEnds() {
    try {
      ends.save();
      return true;
    } catch (IOException problem) {
      failures.report("save " + LogEndFile.NAME, problem);
      return false;
    }
  }

  private List<SegmentInfo> expired() {
    List<SegmentInfo> all = index.segments();
    Collections.reverse(all);
    return retention.deletable(all);
  }

  // Metadata records.

  /** Whether expired messages stay on disk only for the metadata records in their segment. */
  boolean metadataBlocksExpiry() {
    synchronized (index) {
      SegmentInfo last = index.metadataSegment();
      return last != null && last.hasMessages() && expired().contains(last);
    }
  }

  /** The last metadata record of each name. */
  Map<String, Bytes> metadata() {
    synchronized (index) {
      metadata.values().removeIf(value -> value.size() == 0);
      return new LinkedHashMap<>(metadata);
    }
  }

  void putMetadata(String name, Bytes value) {
    synchronized (index) {
      metadata.put(name, value);
      String used = name.startsWith(TopicUsePeriod.PREFIX)
          ? name.substring(TopicUsePeriod.PREFIX.length())
          : "";
      if (TopicSelector.isPattern(used)) {
        usedPatterns.put(name, TopicSelector.of(used));
      }
    }
  }

  TopicUsePeriod usePeriod(String topic) {
    synchronized (index) {
      TopicUsePeriod period = TopicUsePeriod.of(metadata.get(TopicUsePeriod.PREFIX + topic));
      for (Map.Entry<String, TopicSelector> pattern : usedPatterns.entrySet()) {
        if (pattern.getValue().matches(topic)) {
          period = period.union(TopicUsePeriod.of(metadata.get(pattern.getKey())));
        }
      }
      return period;
    }
  }
}
