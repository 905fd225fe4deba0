package io.fencewire.released;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.api.Codec;
import io.fencewire.api.Key;
import io.fencewire.api.Latest;
import io.fencewire.api.PeerNetwork;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A folder of the second release opens whole. It has two authors, with two runs each. */
class SecondFolderTest {
  @TempDir
  private Path folder;

  private final Vertx vertx = Vertx.vertx();
  private final List<String> heard = Collections.synchronizedList(new ArrayList<>());

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private PeerNetwork open(String endings) throws IOException {
    return open(endings, "");
  }

  private PeerNetwork open(String endings, String retention) throws IOException {
    try (Stream<Path> files = Files.list(FilesTest.FOLDER.resolve("second/messages"))) {
      for (Path file :
          files.filter(one -> one.toString().matches(".*[.](" + endings + ")")).toList()) {
        Files.copy(file, folder.resolve(file.getFileName()));
      }
    }
    FencewireOptions options = new FencewireOptions()
        .setNetwork("released")
        .set("storage.directory", folder.toString())
        .set("gossip.retention", retention);
    return await(Fencewire.start(vertx, options)).network();
  }

  private List<String> replay(PeerNetwork network, String topic) {
    heard.clear();
    Promise<Void> all = Promise.promise();
    network
        .replay(topic)
        .caughtUpHandler(all::complete)
        .exceptionHandler(all::tryFail)
        .handler(message -> heard.add(message.body().toString()));
    await(all.future());
    return List.copyOf(heard);
  }

  @ParameterizedTest
  @ValueSource(strings = {".*", "log"})
  void allThreeKindsOfSegmentAreReplayed(String endings) throws IOException {
    assertWhole(open(endings));
  }

  @ParameterizedTest
  @ValueSource(strings = {"orders", "weather", "archive", "*"})
  void aRetentionRuleTakesOverItsMessages(String topic) throws IOException {
    assertWhole(open(".*", "{\"topic\": \"" + topic + "\", \"keep\": \"1MiB\"}"));
  }

  private void assertWhole(PeerNetwork network) {
    assertThat(replay(network, "orders"))
        .hasSize(8)
        .containsSubsequence("shop 1", "shop 2", "shop 3", "shop 4")
        .containsSubsequence("baker 1", "baker 2", "baker 3", "baker 4");
    assertThat(replay(network, "weather")).containsExactly("rain", "sun");
    assertThat(replay(network, "archive")).containsExactly("old 1", "old 2", "old 3");
  }

  @Test
  void aReaderContinuesAtItsOffsetForEachAuthor() throws IOException {
    Promise<Void> four = Promise.promise();
    await(open(".*").read("orders", "billing", order -> {
      heard.add(order.body().toString());
      if (heard.size() == 4) {
        four.complete();
      }
      return Future.succeededFuture();
    }));
    await(four.future());

    assertThat(heard).containsExactlyInAnyOrder("shop 3", "shop 4", "baker 3", "baker 4");
  }

  @ParameterizedTest
  @ValueSource(strings = {".*", "table"})
  void aTableHasItsUpdatesAndRemovals(String endings) throws IOException {
    Latest<JsonObject> prices = open(endings)
        .topic("prices", Codec.json())
        .latest(price -> price.containsKey("cents")
            ? Key.of(price.getString("article"))
            : Key.removed(price.getString("article")));
    await(prices.complete());

    assertThat(prices.keys()).containsExactlyInAnyOrder("tea", "bread");
    assertThat(prices.get("tea").getInteger("cents")).isEqualTo(320);
  }
}
