package io.fencewire.api;

import static io.fencewire.Ear.await;
import static io.fencewire.Ear.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.TestCluster;
import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.ReaderOffsets;
import io.fencewire.peer.MessageId;
import io.fencewire.storm.Patience;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A named reader in a JVM that does not run its node. */
class ClusteredReaderTest {
  @TempDir
  private Path folder;

  private final List<String> handled = new CopyOnWriteArrayList<>();
  private volatile boolean isFixed;

  private Node start(Vertx vertx) {
    return await(Fencewire.start(
        vertx,
        new FencewireOptions()
            .setName("shop")
            .setKeyFile(folder.resolve("shop.key").toString())
            .set("storage.directory", folder.resolve("messages").toString())));
  }

  /** Only a node outside a cluster creates its key. */
  private void createKey() {
    Vertx alone = Vertx.vertx();
    start(alone);
    await(alone.close());
  }

  private Future<Void> book(Message<Buffer> order) {
    if (!isFixed && order.body().toString().equals("bad")) {
      return Future.failedFuture("no such article");
    }
    handled.add(order.body().toString());
    return Future.succeededFuture();
  }

  private void awaitHandled(String... orders) {
    Patience.until(() -> handled.equals(List.of(orders)), handled::toString);
    handled.clear();
  }

  @Test
  @Tag("slow")
  void itReadsRetriesSeeksAndOutlivesARestartOfTheNode() {
    createKey();
    try (TestCluster cluster = new TestCluster()) {
      Vertx host = cluster.join();
      PeerNetwork remote = PeerNetwork.of(cluster.join().exceptionHandler(problem -> {}), "shop");
      assertThat(failure(remote.readers())).hasMessageContaining("any JVM");
      assertThat(failure(remote.read("orders", "billing", this::book)))
          .hasMessageContaining("any JVM");

      Node node = start(host);
      MessageId bad = await(node.network().publish("orders", Buffer.buffer("bad")));
      await(node.network().publish("orders", Buffer.buffer("a")));
      Subscription reader = await(
          remote.read("orders", "billing", new ReaderOptions().setMaxAttempts(1), this::book));
      awaitHandled("a");
      List<ReaderStatus> idle = List.of(new ReaderStatus("orders", "billing", 0, true));
      Patience.until(() -> await(remote.readers()).equals(idle), () -> "it lags");
      assertThat(failure(node.network().deleteReader("orders", "billing")))
          .hasMessageContaining("cancel that first");
      assertThat(failure(remote.reader("orders", "audit").retryAll()))
          .isInstanceOf(IllegalArgumentException.class);

      await(node.close());
      node = start(host);
      ReaderAdmin billing = remote.reader("orders", "billing");
      assertThat(await(billing.deadLetters())).extracting(DeadLetter::id).containsExactly(bad);
      isFixed = true;
      await(billing.retry(bad));
      awaitHandled("bad");
      Patience.until(() -> await(billing.deadLetters()).isEmpty(), () -> "it is not removed");
      await(node.network().reader("orders", "billing").seekToStart());
      awaitHandled("bad", "a");

      await(reader.cancel());
      assertThat(await(node.network().readers()))
          .containsExactly(new ReaderStatus("orders", "billing", 0, false));
      await(remote.deleteReader("orders", "billing"));
      assertThat(await(remote.readers())).isEmpty();
    }
  }

  /** Each wait for a cluster's lock holds one of the application's worker threads. */
  @Test
  @Tag("slow")
  void standbyWaitsOnlyBrieflyForTheLock() {
    createKey();
    try (TestCluster cluster = new TestCluster(true)) {
      Vertx holder = cluster.join(); // sends no claims, like a released JVM
      await(ReaderOffsets.lock(holder, new NodeBus(holder, "shop"), "orders", "billing", 10_000));
      await(start(cluster.join()).network().read("orders", "billing", this::book));
      int before = cluster.lockTimeouts().size();

      Patience.until(() -> cluster.lockTimeouts().size() > before, () -> "the standby gave up");
      assertThat(cluster.lockTimeouts().stream().skip(before)).allMatch(millis -> millis <= 200);
    }
  }
}
