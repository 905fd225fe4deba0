package io.fencewire.app.admin;

import io.fencewire.api.FileReference;
import io.fencewire.api.FileTopic;
import io.fencewire.api.MessageStream;
import io.fencewire.peer.SyncStatus;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.ext.web.RoutingContext;
import java.time.Duration;
import java.time.Instant;
import java.util.function.BiConsumer;

/** Replays the references of a topic for one request. A node's own list has only those that it stores. */
final class ReferenceReplay {
  /** How a replay has ended. */
  enum Outcome {
    /** It has delivered all that the reachable nodes have. */
    COMPLETE(""),
    /** It has delivered what this node has. */
    ALONE("the node reaches no other node that stores messages, and those may have other files"),
    /** It has delivered a part. */
    TIMEOUT("the replay of the topic has timed out, so there may be other files");

    private final String problem;

    Outcome(String problem) {
      this.problem = problem;
    }

    /** Why files may be missing; empty if none is. */
    String problem() {
      return problem;
    }
  }

  private ReferenceReplay() {}

  /** Passes on each reference with its time, until the replay has caught up, the time is over or the client has left. */
  static Future<Outcome> run(
      RoutingContext routing,
      FileTopic topic,
      Duration timeout,
      BiConsumer<FileReference, Instant> taker) {
    MessageStream<FileReference> stream = topic.references().replay();
    Promise<Outcome> end = Promise.promise();
    long timer =
        routing.vertx().setTimer(timeout.toMillis(), due -> end.tryComplete(Outcome.TIMEOUT));
    HttpResponder.onDisconnect(routing, () -> end.tryComplete(Outcome.TIMEOUT));
    stream
        .exceptionHandler(end::tryFail)
        .gapHandler(gap -> {}) // evicted references, and messages that are none
        .expiredHandler(message -> {})
        .caughtUpHandler(all -> end.tryComplete(
            stream.status().state() == SyncStatus.State.ALONE ? Outcome.ALONE : Outcome.COMPLETE))
        .handler(message -> taker.accept(message.body(), message.time()));
    return end.future().andThen(ended -> {
      routing.vertx().cancelTimer(timer);
      var _ = stream.cancel(); // the response does not wait for a node that hangs
    });
  }
}
