package io.fencewire.bus;

import io.netty.channel.EventLoop;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** The open {@link LocalCall}s of one event loop, by deadline. They share one timer. Its state is confined to that loop. */
final class PendingCallQueue {
  /** Later deadlines could overflow. */
  private static final long TIMEOUT_MAX_NANOS = Long.MAX_VALUE / 4;

  private final EventLoop loop;
  private final long startNanos = System.nanoTime();
  private final NavigableSet<PendingCall> open =
      new TreeSet<>((one, other) -> one.deadline != other.deadline
          ? Long.compare(one.deadline, other.deadline)
          : Long.compare(one.number, other.number));
  private long calls;
  private @Nullable ScheduledFuture<?> timer;
  private long timerAt = Long.MAX_VALUE;

  /** A caller's wait. It does not hold the request, because a handler may take an hour. */
  final class PendingCall {
    final MessageConsumer<?> consumer;
    private final long number = calls++;
    private final AtomicBoolean isTaken = new AtomicBoolean();
    private final @Nullable Context verticle;
    private final Promise<Object> result;
    private final long timeoutMillis;
    private final long deadline;

    private PendingCall(
        Context caller, boolean endsWithCaller, MessageConsumer<?> consumer, long timeoutMillis) {
      this.consumer = consumer;
      this.verticle = endsWithCaller && !VertxInternals.isUndeployed(caller) ? caller : null;
      this.result = VertxInternals.promise(caller);
      this.timeoutMillis = timeoutMillis;
      this.deadline =
          now() + Math.min(TIMEOUT_MAX_NANOS, TimeUnit.MILLISECONDS.toNanos(timeoutMillis));
    }

    Future<Object> result() {
      return result.future();
    }

    /** True for only one of the consumer and the discard. Any thread may call it. */
    boolean take() {
      return isTaken.compareAndSet(false, true);
    }

    /** Any thread may call it. As on the bus, the caller gets the reply in a later task. */
    void reply(Object reply) {
      loop.execute(() -> end(reply));
    }

    private void end(Object reply) {
      if (open.remove(this) && (verticle == null || !VertxInternals.isUndeployed(verticle))) {
        if (reply instanceof ReplyException failure) {
          result.fail(failure);
        } else {
          result.complete(reply);
        }
      }
    }
  }

  PendingCallQueue(EventLoop loop) {
    this.loop = loop;
  }

  private long now() {
    return System.nanoTime() - startNanos;
  }

  /**
   * Opens a call.
   *
   * @param endsWithCaller whether the result is dropped if the caller's verticle is undeployed during the call, as Vert.x does it
   */
  PendingCall add(
      Context caller, boolean endsWithCaller, MessageConsumer<?> consumer, long timeoutMillis) {
    PendingCall call = new PendingCall(caller, endsWithCaller, consumer, timeoutMillis);
    open.add(call);
    wakeBy(call.deadline);
    return call;
  }

  /** A reply does not cancel the timer, so most calls find it set. */
  private void wakeBy(long deadline) {
    if (deadline < timerAt) {
      if (timer != null) {
        timer.cancel(false);
      }
      timerAt = deadline;
      timer = loop.schedule(() -> expireBefore(now()), deadline - now(), TimeUnit.NANOSECONDS);
    }
  }

  private void expireBefore(long now) {
    timerAt = Long.MAX_VALUE;
    for (PendingCall call : open) {
      if (call.deadline > now) {
        wakeBy(call.deadline);
        return;
      }
      call.reply(new ReplyException(
          ReplyFailure.TIMEOUT,
          "the request to " + call.consumer.address() + " timed out after " + call.timeoutMillis
              + " ms"));
    }
  }

  /** Fails the calls that an unregistered consumer has not taken. Any thread may call it. */
  void discard(MessageConsumer<?> consumer) {
    loop.execute(() -> {
      for (PendingCall call : open) {
        if (call.consumer.equals(consumer) && call.take()) {
          call.reply(new ReplyException(
              ReplyFailure.TIMEOUT, NodeBus.DISCARDED + " to " + consumer.address()));
        }
      }
    });
  }
}
