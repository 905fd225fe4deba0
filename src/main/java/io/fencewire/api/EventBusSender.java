package io.fencewire.api;

import io.fencewire.bus.VertxInternals;
import io.fencewire.peer.Failure;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.eventbus.ReplyException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Forwards the messages of one outbound address. It runs on the bridge's event loop. */
final class EventBusSender {
  private static final long DRAIN_MILLIS = 2_000;

  /** An attempt gives up after 2 s, but a node whose consumer is back may be backed off for 3 s more. */
  private static final int ATTEMPTS_MAX = 3;

  private final BridgedAddress address;
  private final @Nullable EventBusReceiver local;
  private final OutboundQueue<Outgoing> queue;
  private final MessageConsumer<Object> consumer;
  private @Nullable Promise<Void> drained;

  /** When the last search began that found no consumer. */
  private long absentAt;

  /** A message, with a context that has its trace. */
  private record Outgoing(Message<Object> message, Buffer body, Context context, long queuedAt) {}

  /** Begins to consume. There is a receiver if the address is inbound too. */
  EventBusSender(BridgedAddress address, @Nullable EventBusReceiver local) {
    this.address = address;
    this.local = local;
    this.absentAt = address.nanoTime();
    this.queue = new OutboundQueue<>(address.options.maxQueuedBytes, one -> isSend(one.message));
    this.consumer = address.network.bus().listenInJson(address.name, this::accept);
  }

  Future<Void> started() {
    return consumer.completion();
  }

  private static boolean isSend(Message<?> message) {
    return message.isSend() && message.replyAddress() == null;
  }

  private void accept(Message<Object> message) {
    Outgoing one;
    try {
      Buffer body = EnvelopeCodec.ENVELOPES.encode(address
          .options
          .format
          .encode(message.body(), message.headers())
          .setReserved(EventBusFormat.SEND, isSend(message) ? "" : null)
          .setReserved(EventBusFormat.ORIGIN, message.isSend() ? null : address.origin));
      Context current = Vertx.currentContext();
      one = new Outgoing(
          message,
          body,
          VertxInternals.copyLocals(current, VertxInternals.duplicate(current)),
          address.nanoTime());
      queue.add(one, body.length(), message.isSend());
    } catch (Throwable problem) { // a codec may throw anything
      fail(message, problem);
      return;
    }
    if (message.isSend()) {
      startNext();
    } else {
      start(one);
    }
  }

  private void startNext() {
    for (Outgoing one = queue.next(); one != null; one = queue.next()) {
      start(one);
    }
  }

  /** Ends in a new task, or a queue of immediate failures would overflow the stack. */
  private void start(Outgoing one) {
    VertxInternals.callAs(one.context, () -> address.network.call(() -> forward(one)))
        .onComplete(end -> address.network.bus().run(one.context, () -> {
          if (queue.finish(one) && end.failed()) {
            fail(one.message, end.cause());
          }
          startNext();
          checkDrained();
        }));
  }

  private Future<Void> forward(Outgoing one) {
    if (!one.message.isSend()) {
      return address.network.publish(address.topic, one.body, true, null).mapEmpty();
    }
    // Nobody waits for a send, so its time in the queue does not count.
    Duration left = address.options.timeout.minusMillis(
        isSend(one.message) ? 0 : (address.nanoTime() - one.queuedAt) / 1_000_000);
    if (left.toMillis() < 1) {
      throw new PeerException(Failure.TIMEOUT, "the request timed out behind earlier sends");
    }
    Future<Buffer> reply = local == null
        ? request(one, left, 1)
        : local
            .deliver(one.body)
            .recover(problem -> problem instanceof RequestClient.NotDelivered
                ? request(one, left, 1)
                : Future.failedFuture(problem));
    return reply.compose(bytes -> {
      EventBusFormat.Decoded decoded =
          address.options.format.decode(EnvelopeCodec.ENVELOPES.decode(bytes));
      one.message.reply(decoded.body(), decoded.options());
      return Future.succeededFuture();
    });
  }

  /** A search also answers for the messages that were waiting when it began. Each would take seconds. */
  private Future<Buffer> request(Outgoing one, Duration timeout, int attempt) {
    if (one.queuedAt - absentAt < 0) {
      return Future.failedFuture(
          new PeerException(Failure.NO_HANDLER, "none was found while the message was queued"));
    }
    long began = address.nanoTime();
    return address
        .network
        .requestEncoded(address.topic, one.body, new PeerRequestOptions().setTimeout(timeout))
        .recover(problem -> {
          Failure failure = problem instanceof PeerException failed ? failed.failure() : null;
          if (failure == Failure.NO_HANDLER) {
            absentAt = began;
          }
          Duration left = timeout.minusNanos(address.nanoTime() - began);
          return failure == Failure.NOT_CONNECTED
                  && attempt < ATTEMPTS_MAX
                  && left.toMillis() > 0
                  && drained == null
              ? request(one, left, attempt + 1)
              : Future.failedFuture(problem);
        });
  }

  private void fail(Message<?> message, Throwable problem) {
    ReplyException failure = EventBusFormat.toReplyException(address.name, problem);
    if (message.replyAddress() == null) {
      address.reportLoss(1, failure);
    } else {
      message.reply(failure);
    }
  }

  private void checkDrained() {
    if (drained != null && queue.isEmpty()) {
      drained.tryComplete();
    }
  }

  Future<Void> close() {
    Promise<Void> empty = VertxInternals.promise(Vertx.currentContext());
    drained = empty;
    Future<Void> stopped =
        local == null ? address.network.bus().stop(consumer) : local.stopConsumer(consumer);
    return stopped.eventually(() -> {
      checkDrained();
      return empty.future().timeout(DRAIN_MILLIS, TimeUnit.MILLISECONDS).recover(late -> {
        Throwable closed =
            new IllegalStateException("the bridge was closed before the message was confirmed");
        queue.clear().forEach(one -> fail(one.message, closed));
        return Future.succeededFuture();
      });
    });
  }
}
