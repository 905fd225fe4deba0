package io.fencewire.storage.replica;

import io.fencewire.bus.message.SyncMessage.UnmirroredTopics;
import io.fencewire.common.RangeSet;
import io.fencewire.protocol.wire.TopicMessage;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds the topics of which an edge node has more than its peers. Others need it only for those. */
final class MirrorMonitor {
  private static final long INTERVAL_MILLIS = 1_000;

  private final CursorContext node;
  private final TaskScheduler.Task task;
  private @Nullable UnmirroredTopics reported;
  private long checkAt;

  MirrorMonitor(CursorContext node) {
    this.node = node;
    this.task = node.replicas().onChange(this::check);
  }

  /** What the node stores of a log, or what a table covers, has changed. */
  void changed() {
    if (reported != null) {
      task.at(checkAt);
    }
  }

  private void check() {
    if (node.gossip().filter() == null) {
      return;
    }
    if (node.clock().now() < checkAt) {
      task.at(checkAt);
      return;
    }
    Set<ReplicaState> peers = node.replicas().fullPeers().collect(Collectors.toSet());
    boolean isCompared = peers.isEmpty()
        ? node.replicas().hasLinks()
        : peers.stream().anyMatch(one -> one.isListed || !one.isTrusted());
    List<LogIndex> logs = isCompared ? node.store().logs() : List.of();
    Set<String> own = new TreeSet<>();
    Set<String> others = new TreeSet<>();
    for (LogIndex log : logs) {
      if (!TopicMessage.isInternal(log.topic.name) && !isMirrored(log, peers)) {
        (node.store().isOwn(log) ? own : others).add(log.topic.name);
      }
    }
    checkAt = isCompared ? node.clock().now() + INTERVAL_MILLIS + logs.size() / 10 : 0;
    UnmirroredTopics present = new UnmirroredTopics(List.copyOf(own), List.copyOf(others));
    if (!present.equals(reported)) {
      reported = present;
      node.port().mirrorChanged(present);
    }
  }

  private static boolean isMirrored(LogIndex log, Set<ReplicaState> peers) {
    return isListed(log.stored, log, null, peers)
        && log.topic.tables().stream()
            .allMatch(table -> isListed(table.coverage(log.id), log, table.name(), peers));
  }

  /** What follows the peers' last batch is on its way to them. */
  private static boolean isListed(
      RangeSet batches, LogIndex log, @Nullable String table, Set<ReplicaState> peers) {
    RangeSet listed = new RangeSet();
    for (LogIndex.Listing listing : log.listings) {
      if (peers.contains(listing.replica())
          && (listing.table() == null || Objects.equals(listing.table(), table))) {
        listed.addAll(listing.ranges());
      }
    }
    return listed.isEmpty() ? batches.isEmpty() : batches.minus(listed).next(1) > listed.last();
  }
}
