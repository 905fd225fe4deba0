package io.fencewire.gossip;

import io.fencewire.protocol.wire.Batch;
import java.util.Collection;
import java.util.List;

/**
 * Hands the recent batches that a gateway has pulled to gossip, for its devices. A device without a directory has no other
 * way to them. A gateway pulls those around a failover: from a hub in reserve, or from a device that has used another uplink.
 */
final class FetchedBatchForwarder {
  /** By then the devices have heard of a new batch, and have requested it. */
  private static final long ANNOUNCED_NANOS = 3_000_000_000L;

  private final Collection<GossipLink> links;
  private final LogRegistry logs;
  private final BatchCache cache;
  private final ItemDeduplicator items;
  private final RepairScheduler repair;
  private final WantedTopics wanted;

  FetchedBatchForwarder(
      Collection<GossipLink> links,
      LogRegistry logs,
      BatchCache cache,
      ItemDeduplicator items,
      RepairScheduler repair,
      WantedTopics wanted) {
    this.links = links;
    this.logs = logs;
    this.cache = cache;
    this.items = items;
    this.repair = repair;
    this.wanted = wanted;
  }

  /** The store has taken this validated batch, under this order key. It has its present age. */
  void forward(Batch batch, long order, long now) {
    LogState log = logs.get(batch.log());
    if (log == null
        || links.isEmpty()
        || log.isSettled(batch.number())
        || batch.age() > TopicFilterExchange.LATE_NANOS / 1_000_000
        || (batch.number() < log.seen() && wouldEvictNewEnd(log, now))) {
      return;
    }
    if (batch.number() > log.seen() + 1) { // no later push would show this hole
      repair.suspect(links.iterator().next(), log.id(), RepairScheduler.PUSH_TIMEOUT_NANOS, now);
    }
    List<GossipLink> others =
        links.stream().filter(link -> !wanted.isDevice(link)).toList();
    cache.acceptStored(log, batch, others, items.use(batch), order, now);
  }

  /** A subscriber learns of a hole from the batches after it, but nothing tells it of an evicted last batch. */
  private boolean wouldEvictNewEnd(LogState log, long now) {
    CachedBatch last = log.held(log.seen());
    return last != null
        && last.position() < cache.halfway()
        && now - last.acceptedAt() < ANNOUNCED_NANOS;
  }
}
