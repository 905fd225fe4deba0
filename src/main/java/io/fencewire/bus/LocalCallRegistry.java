package io.fencewire.bus;

import io.fencewire.bus.message.BusRecord;
import io.netty.channel.EventLoop;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.shareddata.Shareable;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Knows which consumers of one Vert.x take {@link LocalCall}s. For each {@code request}, Vert.x registers a reply consumer, a timer and
 * two close hooks. A local call needs none of them, and fails in the same ways. Thread-safe.
 */
final class LocalCallRegistry implements Shareable {
  private final Vertx vertx;
  private final Map<String, List<MessageConsumer<?>>> consumers = new ConcurrentHashMap<>();
  private final Map<EventLoop, PendingCallQueue> queues = new ConcurrentHashMap<>();

  private LocalCallRegistry(Vertx vertx) {
    this.vertx = vertx;
  }

  static LocalCallRegistry of(Vertx vertx) {
    return vertx
        .sharedData()
        .<String, LocalCallRegistry>getLocalMap("fencewire.calls")
        .computeIfAbsent("", none -> new LocalCallRegistry(vertx));
  }

  /**
   * Sends calls to this consumer until it is unregistered. A cluster and the simulator use only requests.
   *
   * @param onEnd runs on any thread. It stands in for the consumer's end handler, which this method takes
   */
  void add(MessageConsumer<?> consumer, Runnable onEnd) {
    if (vertx.isClustered() || vertx instanceof RuntimeEnvironment.Provider) {
      consumer.endHandler(end -> onEnd.run());
      return;
    }
    consumers.merge(
        consumer.address(),
        List.of(consumer),
        (old, added) -> Stream.concat(old.stream(), added.stream()).distinct().toList());
    // The consumer's own thread may be gone with its verticle.
    VertxInternals.callAs(
        VertxInternals.detached(vertx.getOrCreateContext()),
        () -> consumer.endHandler(end -> {
          remove(consumer);
          onEnd.run();
        }));
    if (!consumer.isRegistered()) {
      remove(consumer);
    }
  }

  private void remove(MessageConsumer<?> consumer) {
    consumers.computeIfPresent(consumer.address(), (address, all) -> {
      List<MessageConsumer<?>> rest =
          all.stream().filter(one -> !one.equals(consumer)).toList();
      return rest.isEmpty() ? null : rest;
    });
    queues.values().forEach(queue -> NodeBus.deliver(() -> queue.discard(consumer)));
  }

  /** Opens a call, which the caller must send now. Null unless it is on an event loop, and the address has one such consumer. */
  @Nullable
  LocalCall open(String address, BusRecord record, long timeoutMillis, boolean endsWithCaller) {
    List<MessageConsumer<?>> known = consumers.get(address);
    Context caller = Vertx.currentContext();
    if (known == null
        || known.size() > 1
        || caller == null
        || !caller.owner().equals(vertx)
        || !caller.isEventLoopContext()
        || !VertxInternals.inThread(caller)) {
      return null;
    }
    // In this order, so that a consumer which ends now finds the queue.
    PendingCallQueue queue =
        queues.computeIfAbsent(VertxInternals.eventLoop(caller), PendingCallQueue::new);
    return known.get(0).isRegistered()
        ? new LocalCall(record, queue.add(caller, endsWithCaller, known.get(0), timeoutMillis))
        : null;
  }
}
