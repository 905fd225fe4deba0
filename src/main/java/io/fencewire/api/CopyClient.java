package io.fencewire.api;

import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.RoleAnswer.Published;
import io.fencewire.bus.message.SyncMessage.AwaitCopies;
import io.fencewire.bus.message.SyncMessage.CopyResult;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.RoleInstance;
import io.fencewire.protocol.wire.LogRange;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Asks gossip to wait for copies, and turns its results into failures. */
record CopyClient(NodeBus bus, ServerDirectory servers) {
  /** Gossip answers at the timeout. This much later it has failed. */
  private static final long GRACE_MILLIS = 5_000;

  /** The wait for content lasts while it advances. The file service answers when that ends, and when it stops. */
  private static final long CONTENT_MILLIS = 30L * 86_400_000;

  /** Waits for messages that were published together. Never fails. */
  Future<CopyResult> await(Published published, LogRange messages, AwaitCopies wanted) {
    RoleInstance writer = published.writer();
    if (writer == null) {
      return Future.succeededFuture(
          failure("the node's JVM runs a release that does not support copies"));
    }
    AwaitCopies command = wanted.forMessages(messages);
    return bus.ask(writer, command, wanted.timeoutMillis() + GRACE_MILLIS, CopyResult.class)
        .otherwise(problem -> failure("the node did not answer: " + problem));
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
    Future<List<CopyResult>> messages =
        askEachJvm(bus.addresses()::history, command, command.timeoutMillis() + GRACE_MILLIS);
    Future<List<CopyResult>> files = askEachJvm(bus.addresses()::files, command, CONTENT_MILLIS);
    return Future.all(messages, files).compose(all -> {
      List<CopyResult> results =
          Stream.concat(messages.result().stream(), files.result().stream()).toList();
      List<CopyResult> failed =
          results.stream().filter(one -> !one.problem().isEmpty()).toList();
      if (messages.result().isEmpty()) {
        return servers.absent();
      }
      return failed.isEmpty()
          ? Future.succeededFuture(
              results.stream().mapToInt(CopyResult::copies).min().orElseThrow())
          : Future.failedFuture(flushFailure(command, failed));
    });
  }

  private Future<List<CopyResult>> askEachJvm(
      UnaryOperator<String> address, AwaitCopies command, long timeoutMillis) {
    return Future.all(bus.members().stream()
            .map(jvm -> bus.ask(
                    new NodeBus.RemoteListener(jvm, address.apply(jvm)),
                    command,
                    timeoutMillis,
                    CopyResult.class)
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
    return new NotReplicatedException(
        "flush failed"
            + (missing == 0
                ? ""
                : " with " + missing + " messages that have as few as " + copies + " of "
                    + command.copies() + " copies")
            + ": "
            + failed.stream().map(CopyResult::problem).distinct().collect(Collectors.joining("; ")),
        null,
        copies,
        missing,
        failed.stream().mapToLong(CopyResult::abandoned).sum());
  }
}
