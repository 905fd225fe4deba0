package io.fencewire.storage.replica;

import io.fencewire.bus.message.SyncMessage;
import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.HolderReply;
import io.fencewire.bus.message.SyncMessage.HolderRequest;
import io.fencewire.bus.message.SyncMessage.SendRequest;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.LogRange;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Sends {@link HolderRequest}s to one hub, and repeats each until it has a final answer. */
final class HolderLookup {
  private static final long RETRY_MILLIS = 500;

  /** How long the hub may take to fetch what a replica has. Then it names that replica. */
  private static final long WAIT_MILLIS = 10_000;

  private static final int IN_FLIGHT_MAX = 8;

  private final Context node;
  private final ReplicaState hub;
  private final BiConsumer<PeerId, Long> onHolder;
  private final Set<HolderRequest> queue = new LinkedHashSet<>();
  private final long waitUntil;
  private long retryAt;
  private int inFlight;
  private boolean hasWaited;

  /** What all lookups of a node share. The task calls {@link #advance}. */
  record Context(
      TaskScheduler clock, LocalStore store, ReplicationPort port, TaskScheduler.Task task) {}

  /** A lookup that no cursor waits for leaves to the hub all that it can fetch. */
  HolderLookup(
      Context node, ReplicaState hub, boolean isAwaited, BiConsumer<PeerId, Long> onHolder) {
    this.node = node;
    this.hub = hub;
    this.onHolder = onHolder;
    this.waitUntil = isAwaited ? node.clock.now() + WAIT_MILLIS : Long.MAX_VALUE;
  }

  /** Asks for the holders of what the hub's catalog does not show. */
  void addTopic(TopicIndex topic) {
    for (StoreCursor cursor : topic.cursors) {
      queue.add(new HolderRequest(
          topic.name, cursor instanceof TableCursor table ? table.name() : null, true, List.of()));
    }
  }

  /** Asks for the holders of these batches. */
  void addRanges(String topic, @Nullable String table, List<LogRange> ranges) {
    for (int from = 0; from < ranges.size(); from += SyncMessage.RANGES_MAX) {
      List<LogRange> some =
          ranges.subList(from, Math.min(ranges.size(), from + SyncMessage.RANGES_MAX));
      queue.add(new HolderRequest(topic, table, true, List.copyOf(some)));
    }
  }

  /** Sends what is due. Returns whether all is answered. */
  boolean advance() {
    long at = Math.max(retryAt, hub.retryAt());
    while (!queue.isEmpty() && inFlight < IN_FLIGHT_MAX && at <= node.clock.now()) {
      HolderRequest next = queue.iterator().next();
      queue.remove(next);
      send(next);
    }
    if (!queue.isEmpty() && at > node.clock.now()) {
      node.task.at(at);
    }
    return queue.isEmpty() && inFlight == 0;
  }

  /** Whether the hub was fetching meanwhile, so that its listing is outdated. */
  boolean hasWaited() {
    return hasWaited;
  }

  private void send(HolderRequest request) {
    long sentAt = node.clock.now();
    HolderRequest timed =
        new HolderRequest(request.topic(), request.table(), sentAt < waitUntil, request.lacking());
    inFlight++;
    node.port.send(
        new SendRequest(hub.address(), hub.store(), timed, List.of(), List.of()), answer -> {
          inFlight--;
          if (answer instanceof HolderReply reply) {
            take(request, reply, sentAt);
          } else if (answer instanceof SyncFailure failure
              && failure.kind() != FailureKind.UNSUPPORTED) {
            hub.failed(failure.kind(), sentAt);
            queue.add(request);
          }
          node.task.soon();
        });
  }

  private void take(HolderRequest request, HolderReply reply, long sentAt) {
    reply.holders().entrySet().stream()
        .limit(ReplicaSet.AUTHORS_MAX)
        .forEach(one -> onHolder.accept(one.getKey(), one.getValue()));
    TopicIndex topic = node.store.findTopic(request.topic());
    if (topic != null && reply.holders().size() > ReplicaSet.AUTHORS_MAX) {
      node.port.report("find replicas", ReplicaSet.TOO_MANY_AUTHORS);
      topic.report(ReplicaSet.TOO_MANY_AUTHORS);
    }
    if (reply.isPending() && waitUntil != Long.MAX_VALUE) {
      hasWaited = true;
      retryAt = node.clock.now() + RETRY_MILLIS;
      queue.add(request);
      if (sentAt >= waitUntil) { // else a hub could hold the round for ever
        hub.failed(FailureKind.TEMPORARY, sentAt);
      }
    }
  }
}
