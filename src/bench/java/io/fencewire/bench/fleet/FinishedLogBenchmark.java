package io.fencewire.bench.fleet;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.NetworkOwner;
import io.fencewire.Node;
import io.fencewire.Preset;
import io.fencewire.api.ConsumerOptions;
import io.fencewire.api.OwnerOptions;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.TopicPattern;
import io.fencewire.bus.EventLoopRegistry;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * The mode {@code finished}: what finished logs cost. Two hubs with a group, its instance and two devices run in this JVM,
 * all with presets. One device piles up logs, and the orders of the other are measured before and after.
 */
final class FinishedLogBenchmark {
  private static final int LOGS_PER_START = 500;
  private static final int ORDERS_PER_SECOND = 4;
  private static final Buffer BODY = Buffer.buffer(new byte[100]);
  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
  private static final PublishOptions PATIENT =
      new PublishOptions().setTimeout(Duration.ofMinutes(3));

  private final FleetMeter meter;
  private final int size;
  private final Vertx vertx = Vertx.vertx();
  private final Map<String, String> invitations = new HashMap<>();
  private final Map<String, String> running = new HashMap<>();
  private final AtomicLong handled = new AtomicLong();
  private final JvmProfiler profiler = new JvmProfiler();
  private int starts;
  private long published;

  /** The sums for all nodes. */
  private record Costs(long wireBytes, long diskBytes, long cpuNanos) {
    static Costs now() throws IOException {
      return new Costs(
          FleetMeter.wireBytes(),
          FleetMeter.sum("(?m)^write_bytes: (\\d+)", Files.readString(Path.of("/proc/self/io"))),
          Arrays.stream(THREADS.getAllThreadIds())
              .map(THREADS::getThreadCpuTime)
              .sum());
    }

    JsonObject since(Costs before, long units) {
      return JsonObject.of("bytes", (wireBytes - before.wireBytes) / units)
          .put("disk_bytes", (diskBytes - before.diskBytes) / units)
          .put("cpu_ms", (cpuNanos - before.cpuNanos) / 1e6 / units);
    }
  }

  FinishedLogBenchmark(FleetSettings settings, FleetMeter meter) {
    this.meter = meter;
    this.size = settings.size();
  }

  void run() throws Exception {
    invitations.put(
        "hub1",
        NetworkOwner.createWithHubRole(
                vertx, "owner", "fleet", 2, "127.0.0.1:4130", "127.0.0.1:4131")
            .await());
    NetworkOwner owner =
        NetworkOwner.open(vertx, "owner").await().with(new OwnerOptions().setOffline(true));
    for (String name : List.of("hub2", "old", "fresh", "backend")) {
      invitations.put(
          name, owner.invite(name, name.equals("hub2") ? "hub" : "member").await());
    }
    startHub("hub1", 4130);
    startHub("hub2", 4131);
    startDevice("backend")
        .network()
        .topics(TopicPattern.of("orders/*"))
        .consume("billing", new ConsumerOptions().setHubRole("hub").setConcurrency(32), order -> {
          handled.incrementAndGet();
          return Future.succeededFuture();
        })
        .await();
    Node fresh = startDevice("fresh");
    Node old = startDevice("old");
    for (int i = 0; i < 2_000; i++, published++) { // for the JIT compiler
      fresh.network().publish("orders/fresh", BODY).await();
    }
    measure(fresh, 0);
    Costs before = begin("log");
    for (int done = 0; done < size; done += LOGS_PER_START) {
      Node author = old;
      int count = Math.min(LOGS_PER_START, size - done);
      Future.all(IntStream.range(0, count)
              .mapToObj(topic -> author.network().publish("orders/" + topic, BODY))
              .toList())
          .await();
      published += count;
      old.network().flush(PATIENT).await();
      old.close().await();
      old = startDevice("old");
    }
    awaitHandled();
    end("log", before, size, new JsonObject());
    measure(fresh, size);
    old.close().await();
    old = startDevice("old");
    measureBlocks(old);
  }

  private void measure(Node device, int logs) throws Exception {
    awaitHandled();
    TimeUnit.SECONDS.sleep(FleetSettings.WINDOW_SECONDS);
    Costs before = begin("idle_s");
    TimeUnit.SECONDS.sleep(FleetSettings.WINDOW_SECONDS);
    end("idle_s", before, FleetSettings.WINDOW_SECONDS, JsonObject.of("logs", logs));
    before = begin("order");
    int orders = ORDERS_PER_SECOND * FleetSettings.WINDOW_SECONDS;
    order(device, orders);
    end("order", before, orders, JsonObject.of("logs", logs));
  }

  private void order(Node device, int count) throws Exception {
    for (int i = 0; i < count; i++, published++) {
      device.network().publish("orders/fresh", BODY).await();
      Thread.sleep(1_000 / ORDERS_PER_SECOND);
    }
    awaitHandled();
  }

  /**
   * The most CPU time that an event loop has spent between two turns of a timer, while the old device
   * reconnects, publishes and flushes. CPU time leaves out the pauses of the garbage collector.
   */
  private void measureBlocks(Node old) throws Exception {
    AtomicLong longest = new AtomicLong();
    List<ScheduledFuture<?>> probes = new ArrayList<>();
    running.values().stream()
        .map(name -> EventLoopRegistry.of(vertx).onLoop(vertx.getOrCreateContext(), name, 0))
        .map(context -> ((ContextInternal) context).nettyEventLoop())
        .distinct()
        .forEach(loop -> {
          AtomicLong last = new AtomicLong(Long.MAX_VALUE);
          probes.add(loop.scheduleWithFixedDelay(
              () -> {
                long now = THREADS.getCurrentThreadCpuTime();
                longest.accumulateAndGet(now - last.getAndSet(now), Math::max);
              },
              0,
              2,
              TimeUnit.MILLISECONDS));
        });
    Costs before = begin("reconnect");
    order(old, 10 * ORDERS_PER_SECOND);
    end("reconnect", before, 1, new JsonObject());
    flush(old, "flush");
    before = begin("own_order");
    int orders = ORDERS_PER_SECOND * FleetSettings.WINDOW_SECONDS;
    order(old, orders);
    end("own_order", before, orders, new JsonObject());
    probes.forEach(probe -> probe.cancel(false));
    meter.show("block", JsonObject.of("longest_ms", longest.get() / 1_000_000));
  }

  private void flush(Node node, String measure) throws Exception {
    Costs before = begin(measure);
    long begun = System.nanoTime();
    node.network().flush(PATIENT).await();
    end(measure, before, 1, JsonObject.of("s", (System.nanoTime() - begun) / 1e9));
  }

  private Costs begin(String measure) throws Exception {
    if (JvmProfiler.isWanted("all", measure)) {
      profiler.startRecording();
    }
    return Costs.now();
  }

  private void end(String measure, Costs before, long units, JsonObject more) throws Exception {
    meter.show(measure, Costs.now().since(before, units).mergeIn(more));
    if (JvmProfiler.isWanted("all", measure)) {
      profiler.writeProfile(Path.of("all-" + measure + ".profile"));
    }
  }

  private void awaitHandled() throws Exception {
    if (!FleetCondition.until(() -> handled.get() >= published, 240, 100)) {
      throw new IOException("the group has handled " + handled + " of " + published + " orders");
    }
  }

  private FencewireOptions options(String name, Preset preset) {
    running.put(name, name + "-" + ++starts);
    return new FencewireOptions()
        .setName(running.get(name))
        .setPreset(preset)
        .setDataDirectory(name)
        .setInvitation(Objects.requireNonNull(invitations.get(name)));
  }

  private void startHub(String name, int port) {
    JsonObject group = JsonObject.of("name", "billing", "pattern", "orders/*", "hubRole", "hub");
    Fencewire.start(
            vertx,
            options(name, Preset.HUB).set("listen.port", port).set("groups", JsonArray.of(group)))
        .await();
  }

  private Node startDevice(String name) {
    return Fencewire.start(vertx, options(name, Preset.DEVICE).set("discovery.lan", false))
        .await();
  }
}
