package io.fencewire.api;

import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.GossipCommand.Publish;
import io.fencewire.bus.message.RoleAnswer.Here;
import io.fencewire.bus.message.RoleAnswer.Published;
import io.fencewire.bus.message.RoleQuestion.AskInstance;
import io.fencewire.bus.message.RoleQuestion.AskWriter;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Role;
import io.fencewire.peer.RoleInstance;
import io.fencewire.protocol.wire.Bytes;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Takes a batch to the gossip instance that writes it. That is the one in the caller's JVM. If a caller has none, or its
 * commands may arrive in any JVM, it is the topic's writer, on which all JVMs agree. Use it from one context.
 */
final class PublishRouter {
  private static final long TIMEOUT_NANOS = ServerDirectory.ANSWER_MILLIS * 1_000_000;

  /** Gossip answers each publish. Silence for this long after the deadline means that it hangs. */
  private static final long GRACE_MILLIS = Publish.LATE_NANOS_MAX / 1_000_000 + 10_000;

  private final NodeBus bus;
  private final LongSupplier nanoTime;

  // The last search for each topic's writer. The next one follows it, so batches keep their order.
  private final Map<String, Future<Here>> searches = new HashMap<>();

  PublishRouter(NodeBus bus, LongSupplier nanoTime) {
    this.bus = bus;
    this.nanoTime = nanoTime;
  }

  /** Sends a batch to gossip in this JVM if {@code prefersLocal}, and if that runs here. */
  Future<Published> send(
      String topic,
      List<Bytes> bodies,
      List<PeerId> replicas,
      String role,
      boolean isSequence,
      boolean prefersLocal) {
    Publish command = new Publish(
        topic, bodies, nanoTime.getAsLong() + TIMEOUT_NANOS, replicas, role, isSequence);
    if (bus.isClustered() && !prefersLocal) {
      return sendToWriter(command, List.of());
    }
    return bus.askHere(
            bus.addresses().role(Role.GOSSIP),
            command,
            ServerDirectory.ANSWER_MILLIS + GRACE_MILLIS,
            Published.class)
        .recover(problem -> bus.isClustered() && NodeBus.isAbsence(problem)
            ? sendToWriter(command, List.of())
            : Future.failedFuture(problem));
  }

  /** A writer that is closing or undeployed has published nothing of the batch, so the next one takes it. */
  private Future<Published> sendToWriter(Publish command, List<RoleInstance> passed) {
    Future<Here> before = searches.getOrDefault(command.topic(), Future.succeededFuture());
    Future<Here> search = before.transform(ended -> findWriter(command, passed));
    searches.put(command.topic(), search);
    return search
        .andThen(ended -> searches.remove(command.topic(), search))
        .recover(problem -> Future.failedFuture(
            NodeBus.isTimeout(problem)
                ? new NotPublishedException(
                    "publish on '" + command.topic()
                        + "' found no writer in time, because a JVM of the node hangs. The message was not published; retry")
                : problem))
        .compose(writer -> sendTo(writer, command)
            .transform(end -> hasTakenNothing(end) && !passed.contains(writer.instance())
                ? sendToWriter(command, with(passed, writer.instance()))
                : end.succeeded()
                    ? Future.succeededFuture(end.result())
                    : Future.failedFuture(end.cause())));
  }

  private static boolean hasTakenNothing(AsyncResult<Published> end) {
    return end.failed()
        ? NodeBus.isAbsence(end.cause())
        : end.result().obstacle() == Published.Obstacle.CLOSING
            && end.result().numbers().stream().allMatch(number -> number == 0);
  }

  /** The writer answers with its clock, which the deadline needs. */
  private Future<Here> findWriter(Publish command, List<RoleInstance> passed) {
    AskWriter question = new AskWriter(command.topic(), passed);
    return bus.askNear(bus.addresses().role(Role.GOSSIP), question, millisLeft(command), Here.class)
        .compose(named -> bus.ask(
                named.instance(), new AskInstance(), millisLeft(command), Here.class)
            .recover(problem -> NodeBus.isAbsence(problem) && !passed.contains(named.instance())
                ? findWriter(command, with(passed, named.instance()))
                : Future.failedFuture(problem)));
  }

  private Future<Published> sendTo(Here writer, Publish command) {
    long left = command.deadline() - nanoTime.getAsLong();
    Publish timed = command.withDeadline(writer.reading() + left);
    return bus.ask(writer.instance(), timed, millisLeft(command) + GRACE_MILLIS, Published.class)
        .recover(problem -> Future.failedFuture(
            NodeBus.isAbsence(problem)
                    && !bus.members().contains(writer.instance().jvm())
                ? NodeBus.unknownOutcome(
                    "publish on '" + command.topic()
                        + "' got no answer, because the JVM that writes the topic has left the cluster. The message may have been published")
                : problem));
  }

  private long millisLeft(Publish command) {
    return Math.max(1, (command.deadline() - nanoTime.getAsLong()) / 1_000_000);
  }

  private static List<RoleInstance> with(List<RoleInstance> some, RoleInstance another) {
    return Stream.concat(some.stream(), Stream.of(another)).toList();
  }
}
