package io.fencewire.storage.table;

import io.fencewire.bus.TableService.Coverage;
import io.fencewire.bus.TableService.Kept;
import io.fencewire.bus.TableService.Mark;
import io.fencewire.bus.TableService.Saved;
import io.fencewire.bus.message.CursorEvent.FromSnapshot;
import io.fencewire.bus.message.CursorEvent.RangeRefused;
import io.fencewire.bus.message.CursorEvent.RangesCovered;
import io.fencewire.bus.message.Delivery;
import io.fencewire.bus.message.SyncMessage.Compaction;
import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.PullRequest;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.bus.message.SyncMessage.SyncReply;
import io.fencewire.bus.message.TableSummary;
import io.fencewire.common.RangeMap;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.storage.table.LackingBatchTracker.SourceKey;
import io.fencewire.storage.table.LastValueMap.Version;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One node's copy of a table: its values, the batches that they stand for, and its stale keys. A key
 * is stale if a dropped tombstone may beat its value. What other tables claim can make a key stale;
 * only a signed removal or a rebuild removes one.
 */
public final class TableReplica {
  private final Comparator<Version> rule;
  private final TableProgress progress = new TableProgress();
  private final LackingBatchTracker lacking = new LackingBatchTracker();
  private final Set<String> stale = new LinkedHashSet<>();
  private TombstoneHorizon horizon = new TombstoneHorizon();
  private LastValueMap table;
  private long bytesMax;
  private long coveredAt = Long.MIN_VALUE;
  private long importedHorizon = Compaction.NO_HORIZON; // as it was claimed
  private long imports;
  private long newestTime = Long.MIN_VALUE;

  public TableReplica(long bytesMax, Comparator<Version> rule) {
    this.bytesMax = bytesMax;
    this.rule = rule;
    this.table = new LastValueMap(bytesMax, rule, horizon::drop);
  }

  public LastValueMap table() {
    return table;
  }

  public TableProgress progress() {
    return progress;
  }

  public LackingBatchTracker lacking() {
    return lacking;
  }

  /** Whether a value is undecodable, deferred, or was dropped by another table. */
  public boolean lacksValues() {
    return table.undecodableCount() > 0 || table.deferredCount() > 0 || !lacking.isEmpty();
  }

  /** Accepts that the values are missing that it lacks now. */
  public void dismissMissing() {
    lacking.ranges().forEach(lacking::dismiss);
    for (Version version : table.unapplied()) {
      lacking.dismiss(LogRange.of(version.batch()));
      table.dismiss(version);
    }
  }

  /**
   * An undecodable message was decoded. Returns the keys that have changed.
   *
   * @param after null if it has no key
   */
  public List<String> decoded(Version before, @Nullable Version after, long wall) {
    if (!table.dropUndecodable(before) || after == null) {
      return List.of();
    }
    long refusals = table.refusals();
    boolean hasChanged = apply(after, false, wall);
    if (table.refusals() != refusals) {
      progress.refuse(LogRange.of(after.batch()));
    }
    return hasChanged ? List.of(after.key()) : List.of();
  }

  public Set<String> staleKeys() {
    return Collections.unmodifiableSet(stale);
  }

  public boolean isStale() {
    return !stale.isEmpty();
  }

  /**
   * Takes a part from the table's cursor.
   *
   * @param versions the messages of its batch that have a key
   * @return the keys whose values have changed
   */
  public List<String> take(Delivery.Part part, List<Version> versions, long wall) {
    if (part.event() instanceof RangesCovered covered) {
      cover(covered, wall);
    } else if (part.event() instanceof RangeRefused invalid) {
      progress.apply(invalid.range());
      lacking.supplied(invalid.range());
    }
    return part.batch() == null
        ? List.of()
        : apply(
            part.batch(),
            versions,
            part.event() instanceof FromSnapshot source ? source : null,
            wall);
  }

  private List<String> apply(
      Batch batch, List<Version> versions, @Nullable FromSnapshot source, long wall) {
    LogRange range = LogRange.of(batch);
    progress.unpack(batch.log());
    if (!progress.wants(range)) {
      return List.of();
    }
    // The table that covered it had no use for its old values. Its claim never hides a new batch.
    boolean wasCovered =
        progress.known().has(range) && batch.time() <= coveredAt && batch.time() < newestTime;
    BitSet mask = null;
    if (source != null && source.horizon() != Compaction.NO_HORIZON) {
      mask = BitSet.valueOf(source.mask().toArray());
      importHorizon(source.horizon(), range, wall);
    }
    boolean isImported = source != null && mask != null && source.horizon() == importedHorizon;
    boolean isWhole = !batch.verdicts().hasFailed() || lacking.isDismissed(range);
    if (!isWhole) {
      lacking.skipped(range);
    }
    long refusals = table.refusals();
    List<String> changed = new ArrayList<>();
    for (Version version : versions) {
      boolean isValue = !version.isRemoved();
      if (isValue && mask != null && !mask.get(version.index())) {
        isWhole = false;
        if (!progress.known().has(range)) {
          lacking.masked(range);
        }
      } else if (version.isUndecodable()) {
        isWhole &= keepUndecodable(version);
      } else if (!(isValue
              && wasCovered
              && horizon.mayBeat(version, isImported)
              && table.get(version.key()) == null)
          && apply(version, isImported, wall)) {
        changed.add(version.key());
      }
    }
    if (table.refusals() > refusals) {
      progress.refuse(range);
    } else if (isWhole) {
      progress.apply(range);
      lacking.supplied(range);
    } else {
      cover(range, wall);
    }
    return Collections.unmodifiableList(changed);
  }

  /** Returns false if the message had no space. */
  private boolean keepUndecodable(Version version) {
    LogRange batch = LogRange.of(version.batch());
    if (lacking.isDismissed(batch) || table.keepUndecodable(version)) {
      return true;
    }
    lacking.skipped(batch);
    return false;
  }

  private boolean apply(Version version, boolean isImported, long wall) {
    if (version.isUndecodable()) {
      keepUndecodable(version);
      return false;
    }
    // What beats a sound value also beats the tombstones that this one beat.
    boolean isLate = !version.isRemoved()
        && horizon.mayBeat(version, isImported)
        && (table.get(version.key()) == null || stale.contains(version.key()));
    newestTime = Math.max(newestTime, version.batch().time());
    boolean hasChanged = table.apply(version, wall);
    if (hasChanged && isLate) {
      stale.add(version.key());
    } else if (hasChanged) {
      stale.remove(version.key());
    }
    if (isLate && table.get(version.key()) == null) {
      stale.remove(version.key());
    }
    return hasChanged;
  }

  /** Another table has sent all that it holds of these ranges. */
  private void cover(RangesCovered covered, long wall) {
    for (LogRange range : covered.ranges()) {
      if (progress.canCover() && range.to() > progress.finishedAt(range.log())) {
        progress.unpack(range.log());
        lacking.covered(range, SourceKey.of(covered.keyTag(), covered.horizon()), progress.known());
        importHorizon(covered.horizon(), range, wall);
        cover(range, wall);
      }
    }
    for (LogRange range : covered.lacking()) {
      if (progress.canCover() && range.to() > progress.finishedAt(range.log())) {
        progress.unpack(range.log());
        lacking.lack(range, progress.known());
        importHorizon(covered.horizon(), range, wall);
        cover(range, wall);
      }
    }
  }

  private void cover(LogRange range, long wall) {
    if (!progress.known().has(range)) {
      progress.cover(range);
      coveredAt = Math.max(coveredAt, Math.max(wall, Math.min(horizon.time(), table.now(wall))));
    }
  }

  /** A range that is new here may have had a tombstone for any value up to the horizon. */
  private void importHorizon(long claimed, LogRange range, long wall) {
    if (claimed == Compaction.NO_HORIZON || progress.known().has(range)) {
      return;
    }
    long time = Math.min(claimed, table.now(wall) + LastValueMap.AHEAD_MILLIS);
    horizon.addRange(range, time);
    if (claimed != importedHorizon) {
      importedHorizon = claimed;
      suspect(time);
    }
  }

  private void suspect(long time) {
    imports++;
    horizon.importFrom(time);
    for (String key : table.keys()) {
      if (Objects.requireNonNull(table.get(key)).batch().time() <= time) {
        stale.add(key);
      }
    }
  }

  /** Messages that were ahead of their time count now; returns the keys that have changed. */
  public Collection<String> wake(long wall) {
    Collection<String> changed = table.wake(wall);
    changed.forEach(stale::remove);
    return changed;
  }

  /** Starts to check the keys that are stale now. */
  public StaleValueCheck audit() {
    RangeMap<LogId> settled = progress.settled();
    List<LogRange> ignored = settled.without(RangeMap.of(horizon.ranges()), LogRange::new);
    return new StaleValueCheck(
        stale.stream().map(key -> Objects.requireNonNull(table.get(key))).toList(),
        settled.without(RangeMap.of(ignored), LogRange::new),
        ignored,
        horizon.times(),
        imports);
  }

  /** Takes a part from an audit's cursor, and applies its removals to the stale keys. */
  public List<String> recheck(
      StaleValueCheck audit, Delivery.Part part, List<Version> versions, long wall) {
    audit.take(part);
    List<String> changed = new ArrayList<>();
    for (Version version : versions) {
      if (version.isRemoved() && stale.contains(version.key()) && apply(version, false, wall)) {
        changed.add(version.key());
      }
    }
    return changed;
  }

  /**
   * Clears the keys that an audit has confirmed.
   *
   * @param isRebuild whether to remove the keys that another table has dropped
   * @return the removed keys
   */
  public List<String> finish(StaleValueCheck audit, boolean isRebuild) {
    if (audit.imports() == imports) {
      unchanged(audit.confirmed()).forEach(stale::remove);
    }
    List<String> keys = isRebuild ? unchanged(audit.disputed()) : List.of();
    keys.forEach(table::discard);
    keys.forEach(stale::remove);
    return keys;
  }

  private List<String> unchanged(List<Version> values) {
    return values.stream()
        .filter(value -> stale.contains(value.key()) && value.equals(table.get(value.key())))
        .map(Version::key)
        .toList();
  }

  /** Answers another node's pull. */
  public SyncReply read(PullRequest request) {
    return isStale()
        ? new SyncFailure(FailureKind.NOT_SERVED, "the table has stale keys")
        : TableReplyBuilder.read(table, served(request), horizon.time(), request);
  }

  private RangeMap<LogId> served(PullRequest request) {
    if (request.ranges().stream().allMatch(range -> progress.finishedAt(range.log()) == 0)) {
      return lacking.served(progress.known(), table); // a fragmented log is too large to copy
    }
    RangeMap<LogId> known = new RangeMap<>();
    request.ranges().stream().map(LogRange::log).distinct().forEach(log -> {
      known.addAll(log, progress.known().get(log));
      known.add(log, 1, progress.finishedAt(log));
    });
    return lacking.served(known, table);
  }

  /** Packs the finished logs, and says what it holds of the others. */
  public TableSummary summarize(long tick) {
    return compact()
        ? progress.summary(tick, table)
        : new TableSummary(tick, Map.of(), Bytes.EMPTY);
  }

  /** Returns false if it has dropped a tombstone or lacks values. Other tables then need all its ranges. */
  private boolean compact() {
    boolean isWhole = horizon.time() == Compaction.NO_HORIZON
        && !isStale()
        && lacking.isSettled()
        && !progress.hasRefused();
    if (isWhole) {
      progress.pack(table);
    } else {
      progress.unpackAll();
    }
    return isWhole;
  }

  Saved save() {
    compact();
    return new Saved(held(), progress.save(horizon, coveredAt, List.copyOf(stale), lacking));
  }

  // A new policy.

  long bytesMax() {
    return bytesMax;
  }

  /** Removes the values of some held batches. Returns the keys that have changed. */
  Set<String> remove(List<Kept> batches) {
    Set<String> changed =
        table.remove(batches.stream().flatMap(TableReplica::versions).toList());
    stale.removeIf(key -> table.get(key) == null);
    return changed;
  }

  /** Adds batches that were removed. Returns the keys that have changed. */
  Set<String> add(List<Kept> batches, long wall) {
    Set<String> changed = new LinkedHashSet<>();
    table.limit(Long.MAX_VALUE);
    for (Kept kept : batches) {
      versions(kept)
          .filter(version -> apply(version, false, wall))
          .forEach(version -> changed.add(version.key()));
      progress.cover(LogRange.of(kept.batch()));
    }
    table.limit(bytesMax);
    return changed;
  }

  /**
   * Wants the batches of these authors again, and those that had no space. A dropped tombstone of
   * theirs has taken other authors' values with it; then it wants all. Returns the changed keys.
   */
  Set<String> readAgain(Set<PeerId> authors, long wall) {
    if (authors.isEmpty()) {
      return Set.of();
    }
    List<Kept> held = held();
    if (horizon.ranges().stream().anyMatch(range -> authors.contains(range.log().author()))) {
      clear();
      return add(held, wall);
    }
    progress.reset(authors);
    lacking.reset(authors);
    progress.reopen();
    held.stream()
        .map(Kept::batch)
        .filter(batch -> authors.contains(batch.log().author()))
        .forEach(batch -> progress.cover(LogRange.of(batch)));
    return Set.of();
  }

  private static Stream<Version> versions(Kept kept) {
    return kept.marks().stream()
        .map(mark -> new Version(mark.key(), mark.isRemoved(), kept.batch(), mark.index()));
  }

  /** The batches of all versions. */
  List<Kept> held() {
    Map<Batch, List<Mark>> marks = new LinkedHashMap<>();
    for (Version version : table.versions()) {
      marks
          .computeIfAbsent(version.batch(), none -> new ArrayList<>())
          .add(new Mark(version.index(), version.key(), version.isRemoved()));
    }
    List<Kept> kept = new ArrayList<>(marks.size());
    marks.forEach((batch, some) -> kept.add(new Kept(batch, some)));
    return kept;
  }

  /** Merges all that was saved, also beyond the limit, and sets the limit. */
  void open(@Nullable Saved saved, long limit, long wall) {
    if (saved != null) {
      table.limit(Long.MAX_VALUE);
      restore(saved, wall);
    }
    bytesMax = limit;
    table.limit(limit);
    progress.reopen();
  }

  private void restore(Saved saved, long wall) {
    Coverage coverage = saved.coverage();
    RangeMap<LogId> settled = progress.settled();
    boolean isNews = coverage != null
        && !Stream.of(coverage.known(), coverage.refused())
            .flatMap(List::stream)
            .allMatch(settled::has);
    if (coverage != null && isNews) {
      importedHorizon = Compaction.NO_HORIZON;
      suspect(coverage.horizon());
    }
    for (Kept kept : saved.batches()) {
      LogRange range = LogRange.of(kept.batch());
      if (!settled.has(range)) {
        versions(kept).forEach(version -> apply(version, isNews, wall));
        if (coverage == null) {
          progress.cover(range);
        }
      }
    }
    if (coverage != null && (isNews || settled.isEmpty())) {
      coverage.dismissed().forEach(lacking::dismiss);
      coverage.lacking().forEach(range -> lacking.lack(range, settled));
      table.unapplied().stream()
          .filter(version -> lacking.isDismissed(LogRange.of(version.batch())))
          .forEach(table::dismiss);
      progress.restore(coverage);
      for (LogRange range : coverage.dropped()) {
        horizon.addRange(range, coverage.dropTimes().getOrDefault(range.log(), coverage.horizon()));
      }
      coveredAt = Math.max(coveredAt, coverage.coveredAt());
      coverage.staleKeys().stream().filter(key -> table.get(key) != null).forEach(stale::add);
    }
  }

  /** The topic was deleted. */
  public void forget() {
    progress.forget();
    clear();
  }

  /** Drops all values, and wants their batches again. */
  public void clear() {
    progress.clear();
    lacking.clear();
    stale.clear();
    horizon = new TombstoneHorizon();
    table = new LastValueMap(bytesMax, rule, horizon::drop);
    importedHorizon = Compaction.NO_HORIZON;
  }
}
