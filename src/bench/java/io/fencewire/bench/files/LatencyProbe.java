package io.fencewire.bench.files;

import io.fencewire.api.PeerNetwork;
import io.fencewire.peer.PeerId;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The traffic beside a transfer: two small requests and one message a second, and on demand a request with a large reply. */
final class LatencyProbe {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final int SMALL_BYTES = 50;
  private static final int LARGE_BYTES = 20_000;

  private final Vertx vertx;
  private final PeerNetwork network;
  private final List<Future<?>> calls = new ArrayList<>();
  private JsonArray samples = new JsonArray();
  private PeerId peer;
  private long timer = -1;
  private int ticks;
  private int published;

  LatencyProbe(Vertx vertx, PeerNetwork network) {
    this.vertx = vertx;
    this.network = network;
  }

  Future<?> listen() {
    network
        .subscribe("ticks")
        .handler(tick -> received(tick.author(), tick.body().getLong(0)));
    return Future.all(
        network.handle("small", request -> Future.succeededFuture(request.body())),
        network.handle(
            "large", request -> Future.succeededFuture(Buffer.buffer(new byte[LARGE_BYTES]))));
  }

  synchronized Future<Void> start(String identity, boolean asksLarge) {
    peer = PeerId.parse(identity);
    published = 0;
    timer = vertx.setPeriodic(500, due -> tick(asksLarge));
    return Future.succeededFuture();
  }

  /** Waits for the open calls. Returns the number of published messages. */
  synchronized Future<Integer> stop() {
    vertx.cancelTimer(timer);
    timer = -1;
    List<Future<?>> open = List.copyOf(calls);
    calls.clear();
    return Future.join(open).otherwiseEmpty().map(published);
  }

  /** The samples since the last call. Each has a {@code kind}, and {@code millis} or an {@code error}. */
  synchronized JsonArray takeLatencies() {
    JsonArray taken = samples;
    samples = new JsonArray();
    return taken;
  }

  private synchronized void tick(boolean asksLarge) {
    if (timer == -1) {
      return;
    }
    request("small");
    if (ticks++ % 2 == 0) {
      published++;
      // All processes of a Linux machine share the monotonic clock.
      calls.add(network.publish("ticks", Buffer.buffer().appendLong(System.nanoTime())));
    } else if (asksLarge) {
      request("large");
    }
  }

  private void request(String kind) {
    long startNanos = System.nanoTime();
    calls.add(network
        .request(peer, kind, Buffer.buffer(new byte[SMALL_BYTES]), TIMEOUT)
        .andThen(end -> add(kind, startNanos, end.cause())));
  }

  private synchronized void received(PeerId author, long sentNanos) {
    if (author.equals(peer)) {
      add("message", sentNanos, null);
    }
  }

  private synchronized void add(String kind, long startNanos, Throwable problem) {
    samples.add(
        problem == null
            ? JsonObject.of("kind", kind, "millis", (System.nanoTime() - startNanos) / 1e6)
            : JsonObject.of("kind", kind, "error", problem.toString()));
  }
}
