package io.fencewire.storage.cursor;

import io.fencewire.bus.message.CursorEvent.BatchesMissed;
import io.fencewire.bus.message.CursorEvent.PublishTime;
import io.fencewire.bus.message.CursorEvent.StartMoved;
import io.fencewire.bus.message.CursorOptions;
import io.fencewire.bus.message.Delivery;
import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.bus.message.GossipCommand.Subscribe;
import io.fencewire.bus.message.OffsetArchive;
import io.fencewire.common.BoundedMap;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.Gap;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.LogRunNumber;
import io.fencewire.storage.journal.BatchStore;
import io.fencewire.storage.journal.BatchStore.RefusedBatch;
import io.fencewire.storage.journal.BatchStore.StoredBatch;
import io.fencewire.storage.journal.LogFloor;
import io.fencewire.storage.replica.CompletenessPolicy;
import io.fencewire.storage.replica.CursorWait;
import io.fencewire.storage.replica.LogIndex;
import io.fencewire.storage.replica.ReplicaContext;
import io.fencewire.storage.replica.SyncRound;
import io.fencewire.storage.replica.TaskScheduler;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The cursor of a replay or a named reader: each author in order, and a gap for what is lost. */
final class ReplayCursor extends StoreCursor {
  /** Offsets that are kept of logs that have left the index. */
  private static final int FORGOTTEN_MAX = 131_072;

  private final Map<LogId, LogOffset> offsets = new HashMap<>();
  private final Map<LogId, LogOffset> forgotten = new BoundedMap<>(FORGOTTEN_MAX);

  private final long sleptAtStart = node.store().sleeps().sleptNanos();

  /** In a log that has not begun, what was published before this time is skipped. */
  private long since = TaskScheduler.NEVER;

  /** If not null, nothing is skipped for its age from these positions on, nor in other logs. */
  private final @Nullable Map<LogId, Position> limits;

  private final OffsetArchive archive;
  private final boolean isNamedReader;
  private boolean isPositioned;
  private boolean isPositioning;
  private long deliveredMessages;
  private long highestOrder;
  private long newestDelivered = TaskScheduler.NEVER;

  ReplayCursor(ReplicaContext node, Subscribe asked) {
    super(node, asked);
    CursorOptions options = Objects.requireNonNullElse(asked.cursor(), CursorOptions.NONE);
    CursorOptions.StartTime time = options.startTime();
    isNamedReader = time != null;
    limits = time == null || time.limits() == null
        ? null
        : time.limits().stream()
            .collect(Collectors.toMap(Position::log, one -> one, (one, other) -> one));
    archive = new OffsetArchive(options.finished());
    options.starts().stream()
        .filter(start -> archive.get(start.log()) == null)
        .forEach(start -> offset(start.log()).moveTo(start));
    for (Position position : asked.positions()) {
      offset(position.log()).moveTo(position);
      offset(position.log()).hasBegun = true;
    }
    long begunAt = node.clock().toMillis(asked.begunAt(node.clock().nanos()));
    if (options.ageMax() >= 0) {
      since = begunAt - options.ageMax();
    } else if (asked.newest() > 0 && !offsets.isEmpty()) {
      since = begunAt;
    }
    isPositioned = (asked.newest() == 0 && asked.after() == null) || !offsets.isEmpty();
  }

  private LogOffset offset(LogId id) {
    return offsets.computeIfAbsent(
        id, none -> Objects.requireNonNullElseGet(forgotten.remove(id), () -> archived(id)));
  }

  private LogOffset archived(LogId id) {
    LogOffset offset = new LogOffset();
    Position saved = archive.get(id);
    if (saved != null) {
      offset.moveTo(saved);
      offset.hasBegun = true;
    }
    return offset;
  }

  @Override
  public void forgotten(LogIndex log) {
    LogOffset offset = offset(log.id());
    if (offset.hasBegun && mayRead(log)) {
      reportGap(log, offset, log.highest() + 1, log.nextMessage());
      offset.pass(log.highest(), log.nextMessage());
    }
    offsets.remove(log.id());
    if (offset.hasBegun && archive.size() < OffsetArchive.RUNS_MAX) {
      archive.put(new Position(log.id(), offset.batch, offset.message));
    } else if (offset.batch > 1 || offset.message > 1) {
      forgotten.put(log.id(), offset);
    }
    super.forgotten(log);
  }

  @Override
  public void markOvertaken() {
    if (!asked.isResumable()) {
      return;
    }
    offsets.forEach((id, offset) -> node.store().markOvertaken(id, 0, offset.batch));
    logsBefore(highestOrder)
        .forEach(log -> log.resume().markOvertaken(highestOrder, offset(log.id()).batch));
  }

  // The start.

  @Override
  SyncRound.Purpose purpose() {
    if (asked.newest() == 0) {
      return SyncRound.Purpose.START;
    }
    return ReplayStart.storedMessages(topic) >= asked.newest()
        ? SyncRound.Purpose.LOCAL
        : SyncRound.Purpose.LAST;
  }

  @Override
  boolean isPositioned(boolean isCompared) {
    MessageId after = asked.after();
    if (isPositioned || isPositioning) {
      return isPositioned;
    }
    if (after != null && (isCompared || !node.replicas().hasLinks())) {
      isPositioning = true;
      ReplayStart.after(
          node,
          topic,
          after,
          this::report,
          starts -> {
            starts.forEach(this::moveStart);
            isPositioned = true;
            recheck.soon();
          },
          this::isClosed);
    } else if (after == null && isCompared) {
      for (LogIndex log : topic.logs.values()) {
        offset(log.id()).listedEnd = log.listed().last();
        offset(log.id()).isStartListed = true;
      }
      isPositioned = true;
    }
    return isPositioned;
  }

  private void moveStart(Position start) {
    offset(start.log()).moveTo(start);
    buffer.release(start.log(), start.batch() - 1);
    send(new StartMoved(start));
  }

  /** Skips what is before the subscriber's start. Returns false while it waits for a batch. */
  private boolean findStart(CursorLogState track, LogOffset offset) {
    LogIndex log = track.log;
    if (awaitsEnd(track, offset)) {
      return false;
    }
    if (offset.listedEnd >= 0) {
      long end = offset.listedEnd;
      if (end > log.highest() && nextAvailable(log, end) == end) {
        obtain(track, end, end); // a listing alone must not move the start
        return false;
      }
      offset.listedEnd = -1;
      moveStart(ReplayStart.last(log, asked.newest()));
    }
    if (asked.newest() > 0 && isCaughtUp() && deliveredMessages >= asked.newest()) {
      since =
          Math.max(since, Math.min(newestDelivered, openedAt)); // backfill is not among the last
    }
    if (isBeforeStart(log.endPublishedAt(), log.endTime())
        && offset.batch <= log.highest()
        && offset.message < log.nextMessage()) {
      skipOld(offset, log.end());
    }
    boolean isSearched =
        (since != TaskScheduler.NEVER && offset.message < limit(log.id()).message())
            || (offset.batch == 1 && offset.message > 1)
            || offset.searchEnd != RangeSet.NONE;
    return !isSearched || bisect(track, offset);
  }

  /** Finds the last old batch without reading those before it. Most logs are old to their end. */
  private boolean bisect(CursorLogState track, LogOffset offset) {
    LogIndex log = track.log;
    while (offset.batch < offset.searchEnd) {
      boolean isAtEnd = offset.searchEnd == RangeSet.NONE;
      long middle = isAtEnd
          ? Math.max(log.stored().last(), log.listed().last())
          : (offset.batch + offset.searchEnd) / 2;
      if (middle < offset.batch) {
        return true;
      }
      long probe = nextAvailable(log, middle);
      if (probe >= offset.searchEnd || log.refused().containsKey(probe)) {
        offset.searchEnd = middle;
        continue;
      }
      StoredBatch stored = obtain(track, probe, probe);
      if (stored == null) {
        return false;
      }
      if (!skipIfOld(offset, stored)) {
        offset.searchEnd = middle;
      }
    }
    return true;
  }

  private boolean skipIfOld(LogOffset offset, StoredBatch stored) {
    Batch batch = stored.batch();
    long next = batch.first() + batch.count();
    long age = stored.age()
        - node.store().sleeps().ageTolerance(batch, stored.age(), sleptAtStart) / 1_000_000;
    if (offset.hasBegun) {
      return false;
    }
    if (next <= offset.message) {
      moveStart(new Position(batch.log(), batch.number() + 1, offset.message));
      return true;
    }
    return isBeforeStart(node.clock().now() - age, batch.time())
        && skipOld(offset, new Position(batch.log(), batch.number() + 1, next));
  }

  /** Moves the start towards the end of some old messages. Returns false if the log's limit comes first. */
  private boolean skipOld(LogOffset offset, Position end) {
    Position limit = limit(end.log());
    if (end.message() <= limit.message()) {
      moveStart(end);
      return true;
    }
    if (offset.message < limit.message()) {
      moveStart(limit);
    }
    return false;
  }

  private Position limit(LogId log) {
    return limits == null
        ? new Position(log, Long.MAX_VALUE, Long.MAX_VALUE)
        : limits.getOrDefault(log, new Position(log, 0, 0));
  }

  /** The time of a seek depends on the local clock, and the monotonic one stops while a machine sleeps. */
  private boolean isBeforeStart(long publishedAt, long authorTime) {
    if (since == TaskScheduler.NEVER || publishedAt >= since) {
      return false;
    }
    CursorOptions.StartTime start =
        Objects.requireNonNullElse(asked.cursor(), CursorOptions.NONE).startTime();
    if (start == null || !(start.isSeek() || start.isRestored() || isCaughtUp())) {
      return true;
    }
    long skew = (start.millis() - authorTime) - (since - publishedAt);
    return authorTime < start.millis()
        && (!start.isRestored() || Math.abs(skew) <= CursorOptions.StartTime.TOLERANCE_MILLIS);
  }

  // Reading.

  @Override
  boolean needs(LogIndex log, long number) {
    return number >= offset(log.id()).batch;
  }

  @Override
  @Nullable
  StoredBatch next(CursorLogState track) {
    LogIndex log = track.log;
    LogOffset offset = offset(log.id());
    if (!offset.hasBegun && !findStart(track, offset)) {
      if (track.demand != null && asked.after() != null) {
        awaitInOrder(track, offset.batch, track.wait);
      }
      return null;
    }
    while (true) {
      if (offset.message >= log.nextMessage()) { // a reader's offset names the batch that it was in
        offset.pass(log.highest(), log.nextMessage());
      }
      passEvicted(log, offset);
      long number = nextAvailable(log, offset.batch);
      boolean isTried = number != offset.batch && trySuspects(track, offset.batch);
      if (number == RangeSet.NONE && awaitsEnd(track, offset)) {
        return null;
      }
      if (number == RangeSet.NONE && offset.batch > log.highest()) {
        rest(track, isTried);
        return null;
      }
      if (!isInRunOrder(track, offset)) {
        return null;
      }
      if (number == offset.batch) {
        track.hole = 0;
      } else if (waits(track, offset, atHole(track, offset))) {
        return null;
      } else if (offset.message == 0 && !findMessage(track, offset)) {
        return null;
      }
      RefusedBatch refused = log.stored().has(number) ? null : log.refused().get(number);
      if (number == RangeSet.NONE) {
        reportGap(log, offset, log.highest() + 1, log.nextMessage());
        offset.pass(log.highest(), log.nextMessage());
      } else if (refused != null) {
        reportGap(log, offset, number, refused.firstMessage());
        offset.pass(number, refused.nextMessage());
      } else {
        return obtainWithLaterRuns(track, number);
      }
    }
  }

  /** An evicted batch is not fetched again only to see that the subscriber has had all its messages. */
  private void passEvicted(LogIndex log, LogOffset offset) {
    BatchStore disk = node.store().disk();
    if (disk != null && offset.hasBegun && !log.stored().has(offset.batch)) {
      LogFloor floor = disk.floorOf(log.id());
      if (floor.batch() == offset.batch
          && floor.message() > 0
          && offset.message > floor.message()) {
        offset.pass(floor.batch(), offset.message);
      }
    }
  }

  /** Whether nothing of a log is left to read, but a replica has proof that it went on. */
  private boolean awaitsEnd(CursorLogState track, LogOffset offset) {
    if (nextAvailable(track.log, offset.batch) != RangeSet.NONE
        || !node.ends().demand(track.log, offset.batch)) {
      return false;
    }
    markMissing(track);
    await(track, CompletenessPolicy.FOR_TRANSFER);
    return true;
  }

  private boolean waits(CursorLogState track, LogOffset offset, CursorWait wait) {
    if (!wait.isReady()) {
      awaitInOrder(track, offset.batch, wait);
    }
    return !wait.isReady();
  }

  /** What the hole at the offset waits for before it is a gap. Starts its round when that is due. */
  private CursorWait atHole(CursorLogState track, LogOffset offset) {
    LogIndex log = track.log;
    long now = node.clock().now();
    track.reachedHole(offset.batch, now);
    CompletenessPolicy.Hole hole = new CompletenessPolicy.Hole(
        track.holeSince,
        node.gossip().isPending(log.id(), offset.batch),
        offset.hasBegun,
        !node.store().isOwn(log)
            && (offset.hasBegun || offset.batch > node.store().floor(log)),
        isNamedReader && node.store().backlogs().isExpected(log, offset.batch)
            ? track.knownSince
            : TaskScheduler.NEVER);
    CursorWait wait = CompletenessPolicy.beforeHoleRound(
        hole, node.replicas().peerLinks(), node.rounds().lookup(), now);
    if (!wait.isReady()) {
      track.round = null;
      return wait;
    }
    wait = beforeGap(track, hole, CompletenessPolicy.ROUND_VALID_MILLIS);
    if (wait.isReady() && !track.isRoundRepeated && log.wasEvictedSince(offset.batch, openedAt)) {
      track.isRoundRepeated = true;
      return beforeGap(track, hole, CompletenessPolicy.ROUND_RECENT_MILLIS);
    }
    return wait;
  }

  /** What a hole waits for, with a round that has finished no longer ago than this. */
  private CursorWait beforeGap(
      CursorLogState track, CompletenessPolicy.Hole hole, long validMillis) {
    long now = node.clock().now();
    SyncRound round = track.round;
    if (round == null || round.wasDoneBefore(now - validMillis)) {
      round = node.rounds().forHole(track.log, track.hole, validMillis);
      track.round = round;
      track.roundHoles = track.log.holes();
    }
    return CompletenessPolicy.beforeGap(
        hole,
        round.await(recheck),
        rightsWait(),
        node.rounds().lookup(),
        node.replicas().hasUnlisted(),
        now);
  }

  /** A gap needs its first message. Returns false while the batch before it is being read. */
  private boolean findMessage(CursorLogState track, LogOffset offset) {
    long before = offset.batch - 1;
    if (!track.log.stored().has(before)) {
      offset.message = offset.batch; // a lower bound: each batch has a message
      return true;
    }
    StoredBatch stored = obtain(track, before, before);
    if (stored != null) {
      offset.message = stored.batch().first() + stored.batch().count();
    }
    return stored != null;
  }

  /** Short runs share a pull. Otherwise each would cost a round trip. */
  private @Nullable StoredBatch obtainWithLaterRuns(CursorLogState track, long number) {
    StoredBatch stored = obtain(track, number, RangeSet.NONE);
    if (track.demand != null && number <= node.store().floor(track.log)) {
      awaitInOrder(track, number, track.wait);
    }
    CursorLogState later = track.demand == null ? null : laterRun(track);
    for (int i = 0; later != null && i < PREFETCH_LOGS; i++) {
      demandAhead(later, offset(later.log.id()).batch);
      later = laterRun(later);
    }
    return stored;
  }

  /** Whether nothing is still to come that the author wrote before this log. */
  private boolean isInRunOrder(CursorLogState track, LogOffset offset) {
    LogIndex log = track.log;
    CursorLogState earlier = earlierRun(track);
    if (offset.hasBegun) { // JVMs of one node write side by side, and a hint must not stop a log
      return earlier == null
          || !LogRunNumber.isEarlier(earlier.log.id(), log.id())
          || !needs(earlier.log, earlier.log.highest());
    }
    if (earlier == null && !offset.isStartListed && !LogRunNumber.isFirst(log.id())) {
      if (track.orderRound == null) {
        track.orderRound =
            node.rounds().after(log.createdTick(), SyncRound.Purpose.RUN_ORDER, topic.name);
      }
      CursorWait wait = CompletenessPolicy.forEarlierRun(
          track.orderRound.await(recheck),
          node.holders().awaitedBeforeRun(log, recheck),
          track.orderRound.needsGossip(node.replicas()),
          () -> node.gossip().awaitsEarlierRun(log.id()));
      return !waits(track, offset, wait);
    }
    return earlier == null;
  }

  @Override
  void deliver(CursorLogState track, StoredBatch stored) {
    LogOffset offset = offset(track.log.id());
    Batch batch = stored.batch();
    long next = batch.first() + batch.count();
    if (!skipIfOld(offset, stored) && next > offset.message) {
      long publishedAt = node.clock().now() - stored.age();
      if (asked.isResumable()) {
        node.store().markDelivered(batch, stored.order(), highestOrder);
      }
      highestOrder = Math.max(highestOrder, stored.order());
      reportGap(track.log, offset, batch.number(), batch.first());
      if (!node.gossip().isRepeat(batch)) {
        send(node.store()
            .sleeps()
            .part(
                batch,
                asked.newest() > 0 ? new PublishTime(publishedAt) : null,
                buffer.publishedAt(stored)));
      }
      offset.hasBegun = true;
      if (!isCaughtUp()) {
        deliveredMessages += batch.count();
        newestDelivered = Math.max(newestDelivered, publishedAt);
      }
    }
    offset.pass(batch.number(), next);
  }

  /** A signed batch shows that the messages from the offset up to this one have existed. */
  private void reportGap(LogIndex log, LogOffset offset, long nextBatch, long nextMessage) {
    if (offset.message != 0 && nextMessage > offset.message) {
      boolean wasHere = log.wasEvictedSince(offset.batch, openedAt);
      sendGap(
          log,
          Delivery.Part.ofGap(
              new Gap(
                  log.id(),
                  offset.message,
                  nextMessage - 1,
                  wasHere ? Gap.Reason.TOO_LATE : Gap.Reason.LOST),
              asked.cursor() == null || nextBatch <= offset.batch
                  ? null
                  : new BatchesMissed(new LogRange(log.id(), offset.batch, nextBatch - 1))));
      offset.hasBegun = true;
    }
  }
}
