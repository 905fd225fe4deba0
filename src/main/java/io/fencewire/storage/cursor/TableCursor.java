package io.fencewire.storage.cursor;

import io.fencewire.bus.message.CursorEvent.FromSnapshot;
import io.fencewire.bus.message.CursorEvent.RangeRefused;
import io.fencewire.bus.message.CursorEvent.SummaryDue;
import io.fencewire.bus.message.CursorOptions.TableState;
import io.fencewire.bus.message.Delivery;
import io.fencewire.bus.message.GossipCommand.Subscribe;
import io.fencewire.bus.message.GossipCommand.Took;
import io.fencewire.bus.message.SyncMessage;
import io.fencewire.bus.message.TableRevision;
import io.fencewire.bus.message.TableSummary;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.PackedLogMap;
import io.fencewire.storage.journal.BatchStore.StoredBatch;
import io.fencewire.storage.replica.CompletenessPolicy;
import io.fencewire.storage.replica.LogIndex;
import io.fencewire.storage.replica.ReplicaContext;
import io.fencewire.storage.replica.ReplicaState;
import io.fencewire.storage.replica.SyncRound;
import io.fencewire.storage.replica.TableCoverage;
import io.fencewire.storage.replica.TaskScheduler;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The cursor of a last-value table. It delivers each batch once, also late. What no log has any
 * more, it takes from the tables of the same name at all replicas.
 */
final class TableCursor extends StoreCursor implements TableCoverage {

  private static final long FINISHED = -2;
  private static final long SUMMARY_MILLIS = 1_000;
  private static final long RELIST_MILLIS = 120_000;

  private final String name;
  private final boolean isListed;
  private final boolean isStale;
  private final long traits;
  private final Consumer<LogIndex> catalog;
  private final Map<LogId, LogCoverage> logs = new LinkedHashMap<>();
  private final Set<LogId> unreachable = new HashSet<>();

  /** For each log, how many batches it lacks that only tables with stale keys cover. */
  private final Map<LogId, Long> unserved = new HashMap<>();

  private final TaskScheduler.Task askSummary;
  private PackedLogMap finished;
  private boolean hasDenied;

  /** What the table has of one log. */
  private static final class LogCoverage {
    private final RangeSet applied = new RangeSet();

    /** Applied, or stood in for by a snapshot. */
    private final RangeSet covered = new RangeSet();

    /** Holes before available batches, until they are filled or gossip gives them up. */
    private final RangeSet holes = new RangeSet();

    /** Applied in part, because the validator kept failing. */
    private final RangeSet unjudged = new RangeSet();

    /** Counted as applied, but not listed. */
    private final RangeSet ignored = new RangeSet();

    /** Pulled from each replica's table in any case. */
    private final RangeSet suspects = new RangeSet();

    /** For each replica, the ranges that its table was asked for. */
    private final Map<ReplicaState, LogIndex.Listing> merged = new HashMap<>();

    private long revision;
    private long changedTick;
    private long relistedUntil;
    private long fingerprint = UNKNOWN;

    /** Whether it ever had more ranges than a catalog entry names. */
    private boolean wasFragmented;
  }

  /** The catalog is told of each log whose coverage has changed. */
  TableCursor(ReplicaContext node, Subscribe asked, TableState state, Consumer<LogIndex> catalog) {
    super(node, asked);
    this.name = state.name();
    this.isListed = state.isListed();
    this.isStale = state.isStale();
    this.traits = state.traits();
    this.catalog = isListed ? catalog : log -> {};
    this.finished = PackedLogMap.decode(state.summary().finished());
    this.askSummary = node.clock()
        .task(() -> send(new SummaryDue(asked.attempt(), node.clock().tick())));
    state.ignored().forEach(range -> of(range.log()).ignored.add(range.from(), range.to()));
    state.suspects().forEach(range -> of(range.log()).suspects.add(range.from(), range.to()));
    state.covered().forEach(range -> of(range.log()).covered.add(range.from(), range.to()));
    Stream.concat(state.applied().stream(), state.ignored().stream()).forEach(range -> {
      of(range.log()).applied.add(range.from(), range.to());
      of(range.log()).covered.add(range.from(), range.to());
    });
    logs.forEach(
        (id, has) -> has.fingerprint = state.summary().fingerprints().getOrDefault(id, UNKNOWN));
  }

  private LogCoverage of(LogId id) {
    return logs.computeIfAbsent(id, this::unpack);
  }

  private LogCoverage unpack(LogId id) {
    LogCoverage has = new LogCoverage();
    PackedLogMap.Entry packed = finished.get(id);
    if (packed != null) {
      has.covered.add(1, packed.first());
      has.applied.add(1, packed.first());
      has.applied.remove(0, packed.second());
      has.revision = node.clock().tick();
      has.fingerprint = FINISHED;
    }
    return has;
  }

  @Override
  void taken(Took took) {
    super.taken(took);
    if (took.summary() != null) {
      take(took.summary());
    }
  }

  /** Retracts the logs that the table has finished, and lists those that it has taken back. */
  private void take(TableSummary summary) {
    PackedLogMap next = PackedLogMap.decode(summary.finished());
    if (next.isEmpty()) {
      finished.forEach(packed -> of(packed.log()));
    }
    summary.fingerprints().keySet().forEach(this::of);
    finished = next;
    for (LogId id : List.copyOf(logs.keySet())) {
      LogCoverage has = of(id);
      boolean wasFinished = has.fingerprint == FINISHED;
      if (has.changedTick < summary.tick()) {
        boolean isFinished = !next.isEmpty() && (wasFinished || next.get(id) != null);
        has.fingerprint = summary.fingerprints().getOrDefault(id, isFinished ? FINISHED : UNKNOWN);
      }
      if (wasFinished != (has.fingerprint == FINISHED)) {
        LogIndex log = node.store().log(topic.name, id, 0);
        catalog.accept(log);
        node.store().touch(log);
      }
    }
  }

  @Override
  public String section() {
    return name;
  }

  @Override
  public boolean isUsing(LogIndex log) {
    return super.isUsing(log)
        || unreachable.contains(log.id())
        || !listed(log.id()).isEmpty();
  }

  @Override
  boolean hasYetToRead(LogIndex log, LogIndex.Listing listing) {
    return !listing.ranges().minus(covered(log.id())).isEmpty();
  }

  @Override
  public long fingerprint(LogId id) {
    long fingerprint = of(id).fingerprint;
    return fingerprint == FINISHED ? 0 : fingerprint;
  }

  @Override
  public void fillHole(LogIndex log, RangeSet other) {
    LogCoverage has = of(log.id());
    long hole = other.nextAbsent(1);
    if (has.fingerprint == FINISHED && hole < other.last() && has.covered.has(hole)) {
      has.relistedUntil = node.clock().now() + RELIST_MILLIS;
      catalog.accept(log);
    }
  }

  @Override
  public boolean hasApplied(LogId id, RangeSet batches) {
    LogCoverage has = of(id);
    return has.suspects.isEmpty()
        && has.unjudged.isEmpty()
        && batches.minus(has.applied).isEmpty();
  }

  @Override
  public void markEqual(LogIndex log, LogIndex.Listing listing) {
    if (!hasApplied(log.id(), listing.ranges())
        && listing.ranges().minus(of(log.id()).covered).isEmpty()) {
      merged(log, listing).addAll(listing.ranges());
    }
  }

  @Override
  void open() {
    logs.forEach((id, coverage) -> {
      coverage.revision = node.clock().tick();
      catalog.accept(node.store().log(topic.name, id, 0));
    });
    // Replaces the entries of an earlier table of this name.
    topic.logs.values().stream().filter(log -> log.sequence() != 0).forEach(catalog);
    super.open();
  }

  @Override
  public void forgotten(LogIndex log) {
    logs.remove(log.id());
    unreachable.remove(log.id());
    unserved.remove(log.id());
    super.forgotten(log);
  }

  @Override
  void policyChanged(boolean mayVoid) {
    if (hasDenied) {
      logs.values().forEach(coverage -> coverage.merged.clear());
    }
    super.policyChanged(mayVoid || hasDenied);
    hasDenied = false;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public String table() {
    return name;
  }

  /** What it lacks, and neither a log nor a table of its name offers. */
  @Override
  public List<LogRange> unlisted() {
    return topic.logs.values().stream().flatMap(log -> log.ranges(holes(log))).toList();
  }

  private RangeSet holes(LogIndex log) {
    RangeSet holes = log.holes().minus(covered(log.id()));
    log.listings().stream()
        .filter(one -> one.serves(name) && !one.replica().isDown())
        .forEach(one -> holes.removeAll(one.ranges()));
    return holes;
  }

  @Override
  public boolean isListed() {
    return isListed;
  }

  @Override
  public boolean isStale() {
    return isStale;
  }

  @Override
  public boolean hasKeyFunction() {
    return TableRevision.keyTag(traits) == TableRevision.NO_KEY_TAG;
  }

  @Override
  public RangeSet covered(LogId id) {
    return of(id).covered;
  }

  @Override
  public RangeSet coverage(LogId id) {
    return fingerprint(id) == 0 ? new RangeSet() : listed(id);
  }

  @Override
  public RangeSet listed(LogId id) {
    LogCoverage has = of(id);
    return has.fingerprint == FINISHED && node.clock().now() >= has.relistedUntil
        ? new RangeSet()
        : has.covered.minus(has.ignored);
  }

  @Override
  public long revision(LogId id) {
    return TableRevision.of(traits, of(id).revision);
  }

  @Override
  SyncRound.Purpose purpose() {
    return SyncRound.Purpose.START;
  }

  @Override
  boolean isPositioned(boolean isCompared) {
    return true;
  }

  @Override
  boolean needs(LogIndex log, long number) {
    return number >= 1 && !of(log.id()).applied.has(number);
  }

  /** The last writer wins in any order, and a batch that waits may be evicted. */
  @Override
  boolean isOrdered() {
    return false;
  }

  @Override
  boolean lacksUnreachable() {
    return !unreachable.isEmpty() || !unserved.isEmpty();
  }

  @Override
  double unservedBatches() {
    return unserved.values().stream().mapToDouble(Long::doubleValue).sum();
  }

  // Logs.

  @Override
  @Nullable
  StoredBatch next(CursorLogState track) {
    LogIndex log = track.log;
    LogCoverage has = of(log.id());
    reopenUnjudged(log, has);
    long number = nextNeeded(log);
    noteHoleBefore(log, number);
    boolean wantsSnapshot = false;
    boolean awaitsSnapshot = false;
    for (LogIndex.Listing listing : log.listings()) {
      if (!snapshotRanges(log, listing, has.applied, 1).isEmpty()) {
        wantsSnapshot |= !listing.replica().isDown();
        awaitsSnapshot |= CompletenessPolicy.counts(listing.replica(), log.id().author())
            && !snapshotRanges(log, listing, has.covered, 1).isEmpty();
      }
    }
    if (wantsSnapshot) {
      node.pulls().demand(log);
    }
    boolean lacksUnserved = noteUnserved(log);
    track.isOvertaking = true;
    if (awaitsSnapshot) {
      markMissing(track);
      await(track, CompletenessPolicy.FOR_TRANSFER);
    } else if (number > firstPending(log)) {
      await(track, CompletenessPolicy.FOR_GOSSIP);
    } else if (number == RangeSet.NONE) {
      noteUnreachable(log);
      rest(track, trySuspects(track, has.covered.nextAbsent(1)) || wantsSnapshot || lacksUnserved);
      return null;
    } else {
      StoredBatch stored = obtain(track, number, RangeSet.NONE);
      if (track.demand == null) {
        track.isOvertaking = false;
        return stored;
      }
    }
    return nextStored(log, number);
  }

  /** Stored batches don't wait for a range that comes late: they could be evicted meanwhile. */
  private @Nullable StoredBatch nextStored(LogIndex log, long from) {
    RangeSet applied = of(log.id()).applied;
    long number = log.stored().next(from);
    while (number != RangeSet.NONE && applied.has(number)) {
      number = log.stored().next(applied.nextAbsent(number));
    }
    if (number == RangeSet.NONE) {
      return null;
    }
    noteHoleBefore(log, number);
    StoredBatch stored = buffer.get(log.id(), number);
    if (stored == null && log.onDisk().has(number)) {
      buffer.load(new LogRange(log.id(), number, log.onDisk().nextAbsent(number) - 1));
    }
    return stored;
  }

  /** Wants those batches again that have got their verdicts, or are due for another validation. */
  private static void reopenUnjudged(LogIndex log, LogCoverage has) {
    if (!has.unjudged.isEmpty()) {
      RangeSet due = has.unjudged.minus(log.unjudged());
      has.applied.removeAll(due);
      has.unjudged.removeAll(due);
    }
  }

  private void noteHoleBefore(LogIndex log, long number) {
    LogCoverage has = of(log.id());
    long frontier = has.covered.last() + 1;
    if (number != RangeSet.NONE && number > frontier) {
      has.holes.add(frontier, number - 1);
    }
  }

  /** The start of the first hole that gossip still expects to fill. */
  private long firstPending(LogIndex log) {
    RangeSet holes = of(log.id()).holes;
    long first = holes.next(1);
    while (first != RangeSet.NONE && !node.gossip().isPending(log.id(), first)) {
      // A batch that has just come is not pending, but those after it may be.
      holes.remove(first, log.nextLocal(first) == first ? first : holes.nextAbsent(first) - 1);
      first = holes.next(first);
    }
    return first;
  }

  /** The first available batch that is not applied. Refused ones are passed on the way. */
  private long nextNeeded(LogIndex log) {
    RangeSet applied = of(log.id()).applied;
    long number = nextAvailable(log, applied.nextAbsent(1));
    while (number != RangeSet.NONE) {
      if (!applied.has(number)) {
        if (log.stored().has(number) || !log.refused().containsKey(number)) {
          break;
        }
        markApplied(log, number);
        send(new RangeRefused(new LogRange(log.id(), number, number)));
      }
      number = nextAvailable(log, applied.nextAbsent(number));
    }
    return number;
  }

  /**
   * What only stale tables cover makes this one incomplete. "Caught up" does not wait for it: they
   * may stay stale for ever. Returns whether to poll the log, since grace periods end without an
   * event.
   */
  private boolean noteUnserved(LogIndex log) {
    unserved.remove(log.id());
    RangeSet lacking = null;
    for (LogIndex.Listing listing : log.listings()) {
      if (isServed(listing)) {
        continue;
      }
      for (LogRange range :
          tableRanges(log, listing, of(log.id()).covered, SyncMessage.RANGES_MAX)) {
        lacking = lacking == null ? new RangeSet() : lacking;
        if (CompletenessPolicy.counts(listing.replica(), log.id().author())) {
          lacking.add(range.from(), range.to());
        }
      }
    }
    if (lacking != null && !lacking.isEmpty()) {
      unserved.put(log.id(), lacking.count());
    }
    return lacking != null;
  }

  private static boolean isServed(LogIndex.Listing listing) {
    return listing.revision() != SyncMessage.CatalogEntry.NOT_SERVED;
  }

  /** A transfer that was cut leaves the table incomplete, also after the grace period. */
  private void noteUnreachable(LogIndex log) {
    RangeSet covered = of(log.id()).covered;
    unreachable.remove(log.id());
    if (node.store().isDoubtful(log)) {
      return; // the rest may be void, and then no other replica ever has it
    }
    for (LogIndex.Listing listing : log.listings()) {
      ReplicaState replica = listing.replica();
      if (replica.isDown()
          && replica.isActive()
          && !replica.isExpelled()
          && replica.score().hasDelivered(log.id().author())
          && (listing.table() == null || !tableRanges(log, listing, covered, 1).isEmpty())
          && listing.ranges().all().entrySet().stream()
              .anyMatch(run -> covered.nextAbsent(run.getKey()) <= run.getValue())) {
        unreachable.add(log.id());
      }
    }
  }

  @Override
  void deliver(CursorLogState track, StoredBatch stored) {
    long number = stored.batch().number();
    if (stored.batch().verdicts().hasFailed() && !track.log.stored().has(number)) {
      of(track.log.id()).unjudged.add(number);
    }
    markApplied(track.log, number);
    send(Delivery.Part.ofBatch(stored.batch()));
  }

  private void markApplied(LogIndex log, long number) {
    LogCoverage has = of(log.id());
    if (has.covered.has(number)) {
      has.revision = node.clock().tick();
    }
    has.applied.add(number);
    markChanged(has);
    markCovered(log, number, number);
  }

  private void markChanged(LogCoverage has) {
    has.fingerprint = UNKNOWN;
    has.changedTick = node.clock().tick();
    if (logs.size() + finished.size() > TableSummary.LOGS_MIN) {
      askSummary.after(SUMMARY_MILLIS + logs.size() / 2 + finished.size() / 20);
    }
  }

  private void markCovered(LogIndex log, long from, long to) {
    LogCoverage has = of(log.id());
    if (has.covered.nextAbsent(from) <= to) {
      markChanged(has);
    }
    has.wasFragmented |= has.covered.all().size() >= SyncMessage.RANGES_MAX;
    if (has.wasFragmented && has.covered.nextAbsent(from) <= Math.min(to, has.covered.last())) {
      has.revision = node.clock().tick(); // replicas may remember this hole
    }
    has.covered.add(from, to);
    has.holes.remove(from, to);
    catalog.accept(log);
  }

  // Snapshots.

  @Override
  public List<LogRange> wanted(LogIndex log, LogIndex.Listing listing) {
    if (listing.table() == null) {
      return super.wanted(log, listing);
    }
    return hasCredit()
        ? snapshotRanges(log, listing, of(log.id()).applied, SyncMessage.RANGES_MAX)
        : List.of();
  }

  /** Those of {@link #tableRanges} that can be pulled. */
  private List<LogRange> snapshotRanges(
      LogIndex log, LogIndex.Listing listing, RangeSet except, int max) {
    return isServed(listing) ? tableRanges(log, listing, except, max) : List.of();
  }

  /**
   * What a replica's table covers beyond these batches, that no log has and it was not asked for.
   */
  private List<LogRange> tableRanges(
      LogIndex log, LogIndex.Listing listing, RangeSet except, int max) {
    if (!name.equals(listing.table())
        || (except.nextAbsent(1) > listing.ranges().last()
            && of(log.id()).suspects.isEmpty())) {
      return List.of();
    }
    RangeSet merged = merged(log, listing);
    RangeSet inLogs = log.listed();
    List<LogRange> ranges = new ArrayList<>(0);
    long from = listing.ranges().next(1);
    while (from != RangeSet.NONE && ranges.size() < max) {
      long next = inLogs.nextAbsent(log.nextLacking(except.nextAbsent(merged.nextAbsent(from))));
      if (next == from) {
        next = LongStream.of(
                listing.ranges().nextAbsent(from),
                merged.next(from),
                except.next(from),
                log.nextLocal(from),
                inLogs.next(from))
            .min()
            .orElseThrow();
        ranges.add(new LogRange(log.id(), from, next - 1));
      }
      from = listing.ranges().next(next);
    }
    return ranges.isEmpty() ? suspectRanges(log, listing, max) : ranges;
  }

  private List<LogRange> suspectRanges(LogIndex log, LogIndex.Listing listing, int max) {
    RangeSet unlisted = of(log.id()).suspects.copy();
    unlisted.removeAll(listing.ranges());
    RangeSet wanted = of(log.id()).suspects.copy();
    wanted.removeAll(unlisted);
    wanted.removeAll(merged(log, listing));
    return wanted.all().entrySet().stream()
        .limit(max)
        .map(run -> new LogRange(log.id(), run.getKey(), run.getValue()))
        .toList();
  }

  private RangeSet merged(LogIndex log, LogIndex.Listing listing) {
    Map<ReplicaState, LogIndex.Listing> all = of(log.id()).merged;
    LogIndex.Listing known = all.get(listing.replica());
    if (known == null
        || known.epoch() != listing.epoch()
        || known.revision() != listing.revision()) {
      known = listing.with(new RangeSet());
      all.keySet().removeIf(ReplicaState::isRemoved);
      all.put(listing.replica(), known);
    }
    return known.ranges();
  }

  @Override
  public void merge(LogIndex log, Batch batch, FromSnapshot source) {
    if (!batch.verdicts().hasFailed()) {
      node.store().verdicts().save(batch); // so that the table does not serve it
    }
    if (needs(log, batch.number()) || of(log.id()).suspects.has(batch.number())) {
      markApplied(log, batch.number());
      send(Delivery.Part.ofBatch(batch, source));
      changed(log);
    }
  }

  @Override
  public void markNotServed(LogIndex log, LogIndex.Listing refused) {
    for (LogIndex.Listing one : List.copyOf(log.listings())) {
      if (one.replica() == refused.replica()
          && name.equals(one.table())
          && one.epoch() == refused.epoch()
          && one.revision() == refused.revision()) {
        log.list(new LogIndex.Listing(
            one.replica(),
            one.epoch(),
            name,
            SyncMessage.CatalogEntry.NOT_SERVED,
            one.ranges(),
            0));
      }
    }
  }

  @Override
  public void deny(LogIndex log, LogIndex.Listing listing, LogRange range) {
    hasDenied = true;
    merged(log, listing).add(range.from(), range.to());
  }

  @Override
  public void cover(LogIndex log, LogIndex.Listing listing, LogRange range) {
    LogCoverage has = of(log.id());
    // Applied batches on either side join it, so that the merged ranges stay few.
    merged(log, listing)
        .add(
            range.from(),
            Math.min(has.applied.nextAbsent(range.to() + 1), has.suspects.next(range.to() + 1))
                - 1);
    markCovered(log, range.from(), range.to());
  }

  @Override
  public boolean rememberHole(LogIndex log, LogIndex.Listing listing, LogRange absent) {
    boolean isHidden = listing.ranges().all().size() >= SyncMessage.RANGES_MAX
        && absent.to() < listing.ranges().last();
    if (isHidden) {
      merged(log, listing).add(absent.from(), absent.to());
    }
    return isHidden;
  }
}
