package io.fencewire;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.protocol.identity.KeyFile;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An application in one JVM, the node it uses in another, a peer of that node in a third. */
@Tag("cluster")
class ForeignApplicationTest {
  @TempDir
  private Path folder;

  @Test
  void anApplicationWithoutAnyPartOfTheNodeUsesItThroughTheCluster() throws IOException {
    Path key = folder.resolve("alpha.key");
    KeyFile.loadOrCreate(key, Ed25519Identity.KEY_FORM, new SecureRandom());
    Path hazelcast = Files.writeString(folder.resolve("cluster.xml"), hazelcast());
    try (Jvm alpha = clustered(hazelcast, ReportingNode.class, conf("alpha"))) {
      String listening = alpha.await("listening");
      try (Jvm application =
          clustered(hazelcast, ForeignApplication.class, new JsonObject().put("node", "alpha"))) {
        application.await("published");
        application.await("item alpha");

        try (Jvm beta = Jvm.start(beta(listening))) {
          String peer = application.await("peer");
          assertThat(application.await("closed after REQUESTED:")).isEqualTo("STALE");

          application.await("connected");
          application.await("item beta");
          beta.await("item application");
          assertThat(beta.latest().peer()).as("whom beta sees").isNotEqualTo(peer);
        }
      }
      alpha.terminate();
      assertThat(alpha.said())
          .as("the JDK's warnings")
          .noneMatch(line -> line.startsWith("WARNING:"));
    }
  }

  private static Jvm clustered(Path hazelcast, Class<?> verticle, JsonObject conf)
      throws IOException {
    return Jvm.start(
        List.of("-Dvertx.hazelcast.config=" + hazelcast, "-Dhazelcast.logging.type=slf4j"),
        verticle.getName(),
        "-conf",
        conf.encode(),
        "-cluster",
        "-cluster-host",
        "127.0.0.1");
  }

  private JsonObject conf(String node) {
    return new JsonObject()
        .put("node", node)
        .put("key", folder.resolve(node + ".key").toString())
        .put("listen", new JsonObject().put("host", "127.0.0.1").put("port", 0))
        .put(
            "peers",
            new JsonObject()
                .put("rotationInterval", "2s")
                .put("outbound", 0)
                .put("addressBook", ""));
  }

  private JsonObject beta(String alpha) {
    JsonObject conf = conf("beta");
    conf.getJsonObject("peers").put("outbound", 1).put("trusted", new JsonArray().add(alpha));
    return conf;
  }

  /** The file that ships, for a cluster of this test alone. */
  private static String hazelcast() throws IOException {
    int port = PortAllocator.reserve();
    return Files.readString(Path.of("cluster.xml"))
        .replaceAll("<member>[^<]*</member>\\s*", "")
        .replace(
            "<member-list>",
            "<member-list><member>127.0.0.1:" + port + "</member><member>127.0.0.1:" + (port + 1)
                + "</member>")
        .replace(">5701</port>", ">" + port + "</port>")
        .replace(">fencewire</cluster-name>", ">test-" + port + "</cluster-name>");
  }
}
