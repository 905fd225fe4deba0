package io.fencewire;

import static io.fencewire.FileFixture.TOPIC;
import static io.fencewire.FileFixture.assertFetches;
import static io.fencewire.FileFixture.publish;
import static io.fencewire.FileFixture.storedNames;
import static io.fencewire.PrivateNetworkFixture.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.FileReference;
import io.fencewire.api.PublishOptions;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.protocol.identity.KeyFile;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Files on a node whose two JVMs have a directory each. */
@Tag("cluster")
class ClusteredFileTest {
  @TempDir
  Path folder;

  private Node start(Vertx vertx, String directory) {
    return await(Fencewire.start(
        vertx,
        new FencewireOptions()
            .setName("studio")
            .setListen("127.0.0.1", 0)
            .set("gossip.edge", true)
            .setKeyFile(folder.resolve("key").toString())
            .setStorageDirectory(folder.resolve(directory).toString())));
  }

  @Test
  void aFileOfOneJvmIsServedThroughTheOther() throws IOException {
    KeyFile.make(folder.resolve("key"), Ed25519Identity.KEY_FORM, new SecureRandom());
    try (TestCluster cluster = new TestCluster();
        FileFixture net = new FileFixture(folder)) {
      Node first = start(cluster.join(), "a");
      Node second = start(cluster.join(), "b");
      Node hub = net.start(net.stored("hub"), second);
      FileReference file = publish(first, "intro", 900_000);

      await(second.network().flush(new PublishOptions().setReplicas(hub.identity())));
      assertThat(storedNames(hub)).containsExactly("intro");

      await(hub.close());
      assertFetches(second, file);
      await(first.network().purge(TOPIC));
      assertThat(net.onDisk("a", ".content")).isEmpty();
      assertThat(net.onDisk("b", ".content")).isEmpty();
    }
  }
}
