package io.fencewire.bench.fleet;

import io.fencewire.peer.PeerEvent;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Counts what happens in an agent, and records latencies. Any thread may call it. */
final class EventCounter {
  private final Map<String, Long> counts = new ConcurrentHashMap<>();
  private final Queue<Long> millis = new ConcurrentLinkedQueue<>();

  Future<Void> count(String name) {
    add(name, 1);
    return Future.succeededFuture();
  }

  void add(String name, long number) {
    counts.merge(name, number, Long::sum);
  }

  void fail(String name, Throwable problem) {
    if (counts.merge(name + "_failed", 1L, Long::sum) <= 10) {
      System.out.println("FAILED " + name + ": " + problem);
    }
  }

  /** Counts a call and its result, and records the time of a success. */
  Future<?> track(String name, Supplier<Future<?>> call) {
    long begun = System.nanoTime();
    count(name + "_sent");
    return call.get().onFailure(problem -> fail(name, problem)).onSuccess(done -> {
      millis.add((System.nanoTime() - begun) / 1_000_000);
      count(name);
    });
  }

  void countEvent(PeerEvent event) {
    if (event instanceof PeerEvent.Connected up) {
      count(up.connection().address().isThrough() ? "relayed" : "connects");
    } else if (event instanceof PeerEvent.Disconnected down
        && !down.connection().address().isThrough()) {
      count("closed_" + down.reason());
    }
  }

  Map<String, Long> counts() {
    return new TreeMap<>(counts);
  }

  /** The latencies since the last call. */
  List<Long> takeMillis() {
    return Stream.generate(millis::remove).limit(millis.size()).toList();
  }
}
