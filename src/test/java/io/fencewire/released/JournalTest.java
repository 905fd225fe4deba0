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

/** A folder of messages that an earlier node has written opens whole. */
class JournalTest {
  @TempDir
  private Path folder;

  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private PeerNetwork open(String endings) throws IOException {
    try (Stream<Path> files = Files.list(FilesTest.FOLDER.resolve("journal"))) {
      for (Path file :
          files.filter(one -> one.toString().matches(".*\\.(" + endings + ")")).toList()) {
        Files.copy(file, folder.resolve(file.getFileName()));
      }
    }
    FencewireOptions options =
        new FencewireOptions().setNetwork("released").set("storage.directory", folder.toString());
    return await(Fencewire.start(vertx, options)).network();
  }

  @Test
  void itsMessagesAreThere() throws IOException {
    List<String> heard = Collections.synchronizedList(new ArrayList<>());
    Promise<Void> all = Promise.promise();
    open("log")
        .replay("orders")
        .caughtUpHandler(all::complete)
        .handler(order -> heard.add(order.body().toString()));
    await(all.future());
    assertThat(heard).containsExactly("one", "two", "three");
  }

  @Test
  void aReaderGoesOnBehindWhatItHadDone() throws IOException {
    Promise<String> next = Promise.promise();
    open("log|reader").read("orders", "billing", order -> {
      next.tryComplete(order.body().toString());
      return Future.succeededFuture();
    });
    assertThat(await(next.future())).isEqualTo("three");
  }

  @Test
  void aTableHasItsValuesThoughTheMessagesAreGone() throws IOException {
    Latest<JsonObject> prices = open("table")
        .topic("prices", Codec.json())
        .latest(price -> price.containsKey("cents")
            ? Key.of(price.getString("article"))
            : Key.removed(price.getString("article")));
    await(prices.complete());
    assertThat(prices.keys()).containsExactly("tea");
    assertThat(prices.get("tea").getInteger("cents")).isEqualTo(320);
  }
}
