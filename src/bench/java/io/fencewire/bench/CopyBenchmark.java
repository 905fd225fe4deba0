package io.fencewire.bench;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.fencewire.Node;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PublishOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.slf4j.LoggerFactory;

/** Compares a publish that waits for one copy with one that waits for its local fsync alone. */
public final class CopyBenchmark {
  private static final int WARM_UP_ROUNDS = 4;
  private static final int ROUNDS = 5;
  private static final long ROUND_NANOS = 1_000_000_000L;

  private CopyBenchmark() {}

  /** The variants take turns, so that each sees the same machine. */
  public static void main(String[] args) throws IOException {
    ((Logger) LoggerFactory.getLogger("io.fencewire")).setLevel(Level.ERROR);
    try (ReplicaGroup group = new ReplicaGroup()) {
      Node hub = group.start("hub", "cache.maxBytes", "16MiB");
      Node till = group.start("till", "cache.maxBytes", "16MiB");
      hub.network()
          .handle("ping", request -> Future.succeededFuture(Buffer.buffer()))
          .await();
      ReplicaGroup.connect(till, hub);
      PeerNetwork network = till.network();
      Buffer body = ReplicaGroup.body(0);
      PublishOptions copy = new PublishOptions().setReplicas(hub.identity());
      Supplier<Future<?>> local = () -> network.publish("orders", body);
      Supplier<Future<?>> copied = () -> network.publish("orders", body, copy);
      Supplier<Future<?>> ping = () -> network.request(hub.identity(), "ping", Buffer.buffer());

      double[] many = rates(64, List.of(local, copied));
      System.out.printf(
          "64 callers: %,.0f a second with a local fsync, %,.0f with one copy: %.2f%n",
          many[0], many[1], many[1] / many[0]);
      double[] one = rates(1, List.of(local, copied, ping));
      System.out.printf(
          "1 caller: %.2f ms with a local fsync, %.2f ms with one copy; a round trip takes %.2f ms%n",
          1e3 / one[0], 1e3 / one[1], 1e3 / one[2]);
    }
  }

  /** The median calls a second of each variant. */
  private static double[] rates(int callers, List<Supplier<Future<?>>> variants) {
    double[][] rates = new double[variants.size()][ROUNDS];
    for (int round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
      for (int i = 0; i < variants.size(); i++) {
        rates[i][Math.max(0, round)] = rate(callers, variants.get(i));
      }
    }
    return Arrays.stream(rates)
        .mapToDouble(all -> Arrays.stream(all).sorted().toArray()[ROUNDS / 2])
        .toArray();
  }

  private static double rate(int callers, Supplier<Future<?>> call) {
    AtomicLong count = new AtomicLong();
    long begun = System.nanoTime();
    Future.all(IntStream.range(0, callers)
            .mapToObj(caller -> Future.<Void>future(done -> loop(call, count, begun, done)))
            .toList())
        .await();
    return count.get() * 1e9 / (System.nanoTime() - begun);
  }

  private static void loop(
      Supplier<Future<?>> call, AtomicLong count, long begun, Promise<Void> done) {
    if (System.nanoTime() - begun > ROUND_NANOS) {
      done.complete();
      return;
    }
    call.get().onFailure(done::fail).onSuccess(result -> {
      count.incrementAndGet();
      loop(call, count, begun, done);
    });
  }
}
