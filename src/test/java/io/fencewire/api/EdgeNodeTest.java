package io.fencewire.api;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.gossip.GossipVerticle;
import io.fencewire.storm.Patience;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** A till with {@code gossip.edge = true} beside a hub, through the public API. */
class EdgeNodeTest {
  private static final Codec<String> TEXT = Codec.of(Buffer::buffer, Buffer::toString);
  private static final String RETENTION = "[{\"topic\": \"sales\", \"keep\": \"2MiB\"}]";

  @TempDir
  private Path folder;

  private final Vertx vertx = Vertx.vertx();
  private final List<String> received = new CopyOnWriteArrayList<>();
  private Node hub;
  private Node till;

  @BeforeEach
  void start() {
    hub = start("hub", false);
    till = startTill();
  }

  @AfterEach
  void stop() {
    await(vertx.close());
  }

  @Test
  void itStoresOnlyItsTopicsAndCanReplayAnotherLater() throws IOException {
    await(topic(hub, "video").publish("unwanted-frame"));
    await(topic(hub, "prices").publish("wanted-price"));
    replay(till, "prices");
    awaitReceived("wanted-price");
    await(till.close());

    assertThat(storedByTill()).contains("wanted-price").doesNotContain("unwanted-frame");

    replay(startTill(), "video");
    awaitReceived("wanted-price", "unwanted-frame");
  }

  @Test
  void itsOwnMessagesAreAcknowledgedWithoutASubscription() {
    await(topic(till, "sales").publish("tea"));
    await(topic(till, "sales").flush());
    await(till.close());

    replay(hub, "sales");

    awaitReceived("tea");
  }

  @Test
  void theTopicOfAStoredReaderIsWantedWhileTheReaderIsClosed() throws IOException {
    Subscription reader = read(till);
    await(topic(hub, "orders").publish("first"));
    awaitReceived("first");
    await(reader.cancel());
    await(till.close());
    till = startTill();

    await(topic(hub, "orders").publish("second"));
    await(topic(hub, "orders").flush()); // only the till can hold the copy
    await(hub.close());
    read(till);

    awaitReceived("first", "second");
    assertThat(storedByTill()).contains("second");
  }

  @Test
  void aNewTableIsCompleteOnlyWithTheKeysFromBefore() {
    await(topic(hub, "prices").publish("tea"));
    await(topic(hub, "prices").publish("milk"));

    Latest<String> table = topic(till, "prices").latest(Key::of);
    await(table.complete());

    assertThat(table.keys()).containsExactlyInAnyOrder("tea", "milk");
  }

  @Test
  void aGatewayWarnsOfADeviceThatIsNoEdgeNode() {
    Logger log = (Logger) LoggerFactory.getLogger(GossipVerticle.class);
    ListAppender<ILoggingEvent> said = new ListAppender<>();
    said.list = new CopyOnWriteArrayList<>();
    said.start();
    log.addAppender(said);
    try {
      Node gateway =
          await(Fencewire.start(vertx, new FencewireOptions().set("gossip.gateway", true)));
      Node device = await(Fencewire.start(vertx));
      await(till.network().connect(gateway.address()));
      await(device.network().connect(gateway.address()));
      String warning = device.identity().brief() + " has dialled this gateway";
      Patience.until(
          () -> said.list.stream().anyMatch(one -> one.getFormattedMessage().contains(warning)),
          said.list::toString);
    } finally {
      log.detachAppender(said);
    }
  }

  private Node startTill() {
    Node node = start("till", true);
    await(node.network().connect(hub.address()));
    return node;
  }

  private Node start(String name, boolean isEdge) {
    return await(Fencewire.start(
        vertx,
        new FencewireOptions()
            .setName(name)
            .setListen("127.0.0.1", 0)
            .setKeyFile(folder.resolve(name + ".key").toString())
            .set("storage.directory", folder.resolve(name).toString())
            .set("gossip.retention", name.equals("hub") ? RETENTION : "[]")
            .set("gossip.edge", isEdge)));
  }

  private static Topic<String> topic(Node node, String name) {
    return node.network().topic(name, TEXT);
  }

  private void replay(Node node, String name) {
    topic(node, name).replay().handler(message -> received.add(message.body()));
  }

  private Subscription read(Node node) {
    return await(topic(node, "orders").read("billing", message -> {
      received.add(message.body());
      return Future.succeededFuture();
    }));
  }

  private void awaitReceived(String... texts) {
    Patience.until(() -> received.equals(List.of(texts)), received::toString);
  }

  private String storedByTill() throws IOException {
    StringBuilder all = new StringBuilder();
    try (Stream<Path> files = Files.list(folder.resolve("till"))) {
      for (Path file : files.filter(one -> one.toString().endsWith(".log")).toList()) {
        all.append(Files.readString(file, StandardCharsets.ISO_8859_1));
      }
    }
    return all.toString();
  }
}
