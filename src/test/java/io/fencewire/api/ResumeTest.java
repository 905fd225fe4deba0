package io.fencewire.api;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.peer.MessageId;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pages by message id, on a node that does not store the topic. */
@Tag("slow")
class ResumeTest {
  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void stop() {
    await(vertx.close());
  }

  @Test
  void pagesReachTheEndWithEveryMessage(@TempDir Path folder) {
    Node node = await(Fencewire.start(vertx));
    List<MessageId> published = new ArrayList<>();
    for (String name : List.of("a", "b")) {
      Node author = await(Fencewire.start(
          vertx,
          new FencewireOptions()
              .set("storage.directory", folder.resolve(name).toString())
              .set("cache.maxBytes", "1MiB")));
      for (int i = 0; i < 5; i++) {
        published.add(await(author.network().publish("orders", Buffer.buffer("order"))));
      }
      for (int i = 0; i < 15; i++) {
        await(author.network().publish("others", Buffer.buffer(new byte[100_000])));
      }
      await(node.network().connect(author.address()));
    }

    assertThat(jsonPages(node)).containsExactlyInAnyOrderElementsOf(published);
    assertThat(replayPages(PeerNetwork.of(vertx, node.name()))).hasSameElementsAs(published);
  }

  private static List<MessageId> jsonPages(Node node) {
    JsonCommands commands = new JsonCommands(node.network());
    JsonObject read = JsonObject.of("do", "replay", "topic", "orders", "most", 3);
    List<MessageId> ids = new ArrayList<>();
    for (int page = 0; page < 5; page++) {
      for (Object message : await(commands.execute(read.copy())).getJsonArray("messages")) {
        String id = ((JsonObject) message).getString("id");
        ids.add(MessageId.parse(id));
        read.put("after", id);
      }
    }
    return ids;
  }

  /**
   * Each stream delivers more than is used, as to a client whose connection breaks. Two streams may
   * interleave the authors differently, and then a resume repeats what is in doubt.
   */
  private static List<MessageId> replayPages(PeerNetwork network) {
    List<MessageId> ids = new ArrayList<>();
    for (int page = 0; page < 40; page++) {
      List<MessageId> heard = new CopyOnWriteArrayList<>();
      MessageStream<Buffer> stream = network.replay(
          "orders", page == 0 ? From.beginning() : From.after(ids.get(ids.size() - 1)));
      await(Future.<Void>future(
          all -> stream.caughtUpHandler(all::complete).handler(one -> heard.add(one.id()))));
      await(stream.cancel());
      if (heard.isEmpty()) {
        return ids;
      }
      heard.stream().limit(3).forEach(ids::add);
    }
    throw new AssertionError("the pages don't end: " + ids);
  }
}
