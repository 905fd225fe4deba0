package io.fencewire.acceptance;

import static io.fencewire.Ear.await;
import static io.fencewire.acceptance.Inbox.until;
import static io.vertx.core.Future.failedFuture;
import static io.vertx.core.Future.succeededFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.acceptance.AcceptanceCase.Api;
import io.fencewire.acceptance.AcceptanceCase.Nodes;
import io.fencewire.api.Codec;
import io.fencewire.api.ConsumerOptions;
import io.fencewire.api.DeadLetter;
import io.fencewire.api.GroupStatus;
import io.fencewire.api.Key;
import io.fencewire.api.Latest;
import io.fencewire.api.Message;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.api.ReaderAdmin;
import io.fencewire.api.ReaderOptions;
import io.fencewire.api.ReaderStatus;
import io.fencewire.api.Topic;
import io.fencewire.api.TopicPattern;
import io.fencewire.api.Topics;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.SyncStatus;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Durable readers, consumer groups and last-value tables. */
final class ReaderCases {
  private static final Codec<String> PRICES = Codec.of(Buffer::buffer, bytes -> {
    if (!bytes.toString().contains("=")) {
      throw new IllegalArgumentException("not a price: " + bytes);
    }
    return bytes.toString();
  });

  private ReaderCases() {}

  @AcceptanceCase(feature = Feature.READERS)
  static void aReaderResumesAtItsOffset(Caller app) {
    PeerNetwork network = app.network();
    Inbox<Message<?>> read = new Inbox<>();
    List<Supplier<Future<Subscription>>> starts = List.of(
        () -> network.read(app.topic(), "audit", read::acknowledge),
        () -> network.read(app.topic(), "audit", new ReaderOptions(), read::acknowledge),
        () -> app.texts().read("audit", read::acknowledge),
        () -> app.texts()
            .readBatch("audit", new ReaderOptions(), batch -> read.acknowledge(batch.get(0))));
    for (Supplier<Future<Subscription>> start : starts) {
      MessageId id = app.peer().publish(app.topic(), "order");
      Subscription reader = await(start.get());
      assertThat(read.next().id()).isEqualTo(id);
      until(() -> assertThat(await(network.readers()))
          .contains(new ReaderStatus(app.topic(), "audit", 0, true)));
      await(reader.cancel());
    }
    assertThat(await(network.skipped(app.topic(), "audit"))).isEmpty();
    await(network.deleteReader(app.topic(), "audit"));
    assertThat(await(network.readers())).noneMatch(reader -> reader.topic().equals(app.topic()));
  }

  @AcceptanceCase(feature = Feature.READERS)
  static void deadLettersAreRetriedAndDiscarded(Caller app) {
    List<MessageId> ids = Stream.of("1", "2", "3", "4")
        .map(text -> app.peer().publish(app.topic(), text))
        .toList();
    AtomicBoolean works = new AtomicBoolean();
    Inbox<String> read = new Inbox<>();
    app.keep(app.texts()
        .read(
            "audit",
            new ReaderOptions().setMaxAttempts(1),
            message -> works.get() ? read.acknowledge(message.body()) : failedFuture("no paper")));
    ReaderAdmin admin = app.texts().reader("audit");
    until(
        () -> assertThat(await(admin.deadLetters())).extracting(DeadLetter::id).isEqualTo(ids));

    works.set(true);
    assertThat(await(admin.discard(ids.get(0)))).isTrue();
    assertThat(await(admin.retry(ids.get(1)))).isTrue();
    assertThat(read.next()).isEqualTo("2");
    until(() -> assertThat(await(admin.deadLetters())).hasSize(2));
    assertThat(await(admin.retryAll())).isEqualTo(2);
    assertThat(read.next(2)).containsExactlyInAnyOrder("3", "4");
    until(() -> assertThat(await(admin.deadLetters())).isEmpty());
  }

  @AcceptanceCase(feature = Feature.READERS)
  static void aSeekMovesAReader(Caller app) {
    app.peer().publish(app.topic(), "1");
    MessageId second = app.peer().publish(app.topic(), "2");
    Inbox<String> read = new Inbox<>();
    Supplier<Future<Subscription>> start =
        () -> app.texts().read("audit", message -> read.acknowledge(message.body()));
    Subscription reader = await(start.get());
    assertThat(read.next(2)).containsExactly("1", "2");

    ReaderAdmin admin = app.network().reader(app.topic(), "audit");
    await(admin.seekToStart());
    assertThat(read.next(2)).containsExactly("1", "2");
    await(admin.seek(second));
    assertThat(read.next()).isEqualTo("2");
    await(admin.seek(Instant.now().minus(Duration.ofHours(1))));
    assertThat(read.next(2)).containsExactly("1", "2");
    await(reader.cancel());

    await(admin.seekToStart());
    await(admin.seekToEnd());
    app.keep(start.get());
    app.peer().publish(app.topic(), "3");
    assertThat(read.next()).isEqualTo("3");
  }

  @AcceptanceCase(feature = Feature.PATTERNS)
  static void aReaderOfAPatternResumesAtItsOffsets(Caller app) {
    Topics<Buffer> topics = app.network().topics(TopicPattern.of(app.topic() + ".*"));
    Inbox<Message<Buffer>> read = new Inbox<>();
    List<Supplier<Future<Subscription>>> starts = List.of(
        () -> topics.read("audit", read::acknowledge),
        () -> topics.read("audit", new ReaderOptions(), read::acknowledge),
        () -> topics.readBatch(
            "audit", new ReaderOptions(), batch -> read.acknowledge(batch.get(0))));
    for (int i = 0; i < starts.size(); i++) {
      MessageId id = app.peer().publish(app.topic() + "." + i, "order");
      Subscription reader = await(starts.get(i).get());
      assertThat(read.next().id()).isEqualTo(id);
      until(() -> assertThat(await(app.network().readers()))
          .anyMatch(one -> one.topic().contains(app.topic()) && one.lag() == 0));
      await(reader.cancel());
    }
    assertThat(await(topics.reader("audit").deadLetters())).isEmpty();
    assertThat(await(topics.skipped("audit"))).isEmpty();
    await(topics.deleteReader("audit"));
  }

  @AcceptanceCase(feature = Feature.READERS, api = Api.JSON)
  static void aJsonReaderRejectsRetriesAndSeeks(Caller app) {
    String topic = app.topic();
    AtomicBoolean works = new AtomicBoolean();
    Inbox<JsonObject> read = app.register(
        app.address(".continue." + topic + ".audit"),
        message -> works.get() ? new JsonObject() : JsonObject.of("reject", "no paper"));
    String first = app.peer().publish(topic, "1").toString();
    app.peer().publish(topic, "2");
    app.json("startReader", "topic", topic, "as", "audit");
    assertThat(Caller.field("text", read.next(2))).containsExactly("1", "2");
    until(() -> assertThat(Caller.field(
            "cause",
            app.json("deadLetters", "topic", topic, "as", "audit").getJsonArray("deadLetters")))
        .hasSize(2)
        .allMatch(cause -> cause.endsWith("no paper")));

    works.set(true);
    assertThat(app.json("discard", "topic", topic, "as", "audit", "id", first).getInteger("count"))
        .isOne();
    assertThat(app.json("retry", "topic", topic, "as", "audit", "all", true).getInteger("count"))
        .isOne();
    assertThat(read.next().getString("text")).isEqualTo("2");
    app.json("seek", "topic", topic, "as", "audit", "to", "start");
    assertThat(Caller.field("text", read.next(2))).containsExactly("1", "2");
    assertThat(Caller.field("topic", app.json("readers").getJsonArray("readers")))
        .contains(topic);

    assertThat(app.json("skipped", "topic", topic, "as", "audit").getJsonArray("gaps"))
        .isEmpty();
    app.json("stopReader", "topic", topic, "as", "audit");
    app.json("deleteReader", "topic", topic, "as", "audit");
    assertThat(Caller.field("topic", app.json("readers").getJsonArray("readers")))
        .doesNotContain(topic);
  }

  /** A client that has restarted sends the command again, and another JVM's gateway may get it. */
  @AcceptanceCase(feature = Feature.READERS, api = Api.JSON)
  static void aRepeatedContinueBringsTheUnacknowledgedMessageAgain(Caller app) {
    Inbox<Object> unanswered = new Inbox<>();
    MessageConsumer<Object> silent = app.place()
        .vertx()
        .eventBus()
        .consumer(app.address(".continue." + app.topic() + ".audit"), unanswered::add);
    await(silent.completion());
    app.atEnd(silent::unregister);
    app.peer().publish(app.topic(), "1");
    for (int start = 0; start < 3; start++) {
      app.json("startReader", "topic", app.topic(), "as", "audit");
      unanswered.next();
    }
    app.json("stopReader", "topic", app.topic(), "as", "audit");
  }

  @AcceptanceCase(feature = Feature.GROUPS)
  static void anInstanceGetsTheMessagesOfItsGroup(Caller app) {
    ConsumerOptions how = new ConsumerOptions();
    Topic<String> orders = app.network().topic("app.orders", RemoteNode.TEXT);
    Inbox<Message<String>> got = new Inbox<>();
    assertConsumes(app, "app.orders", got, orders.consume("orders", got::acknowledge));
    assertConsumes(
        app,
        "app.orders",
        got,
        orders.consumeBatch("orders", how, batch -> acknowledge(got, batch)));
  }

  @AcceptanceCase(feature = Feature.GROUPS)
  static void anInstanceGetsTheMessagesOfAPattern(Caller app) {
    ConsumerOptions how = new ConsumerOptions().setHubs(app.fleet().hubIdentity());
    Topics<String> parcels =
        app.network().topics(TopicPattern.of("app.parcels.*"), RemoteNode.TEXT);
    Inbox<Message<String>> got = new Inbox<>();
    assertConsumes(app, "app.parcels.eu", got, parcels.consume("parcels", how, got::acknowledge));
    assertConsumes(app, "app.parcels.eu", got, parcels.consume("parcels", got::acknowledge));
    assertConsumes(
        app,
        "app.parcels.us",
        got,
        parcels.consumeBatch("parcels", how, batch -> acknowledge(got, batch)));
  }

  private static Future<Void> acknowledge(
      Inbox<Message<String>> inbox, List<Message<String>> batch) {
    batch.forEach(inbox::add);
    return succeededFuture();
  }

  private static void assertConsumes(
      Caller app, String topic, Inbox<Message<String>> got, Future<Subscription> joining) {
    Subscription instance = app.keep(joining);
    MessageId id = app.peer().publish(topic, app.topic());
    assertThat(got.next().id()).isEqualTo(id);
    await(instance.cancel());
  }

  @AcceptanceCase(feature = Feature.GROUPS, nodes = Nodes.HUB)
  static void theHubManagesItsGroup(Caller app) {
    app.keep(app.network()
        .topic("app.returns")
        .consume(
            "returns",
            new ConsumerOptions().setHubRole("hub"),
            message -> failedFuture("no receipt")));
    MessageId id = app.peer().publish("app.returns", "tea");

    ReaderAdmin admin = app.network().reader("app.returns", "returns");
    until(() ->
        assertThat(await(admin.deadLetters())).extracting(DeadLetter::id).containsExactly(id));
    assertThat(await(app.network().groups()))
        .filteredOn(group -> group.name().equals("returns"))
        .singleElement()
        .satisfies(group -> {
          assertThat(group.deadLetters()).isOne();
          assertThat(group.members())
              .extracting(GroupStatus.Member::identity)
              .containsExactly(app.identity());
        });
    assertThat(await(admin.discardAll())).isOne();
  }

  @AcceptanceCase(feature = Feature.GROUPS, api = Api.JSON)
  static void aJsonInstanceGetsMessagesUntilItLeaves(Caller app) {
    String address =
        app.json("consume", "group", "invoices", "topic", "app.invoices").getString("address");
    Inbox<JsonObject> got = app.register(address);
    String id = app.peer().publish("app.invoices", app.topic()).toString();
    // While a new hub does not deliver yet, the instance gets an error, and keeps trying.
    assertThat(got.next(one -> !one.containsKey("error")).getString("id")).isEqualTo(id);
    app.json("leave", "address", address);
  }

  @AcceptanceCase(feature = Feature.GROUPS, nodes = Nodes.HUB, api = Api.JSON)
  static void theHubManagesItsGroupInJson(Caller app) {
    String address =
        app.json("consume", "group", "refunds", "topic", "app.refunds").getString("address");
    app.register(address, message -> JsonObject.of("reject", true));
    String id = app.peer().publish("app.refunds", "tea").toString();

    until(() -> assertThat(Caller.field(
            "id", app.json("deadLetters", "group", "refunds").getJsonArray("deadLetters")))
        .containsExactly(id));
    assertThat(app.json("groups", "group", "refunds")
            .getJsonArray("groups")
            .getJsonObject(0)
            .getJsonArray("members"))
        .hasSize(1);
    assertThat(app.json("discard", "group", "refunds", "all", true).getInteger("count"))
        .isOne();
    app.json("leave", "address", address);
  }

  @AcceptanceCase(feature = Feature.TABLES)
  static void aTableHasTheLastValueOfEachKey(Caller app) {
    app.peer().publish(app.topic(), "tea=3");
    app.peer().publish(app.topic(), "milk=1");
    MessageId last = app.peer().store(app.topic(), "tea=2");

    Latest<String> table = app.network().topic(app.topic(), PRICES).latest(ReaderCases::key);
    await(table.complete());
    assertThat(table.keys()).containsExactly("milk", "tea");
    assertThat(Objects.requireNonNull(table.message("tea")).id()).isEqualTo(last);
    until(() -> assertThat(table.isComplete()).isTrue());
    assertThat(table.uncovered()).isEmpty();
    assertThat(table.staleKeys()).isEmpty();
    await(table.rebuild());
    Inbox<SyncStatus> statuses = new Inbox<>();
    table.onStatus(statuses::add);
    statuses.next(status -> status.state() == table.status().state());

    Inbox<Latest.Change<String>> changes = new Inbox<>();
    table.onChange(changes::add);
    assertThat(changes.next(2))
        .extracting(Latest.Change::key)
        .containsExactlyInAnyOrder("milk", "tea");
    await(app.texts().publish("milk="));
    assertThat(changes.next()).isEqualTo(new Latest.Change<String>("milk", null));
    assertThat(table.size()).isOne();

    app.peer().publish(app.topic(), "no price");
    until(() -> assertThat(table.missingValues().undecodable()).isOne());
    await(table.dismissMissing());
    assertThat(table.missingValues().isEmpty()).isTrue();
    await(table.close());
  }

  @AcceptanceCase(feature = Feature.TABLES)
  static void aTopicHasSeveralNamedTables(Caller app) {
    app.peer().store(app.topic(), "tea=2");
    List<Latest<String>> tables = List.of(
        app.texts().latest("plain", ReaderCases::key),
        app.texts().latest("ruled", ReaderCases::key, Comparator.comparing(Message::body)),
        app.texts().latestByMessage("byMessage", message -> key(message.body())));
    for (Latest<String> table : tables) {
      await(table.complete());
      assertThat(table.get("tea")).isEqualTo("tea=2");
      await(table.close());
    }
  }

  /** {@code milk=2} is a value, and {@code milk=} removes the key. */
  private static Key key(String text) {
    String key = text.substring(0, text.indexOf('='));
    return text.endsWith("=") ? Key.removed(key) : Key.of(key);
  }

  @AcceptanceCase(feature = Feature.TABLES, api = Api.JSON)
  static void aJsonTableHasTheLastValueOfEachKey(Caller app) {
    String last = JsonObject.of("article", "tea", "price", 2).encode();
    app.peer().publish(app.topic(), JsonObject.of("article", "tea", "price", 3).encode());
    app.peer().store(app.topic(), last);

    for (int query = 0; query < 2; query++) { // each JVM may answer
      JsonObject values =
          app.json("latest", "topic", app.topic(), "key", "article").getJsonObject("values");
      assertThat(values.fieldNames()).containsExactly("tea");
      assertThat(values.getJsonObject("tea").getString("text")).isEqualTo(last);
    }
  }
}
