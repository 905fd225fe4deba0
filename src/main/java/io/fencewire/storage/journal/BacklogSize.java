package io.fencewire.storage.journal;

import io.fencewire.peer.PeerId;
import java.util.Map;

/**
 * What a sweep has found that a refusing rule must keep, in bytes.
 *
 * @param authors the backlog of each author
 * @param letterBytes the batches that stay only because they have dead letters of other nodes
 * @param hasQueued whether some batches still waited for the disk. They count as backlog even if the readers have handled
 *     them, so the rule must measure again
 * @param isVolumeShort whether the volume is nearly full, so that the rule must free what it can
 */
public record BacklogSize(
    Map<PeerId, Long> authors, long letterBytes, boolean hasQueued, boolean isVolumeShort) {
  static final BacklogSize NONE = new BacklogSize(Map.of(), 0, false, false);
}
