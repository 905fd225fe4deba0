package io.fencewire.storage.copy;

import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.bus.message.RuleStatus.Reason;
import io.fencewire.bus.message.SyncMessage.OffsetReport;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.LogRunNumber;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.storage.journal.BatchStore;
import io.fencewire.storage.journal.LogBacklog;
import io.fencewire.storage.replica.LocalStore;
import io.fencewire.storage.replica.LogEndFetcher;
import io.fencewire.storage.replica.LogIndex;
import io.fencewire.storage.replica.ReplicaContext;
import io.fencewire.storage.replica.ReplicaState;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers one question: what does a refusing rule wait for in a log? Freeing, admission, acknowledgements, errors and
 * health all use this answer. It has no state of its own.
 *
 * <ul>
 *   <li>It waits for each reader that reads the log's topic, or has not started.
 *   <li>If the topic is outside the patterns of all readers, it waits until one covers it.
 *   <li>In an own log it also waits for a copy, unless the rule is a work queue.
 *   <li>It keeps the batches of other nodes' dead letters. They are a wait only once they exceed their own space.
 *   <li>It can free no batch before that is written, so it also waits for a disk that fails.
 * </ul>
 */
final class RuleWaitResolver {
  final boolean isWorkQueue;
  private final ReplicaContext node;
  private final LocalStore store;
  private final BatchStore disk;
  private final CopyTracker copies;
  private final List<OffsetClient> readers;
  private final BooleanSupplier hasSurplusLetters;

  /**
   * One thing that a log waits for.
   *
   * @param reader null unless the log waits for a reader
   * @param first the first message that waits
   */
  record LogWait(
      LogIndex log, Reason reason, @Nullable OffsetClient reader, long first, long messages) {}

  RuleWaitResolver(
      ReplicaContext node,
      CopyTracker copies,
      List<OffsetClient> readers,
      boolean isWorkQueue,
      BooleanSupplier hasSurplusLetters) {
    this.hasSurplusLetters = hasSurplusLetters;
    this.node = node;
    this.store = node.store();
    this.disk = Objects.requireNonNull(store.disk());
    this.copies = copies;
    this.readers = readers;
    this.isWorkQueue = isWorkQueue;
  }

  // Readers and copies.

  /** The readers whose offsets count in a topic. If none covers it, all count, and none of them advances. */
  List<OffsetClient> readersOf(String topic) {
    List<OffsetClient> covering = readers.size() <= 1
        ? readers
        : readers.stream().filter(one -> !one.coverage.isOutside(topic)).toList();
    return covering.isEmpty() ? readers : covering;
  }

  /** What must stay of a log. */
  LogBacklog backlog(LogIndex log) {
    List<Position> offsets = new ArrayList<>(List.of(log.end())); // what comes during a sweep stays
    RangeSet missed = new RangeSet();
    RangeSet letters = new RangeSet();
    for (OffsetClient reader : readersOf(log.topic().name)) {
      OffsetReport report = reader.report(log.id());
      offsets.add(report.offset());
      missed.addAll(MessageRanges.toSet(report.missed()));
      letters.addAll(MessageRanges.toSet(report.letters()));
    }
    return new LogBacklog(offsets, missed, uncopied(log), letters);
  }

  /** Why that must stay. */
  List<LogWait> waits(LogIndex log) {
    List<LogWait> waits = new ArrayList<>(0);
    for (OffsetClient reader : TopicMessage.isInternal(log.topic().name)
        ? List.<OffsetClient>of()
        : readersOf(log.topic().name)) {
      OffsetReport report = reader.report(log.id());
      long late = report.missed().isEmpty()
          ? 0
          : MessageRanges.toSet(report.missed()).intersect(log.onDisk()).count();
      if (!report.letters().isEmpty() && hasSurplusLetters.getAsBoolean()) {
        RangeSet letters = MessageRanges.toSet(report.letters());
        waits.add(new LogWait(log, Reason.DEAD_LETTERS, reader, letters.next(0), letters.count()));
      }
      long messages = reader.lag(log) + late;
      if (messages > 0 && reader.coverage.isOutside(log.topic().name)) {
        waits.add(new LogWait(log, Reason.UNCOVERED_TOPIC, null, 1, messages));
        break;
      } else if (messages > 0) {
        waits.add(new LogWait(
            log, Reason.READER, reader, late > 0 ? 1 : report.offset().message(), messages));
      }
    }
    RangeSet uncopied = uncopied(log);
    if (!uncopied.isEmpty()) {
      waits.add(new LogWait(log, Reason.COPY, null, uncopied.next(0), uncopied.count()));
    }
    RangeSet unwritten = disk.isFailing()
        ? disk.storedMessages(log.id()).minus(disk.fsyncedMessages(log.id()))
        : new RangeSet();
    if (!unwritten.isEmpty()) {
      waits.add(new LogWait(log, Reason.DISK, null, unwritten.next(0), unwritten.count()));
    }
    return waits;
  }

  /** Whether each reader has reported that it needs nothing of a log, and all of it is fsynced and has its copies. */
  boolean isFinished(LogIndex log) {
    for (OffsetClient reader : readersOf(log.topic().name)) {
      OffsetReport report = reader.report(log.id());
      if (!reader.reports.containsKey(log.id())
          || reader.lag(log) > 0
          || !report.missed().isEmpty()
          || !report.letters().isEmpty()) {
        return false;
      }
    }
    return uncopied(log).isEmpty()
        && disk.storedMessages(log.id()).minus(disk.fsyncedMessages(log.id())).isEmpty();
  }

  /** The freed messages of a log that its readers have handled. Null until each has reported. */
  @Nullable
  RangeSet handled(String topic, LogId log) {
    RangeSet handled = upTo(disk.floorOf(log).message());
    for (OffsetClient reader : readersOf(topic)) {
      if (!reader.reports.containsKey(log)) {
        return null;
      }
      OffsetReport report = reader.report(log);
      handled = handled
          .intersect(upTo(report.offset().message() - 1))
          .minus(MessageRanges.toSet(report.gaps()));
    }
    return handled;
  }

  /** Whether it is an own log that only the readers keep. */
  boolean needsNoCopy(LogIndex log) {
    return isWorkQueue && store.isOwn(log) && !copies.wantsCopies(log.id());
  }

  /** Whether only the rule wants a copy of an own log, though it has readers. */
  boolean isCopyOptional(LogIndex log) {
    return !readers.isEmpty() && !copies.wantsCopies(log.id());
  }

  /** See {@link CopyTracker#describeAwaited}. */
  String describeAwaitedReplicas(LogIndex log) {
    return copies.describeAwaited(log.id());
  }

  private RangeSet uncopied(LogIndex log) {
    return store.isOwn(log) && !needsNoCopy(log)
        ? copies.withoutCopy(log.id(), disk.storedMessages(log.id()))
        : new RangeSet();
  }

  // Holes.

  /** Whether a reader waits at an earlier batch that this node lacks. It may be listed only later. */
  boolean lacksBefore(LogIndex log, long number) {
    return firstLacking(log, new RangeSet()) < number;
  }

  /** Whether the readers first need a batch of this author that no reachable node has. */
  boolean isBehindHole(LogIndex log, long number) {
    return firstLacking(log, log.listed()) < number
        || log.topic().logsOf(log.id().author()).stream()
            .anyMatch(other -> LogRunNumber.isEarlier(other.id(), log.id())
                && readersOf(log.topic().name).stream().anyMatch(reader -> reader.lag(other) > 0)
                && firstLacking(other, other.listed()) <= other.highest());
  }

  /** Whether a reader stands at such a batch. Its offset may still name the batch before. */
  boolean isAtHole(OffsetClient reader, LogIndex log) {
    long hole = firstLacking(log, log.listed());
    long batch = reader.report(log.id()).offset().batch();
    return hole <= log.highest() && (hole == batch || hole == batch + 1);
  }

  /** From the slowest reader on, the first batch that is not here, not gone for good, and not among those to come. */
  private long firstLacking(LogIndex log, RangeSet coming) {
    long from = readersOf(log.topic().name).stream()
        .mapToLong(one -> one.report(log.id()).offset().batch())
        .min()
        .orElse(LogRange.NUMBER_MAX);
    for (LogIndex.Listing listing : log.listings()) {
      from = Math.max(from, listing.tooOld() + 1);
    }
    RangeSet settled = gone(log);
    settled.addAll(log.stored());
    settled.addAll(coming);
    settled.addAll(log.unjudged());
    return settled.nextAbsent(Math.max(1, from));
  }

  /** The batches that were freed or refused here, or that their author no longer has. */
  RangeSet gone(LogIndex log) {
    PeerId author = log.id().author();
    boolean isRemoved = node.gossip().isExpelled(author);
    long last = store.isOwn(log) || isRemoved ? log.highest() : store.floor(log);
    RangeSet expected = log.stored().copy();
    for (LogIndex.Listing listing : log.listings()) {
      if (!isRemoved && listing.table() == null && listing.replica().peer().equals(author)) {
        last = Math.max(last, listing.ranges().last());
        expected.addAll(listing.ranges());
      } else if (isEvictedEnd(listing, author)) {
        last = Math.max(last, listing.ranges().last());
      }
    }
    expected.removeAll(upTo(store.floor(log)).minus(log.stored()));
    RangeSet gone = upTo(last).minus(expected);
    RangeSet unlisted = log.lastKnown() > last
        ? upTo(log.lastKnown()).minus(upTo(last)).minus(expected).minus(log.listed())
        : new RangeSet();
    if (!unlisted.isEmpty() && hasEnded(log)) { // a crash has cut off what the author had sent
      gone.addAll(unlisted);
    }
    log.refused().keySet().forEach(gone::add);
    gone.addAll(log.stored().minus(log.served(false)));
    return gone;
  }

  /** Whether an author says that it has evicted a log's last batch, and has listed all that it still has. */
  private static boolean isEvictedEnd(LogIndex.Listing listing, PeerId author) {
    ReplicaState replica = listing.replica();
    return LogEndFetcher.TABLE.equals(listing.table())
        && replica.peer().equals(author)
        && replica.catalog().isListed()
        && !replica.catalog().isTruncated();
  }

  /** Whether its author lists a later run, and either has listed all that it has, or the log's end was evicted somewhere. */
  private static boolean hasEnded(LogIndex log) {
    PeerId author = log.id().author();
    boolean isEndKnown = log.endPublishedAt() != Long.MAX_VALUE
        || log.listings().stream().anyMatch(one -> LogEndFetcher.TABLE.equals(one.table()));
    return log.topic().logsOf(author).stream()
        .filter(other -> LogRunNumber.isEarlier(log.id(), other.id()))
        .flatMap(other -> other.listings().stream())
        .map(LogIndex.Listing::replica)
        .anyMatch(one -> one.peer().equals(author)
            && (isEndKnown || (one.catalog().isListed() && !one.catalog().isTruncated())));
  }

  private static RangeSet upTo(long last) {
    RangeSet numbers = new RangeSet();
    if (last > 0) {
      numbers.add(1, last);
    }
    return numbers;
  }
}
