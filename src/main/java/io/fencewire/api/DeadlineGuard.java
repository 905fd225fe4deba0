package io.fencewire.api;

import io.fencewire.api.client.UndeliveredRequestException;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.message.DirectMessage.Asked;
import io.fencewire.peer.ServerId;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.RequestDeadlineFormat;
import io.vertx.core.Future;
import java.util.function.Function;

/**
 * Keeps a request with a deadline from a handler once that has passed. No clock of one machine is compared with one of
 * another. The guard notes its own time, and then asks the caller's server how much time remains. The caller has answered
 * after that moment, so the sum of the two is never later than the real deadline.
 */
record DeadlineGuard(ServerDirectory servers, RuntimeEnvironment environment) {
  private static final long QUESTION_MILLIS_MAX = 3_600_000;

  /** Two clocks may run at rates that differ by one part in so many. */
  private static final long DRIFT = 1_000;

  /**
   * Calls a handler with the request, without the mark of its deadline.
   *
   * @return fails as not processed if the deadline has passed, or if the caller does not answer
   */
  <T> Future<T> start(Asked asked, Function<Asked, Future<T>> handler) {
    ServerId server = asked.server();
    long timeoutMillis = RequestDeadlineFormat.timeoutMillis(asked.body());
    if (timeoutMillis == 0) {
      return handler.apply(asked);
    }
    if (server == null) {
      return refuse(
          "the request has a deadline, but has come on no connection on which to check it");
    }
    long askedAt = environment.elapsedNanos();
    long questionNanos = Math.min(timeoutMillis, QUESTION_MILLIS_MAX) * 1_000_000;
    return servers
        .with(
            server,
            client -> client.ask(
                server,
                asked.peer(),
                RequestDeadlineFormat.TOPIC,
                asked.call(),
                Bytes.EMPTY,
                questionNanos))
        .transform(reply -> {
          long remaining = reply.failed() || reply.result().failure() != null
              ? 0
              : Math.min(
                  questionNanos,
                  RequestDeadlineFormat.remainingNanos(reply.result().body()));
          RequestDeadline deadline = new RequestDeadline(
              environment::elapsedNanos, askedAt + remaining - remaining / DRIFT);
          Asked unmarked = new Asked(
              asked.peer(),
              asked.topic(),
              asked.call(),
              RequestDeadlineFormat.unmark(asked.body()));
          return deadline.remaining().isZero()
              ? refuse("the request's deadline has passed, or its caller has not confirmed it")
              : deadline.during(() -> handler.apply(unmarked));
        });
  }

  private static <T> Future<T> refuse(String why) {
    return Future.failedFuture(new UndeliveredRequestException(NodeBus.BUSY, why));
  }
}
