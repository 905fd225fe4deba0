package io.fencewire.storage.replica;

import io.fencewire.bus.message.SyncMessage.ReplicaAddress;
import java.util.Collection;
import java.util.List;

/** Runs on a device. Its gateway forwards no proof of a lost tail, so its open readers ask the hubs. */
final class SiteHubPoller {
  /** Each poll costs a handshake on the uplink. */
  private static final long POLL_MILLIS = 3_600_000;

  private final CursorContext node;
  private final Collection<StoreCursor> cursors;
  private final TaskScheduler.Task task;

  SiteHubPoller(CursorContext node, Collection<StoreCursor> cursors) {
    this.node = node;
    this.cursors = cursors;
    this.task = node.clock().task(this::poll);
  }

  /** Plans the next poll, if a gateway has a hub. */
  void schedule() {
    if (!node.topology().storesBehindCaches().isEmpty()) {
      task.after(POLL_MILLIS);
    }
  }

  private void poll() {
    List<TopicIndex> topics = cursors.stream()
        .filter(one -> !(one instanceof TableCursor))
        .map(one -> one.topic)
        .toList();
    if (!topics.isEmpty()) {
      node.topology().storesBehindCaches().stream()
          .map(hub -> node.replicas().found(new ReplicaAddress(hub, ""), true, false))
          .forEach(hub -> node.rounds().holders().poll(hub, topics));
    }
    schedule();
  }
}
