package io.fencewire.storage.copy;

import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.bus.message.RuleStatus;
import io.fencewire.bus.message.SyncMessage.OffsetQuery;
import io.fencewire.bus.message.SyncMessage.OffsetReport;
import io.fencewire.common.BoundedMap;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.LogRunNumber;
import io.fencewire.storage.journal.Backpressure;
import io.fencewire.storage.journal.BatchStore;
import io.fencewire.storage.journal.JournalOptions;
import io.fencewire.storage.journal.LogBacklog;
import io.fencewire.storage.journal.LogFloor;
import io.fencewire.storage.journal.RetentionClass;
import io.fencewire.storage.journal.RetentionRule;
import io.fencewire.storage.replica.LocalStore;
import io.fencewire.storage.replica.LogIndex;
import io.fencewire.storage.replica.ReplicaContext;
import io.fencewire.storage.replica.TaskScheduler;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The space of one refusing rule. It admits batches while there is space, and has all but the backlog freed. Its
 * {@link RuleWaitResolver} says what the backlog is.
 */
final class RuleBacklog {
  private static final long SWEEP_MILLIS = 1_000;

  /** A refusal rests on a sweep that is no older. */
  private static final long FRESH_MILLIS = 50;

  private static final long ASK_MILLIS_PER_LOG = 5;
  private static final int FORGOTTEN_MAX = 4_096;

  final List<OffsetClient> readers;

  private final PeerId self;
  private final ReplicaContext node;
  private final LocalStore store;
  private final BatchStore disk;
  private final CopyTracker copies;
  private final RetentionClass retentionClass;
  private final JournalOptions options;
  private final RetentionRule rule;
  private final RuleQuota quota;
  private final RuleWaitResolver waits;
  private final RuleWaitReporter reporter;
  private final UnfinishedLogs unfinished;
  private final Consumer<@Nullable LogId> onReport;
  private final TaskScheduler.Task sweep;
  // The logs of which a batch has found no space, and its size.
  private final Map<LogIndex, Long> deferred = new LinkedHashMap<>();
  // Freed logs whose authors still ask for a copy, and their topics.
  private final Map<LogId, String> forgotten = new BoundedMap<>(FORGOTTEN_MAX, true);
  private Consumer<LogIndex> onNeeded = log -> {};
  private boolean isSweeping;
  private boolean isUrgent;
  private boolean isVolumeShort;
  private boolean isOutdated = true;
  private long addedBatches;
  private long observedAt = TaskScheduler.NEVER;
  // The number of own batches so far, and of those that the last finished sweep has seen.
  private long ownBatches;
  private long sweptOwnBatches;
  private long sweptAt = TaskScheduler.NEVER;
  private long sweptBytes;
  private long pauseMillis;
  private long askAgainAt = TaskScheduler.NEVER;
  // The space beside its own in which it may leave handled messages.
  private long spareBytes;

  RuleBacklog(
      PeerId self,
      ReplicaContext node,
      CopyTracker copies,
      RetentionClass retentionClass,
      JournalOptions options,
      OffsetClient.OffsetPort port,
      Consumer<@Nullable LogId> onReport) {
    this.self = self;
    this.node = node;
    this.store = node.store();
    this.disk = Objects.requireNonNull(store.disk());
    this.copies = copies;
    this.retentionClass = retentionClass;
    this.options = options;
    this.onReport = onReport;
    this.rule = Objects.requireNonNull(retentionClass.rule());
    Backpressure backpressure = Objects.requireNonNull(rule.backpressure());

    this.quota = new RuleQuota(
        rule.keepBytes(),
        options.segmentBytes(retentionClass),
        backpressure.authorBytes(),
        retentionClass.origin() == RetentionClass.Origin.GROUPS);
    this.sweep = node.clock().task(this::sweep);
    this.readers = backpressure.readers().stream()
        .map(reader -> new OffsetClient(self, node, this, reader, port))
        .toList();
    this.waits = new RuleWaitResolver(
        node, copies, readers, backpressure.isWorkQueue(), quota::hasSurplusLetters);
    this.reporter = new RuleWaitReporter(node, waits);
    this.unfinished = new UnfinishedLogs(store, copies, readers, this::logs, this::has);
    sweep.soon();
  }

  String pattern() {
    return rule.topic();
  }

  /** The topic or prefix that its readers are asked about. A derived rule has only a name. */
  String askedTopics() {
    return retentionClass.origin() == RetentionClass.Origin.CONFIGURED ? pattern() : "*";
  }

  boolean isHalfFull() {
    return !deferred.isEmpty() || quota.percent() >= 50;
  }

  private List<LogIndex> logs() {
    List<LogIndex> logs = store.logs(this::covers);
    return retentionClass.origin() == RetentionClass.Origin.OUTBOX
        ? logs.stream().filter(store::isOwn).toList()
        : logs;
  }

  private boolean has(LogIndex log) {
    return covers(log.topic().name)
        && (retentionClass.origin() != RetentionClass.Origin.OUTBOX || store.isOwn(log));
  }

  /** What is stored or listed of some log has changed. */
  void changed(LogIndex log) {
    unfinished.add(log);
  }

  /** Some log has left the index. */
  void forgotten(LogIndex log) {
    unfinished.remove(log);
    readers.forEach(reader -> reader.forgotten(log.id()));
  }

  boolean isFinished(LogIndex log) {
    return !isDeferred(log) && waits.isFinished(log);
  }

  private boolean covers(String topic) {
    return retentionClass.origin() == RetentionClass.Origin.CONFIGURED
        ? rule.matches(topic)
        : retentionClass.equals(options.rules().retentionClass(topic, true));
  }

  private long usedBytes() {
    long stored = disk.usedBytes(retentionClass) - quota.exemptBytes();
    return stored - Math.min(spareBytes, Math.max(0, stored - quota.backlogBytes()));
  }

  /** Nobody has chosen the size of a group's share, so it evicts no history while the directory has space. */
  private long measureSpareBytes() {
    if (retentionClass.origin() != RetentionClass.Origin.GROUPS) {
      return 0;
    }
    long others = options.retentionClasses().stream()
        .filter(other -> !other.equals(retentionClass))
        .mapToLong(disk::usedBytes)
        .sum();
    return Math.max(0, options.keepBytes() - others - rule.keepBytes());
  }

  // Admission.

  /** Whether a batch of another node may be stored now. If not, its log is retried. */
  boolean admit(LogIndex log, Batch batch) {
    long bytes = (long) batch.size() + BatchStore.BATCH_OVERHEAD;
    if (deferred.containsKey(log) && firstUnwritten(log) < batch.number()) {
      return false; // else a small batch would be acknowledged behind a hole
    }
    if (!fits(log, batch.number(), bytes)) {
      if (deferred.put(log, bytes) == null) {
        unfinished.add(log);
        sweepSoon();
      }
      return false;
    }
    add(batch);
    return true;
  }

  /** Whether a pull from this batch on would find space. */
  boolean mayFetch(LogIndex log, long number) {
    Long bytes = deferred.get(log);
    return bytes == null || (number <= firstUnwritten(log) && fits(log, number, bytes));
  }

  boolean isDeferred(LogIndex log) {
    return deferred.containsKey(log);
  }

  private boolean fits(LogIndex log, long number, long bytes) {
    long used = usedBytes();
    if (readers.isEmpty()) { // others' batches must not take the space of a publish
      return used + bytes <= quota.limitBytes() - quota.marginBytes();
    }
    return (quota.fits(used, log.id().author(), bytes)
            || (quota.fitsReserve(used, log.id().author()) && isAwaited(log, number)))
        && (quota.fitsBehindHole(bytes) || !waits.isBehindHole(log, number));
  }

  /** The first batch that the disk lacks, and that memory or a reachable replica has. */
  private long firstUnwritten(LogIndex log) {
    long from = store.floor(log);
    for (LogIndex.Listing listing : log.listings()) {
      from = Math.max(from, listing.tooOld());
    }
    RangeSet available = log.listed();
    available.addAll(log.stored());
    available.removeAll(log.onDisk());
    available.removeAll(log.unjudged());
    long first = available.next(from + 1);
    while (log.refused().containsKey(first)) {
      first = available.next(first + 1);
    }
    return first;
  }

  /** Whether the readers need this batch first, before they can pass later ones of its author here. */
  private boolean isAwaited(LogIndex log, long number) {
    boolean hasLater = log.onDisk().last() > number;
    for (LogIndex other : log.topic().logsOf(log.id().author())) {
      if (LogRunNumber.isEarlier(other.id(), log.id()) && firstUnwritten(other) != RangeSet.NONE) {
        return false;
      }
      hasLater |=
          LogRunNumber.isEarlier(log.id(), other.id()) && !other.onDisk().isEmpty();
    }
    return hasLater && number <= firstUnwritten(log) && !waits.lacksBefore(log, number);
  }

  /** A batch is being stored. */
  void add(Batch batch) {
    quota.add(batch.log().author(), batch.size() + BatchStore.BATCH_OVERHEAD);
    addedBatches++;
    ownBatches += batch.log().author().equals(self) ? 1 : 0;
    isOutdated = true;
    if (usedBytes() > quota.limitBytes() - quota.marginBytes()) {
      sweepSoon();
    }
  }

  boolean fitsOwn(long bytes) {
    return quota.fits(usedBytes(), self, bytes);
  }

  /** Why so many own bytes don't fit; null while a sweep may still free them. */
  @Nullable
  String refusal(long bytes) {
    if (sweptOwnBatches < ownBatches || node.clock().now() - sweptAt > FRESH_MILLIS + pauseMillis) {
      sweepSoon();
      return null;
    }
    List<String> causes = new ArrayList<>(reporter.causes(unfinished.list()));
    long revoked = readers.isEmpty() ? copies.revokedWithoutCopy(this::covers) : 0;
    if (revoked > 0) {
      causes.add(
          revoked
              + " revoked messages stay until the owner approves them, their topic is purged, or a flush accepts their loss");
    }
    String full = switch (retentionClass.origin()) {
      case CONFIGURED ->
        quota.fitsShare(self, bytes)
            ? "retention rule '" + pattern() + "' is full (keep is " + rule.keepBytes() + " bytes)"
            : "this node has used its keepPerAuthor of retention rule '" + pattern() + "'";
      case GROUPS ->
        "the backlog of '" + pattern() + "' has used this node's share of storage.maxBytes";
      case OUTBOX ->
        "the outbox is full (its share of storage.maxBytes is " + rule.keepBytes() + " bytes)";
    };
    return full + (causes.isEmpty() ? "" : ": " + String.join("; ", causes));
  }

  private void untrackFreed(List<LogIndex> logs) {
    for (LogIndex log : logs) {
      RangeSet freed = waits.needsNoCopy(log) && disk.floor(log.id()) > 0
          ? handled(log.topic().name, log.id())
          : null;
      if (freed != null) {
        copies.untrack(log.id(), freed);
      }
    }
  }

  // Freeing.

  /** A reader reads other topics, or on other nodes. */
  void coverageChanged() {
    readerChanged(null);
  }

  private void readerChanged(@Nullable LogId log) {
    isOutdated = true;
    onReport.accept(log);
    if (!deferred.isEmpty()) {
      sweepSoon();
    }
  }

  private void sweepSoon() {
    isOutdated = true;
    if (!isUrgent && !isSweeping) { // a second call would postpone a sweep that is due
      sweep.at(sweptAt + pauseMillis);
    }
    isUrgent = true;
  }

  private void sweep() {
    isUrgent = false;
    spareBytes = measureSpareBytes();
    if (node.clock().now() - observedAt >= SWEEP_MILLIS) {
      observedAt = node.clock().now();
      reporter.observe(waitingLogs());
      unfinished.removeIf(this::isFinished);
    }
    if (!isOutdated && usedBytes() == sweptBytes && !disk.isFailing()) {
      resume();
      return;
    }
    isSweeping = true;
    sweep.cancel();
    isOutdated = false;
    long seenOwnBatches = ownBatches;
    long largest = deferred.values().stream().mapToLong(Long::longValue).max().orElse(0);
    long targetBytes = Math.min(quota.targetBytes(), quota.limitBytes() - largest)
        + quota.exemptBytes()
        + spareBytes;
    // A finished log has no backlog to measure. But before anything is freed, each log is judged.
    boolean isFreeing = isVolumeShort || disk.usedBytes(retentionClass) > targetBytes;
    List<LogIndex> logs = isFreeing ? logs() : unfinished.list();
    Map<LogId, LogBacklog> backlogs = new HashMap<>();
    List<LogId> uncopied = new ArrayList<>();
    for (LogIndex log : logs) {
      if (!log.onDisk().isEmpty()) {
        LogBacklog backlog = waits.backlog(log);
        backlogs.put(log.id(), backlog);
        if (!backlog.uncopied().isEmpty()) {
          isOutdated = true;
          uncopied.add(log.id());
        }
      }
    }
    askAgain(uncopied);
    if (readers.isEmpty()) {
      copies.unreleased(this::covers).forEach((log, messages) -> keep(backlogs, log, messages));
    }
    long begunAt = node.clock().now();
    quota.beginMeasuring();
    node.port()
        .readDisk(
            () -> isFreeing
                ? disk.free(retentionClass, backlogs, targetBytes)
                : disk.measure(retentionClass, backlogs),
            size -> {
              long exemptBefore = quota.exemptBytes();
              quota.measured(size);
              if (quota.exemptBytes() < exemptBefore) { // their batches can go now
                isOutdated = true;
              }
              isVolumeShort = size.isVolumeShort();
              isOutdated |= size.hasQueued();
              if (isVolumeShort && !isFreeing) {
                sweepSoon();
              } else {
                sweptOwnBatches = seenOwnBatches;
              }
              swept(logs, Math.min(SWEEP_MILLIS, 10 + 2 * (node.clock().now() - begunAt)));
            },
            logged -> {
              isOutdated = true;
              swept(logs, SWEEP_MILLIS);
            });
  }

  /** Revoked own messages are not in the index, and stay all the same: the owner may approve them. */
  private static void keep(Map<LogId, LogBacklog> backlogs, LogId log, RangeSet messages) {
    LogBacklog known = backlogs.get(log);
    if (known == null) { // then all that is in the index stays
      known = new LogBacklog(
          List.of(new Position(log, 1, 1)), new RangeSet(), new RangeSet(), new RangeSet());
    }
    messages.addAll(known.uncopied());
    backlogs.put(log, new LogBacklog(known.offsets(), known.missed(), messages, known.letters()));
  }

  /** The pause grows with the number of logs, so that a long wait of many topics costs both nodes little. */
  private void askAgain(List<LogId> uncopied) {
    if (node.clock().now() >= askAgainAt) {
      askAgainAt = node.clock().now() + uncopied.size() * ASK_MILLIS_PER_LOG;
      boolean isShortOfSpace = isHalfFull();
      uncopied.forEach(log -> copies.askAgain(log, isShortOfSpace));
    }
  }

  private void swept(List<LogIndex> logs, long pause) {
    isSweeping = false;
    sweptAt = node.clock().now();
    sweptBytes = usedBytes();
    pauseMillis = pause;
    if (waits.isWorkQueue) {
      untrackFreed(logs);
    }
    store.applyRemovals();
    resume();
  }

  /** Retries the deferred logs. Each goes first in its turn, so that a busy author starves none. */
  private void resume() {
    sweep.after(isUrgent ? pauseMillis : SWEEP_MILLIS + 4 * pauseMillis);
    boolean isFirst = true;
    for (LogIndex log : List.copyOf(deferred.keySet())) {
      long first = Math.min(firstUnwritten(log), store.writer().firstToRestore(log));
      if (first == RangeSet.NONE) {
        deferred.remove(log);
      } else if (mayFetch(log, first)) {
        if (isFirst) {
          deferred.put(log, Objects.requireNonNull(deferred.remove(log)));
        }
        isFirst = false;
        store.writer().retryWrites(log);
        node.pulls().resume(log);
      }
    }
  }

  // Readers.

  /** The questions about some of its logs, and about finished ones only if they are wanted. */
  List<OffsetQuery> queries(boolean withFinished, Predicate<LogIndex> filter) {
    List<OffsetQuery> queries = new ArrayList<>();
    forgotten.forEach((id, topic) -> queries.add(new OffsetQuery(
        topic, id, List.of(new LogRange(id, 1, Math.max(1, disk.floor(id)))))));
    for (LogIndex log : withFinished ? logs() : unfinished.list()) {
      if (!forgotten.containsKey(log.id()) && filter.test(log)) {
        queries.add(new OffsetQuery(
            log.topic().name, log.id(), MessageRanges.toList(log.id(), waits.gone(log), 1)));
      }
    }
    return queries;
  }

  /** The freed messages of a log that all readers have handled. Null until each has reported. */
  @Nullable
  RangeSet handled(String topic, LogId log) {
    RangeSet handled = waits.handled(topic, log);
    if (handled == null) {
      forgotten.put(log, topic);
    } else {
      forgotten.remove(log);
    }
    return handled;
  }

  /** The lowest offset of its readers in a log, as a message number. */
  long firstUnread(String topic, LogId log) {
    return waits.readersOf(topic).stream()
        .mapToLong(reader -> reader.report(log).offset().message())
        .min()
        .orElse(RangeSet.NONE);
  }

  /** The batches up to a log's floor that a group of this node has passed as a gap, or has not reached. */
  RangeSet neededBelowFloor(String topic, LogId log) {
    RangeSet needed = new RangeSet();
    LogFloor floor = disk.floorOf(log);
    for (OffsetClient one : floor.batch() == 0 ? List.<OffsetClient>of() : waits.readersOf(topic)) {
      if (one.reports.containsKey(log) && isLocalGroup(one.reader)) {
        OffsetReport report = one.report(log);
        needed.addAll(MessageRanges.toSet(report.missed()));
        if (report.offset().message() <= floor.message()
            && report.offset().batch() <= floor.batch()) {
          needed.add(report.offset().batch(), floor.batch());
        }
      }
    }
    needed.remove(floor.batch() + 1, RangeSet.NONE);
    return needed;
  }

  private boolean isLocalGroup(Backpressure.AwaitedReader reader) {
    return retentionClass.origin() == RetentionClass.Origin.GROUPS
        || options.rules().groupSelectors().containsKey(reader.name());
  }

  /** Sets who is told of a log in which a group needs evicted batches that a replica has. */
  void onNeeded(Consumer<LogIndex> listener) {
    onNeeded = listener;
  }

  /** A reader has another report about a log. It may need batches that were evicted before its rule began. */
  void reportChanged(LogId id) {
    LogIndex log = store.signedLog(id);
    if (log != null) {
      unfinished.add(log);
    }
    if (log != null && store.writer().firstToRestore(log) != RangeSet.NONE) {
      store.writer().retryWrites(log);
      node.pulls().check(log);
      onNeeded.accept(log);
    }
    readerChanged(id);
  }

  /** What it must keep of a log. */
  LogBacklog backlog(LogIndex log) {
    return waits.backlog(log);
  }

  /** Whether it waits for this reader in a log's topic. */
  boolean awaits(OffsetClient reader, LogIndex log) {
    return waits.readersOf(log.topic().name).contains(reader);
  }

  /** Whether a report about this log is still of use. */
  boolean knows(LogId id) {
    LogIndex log = store.signedLog(id);
    return forgotten.containsKey(id) || (log != null && covers(log.topic().name));
  }

  long addedBatches() {
    return addedBatches;
  }

  // Status.

  /** The logs that take space, or wait for it. */
  private List<LogIndex> waitingLogs() {
    return unfinished.list().stream()
        .filter(log -> !log.onDisk().isEmpty() || isDeferred(log))
        .toList();
  }

  RuleStatus status() {
    return reporter.status(pattern(), quota, !deferred.isEmpty(), waitingLogs());
  }

  /** Adds its gauges. After the dot come the rule, and after a line feed the reader. */
  void addGauges(Map<String, Long> gauges) {
    gauges.put("backlog_bytes." + pattern(), quota.backlogBytes());
    gauges.put("backlog_percent." + pattern(), quota.percent());
    gauges.put("backlog_deferred_logs." + pattern(), (long) deferred.size());
    List<LogIndex> logs = unfinished.list();
    for (OffsetClient one : readers) {
      String labels = pattern() + "\n" + one.reader;
      gauges.put(
          "backlog_reader_lag." + labels,
          logs.stream()
              .filter(log -> one.lag(log) > 0 && awaits(one, log))
              .mapToLong(one::lag)
              .sum());
      gauges.put("backlog_reader_dead_letters." + labels, one.deadLetters());
      gauges.put("backlog_reader_report_age_seconds." + labels, one.silentMillis() / 1_000);
    }
  }
}
