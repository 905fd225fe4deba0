package io.fencewire;

import static io.fencewire.Ear.await;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.api.ReaderOptions;
import io.fencewire.app.admin.AdminVerticle;
import io.fencewire.options.AdminOptions;
import io.fencewire.storm.Patience;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** An embedded node in an application's registry. */
class NodeMeterBinderTest {
  private final Vertx vertx = Vertx.vertx();
  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final Node node = start("shop");

  @AfterEach
  void stop() {
    await(vertx.close());
  }

  @Test
  void namesTypesLabelsAndDescriptionsAreThoseOfTheProgram() throws Exception {
    await(node.network().connect(start("till").address()));
    AdminVerticle admin = new AdminVerticle(AdminOptions.at(0), List.of("shop"), new JsonObject());
    await(vertx.deployVerticle(admin));
    bind(node);
    URI metrics = URI.create("http://127.0.0.1:" + admin.port() + "/metrics");
    String program = HttpClient.newHttpClient()
        .send(HttpRequest.newBuilder(metrics).build(), BodyHandlers.ofString())
        .body();

    assertThat(shape(registry.scrape()))
        .hasSizeGreaterThan(400)
        .containsExactlyInAnyOrderElementsOf(shape(program));
    assertThat(handshakes(registry.scrape()))
        .anyMatch(line -> line.endsWith("le=\"+Inf\"} 1"))
        .containsExactlyInAnyOrderElementsOf(handshakes(program));
  }

  /** The lines of a node, without their values. */
  private static Set<String> shape(String text) {
    return text.lines()
        .filter(line -> line.contains("fencewire_"))
        .filter(line -> !line.contains("fencewire_admin_") && !line.contains("_seconds_max"))
        .map(line -> line.startsWith("#") ? line : line.replaceFirst(" [^ ]+$", ""))
        .collect(toSet());
  }

  private static List<String> handshakes(String text) {
    return text.lines()
        .filter(line -> line.matches("fencewire_server_handshake_seconds_(bucket|count|sum).*"))
        .toList();
  }

  @Test
  void aReaderHasItsLagAndItsDeadLettersUntilItIsDeleted() {
    new NodeMeterBinder(node, Duration.ofMillis(50)).bindTo(registry);
    var reader = await(node.network()
        .read(
            "orders",
            "billing",
            new ReaderOptions().setMaxAttempts(1),
            any -> Future.failedFuture("no")));
    await(node.network().publish("orders", Buffer.buffer("tea")));
    awaitReader("dead.letters", 1);
    awaitReader("running", 1);

    await(reader.cancel());
    await(node.network().publish("orders", Buffer.buffer("milk")));
    await(node.network().publish("orders", Buffer.buffer("rum")));
    awaitReader("lag", 2);
    awaitReader("running", 0);

    await(node.network().deleteReader("orders", "billing"));
    Patience.until(() -> !registry.scrape().contains("billing"), registry::scrape);
  }

  private void awaitReader(String name, double value) {
    Patience.until(
        () -> {
          Gauge gauge = registry
              .find("fencewire.history.reader." + name)
              .tags("node", "shop", "topic", "orders", "reader", "billing")
              .gauge();
          return gauge != null && gauge.value() == value;
        },
        registry::scrape);
  }

  @Test
  void twoNodesShareARegistryAndEachTakesItsMetersAway() {
    bind(node);
    NodeMeterBinder other = bind(start("till"));
    assertThat(nodes()).containsOnly("shop", "till");

    await(node.close());
    assertThat(nodes()).containsOnly("till");

    other.close();
    await(other.refresh());
    assertThat(registry.getMeters()).isEmpty();
  }

  @Test
  void aRestartedNodeHasNewMetersWhichTheOldBinderLeavesAlone() {
    await(node.network().publish("orders", Buffer.buffer("tea")));
    NodeMeterBinder old = bind(node);
    assertThat(registry.scrape()).contains("fencewire_gossip_published_total{node=\"shop\"} 1.0");
    await(node.close());

    bind(start("shop"));
    old.close();
    bind(node);

    assertThat(registry.scrape()).contains("fencewire_gossip_published_total{node=\"shop\"} 0.0");
  }

  @Test
  void aNameIsBoundOnce() {
    bind(node).bindTo(registry);

    assertThatThrownBy(() -> bind(node)).hasMessageContaining("'shop' is already bound");
  }

  @Test
  void closingVertxRemovesTheMeters() {
    NodeMeterBinder binder = bind(node);
    await(vertx.close());

    assertThat(registry.getMeters()).isEmpty();
    binder.close();
  }

  @Test
  void aFullWorkerPoolDoesNotDelayTheMeters() {
    NodeMeterBinder binder = bind(node);
    await(node.network().publish("orders", Buffer.buffer("tea")));
    Semaphore gate = new Semaphore(0);
    int workers = VertxOptions.DEFAULT_WORKER_POOL_SIZE;
    List<Future<Boolean>> blocked = IntStream.range(0, workers)
        .mapToObj(i -> vertx.executeBlocking(() -> gate.tryAcquire(1, TimeUnit.MINUTES), false))
        .toList();
    try {
      Patience.until(() -> gate.getQueueLength() == workers, gate::toString);
      await(binder.refresh().timeout(10, TimeUnit.SECONDS));
      assertThat(registry.scrape()).contains("fencewire_gossip_published_total{node=\"shop\"} 1.0");
    } finally {
      gate.release(workers);
      await(Future.join(blocked));
    }
  }

  @Test
  void theThreadOfABinderEndsWithItsNode() {
    Set<Thread> writers = ConcurrentHashMap.newKeySet();
    registry.config().onMeterAdded(meter -> writers.add(Thread.currentThread()));
    bind(node);
    assertThat(writers).extracting(Thread::getName).containsExactly("fencewire-meters-shop");

    await(node.close());
    Patience.until(() -> writers.stream().noneMatch(Thread::isAlive), writers::toString);
  }

  private List<String> nodes() {
    return registry.getMeters().stream()
        .map(Meter::getId)
        .map(id -> id.getTag("node"))
        .toList();
  }

  private NodeMeterBinder bind(Node bound) {
    NodeMeterBinder binder = new NodeMeterBinder(bound);
    binder.bindTo(registry);
    await(binder.refresh());
    return binder;
  }

  private Node start(String name) {
    return await(Fencewire.start(vertx, new FencewireOptions().setName(name)));
  }
}
