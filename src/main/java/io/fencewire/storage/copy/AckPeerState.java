package io.fencewire.storage.copy;

import io.fencewire.bus.message.SyncMessage.StoreKind;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.PeerId;
import io.fencewire.storage.replica.TaskScheduler;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What the {@link AckClient} knows of one node, and has asked of it. */
final class AckPeerState {
  /** Replicas fsync once a second, so a background request that waits this long finds it done. */
  static final long BACKGROUND_MILLIS = 1_200;

  final PeerId id;

  @Nullable
  StoreKind kind;

  boolean isUnsupported;

  /** Whether it has shown interest in history. Others are not asked in the background. */
  boolean mayStore;

  String failure = "";
  int failures;
  long retryAt;

  /** When it last gave a copy. */
  long copiedAt = TaskScheduler.NEVER;

  /** When the outbox last asked it to fetch. */
  long fetchAskedAt = TaskScheduler.NEVER;

  int requests;

  /** Until then it is asked itself, because the last hub that was to vouch for it has not helped. */
  long directUntil = TaskScheduler.NEVER;

  /** Counts the checks of its store. Only the latest one confirms. */
  long check;

  final Map<OwnLogCopies, RangeSet> asked = new HashMap<>();

  // The background: logs to ask about now, and when to ask about all without a copy.
  final Set<OwnLogCopies> due = new LinkedHashSet<>();
  long sweepAt = Long.MAX_VALUE;
  long sweepDelay = BACKGROUND_MILLIS;

  AckPeerState(PeerId id) {
    this.id = id;
  }

  boolean mayHaveFolder() {
    return !isUnsupported && kind != StoreKind.MEMORY;
  }
}
