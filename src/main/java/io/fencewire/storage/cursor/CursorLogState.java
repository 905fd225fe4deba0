package io.fencewire.storage.cursor;

import io.fencewire.common.RangeSet;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.LogRunNumber;
import io.fencewire.storage.replica.CompletenessPolicy;
import io.fencewire.storage.replica.CursorWait;
import io.fencewire.storage.replica.LogIndex;
import io.fencewire.storage.replica.ReplicaState;
import io.fencewire.storage.replica.SyncRound;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One cursor's work on one log. It exists while the log has something for that cursor. */
final class CursorLogState {
  /** The topic's arrival order. */
  static final Comparator<CursorLogState> BY_ARRIVAL = Comparator.<CursorLogState>comparingLong(
          track -> track.order)
      .thenComparing(track -> track.log.id());

  /** By author and topic, then in the order in which the author wrote them. */
  static final Comparator<CursorLogState> BY_RUN = Comparator.<CursorLogState, PeerId>comparing(
          track -> track.log.id().author())
      .thenComparing(track -> track.log.topic().name)
      .thenComparing(
          (one, other) -> LogRunNumber.compare(one.log.id(), one.time, other.log.id(), other.time));

  final LogIndex log;
  private final long time;

  /** The next batch to deliver and its order key, while it is queued. */
  long number;

  long order;

  /** The batches that it wants from a replica; null if none. */
  @Nullable
  LogRange demand;

  /** Why it is among the waiting logs. Ready if it only asks on the chance. */
  CursorWait wait = CursorWait.READY;

  /** Since when it has waited without a delivery. */
  long waitingSince = Long.MAX_VALUE;

  /** The end of its last demand. It reads ahead no further. */
  long demandedTo;

  /** The first batch of the hole that it waits at, since when, and the round that decides it. */
  long hole;

  long holeSince;

  /** Since when that hole is known. Holes that were known together share one wait for their author. */
  long knownSince;

  private @Nullable RangeSet knownHoles;

  @Nullable
  SyncRound round;

  /** Whether that hole has had its repeated round. It gets only one, or a slow subscriber might never pass it. */
  boolean isRoundRepeated;

  /** The holes that the log had before that round. It decides them all. */
  @Nullable
  RangeSet roundHoles;

  /** The round that looks for the ends of the author's earlier runs. */
  @Nullable
  SyncRound orderRound;

  /** Whether its next batch overtakes missing ones. Only a table allows that. */
  boolean isOvertaking;

  CursorLogState(LogIndex log) {
    this.log = log;
    this.time = log.time();
  }

  /** It stands at a hole. A new one keeps the last round only if that has looked for it too. */
  void reachedHole(long batch, long now) {
    if (hole != batch) {
      hole = batch;
      holeSince = now;
      isRoundRepeated = false;
      long end = Math.min(log.nextLocal(batch), log.nextListed(batch));
      if (roundHoles == null || roundHoles.nextAbsent(batch) < end) {
        round = null;
      }
      if (knownHoles == null || !knownHoles.has(batch)) {
        knownSince = now;
        knownHoles = log.holes();
      }
    }
  }

  /** What it waits for, and for whom. Without a demand, that is a listing of the cursor's {@link StoreCursor#section}. */
  CursorWait currentWait(String section, long now) {
    LogRange next = demand;
    List<ReplicaState> sources = log.listings().stream()
        .filter(one -> next == null
            ? section.equals(one.table())
            : one.table() == null && one.ranges().has(next.from()))
        .map(LogIndex.Listing::replica)
        .toList();
    return CompletenessPolicy.forLog(wait, sources, log.id().author(), now);
  }
}
