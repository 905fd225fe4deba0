package io.fencewire;

import static io.fencewire.Ear.await;
import static io.fencewire.Ear.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.JsonCommands;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.RetentionFullException;
import io.fencewire.bus.NodeBus;
import io.fencewire.monitor.MetricHelp;
import io.fencewire.monitor.MetricsCollector;
import io.fencewire.peer.Judgement;
import io.fencewire.peer.MessageId;
import io.fencewire.storm.Patience;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes with retention rules that refuse new messages when they are full. */
@Tag("slow")
class RefusingRuleTest {
  private static final Buffer ORDER = Buffer.buffer(new byte[20_000]);

  @TempDir
  private Path folder;

  private final Vertx vertx = Vertx.vertx();
  private final Set<MessageId> handled = ConcurrentHashMap.newKeySet();

  @AfterEach
  void stop() {
    await(vertx.close());
  }

  @Test
  void anOfflineAuthorRefusesUntilItsMessagesHaveCopies() {
    Node till = start("till", rule().put("keep", "2MiB"));
    List<MessageId> published = fill(till);
    assertThat(published).hasSizeBetween(80, 100);
    await(till.close());

    Node smaller = start("till", rule());
    Throwable refusal = failure(smaller.network().publish("orders", ORDER));
    assertThat(refusal)
        .hasMessageContaining("'orders*' is full")
        .hasMessageContaining(published.size() + " own messages have no copy");
    assertThat(JsonCommands.error(refusal).getBoolean("isFull")).isTrue();

    Node hub = start("hub", JsonObject.of("topic", "orders", "keep", "8MiB"));
    read(hub, "orders");
    await(smaller.network().connect(hub.address()));
    Patience.until(() -> handled.containsAll(published), handled::toString);
    assertThat(handled).hasSameSizeAs(published);
    Patience.until(() -> offer(smaller) != null, () -> "the till stays full");
  }

  @Test
  void aLoneNodeIsAWorkQueueIfItsRuleNeedsNoCopy() {
    JsonObject rule = rule(JsonObject.of("name", "billing"));
    Node lone = start("lone", rule);
    read(lone, "orders");
    fill(lone);
    assertThat(failure(lone.network().publish("orders", ORDER)))
        .hasMessageContaining("\"requireCopy\": false");
    await(lone.close());
    Node queue = start("lone", rule.put("requireCopy", false));
    read(queue, "orders");
    for (int job = 0; job < 60; job++) {
      Patience.until(() -> offer(queue) != null, () -> health(queue).encode());
    }
  }

  @Test
  void healthAndMetricsShowTheBacklogBeforeTheRuleIsFull() {
    Node hub = start("hub", rule(JsonObject.of("name", "billing")));
    copy(till(hub), hub, 35);

    Patience.until(() -> health(hub).containsKey("problem"), () -> health(hub).encode());
    assertThat(health(hub).getLong("percent")).isBetween(70L, 90L);
    assertThat(health(hub).getJsonObject("lag").getLong("billing")).isEqualTo(35);
    assertThat(await(MetricsCollector.collect(new NodeBus(vertx, "hub"))).samples())
        .filteredOn(sample -> sample.family().contains("backlog"))
        .hasSize(6)
        .allMatch(sample -> MetricHelp.of(sample.family()) != null
            && "orders*".equals(sample.labels().get("rule")))
        .anyMatch(sample -> sample.family().equals("gossip_backlog_percent"))
        .anyMatch(
            sample -> "billing".equals(sample.labels().get("reader")) && sample.value() == 35);

    read(hub, "orders");
    awaitEmpty(hub);
  }

  @Test
  void aRestartedHubKnowsWhatAnAbsentReaderHadPassed() {
    Node office = start("office", rule());
    JsonObject rule =
        rule(JsonObject.of("name", "billing", "node", office.identity().toString()));
    Node hub = start("hub", rule);
    await(office.network().connect(hub.address()));
    read(office, "orders");
    Node till = till(hub);
    copy(till, hub, 30);
    awaitEmpty(hub);
    List.of(office, till, hub).forEach(node -> await(node.close()));

    Node again = start("hub", rule);
    copy(till(again), again, 35);
    assertThat(health(again).getJsonObject("lag").getLong("billing@" + office.identity()))
        .isEqualTo(35);
  }

  @Test
  void aFewUnreadMessagesInEachSegmentDoNotFillTheRule() {
    Node hub = start("hub", rule(JsonObject.of("name", "billing")));
    read(hub, "orders");
    Node till = till(hub);
    List<MessageId> unread = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      unread.add(await(till.network().publish("orders.rare", Buffer.buffer("tea"))));
      copy(till, hub, 2);
    }
    await(till.close());
    await(hub.close());

    read(start("hub", rule(JsonObject.of("name", "billing"))), "orders.rare");
    Patience.until(() -> handled.containsAll(unread), handled::toString);
  }

  @Test
  void whatTheReadersValidatorIgnoresIsNoBacklog() {
    Node office = start("office", rule());
    Node hub = start(
        "hub", rule(JsonObject.of("name", "billing", "node", office.identity().toString())));
    await(office
        .network()
        .validate(
            "orders",
            order ->
                Future.succeededFuture(order.number() > 1 ? Judgement.IGNORE : Judgement.ACCEPT)));
    await(office.network().connect(hub.address()));
    read(office, "orders");
    Node till = till(hub);
    await(Future.all(
        till.network().publish("orders", ORDER), till.network().publish("orders", ORDER)));
    copy(till, hub, 2);

    awaitEmpty(hub);
  }

  private static JsonObject rule(JsonObject... readers) {
    return JsonObject.of(
        "topic",
        "orders*",
        "keep",
        "1MiB",
        "whenFull",
        "refuse",
        "readers",
        new JsonArray(List.of(readers)));
  }

  private Node start(String name, JsonObject... rules) {
    return await(Fencewire.start(
        vertx,
        new FencewireOptions()
            .setName(name)
            .setKeyFile(folder.resolve(name + ".key").toString())
            .setStorageDirectory(folder.resolve(name).toString())
            .set("gossip.retention", new JsonArray(List.of(rules)))));
  }

  private Node till(Node hub) {
    Node till = start("till");
    await(till.network().connect(hub.address()));
    return till;
  }

  private void read(Node node, String topic) {
    await(node.network().read(topic, "billing", order -> {
      handled.add(order.id());
      return Future.succeededFuture();
    }));
  }

  private static void copy(Node till, Node hub, int count) {
    for (int i = 0; i < count; i++) {
      await(till.network()
          .publish("orders", ORDER, new PublishOptions().setReplicas(hub.identity())));
    }
  }

  /** Null if it is refused. */
  private static @Nullable MessageId offer(Node node) {
    return await(node.network()
        .publish("orders", ORDER)
        .recover(problem -> problem instanceof RetentionFullException
            ? Future.succeededFuture()
            : Future.failedFuture(problem)));
  }

  private static List<MessageId> fill(Node node) {
    return Stream.generate(() -> offer(node))
        .limit(200)
        .takeWhile(Objects::nonNull)
        .toList();
  }

  private static JsonObject health(Node node) {
    return await(node.health())
        .toJson()
        .getJsonObject("gossip")
        .getJsonObject("backlog")
        .getJsonObject("orders*");
  }

  private static void awaitEmpty(Node hub) {
    Patience.until(() -> health(hub).getLong("percent") == 0, () -> health(hub).encode());
  }
}
