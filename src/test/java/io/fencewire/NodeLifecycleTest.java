package io.fencewire;

import static io.fencewire.PrivateNetworkFixture.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.Codec;
import io.fencewire.api.Key;
import io.fencewire.api.Latest;
import io.fencewire.api.PeerNetwork;
import io.fencewire.peer.MessageId;
import io.fencewire.storm.Patience;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Vert.x closes while a node starts, runs or closes. */
@Tag("slow")
class NodeLifecycleTest {
  private final Vertx vertx = Vertx.vertx();
  private final Vertx next = Vertx.vertx();
  private final FencewireOptions options;

  NodeLifecycleTest(@TempDir Path folder) {
    options = new FencewireOptions()
        .setKeyFile(folder.resolve("key").toString())
        .set("storage.directory", folder.resolve("messages").toString());
  }

  @AfterEach
  void stop() {
    await(Future.join(vertx.close(), next.close()));
  }

  @Test
  void keptFuturesTakeListenersAfterVertxHasClosed() {
    Node node = await(Fencewire.start(vertx, options));
    Latest<String> table = node.network()
        .topic("prices", Codec.<String>of(Buffer::buffer, Buffer::toString))
        .latest(Key::of);
    List<Future<Void>> kept = List.of(
        table.complete(),
        node.network().subscribe("orders").cancel(),
        node.network().onEvent(event -> {}).cancel());

    await(vertx.close());

    kept.forEach(future -> await(future.otherwiseEmpty()));
    await(table.complete().otherwiseEmpty());
    await(node.close());
  }

  @RepeatedTest(5)
  void aNodeClosesBesideVertx() {
    Node node = await(Fencewire.start(vertx, options));

    Future<Void> closed = node.close();
    await(vertx.close());

    await(Fencewire.start(next, options));
    await(closed);
  }

  @RepeatedTest(5)
  void aNodeClosesWhileVertxDoes() {
    Node node = await(Fencewire.start(vertx, options));

    await(Future.all(vertx.close(), node.close()));

    await(Fencewire.start(next, options));
  }

  @ParameterizedTest
  @EnumSource(names = {"EVENT_LOOP", "WORKER"})
  void aPublishInTheTaskThatClosesTheNodeSucceeds(ThreadingModel model) {
    Node node = await(Fencewire.start(vertx));

    await(vertx.deployVerticle(
        context -> {
          Future<MessageId> published =
              PeerNetwork.of(vertx, node.name()).publish("orders", Buffer.buffer("milk"));
          Future<Void> closed = node.close();
          // The task goes on, and the node would have time to stop.
          new CompletableFuture<>()
              .completeOnTimeout(true, 500, TimeUnit.MILLISECONDS)
              .join();
          return Future.all(published, closed);
        },
        new DeploymentOptions().setThreadingModel(model)));
  }

  @Test
  void aStartThatWaitsForTheDiskReleasesItsKeyAndFolder() {
    Promise<Void> opening = Promise.promise();
    CompletableFuture<Boolean> released = new CompletableFuture<>();
    NodeVerticle node = new NodeVerticle(options);
    node.wrapDisk(disk -> {
      opening.complete();
      released.join();
      return disk;
    });
    Future<String> started = vertx.deployVerticle(node);
    await(opening.future());

    Future<Void> closed = vertx.close();
    Patience.until(() -> closed.isComplete() || node.isStopped(), () -> "the start goes on");
    released.complete(true);
    await(closed);

    assertThat(started.succeeded()).isFalse();
    await(Fencewire.start(next, options));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 4, 8, 12, 16, 24, 32, 48, 64})
  void anAbortedStartReleasesItsKeyAndFolder(int millis) {
    var _ = Fencewire.start(vertx, options);
    await(next.timer(1 + millis));

    await(vertx.close());

    await(Fencewire.start(next, options));
  }
}
