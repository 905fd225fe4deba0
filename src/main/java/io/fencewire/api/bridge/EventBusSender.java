package io.fencewire.api.bridge;

import io.fencewire.api.Envelope;
import io.fencewire.api.EventBusBridge;
import io.fencewire.api.PeerException;
import io.fencewire.api.PeerRequestOptions;
import io.fencewire.api.bridge.OutboundQueue.Kind;
import io.fencewire.api.bridge.OutboundQueue.Transfer;
import io.fencewire.api.bridge.TransferOrder.Mode;
import io.fencewire.api.client.ApiAccess;
import io.fencewire.api.client.EnvelopeCodec;
import io.fencewire.api.client.UndeliveredRequestException;
import io.fencewire.bus.EventBusInternals;
import io.fencewire.bus.FutureLoops;
import io.fencewire.bus.HealthRegistry;
import io.fencewire.bus.VertxInternals;
import io.fencewire.peer.Failure;
import io.fencewire.peer.PeerId;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.eventbus.ReplyException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Forwards the messages of one outbound address. It runs on the bridge's event loop. */
final class EventBusSender {
  private static final Logger LOG = LoggerFactory.getLogger(EventBusBridge.class);
  private static final long DRAIN_MILLIS = 2_000;
  private static final long TICK_MILLIS = 250;
  private static final long STALL_LOG_NANOS = 30_000_000_000L;

  /** An attempt gives up after 2 s, but a node whose consumer is back may be backed off for 3 s more. */
  private static final int ATTEMPTS_MAX = 3;

  private final BridgedAddress address;
  private final Context context;
  private final EventBusInterceptor interceptor;
  private final @Nullable EventBusReceiver local;
  private final OutboundQueue<Outgoing> queue;
  private final Queue<Outgoing> localOffers = new ArrayDeque<>();
  private final ReplyPoller poller;
  private final MessageConsumer<Object> consumer;
  private final Runnable removeCheck;
  private volatile String finding = "";
  private @Nullable Promise<Void> drained;
  private long lastId;
  private long stallLoggedAt;
  private boolean isScheduled;
  private boolean isTicking;

  /** When the last search began that found no consumer. */
  private long absentAt;

  /**
   * A message on its way.
   *
   * @param context has its trace
   * @param result ends it: with the encoded reply, which is empty if there is none
   */
  private record Outgoing(
      long id,
      Kind kind,
      Buffer body,
      boolean hasRoomForOrder,
      Context context,
      long queuedAt,
      Duration timeout,
      Promise<Buffer> result)
      implements OutboundQueue.Item {
    @Override
    public int length() {
      return body.length();
    }

    private int callId() {
      return (int) (id & Integer.MAX_VALUE);
    }

    /** Only a request's time in the queue counts. */
    private int millisLeft(long now) {
      return (int) Math.max(
          1, timeout.toMillis() - (kind == Kind.REQUEST ? (now - queuedAt) / 1_000_000 : 0));
    }
  }

  /** Begins to consume. There is a receiver if the address is inbound too. */
  EventBusSender(
      BridgedAddress address,
      Context context,
      EventBusInterceptor interceptor,
      @Nullable EventBusReceiver local) {
    this.address = address;
    this.context = context;
    this.interceptor = interceptor;
    this.local = local;
    this.absentAt = address.nanoTime();
    this.stallLoggedAt = absentAt - STALL_LOG_NANOS;
    this.queue = new OutboundQueue<>(address.options.maxQueuedBytes());
    this.removeCheck = address
        .network
        .bus()
        .health()
        .add(HealthRegistry.Subject.BRIDGE, () -> Future.succeededFuture(finding));
    this.poller = new ReplyPoller(address, context);
    this.consumer = address.network.bus().listenInJson(address.name, this::accept);
  }

  Future<Void> started() {
    return consumer.completion();
  }

  private void accept(Message<Object> message) {
    Promise<Void> write = interceptor.takeWrite(message);
    if (EventBusInterceptor.isLocalOnly(message)) {
      if (message.isSend()) { // the consumers have changed since it was intercepted
        fail(
            message,
            write,
            ApiAccess.get()
                .peerException(Failure.NO_HANDLER, "a localOnly message has missed its consumer"));
      }
      return;
    }
    Outgoing one;
    try {
      one = encode(message);
      queue.admit(one);
    } catch (Throwable problem) { // a codec may throw anything
      fail(message, write, problem);
      return;
    }
    long timer = one.kind == Kind.REQUEST
        ? context.owner().setTimer(one.timeout.toMillis(), late -> expire(one))
        : -1;
    one.result.future().onComplete(end -> {
      context.owner().cancelTimer(timer);
      queue.finish(one);
      poller.forget(one.callId());
      VertxInternals.dispatch(one.context, end, result -> answer(message, write, result));
      advanceSoon();
    });
    localOffers.add(one);
    if (localOffers.size() == 1) {
      offerLocally();
    }
  }

  private Outgoing encode(Message<Object> message) {
    Kind kind = !message.isSend()
        ? Kind.PUBLISH
        : message.replyAddress() == null ? Kind.SEND : Kind.REQUEST;
    Envelope<Buffer> envelope = address.options.format().encode(message.body(), message.headers());
    ApiAccess.get().setReserved(envelope, EventBusFormat.SEND, kind == Kind.SEND ? "" : null);
    ApiAccess.get()
        .setReserved(envelope, EventBusFormat.ORIGIN, kind == Kind.PUBLISH ? address.origin : null);
    return new Outgoing(
        ++lastId,
        kind,
        EnvelopeCodec.ENVELOPES.encode(envelope),
        TransferFormat.hasRoomForOrder(envelope),
        VertxInternals.copyLocals(Vertx.currentContext(), VertxInternals.duplicate(context)),
        address.nanoTime(),
        address.options.timeout(
            kind == Kind.REQUEST
                ? EventBusInternals.timeout(context.owner(), message.replyAddress())
                : null),
        Promise.promise());
  }

  private void expire(Outgoing one) {
    Throwable late = ApiAccess.get()
        .peerException(Failure.TIMEOUT, "no reply came within " + one.timeout.toMillis() + " ms");
    if (queue.withdraw(one)) {
      one.result.tryFail(late);
    } else { // its transfer times out now too, and knows the cause
      context.owner().setTimer(TICK_MILLIS, later -> one.result.tryFail(late));
    }
  }

  /** Prefers a consumer that the interceptor could not see: in another JVM, for example. */
  private void offerLocally() {
    while (!localOffers.isEmpty()) {
      Outgoing one = localOffers.element();
      EventBusReceiver receiver = local;
      if (receiver != null && one.kind != Kind.PUBLISH && receiver.mayHaveConsumer()) {
        VertxInternals.callAs(one.context, () -> receiver.deliver(one.body, one.timeout))
            .onComplete(delivery -> address.network.bus().run(context, () -> {
              if (delivery.succeeded()) {
                delivery
                    .result()
                    .reply()
                    .onComplete(one.result::tryComplete, problem -> failedLocally(one, problem));
              } else {
                failedLocally(one, delivery.cause());
              }
              localOffers.remove();
              offerLocally();
            }));
        return;
      }
      queue.enqueue(localOffers.remove());
      advanceSoon();
    }
  }

  private void failedLocally(Outgoing one, Throwable problem) {
    if (problem instanceof UndeliveredRequestException) {
      queue.enqueue(one);
      advanceSoon();
    } else {
      one.result.tryFail(problem);
    }
  }

  /** In a new task, so that a burst forms batches, and immediate failures can't overflow the stack. */
  private void advanceSoon() {
    if (!isScheduled) {
      isScheduled = true;
      address.network.bus().run(context, this::advance);
    }
  }

  private void advance() {
    isScheduled = false;
    long now = address.nanoTime();
    for (var next = queue.next(now); next != null; next = queue.next(now)) {
      Transfer<Outgoing> transfer = next;
      VertxInternals.callAs(
              transfer.first().context, () -> address.network.call(() -> forward(transfer, now)))
          .onComplete(end -> address.network.bus().run(context, () -> ended(transfer, end)));
    }
    if ((!queue.isEmpty() || !finding.isEmpty()) && !isTicking) {
      isTicking = true;
      context.owner().setTimer(TICK_MILLIS, due -> tick());
    }
    if (drained != null && queue.isEmpty()) {
      drained.tryComplete();
    }
  }

  private void tick() {
    isTicking = false;
    long now = address.nanoTime();
    String cause = queue.longStall(Outgoing::queuedAt, now);
    finding =
        cause.isEmpty() ? "" : "the bridged address '" + address.name + "' is stuck: " + cause;
    String stall = queue.stall(now);
    if (stall != null && now - stallLoggedAt >= STALL_LOG_NANOS) {
      stallLoggedAt = now;
      LOG.warn("The address '{}' is delayed: {}", address.name, stall);
    }
    advanceSoon();
  }

  private Future<Buffer> forward(Transfer<Outgoing> transfer, long now) {
    Outgoing first = transfer.first();
    Buffer body = !first.hasRoomForOrder
        ? first.body
        : TransferFormat.transfer(
            address.origin,
            transfer.order,
            transfer.messages.stream()
                .map(one -> new TransferFormat.Call(one.callId(), one.millisLeft(now), one.body))
                .toList());
    if (transfer.order.mode() == Mode.PUBLISH) {
      return publish(body);
    }
    if (transfer.order.mode() == Mode.BATCH) {
      PeerId peer = Objects.requireNonNull(transfer.peer);
      expectReplies(transfer, peer);
      int millis =
          transfer.messages.stream().mapToInt(one -> one.millisLeft(now)).max().orElseThrow();
      return address.request(context, peer, body, Duration.ofMillis(millis));
    }
    // A long search ends a second early, so that the caller learns the cause.
    int margin = first.timeout.compareTo(BridgeSettings.DEFAULT_TIMEOUT) > 0 ? 1_000 : 0;
    return request(
        transfer, body, Duration.ofMillis(Math.max(1, first.millisLeft(now) - margin)), 1);
  }

  private Future<Buffer> publish(Buffer body) {
    return address.network.publish(address.topic, body, true, null).map(Buffer.buffer());
  }

  private void expectReplies(Transfer<Outgoing> transfer, PeerId peer) {
    for (Outgoing one : transfer.messages) {
      if (one.kind == Kind.REQUEST) {
        poller.expect(peer, one.callId(), one.result, false);
      }
    }
    if (queue.givesReceipts(peer)) { // polling before the receipt saves a round trip
      poller.poll(peer);
    }
  }

  /** A search also answers for the messages that were waiting when it began. Each would take seconds. */
  private Future<Buffer> request(
      Transfer<Outgoing> transfer, Buffer body, Duration timeout, int attempt) {
    if (transfer.first().queuedAt - absentAt < 0) {
      return Future.failedFuture(ApiAccess.get()
          .peerException(Failure.NO_HANDLER, "none was found while the message was queued"));
    }
    long began = address.nanoTime();
    PeerRequestOptions how = new PeerRequestOptions().setTimeout(timeout).setTried(peer -> {
      transfer.sentTo(peer, address.nanoTime());
      expectReplies(transfer, peer);
      advanceSoon();
    });
    return address.network.requestEncoded(address.topic, body, how).recover(problem -> {
      Failure failure = problem instanceof PeerException failed ? failed.failure() : null;
      if (failure == Failure.NO_HANDLER) {
        absentAt = began;
      }
      Duration left = timeout.minusNanos(address.nanoTime() - began);
      return failure == Failure.NOT_CONNECTED
              && attempt < ATTEMPTS_MAX
              && left.toMillis() > 0
              && drained == null
          ? request(transfer, body, left, attempt + 1)
          : Future.failedFuture(problem);
    });
  }

  private void ended(Transfer<Outgoing> transfer, AsyncResult<Buffer> end) {
    advanceSoon();
    boolean isBatch = transfer.order.mode() == Mode.BATCH;
    if (isBatch && end.cause() instanceof PeerException failed && !failed.mayHaveBeenProcessed()) {
      failOvertaken(queue.refused(transfer));
      return;
    }
    if (end.failed()) {
      failed(transfer, end.cause());
      return;
    }
    TransferFormat.Receipt receipt;
    try {
      receipt = TransferFormat.readReceipt(end.result(), transfer.messages.size());
    } catch (RuntimeException malformed) {
      failed(transfer, malformed);
      return;
    }
    if (receipt != null) {
      confirmed(transfer, receipt);
    } else if (isBatch) {
      failed(
          transfer, new IllegalStateException("the node has answered a batch without a receipt"));
    } else {
      queue.ended(transfer, true);
      transfer
          .first()
          .result
          .tryComplete(transfer.first().kind == Kind.REQUEST ? end.result() : Buffer.buffer());
    }
  }

  private void confirmed(Transfer<Outgoing> transfer, TransferFormat.Receipt receipt) {
    PeerId peer = Objects.requireNonNull(transfer.peer);
    failOvertaken(queue.confirmed(transfer, receipt.taken(), address.nanoTime()));
    for (Outgoing one : transfer.messages.subList(0, receipt.taken())) {
      receipt.errors().stream()
          .filter(error -> error.id() == one.callId())
          .forEach(error -> one.result.tryComplete(error.body()));
      if (one.kind == Kind.REQUEST) {
        poller.expect(peer, one.callId(), one.result, true);
      } else {
        one.result.tryComplete(Buffer.buffer());
      }
    }
    poller.poll(peer);
  }

  private void failed(Transfer<Outgoing> transfer, Throwable problem) {
    queue.ended(transfer, false);
    transfer.messages.forEach(one -> one.result.tryFail(problem));
  }

  private static void failOvertaken(List<Outgoing> overtaken) {
    overtaken.forEach(one -> one.result.tryFail(
        "the message was not delivered: its node was silent, and later messages have passed it"));
  }

  private void answer(Message<?> message, Promise<Void> write, AsyncResult<Buffer> end) {
    if (end.failed()) {
      fail(message, write, end.cause());
      return;
    }
    try {
      EventBusFormat.Decoded reply =
          address.options.format().decode(EnvelopeCodec.ENVELOPES.decode(end.result()));
      if (message.replyAddress() == null && reply.body() instanceof ReplyException failure) {
        lose(write, failure);
      } else {
        message.reply(reply.body(), reply.options());
        write.complete();
      }
    } catch (Throwable problem) { // a codec may throw anything
      fail(message, write, problem);
    }
  }

  private void fail(Message<?> message, Promise<Void> write, Throwable problem) {
    ReplyException failure = EventBusFormat.toReplyException(address.name, problem);
    if (message.replyAddress() == null) {
      lose(write, failure);
    } else {
      message.reply(failure);
    }
  }

  private void lose(Promise<Void> write, ReplyException failure) {
    address.reportLoss(1, failure);
    write.tryFail(failure);
  }

  Future<Void> close() {
    removeCheck.run();
    Future<Void> stopped =
        local == null ? address.network.bus().stop(consumer) : local.stopConsumer(consumer);
    return stopped.eventually(() -> drain()
        .recover(late -> {
          // Publishes need no consumer, so those that have waited behind a send still leave.
          for (Outgoing one : queue.unfinished()) {
            if (one.kind == Kind.PUBLISH && queue.withdraw(one)) {
              address
                  .network
                  .call(() -> publish(one.body))
                  .onComplete(one.result::tryComplete, one.result::tryFail);
            } else {
              abandon(one);
            }
          }
          return drain();
        })
        .recover(late -> {
          queue.unfinished().forEach(EventBusSender::abandon);
          return Future.succeededFuture();
        }));
  }

  private Future<Void> drain() {
    Promise<Void> empty = VertxInternals.promise(context);
    drained = empty;
    advanceSoon();
    return FutureLoops.withTimeout(context, empty.future(), DRAIN_MILLIS);
  }

  private static void abandon(Outgoing one) {
    one.result.tryFail("the bridge was closed before the message was confirmed");
  }
}
