package io.fencewire.storage.replica;

import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.HolderReply;
import io.fencewire.bus.message.SyncMessage.HolderRequest;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import java.util.LinkedHashSet;
import java.util.Set;

/** One replica's part in a {@link HolderSearch}. It repeats each {@link HolderRequest} until it has a final answer. */
final class HolderLookup {
  private static final long RETRY_MILLIS = 500;

  /** How long the hub may take to fetch what a replica has. Then it names that replica. */
  private static final long WAIT_MILLIS = 10_000;

  private static final int IN_FLIGHT_MAX = 8;

  private enum Step {
    /** It asks for what the hub's catalog does not show. */
    TAILS,
    /** It waits for the catalog. */
    CATALOG,
    /** It asks for the batches that are still unlisted. */
    HOLES
  }

  private final HolderSearch search;
  private final HolderSearch.Context node;
  private final ReplicaState replica;
  private final Set<HolderRequest> queue;
  private final long startedAt;
  private Step step = Step.TAILS;
  private long listingTick;
  private long retryAt;
  private int inFlight;

  /** Whether the catalog is read again after the first answers. */
  private boolean isListingOutdated;

  /** The hub's catalog counts if it is read after this tick. */
  HolderLookup(HolderSearch search, ReplicaState replica, long listingTick) {
    this.search = search;
    this.node = search.node;
    this.replica = replica;
    this.listingTick = listingTick;
    this.queue = new LinkedHashSet<>(search.first);
    this.isListingOutdated = queue.stream().anyMatch(HolderRequest::isForEarlierRuns);
    this.startedAt = node.clock().now();
  }

  /** Sends what is due. Returns whether nothing need wait for it: all is answered, or the hub is lost. */
  boolean advance() {
    if (search.isAwaited() ? !replica.isAvailable() : replica.isDown() || !replica.isUsable()) {
      return true;
    }
    // Only its catalog shows whether a node that is no peer is a hub.
    if (step == Step.TAILS && (replica.isConnected() || isListed()) && sendDue()) {
      step = Step.CATALOG;
      if (isListingOutdated) {
        listingTick = node.clock().tick();
        replica.catalog().requested();
        node.replicas().changed();
      }
    }
    if (step == Step.CATALOG && isListed()) {
      step = Step.HOLES;
      queue.addAll(search.listed(replica));
    }
    return step == Step.HOLES && sendDue();
  }

  private boolean isListed() {
    return replica.catalog().wasListedAfter(listingTick);
  }

  /** Returns whether all is answered. */
  private boolean sendDue() {
    if (!search.isAsked.test(replica)) {
      queue.clear();
    }
    long at = Math.max(retryAt, replica.retryAt());
    while (!queue.isEmpty() && inFlight < IN_FLIGHT_MAX && at <= node.clock().now()) {
      HolderRequest next = queue.iterator().next();
      queue.remove(next);
      send(next);
    }
    if (!queue.isEmpty() && at > node.clock().now()) {
      node.task().at(at);
    }
    return queue.isEmpty() && inFlight == 0;
  }

  /** If nothing waits for the search, the hub is left to fetch all that it can. */
  private void send(HolderRequest request) {
    long sentAt = node.clock().now();
    boolean mayWait = !search.isAwaited() || sentAt - startedAt < WAIT_MILLIS;
    inFlight++;
    node.port()
        .send(
            replica.request(
                new HolderRequest(request.topic(), request.table(), mayWait, request.lacking())),
            answer -> {
              inFlight--;
              if (answer instanceof HolderReply reply) {
                take(request, reply, sentAt);
              } else if (answer instanceof SyncFailure failure
                  && failure.kind() != FailureKind.UNSUPPORTED) {
                replica.failed(failure.kind(), sentAt);
                queue.add(request);
              }
              node.task().soon();
            });
  }

  private void take(HolderRequest request, HolderReply reply, long sentAt) {
    reply.holders().entrySet().stream()
        .limit(ReplicaSet.AUTHORS_MAX)
        .forEach(one -> search.named(one.getKey(), one.getValue().toString()));
    TopicIndex topic = node.store().findTopic(request.topic());
    if (topic != null && reply.holders().size() > ReplicaSet.AUTHORS_MAX) {
      node.port().report("find replicas", ReplicaSet.TOO_MANY_AUTHORS);
      topic.report(ReplicaSet.TOO_MANY_AUTHORS);
    }
    if (reply.isPending() && search.isAwaited()) {
      isListingOutdated = true; // the hub has been fetching
      // The first message of a run waits for this answer, which usually needs only the replica's
      // own round trip.
      long waited = node.clock().now() - startedAt;
      retryAt = node.clock().now()
          + (request.isForEarlierRuns() ? Math.min(waited + 10, RETRY_MILLIS) : RETRY_MILLIS);
      queue.add(request);
      if (sentAt - startedAt >= WAIT_MILLIS) { // else a hub could hold the round for ever
        replica.failed(FailureKind.TEMPORARY, sentAt);
      }
    }
  }
}
