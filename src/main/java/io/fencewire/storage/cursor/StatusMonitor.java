package io.fencewire.storage.cursor;

import io.fencewire.peer.SyncStatus;
import io.fencewire.storage.replica.CompletenessPolicy;
import io.fencewire.storage.replica.ReplicaContext;
import io.fencewire.storage.replica.ReplicaSet;
import io.fencewire.storage.replica.TaskScheduler;
import io.fencewire.storage.replica.TopicIndex;
import java.util.Collection;

/** Derives the sync status, and reports its changes to the cursors and to the application. */
final class StatusMonitor {
  private static final long POLL_MILLIS = 1_000;

  private final ReplicaContext node;
  private final UplinkRightsMonitor rights;
  private final Collection<StoreCursor> cursors;
  private final TaskScheduler.Task task;
  private SyncStatus toCursors = SyncStatus.ALONE;
  private SyncStatus toNode = SyncStatus.ALONE;

  StatusMonitor(ReplicaContext node, UplinkRightsMonitor rights, Collection<StoreCursor> cursors) {
    this.node = node;
    this.rights = rights;
    this.cursors = cursors;
    this.task = node.replicas().onChange(this::update);
  }

  /** Whether the catalogs are known, whatever is missing. */
  SyncStatus ofReplicas() {
    ReplicaSet replicas = node.replicas();
    if (!replicas.hasResponsiveLinks()
        || !(node.topology().hasUplink() || replicas.hasSiblings())) {
      return SyncStatus.ALONE;
    }
    boolean isComparing = replicas.isActive()
        && (node.rounds().lookup() == CompletenessPolicy.Lookup.PENDING || replicas.hasUnlisted());
    long count = replicas.all().stream()
        .filter(one -> one.catalog().isListed()
            && !one.isDown()
            && one.isTrusted()
            && !one.catalog().isTruncated())
        .filter(one -> !one.isMemoryOnly() && one.isDurable() && !one.isUnresponsive())
        .count();
    if (count == 0 && !isComparing && replicas.hasUnreachedOffer()) {
      return SyncStatus.ALONE;
    }
    return new SyncStatus(
        isComparing ? SyncStatus.State.SYNCING : SyncStatus.State.IN_SYNC,
        replicas.isActive() ? (int) count : 0,
        0);
  }

  SyncStatus ofNode() {
    SyncStatus known = ofReplicas();
    double background = node.pulls().missing().asDoubleStream().sum();
    double demanded =
        cursors.stream().mapToLong(StoreCursor::missingBatches).asDoubleStream().sum();
    return new SyncStatus(state(known), known.replicas(), (long) Math.max(background, demanded));
  }

  /** The status of one topic, given that {@link #ofReplicas of the replicas}. */
  SyncStatus ofTopic(TopicIndex topic, SyncStatus known) {
    double background = node.pulls().missing(topic).asDoubleStream().sum();
    double demanded = topic.cursors.stream()
        .mapToLong(cursor -> cursor.missingBatches(topic))
        .asDoubleStream()
        .sum();
    boolean isFetching = background > 0
        || demanded > 0
        || (rights.isDenied()
            && node.topology()
                .allFixedUplinks(uplink -> node.gossip().isDenied(uplink, topic.name)))
        || topic.cursors.stream()
            .anyMatch(cursor -> cursor.topic() == topic && cursor.isFetching());
    return new SyncStatus(
        known.state() == SyncStatus.State.IN_SYNC && isFetching
            ? SyncStatus.State.SYNCING
            : known.state(),
        known.replicas(),
        (long) Math.max(background, demanded));
  }

  private SyncStatus.State state(SyncStatus known) {
    return known.state() == SyncStatus.State.IN_SYNC
            && (rights.isDenied()
                || cursors.stream().anyMatch(StoreCursor::isFetching)
                || node.pulls().missing().anyMatch(count -> count > 0))
        ? SyncStatus.State.SYNCING
        : known.state();
  }

  private void update() {
    SyncStatus known = ofReplicas();
    if (!known.equals(toCursors)) {
      toCursors = known;
      cursors.forEach(cursor -> cursor.setNodeStatus(known));
    }
    if (state(known) != toNode.state() || known.replicas() != toNode.replicas()) {
      toNode = ofNode();
      node.port().statusChanged(toNode);
    }
    if (toNode.state() == SyncStatus.State.SYNCING) {
      task.after(POLL_MILLIS); // grace periods end without an event
    }
  }
}
