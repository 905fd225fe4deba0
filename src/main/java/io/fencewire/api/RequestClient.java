package io.fencewire.api;

import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.api.client.ArgumentCheck;
import io.fencewire.api.client.EnvelopeCodec;
import io.fencewire.api.client.HandlerLimiter;
import io.fencewire.api.client.MessageTracer;
import io.fencewire.api.client.PermissionCheck;
import io.fencewire.api.client.UndeliveredRequestException;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.VertxInternals;
import io.fencewire.bus.message.BusRecord;
import io.fencewire.bus.message.DirectMessage.Asked;
import io.fencewire.bus.message.DirectMessage.Handled;
import io.fencewire.peer.Failure;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Service;
import io.fencewire.policy.PolicyState;
import io.fencewire.policy.Right;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.EnvelopeFormat;
import io.fencewire.protocol.wire.RefusalCause;
import io.fencewire.protocol.wire.RequestDeadlineFormat;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.WireLimits;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.MultiMap;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.spi.tracing.SpanKind;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Sends requests to peers, and runs the handlers of incoming ones. */
record RequestClient(
    Vertx vertx, NodeBus bus, PeerDirectory peers, DeadlineGuard deadlines, LongSupplier nanoTime) {
  private static final int TRIES_MAX = 3;
  private static final long RETRY_MILLIS = 100;
  private static final Duration TIMEOUT_MAX = Duration.ofHours(1);

  /** One request, across all its attempts. */
  private record Call(
      PeerId peer,
      String topic,
      Bytes body,
      long id,
      Duration timeout,
      long until,
      long reachUntil,
      boolean queues) {}

  static void check(String topic, Duration timeout) {
    TopicMessage.check(topic);
    if (timeout.toMillis() < 1 || timeout.compareTo(TIMEOUT_MAX) > 0) {
      throw new IllegalArgumentException("request timeout must be 1ms to 1h, not " + timeout);
    }
  }

  /** The error for an oversized request; null if it fits. */
  static @Nullable PeerException tooLarge(Buffer body) {
    return body.length() <= WireLimits.PRIVATE_BODY_MAX
        ? null
        : new PeerException(
            Failure.TOO_LARGE,
            "a request has at most " + WireLimits.PRIVATE_BODY_MAX + " bytes, not " + body.length()
                + "; use a stream for more");
  }

  /** Sends an encoded request with the current trace. */
  static Future<Buffer> traced(String topic, Buffer body, Function<Buffer, Future<Buffer>> sender) {
    if (EnvelopeCodec.head(body).get(EnvelopeFormat.TIME_TO_LIVE) != null) {
      throw new IllegalArgumentException(
          "a request has a timeout, and no time to live: call setTimeToLive(null)");
    }
    return MessageTracer.send(SpanKind.RPC, topic, body, true, sender);
  }

  /** An encoded request whose timeout is a deadline, if it is to have one. */
  static Buffer marked(Buffer body, boolean hasDeadline, Duration timeout) {
    return hasDeadline
        ? Buffer.buffer(RequestDeadlineFormat.mark(body.getBytes(), timeout.toMillis()))
        : body;
  }

  /** Adapts a handler without headers to encoded bodies. */
  static Function<PeerRequest, Future<Buffer>> bare(Function<PeerRequest, Future<Buffer>> handler) {
    return request -> encoded(
        handler.apply(withBody(request, EnvelopeCodec.BYTES.decode(request.body()))),
        EnvelopeCodec.BYTES);
  }

  /** The same for one with headers. */
  static Function<PeerRequest, Future<Buffer>> withHeaders(
      BiFunction<PeerRequest, MultiMap, Future<Envelope<Buffer>>> handler) {
    return request -> {
      Envelope<Buffer> envelope = EnvelopeCodec.ENVELOPES.decode(request.body());
      return encoded(
          handler.apply(withBody(request, envelope.value()), envelope.headers()),
          EnvelopeCodec.ENVELOPES);
    };
  }

  private static PeerRequest withBody(PeerRequest request, Buffer body) {
    return new PeerRequest(request.from(), request.topic(), request.call(), body);
  }

  private static <T> Future<Buffer> encoded(Future<T> reply, Codec<T> codec) {
    return ArgumentCheck.given(reply, "the handler's future")
        .map(value -> value == null ? null : codec.encode(value));
  }

  Future<Buffer> ask(PeerId peer, String topic, Buffer body, Duration timeout) {
    check(topic, timeout);
    PermissionCheck.require(bus, Right.REQUEST, topic);
    PeerException tooLarge = tooLarge(body);
    long until = nanoTime.getAsLong() + timeout.toNanos();
    long id = RuntimeEnvironment.of(vertx).random().nextLong();
    return tooLarge != null
        ? Future.failedFuture(tooLarge)
        : attempt(
            new Call(
                peer,
                topic,
                Bytes.wrap(body.getBytes()),
                id,
                timeout,
                until,
                until,
                !TopicMessage.isInternal(topic)),
            1);
  }

  /**
   * Sends a request to one of the peers that could answer it.
   *
   * @param call the request id that the handler sees
   * @param timeout the caller's whole timeout, for the error text
   * @param reachUntil the deadline for establishing a connection, if there is none
   */
  Future<Buffer> ask(
      PeerId peer,
      String topic,
      Bytes body,
      long call,
      Duration timeout,
      long until,
      long reachUntil) {
    return attempt(new Call(peer, topic, body, call, timeout, until, reachUntil, false), 1);
  }

  /** Sends a request to this node's own handler. */
  Future<Buffer> askHere(Asked asked, long millis, Duration timeout) {
    String denial = PermissionCheck.localDenial(bus, asked.topic());
    if (denial != null) {
      return Future.failedFuture(new PeerException(Failure.NO_HANDLER, denial));
    }
    return bus.withinBudget(bus.handle(asked.topic(), () -> asked, Math.max(1, millis)))
        .map(body -> Buffer.buffer(body.toArray()))
        .recover(problem -> Future.failedFuture(
            NodeBus.isTimeout(problem)
                ? new PeerException(Failure.TIMEOUT, timedOut(asked.topic(), "this node", timeout))
                : new PeerException(
                    NodeBus.failure(problem), why(problem), NodeBus.refusalCause(problem))));
  }

  /** Retries a request that was never sent: another connection may exist by then. */
  private Future<Buffer> attempt(Call call, int tries) {
    return peers
        .ask(call.peer, call.topic, call.id, call.body, call.until, call.reachUntil, call.queues)
        .compose(replied -> {
          Failure failure = replied.failure();
          if (failure == null) {
            return Future.succeededFuture(VertxInternals.adopt(replied.body().unwrap()));
          }
          boolean again = failure == Failure.NOT_SENT
              && tries < TRIES_MAX
              && call.until - nanoTime.getAsLong() > RETRY_MILLIS * 1_000_000;
          return again
              ? later(() -> attempt(call, tries + 1))
              : Future.failedFuture(failure(call, failure, replied.body()));
        });
  }

  private Future<Buffer> later(Supplier<Future<Buffer>> attempt) {
    Promise<Buffer> promise = Promise.promise();
    vertx.setTimer(RETRY_MILLIS, fired -> attempt.get().onComplete(promise));
    return promise.future();
  }

  private static String timedOut(String topic, String target, Duration timeout) {
    return "request on topic '" + TopicMessage.printable(topic) + "' to " + target
        + " timed out after " + timeout.toMillis() + " ms";
  }

  private PeerException failure(Call call, Failure failure, Bytes body) {
    String why =
        failure == Failure.TIMEOUT ? "" : new String(body.toArray(), StandardCharsets.UTF_8);
    RefusalCause cause = RefusalCause.decode(failure, why);
    if (failure == Failure.BUSY && cause != RefusalCause.HANDED_BACK) {
      return new PeerException(
          failure,
          describe(call.peer) + " has not taken the request on '"
              + TopicMessage.printable(call.topic) + "': "
              + (why.isEmpty() ? "too many requests to it are in flight; retry later" : why));
    }
    return new PeerException(
        failure,
        why.isEmpty()
            ? switch (failure) {
              case NOT_CONNECTED -> "there is no connection to " + call.peer.brief();
              case NO_HANDLER ->
                call.peer.brief() + " has no handler for '" + TopicMessage.printable(call.topic)
                    + "'";
              case UNSUPPORTED -> call.peer.brief() + " does not support requests";
              case TIMEOUT -> timedOut(call.topic, "peer " + call.peer.brief(), call.timeout);
              default -> "";
            }
            : why,
        cause);
  }

  private String describe(PeerId peer) {
    PolicyState policy = bus.policy();
    String member = policy == null
        ? ""
        : policy.current().member(peer, policy.issuerOf(peer)).name();
    return member.isEmpty()
        ? "peer " + peer.brief()
        : "member '" + member + "' (" + peer.brief() + ")";
  }

  /**
   * Registers a handler.
   *
   * @param atOnce its concurrency limit; as many requests may queue, and further ones are refused
   */
  Future<Subscription> handle(
      String topic, int atOnce, Function<PeerRequest, Future<Buffer>> handler) {
    TopicMessage.check(topic);
    if (atOnce < 1) {
      throw new IllegalArgumentException(
          "a handler's concurrency must be 1 or more, not " + atOnce);
    }
    return handle(topic, new HandlerLimiter(atOnce, nanoTime), handler);
  }

  Future<Subscription> handle(
      String topic, HandlerLimiter limiter, Function<PeerRequest, Future<Buffer>> handler) {
    if (!TopicMessage.isInternal(topic)) {
      PermissionCheck.requireToHandle(bus, topic);
      return new HandlerRegistration(
              vertx, bus, topic, limiter, message -> answer(message, limiter, handler))
          .start();
    }
    // The node's own handlers never drain: it needs them until its servers stop.
    return listen(bus, topic, message -> {
          Runnable refusal = () -> NodeBus.fail(message, NodeBus.BUSY, limiter.whyFull());
          limiter.take(
              () -> bus.afterTurn(() -> answer(message, limiter, handler)), refusal, refusal);
        })
        .map(consumer -> () -> bus.stop(consumer));
  }

  static Future<MessageConsumer<BusRecord>> listen(
      NodeBus bus, String topic, Handler<Message<Asked>> handler) {
    return bus.listenAlone(
            bus.addresses().handler(topic), "a handler for '" + topic + "'", Asked.class, handler)
        .map(consumer -> bus.services().add(new Service(topic, false), consumer));
  }

  /** Completes when it has replied. */
  private Future<?> answer(
      Message<Asked> message,
      HandlerLimiter limiter,
      Function<PeerRequest, Future<Buffer>> handler) {
    return deadlines.start(message.body(), asked -> answer(asked, handler)).andThen(end -> {
      limiter.free();
      if (end.succeeded()) {
        NodeBus.answer(message, end.result());
      } else {
        NodeBus.fail(message, code(message.body().topic(), end.cause()), why(end.cause()));
      }
    });
  }

  /** A job that has begun is never called unprocessed, whatever it fails with. */
  private static int code(String topic, Throwable problem) {
    if (problem instanceof UndeliveredRequestException undelivered) {
      return undelivered.code();
    }
    return TopicMessage.isInternal(topic) && NodeBus.isAbsence(problem) ? NodeBus.ABSENT : 500;
  }

  private static String why(Throwable problem) {
    return Objects.requireNonNullElseGet(problem.getMessage(), problem::toString);
  }

  private Future<Handled> answer(Asked asked, Function<PeerRequest, Future<Buffer>> handler) {
    Buffer body = VertxInternals.adopt(asked.body().toArray());
    PeerRequest request = new PeerRequest(asked.peer(), asked.topic(), asked.call(), body);
    return MessageTracer.process(
        vertx.getOrCreateContext(),
        MessageTracer.Receiver.unnamed(asked.topic()),
        asked.topic(),
        null,
        body,
        () -> answer(request, handler));
  }

  private Future<Handled> answer(
      PeerRequest request, Function<PeerRequest, Future<Buffer>> handler) {
    Handler<Throwable> reporter = bus.reporter(); // the peer gets the error, but the bug is local
    Future<Buffer> answer;
    try {
      answer = ArgumentCheck.given(handler.apply(request), "the handler's future");
    } catch (Throwable problem) { // an error, too: else the peer would wait for nothing
      reporter.handle(problem);
      return Future.failedFuture(problem);
    }
    return answer.compose(bytes -> Future.succeededFuture(bytes)
        .map(
            given -> ArgumentCheck.given(given, "the reply (use Buffer.buffer() for an empty one)"))
        // An application may reuse its buffer.
        .map(given -> Handled.of(
            TopicMessage.isInternal(request.topic())
                ? VertxInternals.takeBytes(given)
                : given.getBytes()))
        .onFailure(reporter));
  }
}
