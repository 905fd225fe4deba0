package io.fencewire.guide;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.api.Codec;
import io.fencewire.api.ConsumerOptions;
import io.fencewire.api.Envelope;
import io.fencewire.api.GroupStatus;
import io.fencewire.api.Message;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.Topic;
import io.fencewire.peer.PeerId;
import io.fencewire.storm.Patience;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The code and the statements of docs/GROUPS.md. */
@Tag("slow")
class GroupsPageTest {
  private final Vertx vertx = Vertx.vertx().exceptionHandler(expected -> {});
  private final List<Message<?>> seen = new CopyOnWriteArrayList<>();
  private final Node worker = start(new FencewireOptions());
  private final PeerNetwork network = worker.network();

  @TempDir
  Path folder;

  private Node start(FencewireOptions options) {
    return await(Fencewire.start(vertx, options.set("listen.transport", "plain")));
  }

  private FencewireOptions hubOptions() {
    return new FencewireOptions()
        .setStorageDirectory(folder.toString())
        .set(
            "groups",
            JsonArray.of(JsonObject.of(
                "name",
                "billing",
                "topic",
                "orders",
                "maxAttempts",
                1,
                "instances",
                JsonArray.of(worker.identity().toString()))));
  }

  private Node startHub(FencewireOptions options) {
    Node hub = start(options);
    await(network.connect(hub.address()));
    return hub;
  }

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private Future<Void> book(Message<?> message) {
    seen.add(message);
    return Future.succeededFuture();
  }

  private Future<Void> insert(List<? extends Message<?>> batch) {
    seen.addAll(batch);
    return Future.succeededFuture();
  }

  private static GroupStatus awaitStatus(Node hub, Predicate<GroupStatus> holds) {
    Supplier<GroupStatus> status = () -> await(hub.network().groups()).get(0);
    Patience.until(() -> holds.test(status.get()), () -> status.get().toString());
    return status.get();
  }

  @Test
  void instancesShareTheMessagesAndAnUndecodableOneIsADeadLetter() {
    Node node = startHub(hubOptions());
    PeerId hub = node.identity();
    Topic<JsonObject> orders = network.topic("orders", Codec.json());
    ConsumerOptions how = new ConsumerOptions().setHubs(hub).setConcurrency(4);
    orders.consume("billing", how, message -> book(message));
    orders.consumeBatch("billing", how, batch -> insert(batch));
    awaitStatus(node, group -> group.members().size() == 2);
    Topic<Envelope<Buffer>> source = node.network().topic("orders").withHeaders();
    await(Future.all(IntStream.range(0, 500)
        .mapToObj(n -> source.publish(
            Envelope.of(Buffer.buffer(n == 77 ? "no JSON" : "{}")).setKey("k" + n % 50)))
        .toList()));
    GroupStatus status = awaitStatus(node, group -> group.lag() == 0 && seen.size() >= 499);
    assertThat(seen).hasSize(499).doesNotHaveDuplicates();
    assertThat(status.deadLetters()).isOne();
    assertThat(status.members())
        .allMatch(one -> one.handled() > 0 && one.identity().equals(worker.identity()));
    assertThat(await(network.groups())).isEmpty();
  }
}
