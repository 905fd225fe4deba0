package io.fencewire.storage.copy;

import io.fencewire.bus.message.SyncMessage.UnmirroredTopics;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.storage.replica.LogIndex;
import io.fencewire.storage.replica.ReplicaContext;
import io.fencewire.storage.replica.ReplicaState;
import io.fencewire.storage.replica.TableCoverage;
import io.fencewire.storage.replica.TaskScheduler;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds the topics of which an edge node has more than its peers. Others need it only for those. */
public final class MirrorMonitor {
  private static final long INTERVAL_MILLIS = 1_000;

  /** How long the peers may take to get and list a log's next batch. */
  private static final long TRANSIT_MILLIS = 15_000;

  /** The same for a known hub. It may be overloaded, and an offer would add connections. */
  private static final long HUB_TRANSIT_MILLIS = 120_000;

  private static final long HOLE = 0;

  private final ReplicaContext node;
  private final CopyTracker copies;
  private final TaskScheduler.Task task;
  private @Nullable UnmirroredTopics reported;
  private long checkAt;
  private Map<LogId, Tail> tails = new HashMap<>();

  // Only time with a peer counts against a tail, so that it adds up over short connections.
  private long connectedMillis;
  private long comparedAt = TaskScheduler.NEVER;

  private record Tail(long first, long sinceMillis) {}

  public MirrorMonitor(ReplicaContext node, CopyTracker copies) {
    this.copies = copies;
    this.node = node;
    this.task = node.replicas().onChange(this::check);
  }

  /** What the node stores of a log, or what a table covers, has changed. */
  public void changed() {
    if (reported != null) {
      task.at(checkAt);
    }
  }

  private void check() {
    if (!node.topology().offersBatches()) {
      reported = null;
      return;
    }
    if (node.clock().now() < checkAt) {
      task.at(checkAt);
      return;
    }
    Set<ReplicaState> peers = node.topology().upstream().collect(Collectors.toSet());
    boolean isCompared = peers.isEmpty()
        ? node.replicas().hasLinks()
        : peers.stream().anyMatch(one -> one.catalog().isListed() || !one.isTrusted());

    Set<String> own = new TreeSet<>();
    Set<String> others = new TreeSet<>();
    Map<LogId, Tail> previous = tails;
    tails = isCompared ? new HashMap<>() : previous;
    connectedMillis += comparedAt == TaskScheduler.NEVER ? 0 : node.clock().now() - comparedAt;
    comparedAt = isCompared ? node.clock().now() : TaskScheduler.NEVER;
    boolean hasHub = node.topology()
        .isNamedUpstream(hub -> hub.isTrusted()
            && (node.replicas().isKnown(hub.peer()) || copies.hasNamed(hub.peer())));
    List<LogIndex> logs = !isCompared
        ? List.of()
        : hasHub
            ? copies.unfinishedLogs().stream()
                .map(node.store()::signedLog)
                .filter(Objects::nonNull)
                .toList()
            : node.store().logs();
    for (LogIndex log : logs) {
      if (!TopicMessage.isInternal(log.topic().name) && !isMirrored(log, peers, hasHub, previous)) {
        (node.store().isOwn(log) ? own : others).add(log.topic().name);
      }
    }
    checkAt = isCompared ? node.clock().now() + INTERVAL_MILLIS + logs.size() / 10 : 0;
    UnmirroredTopics present = new UnmirroredTopics(List.copyOf(own), List.copyOf(others));
    if (!present.equals(reported)) {
      reported = present;
      node.port().mirrorChanged(present);
    }
  }

  /** A known hub names this node to the readers that need it, so acknowledged messages need no offer. */
  private boolean isMirrored(
      LogIndex log, Set<ReplicaState> peers, boolean hasHub, Map<LogId, Tail> previous) {
    OwnLogCopies own = copies.find(log.id());
    Set<PeerId> present = peers.stream().map(ReplicaState::peer).collect(Collectors.toSet());
    BiPredicate<PeerId, StoreCopy> upstream =
        (peer, copy) -> copy.route != StoreCopy.Route.OTHER || present.contains(peer);
    RangeSet open = own == null
        ? new RangeSet()
        : own.withoutKnownCopy(node.replicas()::isKnown, upstream)
            .intersect(node.store().messages(log.id()));
    if (hasHub && open.isEmpty()) {
      return true;
    }
    if (own != null && own.isDeclined(open, upstream)) {
      return false;
    }
    long first = firstUnlisted(log.stored(), log, null, peers);
    for (TableCoverage table : hasHub ? List.<TableCoverage>of() : log.topic().tables()) {
      first = Math.min(first, firstUnlisted(table.coverage(log.id()), log, table.name(), peers));
    }
    if (first == RangeSet.NONE || (first == HOLE && !hasHub)) {
      return first != HOLE;
    }
    return isInTransit(
        log, hasHub ? open.next(0) : first, hasHub ? HUB_TRANSIT_MILLIS : TRANSIT_MILLIS, previous);
  }

  /** What follows the peers' last batch is on its way to them, unless that batch stays the last. */
  private boolean isInTransit(LogIndex log, long first, long millis, Map<LogId, Tail> previous) {
    Tail tail = previous.get(log.id());
    if (tail == null || tail.first != first) {
      tail = new Tail(first, connectedMillis);
    }
    tails.put(log.id(), tail);
    long left = tail.sinceMillis + millis - connectedMillis;
    if (left > 0) {
      task.after(left);
    }
    return left > 0;
  }

  /** The first batch of the tail that the peers don't list; {@link #HOLE} if they lack another. */
  private static long firstUnlisted(
      RangeSet batches, LogIndex log, @Nullable String table, Set<ReplicaState> peers) {
    RangeSet listed = new RangeSet();
    for (LogIndex.Listing listing : log.listings()) {
      if (peers.contains(listing.replica())
          && (listing.table() == null || Objects.equals(listing.table(), table))) {
        listed.addAll(listing.ranges());
      }
    }
    long first = batches.minus(listed).next(1);
    return first == RangeSet.NONE || (!listed.isEmpty() && first > listed.last()) ? first : HOLE;
  }
}
