package io.fencewire.api;

import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.BusRecord;
import io.fencewire.bus.message.RoleAnswer.Published;
import io.fencewire.bus.message.SyncMessage;
import io.fencewire.bus.message.SyncMessage.AwaitCopies;
import io.fencewire.bus.message.SyncMessage.CopyResult;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.RoleInstance;
import io.fencewire.protocol.wire.LogRange;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Asks gossip to wait for copies, and turns its results into failures. */
record CopyClient(Vertx vertx, NodeBus bus, ServerDirectory servers) {
  /** Gossip answers at the timeout. This much later it has failed. */
  private static final long GRACE_MILLIS = 5_000;

  /** Waits for messages that were published together. Never fails. */
  Future<CopyResult> await(
      Published published, LogRange messages, AwaitCopies wanted, boolean isFile) {
    RoleInstance writer = Objects.requireNonNull(published.writer());
    AwaitCopies command = wanted.forMessages(messages);
    return (isFile
            ? whileAlive(
                command, (question, millis) -> bus.ask(writer, question, millis, BusRecord.class))
            : bus.ask(writer, command, wanted.timeoutMillis() + GRACE_MILLIS, CopyResult.class))
        .otherwise(problem -> failure("the node did not answer: " + problem));
  }

  /** A wait for content lasts while that advances. So after its timeout, gossip is asked again and again whether it still runs. */
  private Future<CopyResult> whileAlive(
      AwaitCopies command, BiFunction<BusRecord, Long, Future<BusRecord>> gossip) {
    Promise<CopyResult> result = Promise.promise();
    gossip
        .apply(command, AwaitCopies.WAIT_MILLIS_MAX)
        .map(CopyResult.class::cast)
        .onComplete(result::tryComplete, result::tryFail);
    probeLater(
        result,
        command.timeoutMillis(),
        () -> gossip.apply(new SyncMessage.AskStatus(), GRACE_MILLIS));
    return result.future();
  }

  private void probeLater(Promise<CopyResult> result, long millis, Supplier<Future<?>> probe) {
    long timer = vertx.setTimer(
        Math.max(1, millis),
        due -> probe
            .get()
            .onComplete(
                alive -> probeLater(result, GRACE_MILLIS, probe),
                problem -> result.tryFail("gossip has stopped answering: " + problem)));
    result.future().onComplete(end -> vertx.cancelTimer(timer));
  }

  private static CopyResult failure(String problem) {
    return new CopyResult(problem, 0, 0, 0, List.of());
  }

  /** The result for one of those messages. */
  static Future<PublishResult> resultFor(MessageId id, AwaitCopies wanted, CopyResult result) {
    int copies = (int) result.acknowledged().stream()
        .filter(range -> range.from() <= id.number() && id.number() <= range.to())
        .count();
    if (result.problem().isEmpty() || copies >= wanted.minimum()) {
      // Only the node knows its default, and its result does not exceed that.
      int reported = Math.max(
          Math.min(wanted.copies(), copies),
          wanted.usesDefaultCopies()
              ? result.copies()
              : Math.min(wanted.copies(), result.copies()));
      return Future.succeededFuture(new PublishResult(id, reported));
    }
    return Future.failedFuture(new NotReplicatedException(
        "message " + id + " is published, and has " + copies + " of " + wanted.copies()
            + " copies: " + result.problem()
            + (result.abandoned() > 0
                ? ""
                : ". Don't publish it again, but call flush to wait longer"),
        id,
        copies,
        1,
        Math.min(1, result.abandoned())));
  }

  /** Waits for what any JVM of the node has published: its messages, and the content of its files. Returns the fewest copies. */
  Future<Integer> flush(AwaitCopies command) {
    return askEachJvm(command).compose(results -> {
      List<CopyResult> failed =
          results.stream().filter(one -> !one.problem().isEmpty()).toList();
      if (results.isEmpty()) {
        return servers.absent();
      }
      return failed.isEmpty()
          ? Future.succeededFuture(
              results.stream().mapToInt(CopyResult::copies).min().orElseThrow())
          : Future.failedFuture(flushFailure(command, failed));
    });
  }

  private Future<List<CopyResult>> askEachJvm(AwaitCopies command) {
    return Future.all(bus.members().stream()
            .map(jvm -> whileAlive(
                    command,
                    (question, millis) -> bus.ask(
                        new NodeBus.RemoteListener(jvm, bus.addresses().history(jvm)),
                        question,
                        millis,
                        BusRecord.class))
                .map(List::of)
                .otherwise(problem -> NodeBus.isAbsence(problem)
                    ? List.of()
                    : List.of(failure("a JVM of the node did not answer: " + problem))))
            .toList())
        .map(all -> all.<List<CopyResult>>list().stream().flatMap(List::stream).toList());
  }

  private static NotReplicatedException flushFailure(AwaitCopies command, List<CopyResult> failed) {
    int copies = failed.stream().mapToInt(CopyResult::copies).min().orElseThrow();
    long missing = failed.stream().mapToLong(CopyResult::missing).sum();
    long abandoned = failed.stream().mapToLong(CopyResult::abandoned).sum();
    return new NotReplicatedException(
        "flush failed"
            + (missing == 0
                ? ""
                : " with " + missing
                    + (missing == 1 ? " message that has " : " messages that have as few as ")
                    + copies + " of " + command.copies() + " copies")
            + (abandoned > 0 && abandoned < missing
                ? "; the loss concerns " + abandoned
                    + " of them, and the others wait for copies or for their confirmation"
                : "")
            + ": "
            + failed.stream().map(CopyResult::problem).distinct().collect(Collectors.joining("; ")),
        null,
        copies,
        missing,
        abandoned);
  }
}
