package io.fencewire.storage.replica;

import io.fencewire.bus.message.SyncMessage.HolderReply;
import io.fencewire.bus.message.SyncMessage.HolderRequest;
import io.fencewire.bus.message.SyncMessage.ReplicaAddress;
import io.fencewire.common.BoundedMap;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.LogRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Names the nodes that have what this store can't give. A hub has read their catalogs, so its edge
 * nodes need neither offer themselves nor search the network.
 */
final class HolderServer {
  /** Holders of one log, beside its author. Most have the same. */
  private static final int COPIES_MAX = 3;

  private static final int NOTICED_LOGS_MAX = 4_096;

  private final CursorContext node;
  private final Map<LogId, Long> noticed = new BoundedMap<>(NOTICED_LOGS_MAX);

  HolderServer(CursorContext node) {
    this.node = node;
  }

  /** Whether a log has grown elsewhere, beyond what the catalog shows. True once for each end. */
  boolean hasNews(LogIndex log) {
    long last = log.lastKnown();
    return last > log.highest
        && last > shownEnd(log, true)
        && !Objects.equals(noticed.put(log.id, last), last);
  }

  /** The last batch that the catalog shows. A table also needs what has expired here. */
  private long shownEnd(LogIndex log, boolean isForTable) {
    long end = Math.max(
        Math.max(log.served(false).last(), log.keptEnd),
        isForTable ? 0 : node.store().floor(log));
    for (TableCursor table : log.topic.tables()) {
      end = Math.max(end, table.isListed() ? table.coverage(log.id).last() : 0);
    }
    return end;
  }

  HolderReply serve(PeerId asker, HolderRequest request) {
    Query query = new Query(asker, request);
    if (node.replicas().isActive()) {
      if (request.lacking().isEmpty()) {
        node.store().logs(request.topic()).forEach(query::findUnshown);
        query.findUnlisted();
      } else {
        request.lacking().forEach(query::findRange);
      }
    }
    return new HolderReply(query.holders, query.isPending);
  }

  private final class Query {
    private final PeerId asker;
    private final HolderRequest request;
    private final boolean isOfEdge;
    private final Map<PeerId, Long> holders = new LinkedHashMap<>();
    private boolean isPending;

    private Query(PeerId asker, HolderRequest request) {
      this.asker = asker;
      this.request = request;
      this.isOfEdge = node.gossip().filterOf(asker) != null;
    }

    /** A node that carries all finds the other such nodes by itself. */
    private boolean mayName(ReplicaState replica) {
      return replica.isTrusted()
          && !replica.isDown()
          && !replica.isOwnJvm()
          && !replica.peer().equals(asker)
          && (isOfEdge || isEdge(replica));
    }

    private boolean isEdge(ReplicaState replica) {
      return replica.isMirrored() || node.replicas().isEdgePeer(replica);
    }

    private boolean mayName(LogIndex.Listing listing) {
      boolean isEnd = LogEndFetcher.TABLE.equals(listing.table());
      return mayName(listing.replica())
          && (listing.table() == null
              ? !listing.replica().source().isMemoryOnly()
              : request.isForTable() && !isEnd);
    }

    private void findUnshown(LogIndex log) {
      long end = shownEnd(log, request.isForTable());
      List<LogIndex.Listing> found = new ArrayList<>(0);
      for (LogIndex.Listing listing : log.listings) {
        if (listing.ranges().last() > end
            && mayName(listing)
            && !log.isInFlight(end + 1, node.clock().now())) {
          if (!node.pulls().isFetching(log)) {
            found.add(listing);
          } else if (!isEdge(listing.replica())) {
            awaitOrName(listing.replica());
          }
        }
      }
      name(log, found);
    }

    private void findUnlisted() {
      if (!isOfEdge) {
        return;
      }
      isPending |= node.rounds().lookup() == CompletenessPolicy.Lookup.PENDING;
      for (ReplicaState replica : node.replicas().all()) {
        if (replica.isEdgeLink() || isEdge(replica) || !mayName(replica)) {
          continue;
        }
        if (replica.source().isByTopic() || replica.catalog().isTruncated()) {
          name(replica, 0); // this node does not know all that it has
        } else if (!replica.catalog().isListed()) {
          awaitOrName(replica);
        }
      }
    }

    private void findRange(LogRange range) {
      TopicIndex topic = node.store().findTopic(request.topic());
      LogIndex log = topic == null ? null : topic.logs.get(range.log());
      if (log != null) {
        name(
            log,
            log.listings.stream()
                .filter(one -> one.ranges().next(range.from()) <= range.to() && mayName(one))
                .toList());
      }
      // The index may have dropped the listing of an expired log.
      ReplicaState author = node.replicas().peer(new ReplicaAddress(range.log().author(), ""));
      if (author != null
          && mayName(author)
          && !author.source().isMemoryOnly()
          && (log == null || log.listings.stream().noneMatch(one -> one.replica() == author))) {
        name(author, 0);
      }
    }

    /** What this store is about to get is worth no connection, unless that takes too long. */
    private void awaitOrName(ReplicaState replica) {
      isPending |= request.mayWait();
      if (!request.mayWait()) {
        name(replica, 0);
      }
    }

    /** The author, and a few that add something. Nodes that carry all come first. */
    private void name(LogIndex log, List<LogIndex.Listing> listings) {
      Map<@Nullable String, RangeSet> covered = new HashMap<>();
      Set<ReplicaState> copies = new HashSet<>();
      for (LogIndex.Listing one : listings.stream()
          .sorted(Comparator.comparing(one -> isEdge(one.replica())))
          .toList()) {
        RangeSet known = covered.computeIfAbsent(one.table(), none -> new RangeSet());
        if (one.replica().peer().equals(log.id.author())
            || copies.size() < COPIES_MAX
            || !one.ranges().minus(known).isEmpty()) {
          copies.add(one.replica());
          known.addAll(one.ranges());
          name(one.replica(), one.ranges().last());
        }
      }
    }

    private void name(ReplicaState replica, long last) {
      if (holders.size() < HolderReply.HOLDERS_MAX || holders.containsKey(replica.peer())) {
        holders.merge(replica.peer(), last, Long::sum);
      }
    }
  }
}
