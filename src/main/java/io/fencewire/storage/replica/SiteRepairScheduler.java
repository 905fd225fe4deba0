package io.fencewire.storage.replica;

import io.fencewire.bus.message.SyncMessage.ReplicaAddress;
import io.fencewire.common.BoundedMap;
import io.fencewire.peer.LogId;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs on a hub. It reads a device's catalog if its log has a hole that no replica lists. The gateway
 * has evicted those batches, and the device does not offer what the gateway has acknowledged.
 */
final class SiteRepairScheduler {
  /** The gateway gets this long to list what it has. */
  private static final long DELAY_MILLIS = 15_000;

  private static final long BACKOFF_MAX_MILLIS = 3_600_000;
  private static final int HOLES_MAX = 16_384;

  private final CursorContext node;
  private final Consumer<ReplicaState> readCatalog;
  private final TaskScheduler.Task task;
  private final Map<LogId, Hole> holes = new BoundedMap<>(HOLES_MAX);

  /** The newest hole of a log. */
  private static final class Hole {
    private final String topic;
    private final long last;
    private final long tick;
    private final long since;
    private long dueAt;
    private @Nullable ReplicaState author;

    private Hole(String topic, long last, TaskScheduler clock) {
      this.topic = topic;
      this.tick = clock.tick();
      this.last = last;
      this.since = clock.now();
      this.dueAt = since + DELAY_MILLIS;
    }
  }

  SiteRepairScheduler(CursorContext node, Consumer<ReplicaState> readCatalog) {
    this.node = node;
    this.readCatalog = readCatalog;
    this.task = node.clock().task(this::run);
  }

  /** The background has fetched all that the replicas list of this log. */
  void fetched(LogIndex log) {

    if (!node.topology().repairsSites() || !isForwarded(log)) {
      return;
    }
    long last = lastLacking(log);
    Hole known = holes.get(log.id());
    if (last > 0 && (known == null || (last > known.last && known.author != null))) {
      holes.put(log.id(), new Hole(log.topic().name, last, node.clock()));
      task.after(DELAY_MILLIS);
    }
  }

  private boolean isForwarded(LogIndex log) {
    return !node.replicas().isConnected(authorOf(log))
        && log.listings().stream().anyMatch(one -> node.topology().isOfFleet(one.replica()));
  }

  private static ReplicaAddress authorOf(LogIndex log) {
    return new ReplicaAddress(log.id().author(), "");
  }

  /** The last batch above the floor that is neither here nor on its way; 0 if there is none. */
  private long lastLacking(LogIndex log) {
    long end = log.lastKnown();
    long last = 0;
    for (long from = log.nextAwaited(node.store().floor(log) + 1);
        from <= end && !log.isInFlight(from, node.clock().now());
        from = log.nextAwaited(last + 1)) {
      last = Math.max(from, Math.min(end, log.nextLocal(from) - 1));
    }
    return last;
  }

  private void run() {
    holes
        .entrySet()
        .removeIf(one ->
            node.clock().now() >= one.getValue().dueAt && !repair(one.getKey(), one.getValue()));
    holes.values().stream()
        .mapToLong(hole -> hole.dueAt)
        .filter(at -> at != Long.MAX_VALUE)
        .min()
        .ifPresent(at -> task.at(Math.max(at, node.clock().now() + 1_000)));
  }

  /** Returns whether the hole is still there. */
  private boolean repair(LogId id, Hole hole) {
    TopicIndex topic = node.store().findTopic(hole.topic);
    LogIndex log = topic == null ? null : topic.logs.get(id);
    if (log == null || lastLacking(log) == 0) {
      return false;
    }
    long now = node.clock().now();
    hole.dueAt = now + Math.min(BACKOFF_MAX_MILLIS, now - hole.since);
    ReplicaState asked = hole.author;
    // The author is asked first, because it may have the messages.
    boolean awaitsEnd = now - hole.since >= 2 * DELAY_MILLIS && node.ends().demandFromGateway(log);
    if (asked != null
        && !awaitsEnd
        && asked.catalog().wasListedAfter(hole.tick)
        && !asked.isRemoved()
        && !asked.isDown()
        && !node.pulls().isFetching(log)) {
      hole.dueAt = Long.MAX_VALUE; // the author lacks it too
    } else if (node.topology().isAskedDirectly(id.author())) {
      hole.author = node.replicas().found(authorOf(log), true, false);
      readCatalog.accept(hole.author);
    }
    return true;
  }
}
