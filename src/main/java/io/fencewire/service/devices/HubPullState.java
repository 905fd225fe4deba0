package io.fencewire.service.devices;

import io.fencewire.peer.PeerId;
import io.fencewire.service.devices.DeviceCodec.Page;
import io.fencewire.service.devices.DeviceCodec.Pull;
import io.fencewire.service.devices.HubStanding.Phase;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/** When this hub pulls from one other list, and how far it can rely on it. Times are milliseconds. */
final class HubPullState {
  /** Changes that follow each other within this time share one pull. */
  static final long PAUSE_MILLIS = 2_000;

  /** Without changes, a pull only shows that the other list still runs. */
  static final long IDLE_MILLIS = 300_000;

  private static final long RETRY_MAX_MILLIS = 30_000;

  /** A hub in a cluster has a list in each JVM, and any of them may answer. */
  private static final int EPOCHS_MAX = 4;

  private final PeerId hub;
  private final DeviceRegistry registry;
  // The last one has answered last.
  private final Set<Long> epochs = new LinkedHashSet<>();
  private HubStanding standing;
  private long notBefore = Long.MIN_VALUE;
  private long idleUntil = Long.MIN_VALUE;
  private long retryMillis = PAUSE_MILLIS;

  HubPullState(PeerId hub, DeviceRegistry registry) {
    this.hub = hub;
    this.registry = registry;
    this.standing =
        new HubStanding(hub, Phase.UNREACHABLE, 0, Long.MIN_VALUE, 0, "it has not answered yet");
  }

  HubStanding standing() {
    return standing;
  }

  /** A pull also tells the other hub of this one's changes. */
  boolean isDue(long now) {
    return now >= notBefore
        && (now >= idleUntil
            || (standing.phase() == Phase.CURRENT && registry.version() > standing.toldVersion()));
  }

  Pull next(boolean isUrgent) {
    Map<Long, Long> cursors = new LinkedHashMap<>();
    epochs.forEach(epoch -> cursors.put(epoch, registry.cursor(epoch)));
    // What the other hub says while this pull is in flight makes another one due.
    idleUntil = Long.MAX_VALUE;
    return new Pull(registry.self().epoch(), registry.version(), isUrgent, cursors);
  }

  /** Takes the reply to a pull. */
  void answered(Pull pull, Page page, long now) {
    epochs.remove(page.epoch());
    epochs.add(page.epoch());
    if (epochs.size() > EPOCHS_MAX) {
      Long oldest = epochs.iterator().next();
      epochs.remove(oldest);
      registry.dropCursor(oldest);
    }
    registry.alive(page.epoch(), now);
    registry.merge(page);
    boolean wasCurrent =
        standing.phase() == Phase.CURRENT && pull.cursors().containsKey(page.epoch());
    standing = page.isLast() || wasCurrent
        ? new HubStanding(
            hub,
            Phase.CURRENT,
            page.epoch(),
            wasCurrent ? standing.since() : now,
            page.isLast() ? pull.version() : standing.toldVersion(),
            "")
        : new HubStanding(
            hub,
            Phase.COPYING,
            page.epoch(),
            now,
            standing.toldVersion(),
            "its list is being copied");
    retryMillis = PAUSE_MILLIS;
    notBefore = page.isLast() ? now + PAUSE_MILLIS : now;
    idleUntil = page.isLast() ? Math.min(idleUntil, now + IDLE_MILLIS) : now;
  }

  void failed(String problem, boolean keepsNoList, long now) {
    lose(keepsNoList ? Phase.WITHOUT_LIST : Phase.UNREACHABLE, problem, now);
    // A hub that has just started refuses until it knows this one, so each cause gets the same
    // backoff.
    notBefore = now + retryMillis;
    idleUntil = now;
    retryMillis = Math.min(keepsNoList ? IDLE_MILLIS : RETRY_MAX_MILLIS, 2 * retryMillis);
  }

  /** The other hub has pulled from this one, so it runs, and may have changes. */
  void asked(Pull theirs, long now) {
    if (standing.phase() != Phase.CURRENT) {
      connected(now);
    } else if (theirs.version() > registry.cursor(theirs.epoch())) {
      idleUntil = now;
    }
  }

  void connected(long now) {
    notBefore = Math.min(notBefore, now);
    idleUntil = now;
    retryMillis = PAUSE_MILLIS;
  }

  void disconnected(long now) {
    if (standing.phase() != Phase.UNREACHABLE) {
      lose(Phase.UNREACHABLE, "its connection has ended", now);
      idleUntil = now;
    }
  }

  private void lose(Phase phase, String problem, long now) {
    standing = new HubStanding(
        hub,
        phase,
        standing.epoch(),
        standing.phase() == phase ? standing.since() : now,
        standing.toldVersion(),
        problem);
  }

  /** The hub is no longer one of this network. */
  void close() {
    epochs.forEach(registry::dropCursor);
  }
}
