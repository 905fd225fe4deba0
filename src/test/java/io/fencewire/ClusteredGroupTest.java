package io.fencewire;

import static io.fencewire.PrivateNetworkFixture.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.ConsumerOptions;
import io.fencewire.api.PeerNetwork;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.protocol.identity.KeyFile;
import io.fencewire.storm.Patience;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A group whose hub has two members of a real cluster, and an instance in a third. */
@Tag("cluster")
class ClusteredGroupTest {
  @TempDir
  Path folder;

  private Node start(Vertx vertx, String directory) {
    return await(Fencewire.start(
        vertx,
        new FencewireOptions()
            .setName("depot")
            .setListen("127.0.0.1", 0)
            .setKeyFile(folder.resolve("key").toString())
            .setStorageDirectory(folder.resolve(directory).toString())
            .set(
                "groups",
                JsonArray.of(
                    JsonObject.of("name", "tracking", "topic", "scans", "maxAttempts", 1)))));
  }

  @Test
  void theOtherMemberTakesOver() throws IOException {
    KeyFile.make(folder.resolve("key"), Ed25519Identity.KEY_FORM, new SecureRandom());
    try (TestCluster cluster = new TestCluster()) {
      Vertx leaving = cluster.join();
      Node first = start(leaving, "a");
      Node second = start(cluster.join(), "b");
      PeerNetwork application = PeerNetwork.of(cluster.join(), "depot");
      List<String> seen = new CopyOnWriteArrayList<>();
      await(application
          .topic("scans")
          .consume(
              "tracking",
              new ConsumerOptions().setHubs(first.identity()),
              scan -> Future.succeededFuture(seen.add(scan.body().toString())).mapEmpty()));
      await(second.network().publish("scans", Buffer.buffer("loaded")));
      Patience.until(() -> seen.contains("loaded"), seen::toString);

      await(leaving.close());
      await(second.network().publish("scans", Buffer.buffer("delivered")));
      Patience.until(() -> seen.contains("delivered"), seen::toString);
      assertThat(await(application.groups()).get(0).members()).hasSize(1);
    }
  }
}
