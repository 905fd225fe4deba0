package io.fencewire.bus;

import io.fencewire.bus.message.ReaderCommand;
import io.fencewire.bus.message.ReaderMessage;
import io.fencewire.bus.message.ReaderMessage.KnownReader;
import io.fencewire.bus.message.ReaderMessage.KnownReaders;
import io.fencewire.bus.message.ReaderMessage.ReaderCall;
import io.fencewire.bus.message.ReaderMessage.ReaderPosition;
import io.fencewire.bus.message.ReaderMessage.Refusal;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The named readers of a node that runs in other JVMs of the cluster. */
final class RemoteReaderOffsets implements ReaderOffsets {
  /** A command may wait for the node's other JVMs and for a disk. */
  private static final long TIMEOUT_MILLIS = 60_000;

  /** A list waits only for gossip, 10 s at most. A closing JVM may never reply. */
  private static final long LIST_TIMEOUT_MILLIS = 12_000;

  private final Vertx vertx;
  private final NodeBus bus;

  RemoteReaderOffsets(Vertx vertx, NodeBus bus) {
    this.vertx = vertx;
    this.bus = bus;
  }

  @Override
  public Future<@Nullable Bookmark> open(
      String topic, String name, boolean isFromNow, long timeoutMillis) {
    ReaderCall open = new ReaderCall(topic, name, new ReaderCommand.Open(isFromNow));
    return ReaderOffsets.lock(vertx, bus, topic, name, timeoutMillis)
        .compose(
            lock -> this.<@Nullable Bookmark>askFirst(bus.members().iterator(), jvm -> {
                  long askedAt = RuntimeEnvironment.of(vertx).nanoTime().getAsLong();
                  return ask(jvm, open)
                      .map(position -> new RemoteReaderLease(
                              vertx,
                              bus,
                              command -> ask(jvm, new ReaderCall(topic, name, command)),
                              (ReaderPosition) position,
                              askedAt,
                              lock)
                          .start());
                })
                .onFailure(problem -> lock.release()),
            busy -> Future.succeededFuture());
  }

  @Override
  public Future<ReaderMessage> call(ReaderCall call) {
    return call.command() instanceof ReaderCommand.ListReaders
        ? list(call)
        : askFirst(bus.members().iterator(), jvm -> ask(jvm, call));
  }

  /** Only the JVM that serves a reader knows that it runs, so all are asked. */
  private Future<ReaderMessage> list(ReaderCall call) {
    List<Future<ReaderMessage>> replies =
        bus.members().stream().map(jvm -> ask(jvm, call)).toList();
    return Future.join(replies).transform(all -> {
      Map<List<String>, KnownReader> readers = new LinkedHashMap<>();
      for (Future<ReaderMessage> reply : replies) {
        if (reply.result() instanceof KnownReaders known) {
          known
              .readers()
              .forEach(one -> readers.merge(
                  List.of(one.topic(), one.name()),
                  one,
                  (first, second) -> second.isReading() ? second : first));
        } else if (!NodeBus.isAbsence(reply.cause())) {
          return reply;
        }
      }
      return replies.stream().anyMatch(Future::succeeded)
          ? Future.succeededFuture(new KnownReaders(List.copyOf(readers.values())))
          : noNode();
    });
  }

  private <T extends @Nullable Object> Future<T> askFirst(
      Iterator<String> jvms, Function<String, Future<T>> request) {
    return !jvms.hasNext()
        ? noNode()
        : request
            .apply(jvms.next())
            .recover(problem -> NodeBus.isAbsence(problem)
                ? askFirst(jvms, request)
                : Future.failedFuture(problem));
  }

  private <T extends @Nullable Object> Future<T> noNode() {
    return Future.failedFuture(new NoNodeException("node '" + bus.addresses().node()
        + "' does not run in any JVM of the cluster; it stores the readers' offsets"));
  }

  private Future<ReaderMessage> ask(String jvm, ReaderCall call) {
    return bus.ask(
            new NodeBus.RemoteListener(jvm, bus.addresses().readers(jvm)),
            call,
            call.command() instanceof ReaderCommand.ListReaders
                ? LIST_TIMEOUT_MILLIS
                : TIMEOUT_MILLIS,
            ReaderMessage.class)
        .compose(reply -> reply instanceof Refusal refusal
            ? Future.failedFuture(
                refusal.isArgument()
                    ? new IllegalArgumentException(refusal.reason())
                    : new IllegalStateException(refusal.reason()))
            : Future.succeededFuture(reply));
  }
}
