package io.fencewire.service.history;

import static io.fencewire.Ear.await;
import static io.fencewire.Ear.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.api.From;
import io.fencewire.api.MessageStream;
import io.fencewire.peer.MessageId;
import io.fencewire.storm.Patience;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What was said before is there after a night in which all nodes are off. */
@Tag("slow")
class OldMessagesTest {
  private static final String TOPIC = "prices";

  @TempDir
  private Path folder;

  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private FencewireOptions keeping(String name) {
    return new FencewireOptions()
        .setName(name)
        .setKeyFile(folder.resolve(name + ".key").toString())
        .set("storage.directory", folder.resolve(name).toString());
  }

  private Node start(FencewireOptions options) {
    return await(Fencewire.start(vertx, options));
  }

  private static List<MessageId> say(Node node, String word, int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> await(node.network().publish(TOPIC, Buffer.buffer(word + i))))
        .toList();
  }

  private static List<String> words(String word, int from, int to) {
    return IntStream.range(from, to).mapToObj(i -> word + i).toList();
  }

  /** Others push out of its memory what it has said, and only its disk has that. */
  private static void forget(Node node) {
    Buffer other = Buffer.buffer(new byte[100_000]);
    for (int i = 0; i < 20; i++) {
      await(node.network().publish("others", other));
    }
  }

  /** Its disk alone has 50 messages. */
  private Node keeperOfOldMessages() {
    Node keeper = start(keeping("keeper").set("cache.maxBytes", "1MiB"));
    say(keeper, "old ", 50);
    forget(keeper);
    return keeper;
  }

  /** What a replay gives until it has everything. */
  private static List<String> replay(Node node, From from) {
    List<String> heard = Collections.synchronizedList(new ArrayList<>());
    Promise<Void> all = Promise.promise();
    MessageStream<Buffer> stream = node.network()
        .replay(TOPIC, from)
        .caughtUpHandler(all::complete)
        .gapHandler(gap -> heard.add("gap " + gap.from() + " to " + gap.to()))
        .handler(message -> heard.add(message.body().toString()));
    await(all.future());
    await(stream.cancel());
    return List.copyOf(heard);
  }

  private static Future<List<String>> replayed(Node node, String topic) {
    List<String> heard = Collections.synchronizedList(new ArrayList<>());
    Promise<List<String>> all = Promise.promise();
    node.network()
        .replay(topic, From.beginning())
        .caughtUpHandler(done -> all.complete(heard))
        .handler(message -> heard.add(message.body().toString()));
    return all.future();
  }

  @Test
  void whatWasSaidYesterdayIsThereInTheMorning() {
    Node shop = start(keeping("shop"));
    say(shop, "monday ", 20);
    await(shop.close());
    shop = start(keeping("shop"));
    say(shop, "tuesday ", 20);
    await(shop.close());
    shop = start(keeping("shop"));

    List<String> all = new ArrayList<>(words("monday ", 0, 20));
    all.addAll(words("tuesday ", 0, 20));
    assertThat(replay(shop, From.beginning())).isEqualTo(all);
  }

  @Test
  void aStartThatFailsGivesTheFolderBack() throws Exception {
    FencewireOptions options = keeping("shop");
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      options.setListen("127.0.0.1", taken.getLocalPort());
      assertThat(failure(Fencewire.start(vertx, options))).hasMessageContaining("in use");
    }
    start(options);
  }

  @Test
  void aReplayBeginsWithTheLastMessagesOrAfterAKnownOne() {
    Node shop = start(keeping("shop"));
    List<MessageId> ids = say(shop, "m", 300);
    await(shop.close());
    shop = start(keeping("shop"));

    assertThat(replay(shop, From.last(10))).isEqualTo(words("m", 290, 300));
    assertThat(replay(shop, From.after(ids.get(250)))).isEqualTo(words("m", 251, 300));
    assertThat(replay(shop, From.last(1_000))).isEqualTo(words("m", 0, 300));
  }

  @Test
  void theLastMessagesAreTheNewestAfterAnyNumberOfRestarts() {
    List<String> all = new ArrayList<>();
    for (String word : List.of("a", "b", "c", "d")) {
      Node shop = start(keeping("shop"));
      say(shop, word, 3);
      all.addAll(words(word, 0, 3));
      for (int last : new int[] {1, 2, 3, 4, 7, 100}) {
        assertThat(replay(shop, From.last(last)))
            .isEqualTo(all.subList(Math.max(0, all.size() - last), all.size()));
      }
      await(shop.close());
    }
  }

  @Test
  void whatWasFetchedFromOthersIsNotNewerThanWhatCame() {
    Node keeper = keeperOfOldMessages();
    long oldAt = System.nanoTime();
    Node newcomer = start(keeping("newcomer"));
    // An age omits the time in transit, so the old messages must be older than a fetch is long.
    Patience.until(() -> System.nanoTime() - oldAt > 2_000_000_000L, () -> "they are not old");
    say(newcomer, "new ", 2);
    await(newcomer.network().connect(keeper.address()));

    assertThat(replay(newcomer, From.beginning())).hasSize(52);
    assertThat(replay(newcomer, From.last(2))).isEqualTo(words("new ", 0, 2));
    assertThat(replay(newcomer, From.last(3))).containsExactly("old 49", "new 0", "new 1");
  }

  @Test
  void aNodeThatKeepsNothingGetsOldMessagesFromOthers() {
    Node keeper = start(keeping("keeper"));
    say(keeper, "old ", 50);
    await(keeper.close());
    keeper = start(keeping("keeper").set("cache.maxBytes", "1MiB"));
    Node newcomer = start(new FencewireOptions());
    await(newcomer.network().connect(keeper.address()));

    assertThat(replay(newcomer, From.beginning())).isEqualTo(words("old ", 0, 50));
    assertThat(replay(newcomer, From.last(3))).isEqualTo(words("old ", 47, 50));
  }

  @Test
  void oneNodeGivesAsManyTopicsAtATimeAsAnotherOneAsksFor() {
    Node keeper = start(keeping("keeper").set("cache.maxBytes", "1MiB"));
    List<String> topics = IntStream.range(0, 12).mapToObj(i -> "room " + i).toList();
    topics.forEach(topic -> await(keeper.network().publish(topic, Buffer.buffer(topic))));
    forget(keeper);
    Node newcomer = start(new FencewireOptions());
    await(newcomer.network().connect(keeper.address()));

    List<Future<List<String>>> heard =
        topics.stream().map(topic -> replayed(newcomer, topic)).toList();
    assertThat(await(Future.all(heard)).<List<String>>list())
        .isEqualTo(topics.stream().map(List::of).toList());
  }

  @Test
  void aNodeMayComeBackAsOftenAsItLikes() {
    Node keeper = keeperOfOldMessages();
    Node newcomer = start(new FencewireOptions());
    await(newcomer.network().connect(keeper.address()));

    for (int i = 0; i < 6; i++) {
      assertThat(replay(newcomer, From.beginning())).isEqualTo(words("old ", 0, 50));
    }
  }

  @Test
  void aNodeThatHadNobodyToAskAsksAsSoonAsItHasAPeer() {
    Node keeper = keeperOfOldMessages();
    Node newcomer = start(new FencewireOptions());
    assertThat(replay(newcomer, From.beginning())).isEmpty();
    await(newcomer.network().connect(keeper.address()));

    assertThat(replay(newcomer, From.beginning())).isEqualTo(words("old ", 0, 50));
  }

  @Test
  void aReplayThatBeganWithoutAPeerGoesOnAsSoonAsThereIsOne() {
    Node keeper = keeperOfOldMessages();
    Node newcomer = start(new FencewireOptions());
    List<String> heard = Collections.synchronizedList(new ArrayList<>());
    Promise<Void> over = Promise.promise();
    Promise<Void> last = Promise.promise();
    newcomer
        .network()
        .replay(TOPIC, From.beginning())
        .caughtUpHandler(over::complete)
        .handler(message -> {
          heard.add(message.body().toString());
          if (heard.size() == 50) {
            last.complete();
          }
        });
    await(over.future());
    assertThat(heard).isEmpty();
    await(newcomer.network().connect(keeper.address()));

    await(last.future());
    assertThat(heard).isEqualTo(words("old ", 0, 50));
  }

  @Test
  void theyComeFromANodeThatIsNoPeerWhenNobodyElseHasThem() {
    FencewireOptions small =
        new FencewireOptions().set("cache.maxBytes", "1MiB").set("peers.outbound", 0);
    Node keeper = start(keeping("keeper").set("cache.maxBytes", "1MiB").set("peers.outbound", 0));
    Node between = start(small);
    await(keeper.network().connect(between.address()));
    List<Future<MessageId>> said = IntStream.range(0, 3_000)
        .mapToObj(i -> keeper.network().publish(TOPIC, Buffer.buffer("m" + i + " ".repeat(1_000))))
        .toList();
    await(Future.all(said));

    Node newcomer = start(small);
    await(newcomer.network().connect(between.address()));
    assertThat(replay(newcomer, From.beginning()).stream().map(String::trim))
        .isEqualTo(words("m", 0, 3_000));
  }

  @Test
  void aPlainSubscriberHearsOnlyWhatIsNew() {
    Node shop = start(keeping("shop"));
    say(shop, "old ", 20);
    await(shop.close());
    List<String> heard = Collections.synchronizedList(new ArrayList<>());
    Promise<Void> last = Promise.promise();
    shop = start(keeping("shop"));
    shop.network().subscribe(TOPIC).handler(message -> {
      heard.add(message.body().toString());
      if (heard.size() == 5) {
        last.complete();
      }
    });
    await(shop.network().peers()); // the stream is there by now
    say(shop, "new ", 5);
    await(last.future());
    assertThat(heard).isEqualTo(words("new ", 0, 5));
  }
}
