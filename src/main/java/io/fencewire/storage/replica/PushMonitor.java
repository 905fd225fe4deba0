package io.fencewire.storage.replica;

import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Follows a peer's gossip, which may replace its change notices. Only a batch that does not reach the
 * store has the catalog read. On an edge link, the others extend the peer's listings.
 */
public final class PushMonitor {
  private static final long ARRIVAL_MILLIS = 1_000;
  private static final int LOGS_MAX = 16_384;

  private final ReplicaContext node;
  private final Consumer<ReplicaState> onMissing;
  private final TaskScheduler.Task task;
  private final Map<PeerLog, Expected> expected = new LinkedHashMap<>();

  private record PeerLog(ReplicaState replica, LogId log) {}

  /** One batch is due at that time. The last one has been named since. */
  private record Expected(long number, long dueAt, long last) {}

  public PushMonitor(ReplicaContext node, Consumer<ReplicaState> onMissing) {
    this.node = node;
    this.onMissing = onMissing;
    this.task = node.clock().task(this::check);
  }

  /** The peer has pushed or announced this batch. */
  public void named(ReplicaState replica, LogId log, long number) {
    if (!node.replicas().isActive() || expected.size() >= LOGS_MAX) {
      if (!replica.catalog().isStale()) {
        onMissing.accept(replica);
      }
      return;
    }
    long dueAt = node.clock().now() + ARRIVAL_MILLIS;
    expected.merge(
        new PeerLog(replica, log),
        new Expected(number, dueAt, number),
        (old, next) -> new Expected(old.number, old.dueAt, Math.max(old.last, next.last)));
    task.at(dueAt);
  }

  private void check() {
    while (!expected.isEmpty()) {
      PeerLog key = expected.keySet().iterator().next();
      Expected next = Objects.requireNonNull(expected.get(key));
      if (next.dueAt > node.clock().now()) {
        task.at(
            Math.max(next.dueAt, node.clock().now() + ARRIVAL_MILLIS / 4)); // one wake-up for many
        return;
      }
      expected.remove(key);
      if (key.replica.isConnected()) {
        if (node.gossip().isVerifying(key.replica.peer(), key.log, next.number)) {
          // This node is overloaded, and reading catalogs would add to that.
          named(key.replica, key.log, next.number);
        } else {
          check(key.replica, node.store().signedLog(key.log), next.number);
        }
        if (next.last > next.number) {
          named(key.replica, key.log, next.last);
        }
      }
    }
  }

  private void check(ReplicaState replica, @Nullable LogIndex log, long number) {
    if (log == null
        || !replica.catalog().isListed()
        || log.nextLacking(Math.max(listed(replica, log).last(), node.store().floor(log)) + 1)
            <= number) {
      onMissing.accept(replica);
    } else if (node.topology().isListedByGossip(replica)) {
      extend(node, replica, log, number);
    }
  }

  /** The replica has the log up to this batch. Returns the batches that it did not list before. */
  public static RangeSet extend(
      ReplicaContext node, ReplicaState replica, LogIndex log, long number) {
    RangeSet ranges = listed(replica, log).copy();
    RangeSet added = new RangeSet();
    if (number > ranges.last() && replica.catalog().isListed()) {
      added.add(ranges.last() + 1, number);
      ranges.addAll(added);
      log.list(new LogIndex.Listing(replica, replica.catalog().epoch(), null, 0, ranges, 0));
      node.pulls().check(log);
      node.store().touch(log);
    }
    return added;
  }

  private static RangeSet listed(ReplicaState replica, LogIndex log) {
    for (LogIndex.Listing listing : log.listings()) {
      if (listing.replica() == replica && listing.table() == null) {
        return listing.ranges();
      }
    }
    return new RangeSet();
  }
}
