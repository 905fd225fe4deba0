package io.fencewire.app.cli;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.api.ConsumerOptions;
import io.fencewire.api.Envelope;
import io.fencewire.api.MessageRejectedException;
import io.fencewire.api.ReaderOptions;
import io.fencewire.api.TopicPattern;
import io.fencewire.app.admin.AdminVerticle;
import io.fencewire.options.AdminOptions;
import io.fencewire.storm.Patience;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code readers} and the other lists, at a node with a folder. */
class ReadersCommandTest {
  private static final String TOPIC = "a b/c+d%";
  private static final String READER = "billing";

  private final Vertx vertx = Vertx.vertx();
  private final AdminVerticle admin =
      new AdminVerticle(AdminOptions.at(0), List.of("shop"), new JsonObject());

  @TempDir
  private Path folder;

  @AfterEach
  void close() {
    await(vertx.close());
  }

  @Test
  void anOperatorFindsDeadLettersHandlesThemAndMovesTheReader() {
    Node node = start();
    String one = done("publish", TOPIC, "one");
    String two = done("publish", TOPIC, "two");
    AtomicBoolean isFixed = new AtomicBoolean();
    node.network()
        .read(
            TOPIC,
            READER,
            new ReaderOptions().setMaxAttempts(1),
            order -> isFixed.get() ? Future.succeededFuture() : Future.failedFuture("no paper"));
    awaitDeadLetters(2);

    assertThat(done("topic", "list")).containsPattern("\\Q" + TOPIC + "\\E +2 +\\d+B ");
    assertThat(done("table", "list")).containsPattern("stock +- +0 ");
    assertThat(done("reader", "dead-letters", TOPIC, READER))
        .hasLineCount(3)
        .containsSubsequence(one, "failed", "no paper", "one", two);
    assertThat(run("reader", "dead-letters", TOPIC, "biling").code()).isNotZero();
    assertThat(run("reader", "seek", TOPIC, "biling", "end").code()).isNotZero();
    assertThat(run("reader", "seek", TOPIC, READER, "soon").err()).contains("start, end");

    isFixed.set(true);
    assertThat(done("reader", "discard", TOPIC, READER, one)).isEqualTo("1 dead letter discarded");
    assertThat(done("reader", "retry", TOPIC, READER, "--all"))
        .isEqualTo("1 dead letter will be retried");
    awaitDeadLetters(0);

    isFixed.set(false);
    assertThat(done("reader", "seek", TOPIC, READER, "start")).startsWith("moved reader billing");
    awaitDeadLetters(2);
  }

  @Test
  @Tag("slow")
  void anOperatorFindsWhatARuleWaitsForAndDeletesThatReader() {
    Node node = start();
    var reader = await(node.network().read("jobs", READER, job -> Future.succeededFuture()));
    assertThat(run("reader", "delete", "jobs", READER).err()).contains("is running");
    await(reader.cancel());
    assertThat(done("rule", "list")).isEqualTo("'jobs' is 0 % full, and waits for nothing");
    done("publish", "jobs", "one");
    Patience.until(
        () -> done("rule", "list").endsWith("waits for the reader 'billing' (1 message on 'jobs')"),
        () -> done("rule", "list"));
    assertThat(run("reader", "delete", "jobs", "biling").err()).contains("has no reader");
    assertThat(done("reader", "delete", "jobs", READER)).startsWith("deleted reader billing");
    assertThat(await(node.network().readers())).isEmpty();
  }

  @Test
  @Tag("slow")
  void headersStayText() {
    Node node = start();
    done(
        "publish",
        "-H=Agent: 007",
        "doors",
        "-H",
        "agent:http://a:1\u001b[2J",
        "open",
        "--HEADER=Empty;",
        "--message-key",
        "7",
        "--ttl",
        "5m");
    CommandRun.of(Map.of(), "publish", "--admin=127.0.0.1:" + admin.port(), "doors", "--", "-H");
    assertThat(done("subscribe", "doors", "--from-start", "--once").lines())
        .containsExactly("open", "-H");
    assertThat(done("subscribe", "doors", "--from-start", "--once", "--headers").lines())
        .containsExactly(
            "[key=7, timeToLive=300s, Agent: 007, Agent: 'http://a:1\\u001b[2J', Empty: ''] open",
            "[] -H");
    assertThat(run("publish", "doors", "-H", "Agent:", "007").err()).contains("in quotes");
    assertThat(run("publish", "doors", "open", "-H", "Agent=007").err()).contains("Name: value");
    assertThat(run("publish", "doors", "open", "-H", "url=http://a").err()).contains("Name: value");
    assertThat(done("publish", "-h")).contains("-H");

    node.network()
        .read(
            "doors",
            READER,
            new ReaderOptions().setMaxAttempts(1),
            door -> Future.failedFuture(
                new MessageRejectedException("the door of locker 17 is jammed")));
    awaitDeadLetters(2);
    assertThat(done("reader", "dead-letters", "doors", READER))
        .contains("Agent: 007", "the door of locker 17 is jammed")
        .doesNotContain("\u001b");

    await(node.network()
        .handleWithHeaders(
            "who",
            (request, headers) -> Future.succeededFuture(
                Envelope.of(request.body()).addHeader("seen", "agent " + headers.get("agent")))));
    assertThat(done("request", "--topic", "who", "me", "-H", "Agent: 007", "--json"))
        .contains("agent 007");
    assertThat(CommandRun.of(
                Map.of(), "request", node.address(), "who", "me", "-H", "Agent: 007", "--json")
            .out())
        .contains("agent 007");

    String id = done("publish", "brief", "open", "--ttl", "1ms");
    Patience.until(
        () ->
            run("subscribe", "brief", "--from-start", "--once").err().contains(id + " has expired"),
        () -> "no notice");
  }

  @Test
  @Tag("slow")
  void aPatternIsFollowedAndItsReaderIsManaged() {
    Node node = start();
    List.of("orders.eu", "orders.us", "other").forEach(topic -> done("publish", topic, "tea"));
    assertThat(
            done("subscribe", "--pattern", "orders.*", "--from-start", "--once").lines())
        .containsExactlyInAnyOrder("orders.eu: tea", "orders.us: tea");
    assertThat(run("subscribe", "orders.>", "--from-start", "--once").err())
        .contains("--pattern 'orders.*'");
    assertThat(run("subscribe", "--pattern", "orders.>").err()).contains("write 'orders.*'");
    assertThat(run("subscribe", "--pattern", "orders.*", "--last", "1").err())
        .contains("only from the beginning");

    node.network()
        .topics(TopicPattern.of("orders.*"))
        .read(
            READER,
            new ReaderOptions().setMaxAttempts(1),
            order -> Future.failedFuture("no paper"));
    awaitDeadLetters(2);
    assertThat(done("reader", "list")).contains("--pattern orders.*");
    assertThat(done("topic", "list")).doesNotContain("fencewire");
    assertThat(done("reader", "dead-letters", "--pattern", "orders.*", READER))
        .contains("orders.eu", "orders.us");
    assertThat(done("reader", "discard", "--pattern", "orders.*", READER, "--all"))
        .startsWith("2 ");
    done("reader", "seek", "--pattern", "orders.*", READER, "start");
    awaitDeadLetters(2);
  }

  @Test
  @Tag("slow")
  void anOperatorManagesAGroupByItsName() {
    FencewireOptions options =
        new FencewireOptions().setKeyFile(folder.resolve("key").toString());
    Node first = await(Fencewire.start(vertx, options));
    String hub = first.identity().toString();
    await(first.close());
    Node node = start(options.set(
        "groups",
        JsonArray.of(JsonObject.of(
            "name",
            READER,
            "pattern",
            "orders.*",
            "maxAttempts",
            1,
            "instances",
            JsonArray.of(hub)))));
    String id = done("publish", "orders.eu", "tea");
    assertThat(done("group", "members", READER)).isEqualTo("no members");
    await(node.network()
        .topics(TopicPattern.of("orders.*"))
        .consume(
            READER,
            new ConsumerOptions().setHubs(node.identity()),
            order -> Future.failedFuture("no paper")));
    awaitDeadLetters(1);

    assertThat(done("group", "list")).containsPattern("billing +\\Qorders.* (pattern)\\E +1 +0 +1");
    assertThat(done("group", "members", READER)).containsPattern(hub + " +- +0 +0");
    assertThat(done("group", "dead-letters", READER)).contains(id, "no paper", "orders.eu");
    assertThat(run("group", "seek", "biling", "end").err()).contains("no group 'biling'", READER);
    assertThat(done("group", "discard", READER, id)).isEqualTo("1 dead letter discarded");
    assertThat(done("group", "seek", READER, "start")).isEqualTo("moved group billing to start");
    awaitDeadLetters(1);
    assertThat(done("group", "retry", READER, "--all")).isEqualTo("1 dead letter will be retried");
  }

  @Test
  void groupsNamesTheMessageThatBlocks() {
    Node node = start(new FencewireOptions()
        .set("groups", JsonArray.of(JsonObject.of("name", READER, "topic", "orders"))));
    String id = done("publish", "orders", "tea", "--message-key", "anna");
    assertThat(done("group", "list")).hasLineCount(2);
    await(node.network()
        .topic("orders")
        .consume(
            READER,
            new ConsumerOptions().setHubs(node.identity()),
            order -> Future.failedFuture("no\npaper")));
    Patience.until(() -> done("group", "list").contains("blocked"), () -> done("group", "list"));
    assertThat(done("group", "list"))
        .hasLineCount(6)
        .containsSubsequence(
            "billing is blocked for 1 author:",
            node.identity().brief(),
            "orders",
            "anna",
            id,
            "paper");
  }

  @Test
  @Tag("slow")
  void aSeekSaysHowManyUnhandledMessagesItSkips() {
    Node node = start();
    await(await(node.network().read(TOPIC, READER, order -> Future.succeededFuture()))
        .cancel());
    done("publish", TOPIC, "one");
    done("publish", TOPIC, "two");

    assertThat(done("reader", "seek", TOPIC, READER, "end"))
        .endsWith("to end, and skipped 2 unhandled messages");
  }

  private Node start() {
    return start(new FencewireOptions()
        .set(
            "gossip.retention",
            JsonArray.of(JsonObject.of(
                "topic",
                "jobs",
                "keep",
                "1MiB",
                "whenFull",
                "refuse",
                "requireCopy",
                false,
                "readers",
                JsonArray.of(JsonObject.of("name", READER))))));
  }

  private Node start(FencewireOptions options) {
    await(vertx.deployVerticle(admin));
    return await(Fencewire.start(
        vertx,
        options
            .setName("shop")
            .setListen("127.0.0.1", 0)
            .setKeyFile(folder.resolve("key").toString())
            .set("storage.directory", folder.resolve("messages").toString())
            .set(
                "tables.definitions",
                JsonArray.of(JsonObject.of("topic", "stock", "key", "sku")))));
  }

  private void awaitDeadLetters(int count) {
    long end = System.nanoTime() + Duration.ofSeconds(30).toNanos();
    String readers = done("reader", "list");
    while (!readers.matches("(?s).*" + READER + " +0 +" + count + " +yes")) {
      assertThat(end - System.nanoTime()).as(readers).isPositive();
      readers = done("reader", "list");
    }
  }

  private String done(String... args) {
    CommandRun run = run(args);
    assertThat(run.code()).as(run.err()).isZero();
    return run.out().strip();
  }

  private CommandRun run(String... args) {
    return CommandRun.of(
        Map.of(),
        Stream.concat(Stream.of(args), Stream.of("--admin=127.0.0.1:" + admin.port()))
            .toArray(String[]::new));
  }
}
