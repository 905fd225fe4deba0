package io.fencewire.guide;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertAll;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.api.Codec;
import io.fencewire.api.From;
import io.fencewire.api.Message;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.ReaderAdmin;
import io.fencewire.api.ReaderOptions;
import io.fencewire.api.TopicPattern;
import io.fencewire.api.Topics;
import io.fencewire.gossip.GossipVerticle;
import io.fencewire.peer.MessageId;
import io.fencewire.storm.Patience;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** The code and the statements of docs/how-to/patterns.md. */
class PatternsPageTest {
  private final Vertx vertx = Vertx.vertx().exceptionHandler(expected -> {});
  private final List<String> seen = new CopyOnWriteArrayList<>();
  private final Path folder;
  private Node node;
  private PeerNetwork network;

  PatternsPageTest(@TempDir Path folder) {
    this.folder = folder;
    node = start();
    network = node.network();
  }

  private Node start() {
    return await(Fencewire.start(
        vertx,
        new FencewireOptions()
            .set("listen.transport", "plain")
            .set("storage.directory", folder.toString())));
  }

  private void restart() {
    await(node.close());
    node = start();
    network = node.network();
  }

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private Topics<Buffer> orders() {
    return network.topics(TopicPattern.of("orders.*"));
  }

  private MessageId publish(String topic) {
    return await(network.publish(topic, Buffer.buffer("{}")));
  }

  private Future<Void> book(Message<?> message) {
    seen.add(message.topic());
    return Future.succeededFuture();
  }

  private void awaitSeen(String... topics) {
    Patience.until(() -> seen.size() >= topics.length, seen::toString);
    assertThat(seen).containsExactlyInAnyOrder(topics);
    seen.clear();
  }

  @Test
  void messagesAndGapsNameTheirTopics() {
    Topics<JsonObject> orders = network.topics(TopicPattern.of("orders.*"), Codec.json());
    orders.subscribe().handler(message -> seen.add(message.topic()));
    orders.read("billing", message -> book(message));

    publish("prices");
    publish("orders.eu");
    awaitSeen("orders.eu", "orders.eu");
    await(network.publish("orders.us", Buffer.buffer("no JSON")));
    orders
        .withHeaders()
        .replay()
        .topicGapHandler((topic, gap) -> seen.add("gap " + topic))
        .handler(message -> seen.add(message.topic()));
    awaitSeen("orders.eu", "gap orders.us");
    await(orders.read(
        "audit",
        new ReaderOptions().setTopicGapHandler((topic, gap) -> seen.add("gap " + topic)),
        this::book));
    awaitSeen("orders.eu", "gap orders.us");
  }

  @Test
  void aHungMessageHoldsBackOnlyItsOwnTopic() {
    publish("orders.eu");
    publish("orders.eu");
    await(orders()
        .read(
            "billing",
            message -> book(message).compose(done -> Promise.<Void>promise().future())));
    awaitSeen("orders.eu");
    publish("orders.us");
    awaitSeen("orders.us");
  }

  @Test
  void deadLettersKeepTheirTopicsThroughAPurgeAndARestart() {
    publish("orders.eu");
    publish("orders.us");
    var reader = await(orders()
        .read(
            "billing",
            new ReaderOptions().setMaxAttempts(1),
            message -> Future.failedFuture("down")));
    Patience.until(() -> await(network.readers()).get(0).lag() == 0, () -> "no dead letters");
    await(reader.cancel());
    await(network.purge("orders.eu"));
    restart();

    assertThat(await(orders().reader("billing").deadLetters()))
        .extracting(one -> one.message().topic())
        .containsExactly("orders.us");
    await(orders().reader("billing").retryAll());
    await(orders().read("billing", this::book));
    awaitSeen("orders.us");
  }

  @Test
  void aReaderIsAdministeredApartFromThatOfALiteralTopic() {
    MessageId id = publish("orders.eu");
    publish("orders.*");
    ReaderOptions fromNow = new ReaderOptions().setFromNow(true);
    await(await(network.read("orders.*", "billing", fromNow, this::book)).cancel());
    await(await(orders().read("billing", fromNow, this::book)).cancel());
    ReaderAdmin admin = orders().reader("billing");
    assertThat(lags()).containsExactly("orders.* 0", "literal 0");
    await(admin.seekToStart());
    assertThat(lags()).containsExactly("orders.* 2", "literal 0");
    await(admin.seekToEnd());
    assertThat(lags()).containsExactly("orders.* 0", "literal 0");
    await(admin.seek(Instant.EPOCH));
    assertThat(lags()).containsExactly("orders.* 2", "literal 0");

    await(admin.seekToEnd());
    await(admin.seek(id));
    assertThat(lags()).containsExactly("orders.* 1", "literal 0");

    assertThatThrownBy(() -> orders().replay(From.after(id)))
        .hasMessageContaining("no common order");
    assertThatThrownBy(() -> orders().replay(From.last(1))).hasMessageContaining("no common order");
    assertThat(await(orders().skipped("billing"))).isEmpty();
    await(orders().deleteReader("billing"));
    assertThat(lags()).containsExactly("literal 0");
  }

  @Test
  void aReservedNameIsNeitherPrintedNorPurged() {
    await(orders().read("billing", this::book));
    var status = await(network.readers()).get(0);
    assertAll(
        () -> assertThat(status.toString()).contains("pattern=orders.*").doesNotContain("\0"),
        () -> assertThatThrownBy(() -> await(network.purge(status.topic())))
            .hasMessageContaining("can't purge pattern 'orders.*'"));
  }

  private List<String> lags() {
    return await(network.readers()).stream()
        .map(one -> one.pattern().map(TopicPattern::toString).orElse("literal") + " " + one.lag())
        .toList();
  }

  @Test
  void aLiteralThatLooksLikeAWildcardGetsOneWarning() {
    Logger logger = (Logger) LoggerFactory.getLogger(GossipVerticle.class);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.addAppender(log);
    try {
      for (int i = 0; i < 2; i++) {
        network.subscribe("meter.>").handler(message -> seen.add(message.topic()));
      }
      publish("meter.1");
      publish("meter.>");
      awaitSeen("meter.>", "meter.>");
    } finally {
      logger.detachAppender(log);
    }
    assertThat(log.list)
        .filteredOn(line -> line.getFormattedMessage().contains("TopicPattern.of(\"meter.*\")"))
        .hasSize(1);
  }

  @Test
  @Tag("slow")
  void tenThousandTopicsNeedOneOffsetFile() throws IOException {
    var reader = await(orders().read("billing", this::book));
    for (int from = 0; from < 10_000; from += 500) {
      await(Future.all(IntStream.range(from, from + 500)
          .mapToObj(i -> network.publish("orders." + i, Buffer.buffer("{}")))
          .toList()));
    }
    Patience.until(() -> seen.size() == 10_000, () -> seen.size() + " handled");
    await(reader.cancel());
    seen.clear();
    restart();

    assertThat(lags()).containsExactly("orders.* 0");
    await(orders().read("billing", this::book));
    publish("orders.7");
    awaitSeen("orders.7");
    try (Stream<Path> files = Files.list(folder)) {
      assertThat(files.filter(file -> file.toString().endsWith(".reader"))).hasSize(1);
    }
  }
}
