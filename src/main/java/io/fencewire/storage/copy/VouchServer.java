package io.fencewire.storage.copy;

import io.fencewire.bus.message.SyncMessage.AckDetails;
import io.fencewire.bus.message.SyncMessage.AckMode;
import io.fencewire.bus.message.SyncMessage.AckQuery;
import io.fencewire.bus.message.SyncMessage.AckReply;
import io.fencewire.bus.message.SyncMessage.AckRequest;
import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.LogAck;
import io.fencewire.bus.message.SyncMessage.ReplicaAddress;
import io.fencewire.bus.message.SyncMessage.SendRequest;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.bus.message.SyncMessage.SyncReply;
import io.fencewire.peer.PeerId;
import io.fencewire.storage.replica.ReplicaContext;
import io.fencewire.storage.replica.TaskScheduler;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Lets a hub vouch for another hub's copies, so that a device needs no connection to that one. It asks that hub afresh for each request,
 * and passes its answer on. The requests of many devices share a few to that hub.
 */
final class VouchServer {
  /** A request without news is asked again for no longer. */
  private static final long HOLD_MILLIS = 2_000;

  private static final int IN_FLIGHT_MAX = 4;
  private static final int WAITING_MAX = 32_768;
  private static final int WAITING_PER_AUTHOR_MAX = 16;

  private final ReplicaContext node;
  private final Map<Target, RequestQueue> queues = new HashMap<>();
  private final Map<PeerId, Integer> waitingByAuthor = new HashMap<>();
  private int waitingCount;

  private record Target(PeerId hub, AckMode mode) {}

  private record Waiting(
      PeerId author, List<AckQuery> logs, long deadline, Consumer<SyncReply> reply) {}

  VouchServer(ReplicaContext node) {
    this.node = node;
  }

  void serve(PeerId author, PeerId holder, AckRequest request, Consumer<SyncReply> reply) {
    if (!node.gossip().otherHubs().contains(holder)) {
      reply.accept(
          new SyncFailure(FailureKind.TEMPORARY, "it vouches only for the other hubs of its role"));
    } else if (waitingCount >= WAITING_MAX
        || waitingByAuthor.getOrDefault(author, 0) >= WAITING_PER_AUTHOR_MAX) {
      reply.accept(
          new SyncFailure(FailureKind.TEMPORARY, "too many requests wait for its other hub"));
    } else {
      waitingCount++;
      waitingByAuthor.merge(author, 1, Integer::sum);
      RequestQueue queue =
          queues.computeIfAbsent(new Target(holder, request.mode()), RequestQueue::new);
      queue.waiting.add(
          new Waiting(author, request.logs(), node.clock().now() + HOLD_MILLIS, reply));
      queue.task.soon();
    }
  }

  private void finish(Waiting one, SyncReply reply) {
    waitingCount--;
    waitingByAuthor.computeIfPresent(one.author, (author, count) -> count == 1 ? null : count - 1);
    one.reply.accept(reply);
  }

  /** The requests of one mode for one hub. */
  private final class RequestQueue {
    private final Target target;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private final TaskScheduler.Task task = node.clock().task(this::send);
    private int inFlight;

    private RequestQueue(Target target) {
      this.target = target;
    }

    private void send() {
      while (inFlight < IN_FLIGHT_MAX && !waiting.isEmpty()) {
        List<Waiting> merged = new ArrayList<>();
        List<AckQuery> logs = new ArrayList<>();
        while (!waiting.isEmpty()
            && logs.size() + waiting.element().logs.size() <= AckRequest.LOGS_MAX) {
          logs.addAll(waiting.element().logs);
          merged.add(waiting.remove());
        }
        inFlight++;
        node.port()
            .send(
                new SendRequest(
                    new ReplicaAddress(target.hub, ""),
                    0,
                    new AckRequest(target.mode, logs, true, null)),
                answer -> {
                  inFlight--;
                  if (answer instanceof AckReply reply) {
                    split(merged, reply);
                  } else {
                    fail(merged, answer);
                  }
                  task.soon();
                });
      }
      if (inFlight == 0) {
        queues.remove(target, this);
      }
    }

    /** The hub answers as soon as it has news for one author. The others go on waiting. */
    private void split(List<Waiting> merged, AckReply reply) {
      List<AckReply> replies = new ArrayList<>();
      boolean hasAnyNews = false;
      int from = 0;
      for (Waiting one : merged) {
        AckReply part = new AckReply(
            reply.store(),
            reply.kind(),
            List.copyOf(reply.logs().subList(from, from + one.logs.size())));
        replies.add(part);
        hasAnyNews |= hasNews(one, part);
        from += one.logs.size();
      }
      for (int i = 0; i < merged.size(); i++) {
        Waiting one = merged.get(i);
        if (target.mode != AckMode.NOW
            && hasAnyNews
            && !hasNews(one, replies.get(i))
            && node.clock().now() < one.deadline) {
          waiting.add(one);
        } else {
          finish(one, replies.get(i));
        }
      }
    }

    /** The queued requests fail too, or each would wait for a timeout of its own. */
    private void fail(List<Waiting> merged, SyncReply answer) {
      SyncFailure failure = new SyncFailure(
          FailureKind.TEMPORARY,
          "its other hub has not confirmed"
              + (answer instanceof SyncFailure cause ? ": " + cause.cause() : ""));
      merged.addAll(waiting);
      waiting.clear();
      merged.forEach(one -> finish(one, failure));
    }
  }

  private static boolean hasNews(Waiting one, AckReply reply) {
    for (int i = 0; i < one.logs.size(); i++) {
      LogAck ack = reply.logs().get(i);
      AckDetails details = ack.details();
      if (!MessageRanges.toSet(one.logs.get(i).messages())
              .intersect(MessageRanges.toSet(ack.fsynced()))
              .isEmpty()
          || (details != null && !details.content().isEmpty())) {
        return true;
      }
    }
    return false;
  }
}
