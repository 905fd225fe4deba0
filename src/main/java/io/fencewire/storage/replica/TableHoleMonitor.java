package io.fencewire.storage.replica;

import io.fencewire.bus.message.SyncMessage.CatalogEntry;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Starts a round for an open table that lacks what its hubs have evicted, as after a long outage. Only
 * a round asks for the holders of a hole, and a table has no gaps that would start one.
 */
final class TableHoleMonitor {
  private static final long INTERVAL_MILLIS = 5_000;
  private static final long BACKOFF_MIN = 15_000;
  private static final long BACKOFF_MAX = 600_000;

  private final CursorContext node;
  private final Collection<StoreCursor> cursors;
  private final TaskScheduler.Task task;
  private Map<TableCursor, Attempt> attempts = Map.of();

  /** What a round has looked for, in which period of being online, and when it is repeated. */
  private record Attempt(long batches, long onlineSince, long at, long backoff) {}

  TableHoleMonitor(CursorContext node, Collection<StoreCursor> cursors) {
    this.node = node;
    this.cursors = cursors;
    this.task = node.clock().task(this::check);
  }

  /** The state of a replica has changed. */
  void changed() {
    if (cursors.stream().anyMatch(TableCursor.class::isInstance)) {
      task.after(INTERVAL_MILLIS);
    }
  }

  private void check() {
    if (node.rounds().isCatchingUp()) {
      changed();
      return;
    }
    List<ReplicaState> hubs =
        node.topology().upstream().filter(node.topology()::mayNameHolders).toList();
    Map<TableCursor, Attempt> previous = attempts;
    attempts = new HashMap<>();
    for (StoreCursor cursor : cursors) {
      if (cursor instanceof TableCursor table && !hubs.isEmpty() && !isAtHub(table, hubs)) {
        check(table, hubs, previous);
      }
    }
  }

  private void check(
      TableCursor table, List<ReplicaState> hubs, Map<TableCursor, Attempt> previous) {
    long batches = table.topic.logs.values().stream()
        .mapToLong(log -> HolderClient.holesOf(table, log).count())
        .sum();
    if (batches == 0 && hubs.stream().noneMatch(hub -> HolderClient.hasUnreadEnds(hub, table))) {
      return;
    }
    long now = node.clock().now();
    long onlineSince = node.replicas().links().firstAt();
    boolean isRetried =
        batches > 0 || hubs.stream().anyMatch(hub -> HolderClient.lacksHolder(hub, table));
    Attempt last = previous.get(table);
    if (last == null || batches > last.batches || onlineSince != last.onlineSince) {
      last = new Attempt(batches, onlineSince, now, BACKOFF_MIN);
    } else if (isRetried && now >= last.at + last.backoff) {
      last = new Attempt(batches, onlineSince, now, Math.min(BACKOFF_MAX, 2 * last.backoff));
    }
    if (last.at == now) {
      var unused =
          node.rounds().after(node.clock().tick(), SyncRound.Purpose.START, table.topic.name);
    }
    if (isRetried) {
      task.at(last.at + last.backoff);
    }
    attempts.put(table, last);
  }

  /** A hub with the table fetches what its other peers have of it. */
  private static boolean isAtHub(TableCursor table, List<ReplicaState> hubs) {
    return table.topic.logs.values().stream()
        .flatMap(log -> log.listings().stream())
        .anyMatch(one -> table.name().equals(one.table())
            && one.revision() != CatalogEntry.NOT_SERVED
            && hubs.contains(one.replica()));
  }
}
