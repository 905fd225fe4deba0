package io.fencewire.storage.replica;

import io.fencewire.common.RangeSet;

/** Decides when a hole that no replica lists becomes a gap. */
final class GapPolicy {
  /** Live batches overtake each other. A hole that is younger than this starts no round. */
  private static final long REORDER_MILLIS = 400;

  /** Peers that keep connecting, and gossip's repair, hold a gap back for no longer. */
  private static final long HOLD_MILLIS = 120_000;

  private GapPolicy() {}

  /** Whether the hole at a replay's offset is a gap now. The task runs when its round is done. */
  static boolean isGap(
      CursorContext node, CursorLogState track, LogOffset offset, TaskScheduler.Task task) {
    LogIndex log = track.log;
    long now = node.clock().now();
    if (track.hole != offset.batch) {
      track.hole = offset.batch;
      track.holeSince = now;
      RangeSet decided = track.roundHoles;
      long end = Math.min(log.nextLocal(offset.batch), log.nextListed(offset.batch));
      if (decided == null || decided.nextAbsent(offset.batch) < end) {
        track.round = null;
      }
    }
    long waited = now - track.holeSince;
    boolean isPending = node.gossip().isPending(log.id, offset.batch);
    boolean mayBeAtPeer = !node.store().isOwn(log)
        && (offset.hasBegun || offset.batch > node.store().floor(log));
    if ((isPending && waited < REORDER_MILLIS)
        || (offset.hasBegun
            && !node.replicas().hasLinks()
            && node.rounds().awaitsPeers(SyncRound.Purpose.START))
        || (mayBeAtPeer && node.replicas().isBrieflyAlone())) {
      track.round = null;
      return false;
    }
    SyncRound round = track.round;
    if (round == null || round.wasDoneBefore(now - RoundScheduler.VALID_MILLIS)) {
      round = node.rounds().beforeGap(log);
      track.round = round;
      track.roundHoles = log.holes();
    }
    boolean mayTurnUp =
        isPending || node.replicas().hasUnlisted() || !node.rounds().hasSearched();
    return round.await(task) && (!mayTurnUp || waited > HOLD_MILLIS);
  }
}
