package io.fencewire.storage.replica;

import io.fencewire.bus.message.SyncMessage.ReplicaAddress;
import io.fencewire.peer.PeerId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/** Holds back the change notices while gossip tells the peer the same. */
final class NoticeFilter {
  /** Gossip has announced a batch by then. */
  private static final long ANNOUNCE_MILLIS = 3_500;

  /** Gossip does not tell of evictions and tables, so a notice follows after this time. */
  private static final long HOLD_MILLIS = 600_000;

  private final TaskScheduler clock;
  private final GossipView gossip;
  private final Consumer<ReplicaAddress> notice;
  private final TaskScheduler.Task task;
  private final List<Change> changes = new ArrayList<>();
  private final Map<Change, Untold> untold = new LinkedHashMap<>();
  private final Map<ReplicaAddress, Long> heldUntil = new LinkedHashMap<>();

  private record Change(ReplicaAddress peer, LogIndex log) {}

  private record Untold(long number, long dueAt) {}

  NoticeFilter(TaskScheduler clock, GossipView gossip, Consumer<ReplicaAddress> notice) {
    this.clock = clock;
    this.gossip = gossip;
    this.notice = notice;
    this.task = clock.task(this::run);
  }

  /** A log has changed. The peer gets a notice unless it knows of the log's last batch. */
  void changed(ReplicaAddress peer, LogIndex log) {
    heldUntil.putIfAbsent(peer, clock.now() + HOLD_MILLIS);
    // An author needs no word of an eviction. It may lack a new batch, if it has lost its
    // directory.
    if (log.liveAt() == clock.now() || !log.id().author().equals(peer.peer())) {
      changes.add(new Change(peer, log));
    }
    task.soon(); // after the links have had their turn
  }

  /** The peer has got a notice, or has left. */
  void remove(ReplicaAddress peer) {
    heldUntil.remove(peer);
  }

  private void run() {
    changes.forEach(this::check);
    changes.clear();
    while (!untold.isEmpty() && isDue(untold.values().iterator().next().dueAt)) {
      Change next = untold.keySet().iterator().next();
      if (isTold(next, Objects.requireNonNull(untold.remove(next)).number)) {
        check(next);
      } else {
        notice.accept(next.peer);
      }
    }
    while (!heldUntil.isEmpty() && isDue(heldUntil.values().iterator().next())) {
      ReplicaAddress next = heldUntil.keySet().iterator().next();
      remove(next);
      notice.accept(next);
    }
  }

  private void check(Change change) {
    if (isTold(change, change.log.highest())) {
      return;
    }
    if (gossip.isBehind(change.peer.peer())) {
      notice.accept(change.peer);
    } else {
      untold.putIfAbsent(change, new Untold(change.log.highest(), clock.now() + ANNOUNCE_MILLIS));
    }
  }

  /** An author that has named its log has the rest too. It tells a standby hub of that only later. */
  private boolean isTold(Change change, long number) {
    PeerId peer = change.peer.peer();
    long needed = change.log.id().author().equals(peer) ? 1 : Math.max(1, number);
    return gossip.lastTold(peer, change.log.id()) >= needed;
  }

  private boolean isDue(long time) {
    if (time > clock.now()) {
      task.at(time);
    }
    return time <= clock.now();
  }
}
