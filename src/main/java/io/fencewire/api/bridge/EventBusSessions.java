package io.fencewire.api.bridge;

import io.fencewire.api.Envelope;
import io.fencewire.api.PeerRequest;
import io.fencewire.api.bridge.TransferFormat.Call;
import io.fencewire.api.bridge.TransferFormat.Result;
import io.fencewire.api.client.ApiAccess;
import io.fencewire.api.client.EnvelopeCodec;
import io.fencewire.api.client.MessageTracer;
import io.fencewire.api.client.UndeliveredRequestException;
import io.fencewire.bus.JobRegistry;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.VertxInternals;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.DrainNotice;
import io.fencewire.protocol.wire.EnvelopeFormat;
import io.fencewire.protocol.wire.WireLimits;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Serves the bridges that send to one inbound address. It delivers their transfers in order, and
 * holds replies for their polls. It runs on the bridge's event loop.
 */
final class EventBusSessions {
  /** A node gets a further request only while it has fewer than are free. */
  private static final int REQUESTS_MAX = 8_192;

  /** Shared in the same way. Running requests may all reply at once, and a reply beyond this is dropped. */
  private static final long REPLY_BYTES_MAX =
      Math.max(64L << 20, Runtime.getRuntime().maxMemory() / 2);

  /** Of all senders' {@link RecentReplies}. */
  private static final long RECENT_BYTES_MAX = 16L << 20;

  /** A node with so many bytes of unfetched replies gets no further request. */
  private static final long REPLY_BYTES_BUSY = 1L << 20;

  private static final int IDLE_MAX = 16_384;
  private static final int ORIGIN_CHARS_MAX = 16;
  private static final long SPARE_POLL_NANOS = 200_000_000L;
  private static final long IDLE_POLL_NANOS = 1_000_000_000L;
  private static final long POLL_NANOS = 10_000_000_000L;

  /** A drain does not wait for a sender that has not polled for this long. */
  private static final long SILENT_NANOS = 3_000_000_000L;

  /** After this long, its replies are dropped. */
  private static final long GONE_NANOS = 60_000_000_000L;

  private final BridgedAddress address;
  private final EventBusReceiver receiver;
  private final Context context;
  private final JobRegistry.Handler jobs;
  private final Map<Sender, Session> active = new HashMap<>();
  private final Map<Sender, InboundSequencer<Incoming>> idle = new LinkedHashMap<>();
  private final Quota requests = new Quota(REQUESTS_MAX);
  private final Quota replyBytes = new Quota(REPLY_BYTES_MAX);
  private boolean isClosed;

  private record Sender(PeerId peer, String origin) {}

  private record Incoming(
      boolean isBatch, List<Call> calls, Context trace, Promise<Buffer> receipt) {}

  private record Poll(Promise<Buffer> answer, long since, long generation) {}

  EventBusSessions(BridgedAddress address, EventBusReceiver receiver, Context context) {
    this.address = address;
    this.receiver = receiver;
    this.context = context;
    this.jobs = JobRegistry.register(
        context.owner(), address.network.bus().addresses().node(), address.topic, () -> {});
  }

  /** Answers a request on the address's topic. */
  Future<Buffer> handle(PeerRequest request) {
    EnvelopeFormat.Head head = EnvelopeCodec.head(request.body());
    String origin = head.get(EventBusFormat.ORIGIN);
    String orderText = head.get(TransferFormat.ORDER);
    Promise<Buffer> answer = Promise.promise();
    if (origin != null && TransferFormat.isPoll(head) && !isClosed) {
      Session session = session(request.from(), origin);
      session.polled(
          new Poll(answer, address.nanoTime(), TransferFormat.readGeneration(request.body())));
    } else if (!jobs.isOpen()) {
      return Future.failedFuture(handedBack());
    } else if (origin == null || orderText == null || origin.equals(address.origin)) {
      return receiver
          .deliver(request.body(), address.options.timeout(null))
          .compose(EventBusReceiver.Delivery::reply);
    } else {
      TransferOrder order = TransferOrder.parse(orderText);
      Incoming transfer = new Incoming(
          order.mode() == TransferOrder.Mode.BATCH,
          TransferFormat.readCalls(request.body()),
          Vertx.currentContext(),
          answer);
      Session session = session(request.from(), origin);
      session.heardAt = address.nanoTime();
      if (!session.sequencer.add(order, transfer, session.heardAt)) {
        answer.complete(TransferFormat.receipt(0, List.of()));
      }
      session.advanceSoon();
    }
    return answer.future();
  }

  private static Throwable handedBack() {
    return new UndeliveredRequestException(NodeBus.BUSY, DrainNotice.HANDED_BACK);
  }

  /** Lets the transfers follow that wait for this publish, in a later task. */
  void published(PeerId author, Envelope<Buffer> message) {
    String origin = ApiAccess.get().reserved(message, EventBusFormat.ORIGIN);
    String order = ApiAccess.get().reserved(message, TransferFormat.ORDER);
    if (origin != null && order != null) {
      Session session = session(author, origin);
      session.sequencer.published(TransferOrder.parse(order).number(), address.nanoTime());
      session.advanceSoon();
    }
  }

  private Session session(PeerId peer, String origin) {
    if (origin.length() > ORIGIN_CHARS_MAX) {
      throw new IllegalArgumentException(
          "the id of a bridge has at most " + ORIGIN_CHARS_MAX + " characters");
    }
    return active.computeIfAbsent(new Sender(peer, origin), Session::new);
  }

  /** Ends the waits that have timed out. */
  void tick() {
    long recentBytes = 0;
    for (Session session : active.values()) {
      recentBytes += session.recent.bytes();
      if (recentBytes > RECENT_BYTES_MAX) {
        session.recent.clear();
      }
    }
    List.copyOf(active.values()).forEach(Session::advance);
  }

  boolean owesReplies() {
    return active.values().stream().anyMatch(session -> session.job != null);
  }

  /** Takes no new message, and waits until the replies are fetched, or the drain times out. */
  Future<Void> drain() {
    return address.network.call(jobs::cancel).andThen(drained -> {
      isClosed = true;
      tick();
    });
  }

  /** A limit of which no node can take more than it leaves. */
  private static final class Quota {
    private final Map<PeerId, Long> used = new HashMap<>();
    private long free;

    private Quota(long limit) {
      free = limit;
    }

    private long usedBy(PeerId peer) {
      return used.getOrDefault(peer, 0L);
    }

    private boolean hasRoom(PeerId peer) {
      return usedBy(peer) < free;
    }

    private void add(PeerId peer, long amount) {
      free -= amount;
      used.merge(peer, amount, Long::sum);
      used.remove(peer, 0L);
    }
  }

  /** One sending bridge, while it has transfers, requests or polls here. */
  private final class Session {
    private final Sender sender;
    private final InboundSequencer<Incoming> sequencer;
    private final Queue<Poll> polls = new ArrayDeque<>();
    private final Queue<Result> replies = new ArrayDeque<>();
    private final RecentReplies recent = new RecentReplies();
    private JobRegistry.@Nullable Job job;
    private int running;
    private long heardAt;
    private boolean isScheduled;

    private Session(Sender sender) {
      this.sender = sender;
      this.sequencer = Objects.requireNonNullElseGet(idle.remove(sender), InboundSequencer::new);
    }

    private void polled(Poll poll) {
      heardAt = poll.since;
      polls.add(poll);
      for (Result again : recent.polled(poll.generation)) {
        replies.add(again);
        requests.add(sender.peer, 1);
        replyBytes.add(sender.peer, again.body().length());
      }
      List<Poll> outdated =
          polls.stream().filter(one -> recent.isOutdated(one.generation)).toList();
      polls.removeAll(outdated);
      outdated.forEach(one -> one.answer.complete(TransferFormat.results(List.of())));
      advanceSoon();
    }

    private void advanceSoon() {
      if (!isScheduled) {
        isScheduled = true;
        address.network.bus().run(context, () -> {
          isScheduled = false;
          advance();
        });
      }
    }

    private void advance() {
      long now = address.nanoTime();
      for (var step = sequencer.next(now); step != null; step = sequencer.next(now)) {
        if (step.isInOrder()) {
          deliver(step.transfer(), 0, new ArrayList<>());
        } else {
          step.transfer().receipt.complete(TransferFormat.receipt(0, List.of()));
        }
      }
      while (!polls.isEmpty() && isPollDue(now)) {
        List<Result> taken = takeReplies();
        recent.add(taken, now);
        polls.remove().answer.complete(TransferFormat.results(taken));
      }
      recent.expire(now);
      while (!replies.isEmpty() && polls.isEmpty() && now - heardAt >= GONE_NANOS) {
        takeReplies();
      }
      if (job != null && running == 0 && (replies.isEmpty() || now - heardAt >= SILENT_NANOS)) {
        JobRegistry.Job ended = job;
        job = null;
        ended.end();
      }
      if (running == 0
          && !isScheduled
          && replies.isEmpty()
          && polls.isEmpty()
          && recent.isEmpty()
          && sequencer.isIdle()
          && active.remove(sender, this)) {
        idle.put(sender, sequencer);
        if (idle.size() > IDLE_MAX) {
          idle.remove(idle.keySet().iterator().next());
        }
      }
    }

    /** A node that stops takes no new poll, so the last one is kept for the requests that still run. */
    private boolean isPollDue(long now) {
      boolean hasSpare = polls.size() > 1;
      if (!jobs.isOpen()) {
        return isClosed || running == 0 || (hasSpare && !replies.isEmpty());
      }
      if (!replies.isEmpty()) {
        return hasSpare || running == 0 || now - heardAt >= SPARE_POLL_NANOS;
      }
      return now - polls.element().since
          >= (running == 0 ? IDLE_POLL_NANOS : hasSpare ? POLL_NANOS : 2 * POLL_NANOS);
    }

    private List<Result> takeReplies() {
      List<Result> taken = new ArrayList<>();
      int bytes = 0;
      while (!replies.isEmpty()
          && bytes + replies.element().body().length() <= WireLimits.PRIVATE_BODY_MAX) {
        bytes += replies.element().body().length();
        taken.add(replies.remove());
      }
      requests.add(sender.peer, -taken.size());
      replyBytes.add(sender.peer, -bytes);
      return taken;
    }

    /** Delivers the calls from this index on, each in its own task. */
    private void deliver(Incoming transfer, int index, List<Result> errors) {
      if (index == transfer.calls.size()) {
        confirm(transfer, index, errors);
        return;
      }
      Call call = transfer.calls.get(index);
      Future<?> delivered = transfer.isBatch
          ? MessageTracer.process(
              VertxInternals.duplicate(context),
              MessageTracer.Receiver.unnamed(address.topic),
              address.topic,
              null,
              call.body(),
              () -> deliver(call))
          : VertxInternals.callAs(transfer.trace, () -> deliver(call));
      delivered.onComplete(end -> address.network.bus().run(context, () -> {
        if (end.cause() instanceof UndeliveredRequestException refusal) {
          if (!transfer.isBatch) {
            transfer.receipt.fail(refusal); // the load balancer tries another node
          }
          confirm(transfer, index, errors);
          return;
        }
        if (end.failed()) {
          errors.add(TransferFormat.error(call.id(), address.name, end.cause()));
        }
        deliver(transfer, index + 1, errors);
      }));
    }

    private Future<?> deliver(Call call) {
      Duration timeout = address.options.timeout(Duration.ofMillis(call.timeoutMillis()));
      if (!jobs.isOpen()) {
        return Future.failedFuture(handedBack());
      }
      if (EnvelopeCodec.head(call.body()).get(EventBusFormat.SEND) != null) {
        return receiver.deliver(call.body(), timeout);
      }
      if (!requests.hasRoom(sender.peer) || replyBytes.usedBy(sender.peer) >= REPLY_BYTES_BUSY) {
        return Future.failedFuture(new UndeliveredRequestException(
            NodeBus.BUSY, "'" + address.name + "' has too many open requests"));
      }
      job = job == null ? jobs.begin(context) : job;
      running++;
      requests.add(sender.peer, 1);
      return receiver.deliver(call.body(), timeout).andThen(delivery -> {
        if (delivery.succeeded()) {
          delivery
              .result()
              .reply()
              .map(this::checkSize)
              .map(body -> new Result(call.id(), body))
              .otherwise(problem -> TransferFormat.error(call.id(), address.name, problem))
              .onSuccess(this::replied);
        } else {
          running--;
          requests.add(sender.peer, -1);
        }
      });
    }

    private Buffer checkSize(Buffer reply) {
      if (reply.length() > WireLimits.PRIVATE_BODY_MAX) {
        throw new IllegalArgumentException(
            "a reply has at most " + WireLimits.PRIVATE_BODY_MAX + " bytes, not " + reply.length());
      }
      if (!replyBytes.hasRoom(sender.peer)) {
        throw new IllegalStateException("the reply was dropped, because "
            + replyBytes.usedBy(sender.peer) + " bytes of replies wait for this node");
      }
      return reply;
    }

    private void replied(Result result) {
      running--;
      replies.add(result);
      replyBytes.add(sender.peer, result.body().length());
      advanceSoon();
    }

    private void confirm(Incoming transfer, int taken, List<Result> errors) {
      transfer.receipt.tryComplete(TransferFormat.receipt(taken, errors));
      sequencer.delivered(taken == transfer.calls.size(), address.nanoTime());
      advanceSoon();
    }
  }
}
