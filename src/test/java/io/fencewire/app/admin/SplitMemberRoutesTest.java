package io.fencewire.app.admin;

import static io.fencewire.PrivateNetworkFixture.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Fencewire;
import io.fencewire.Node;
import io.fencewire.PrivateNetworkFixture;
import io.fencewire.TestCluster;
import io.fencewire.options.AdminOptions;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.protocol.identity.KeyFile;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The admin port names a peer whose connection is in another JVM of the node. */
@Tag("cluster")
class SplitMemberRoutesTest {
  @TempDir
  private Path folder;

  @Test
  void theJvmWithoutAServerNamesThePeers() throws IOException {
    try (PrivateNetworkFixture network = new PrivateNetworkFixture(folder);
        TestCluster cluster = new TestCluster()) {
      KeyFile.make(folder.resolve("split.key"), Ed25519Identity.KEY_FORM, new SecureRandom());
      String invitation = await(network.owner.invite("split", "member"));
      Vertx front = cluster.join();
      Vertx back = cluster.join();
      await(Fencewire.start(
          front,
          network
              .options("split")
              .setInvitation(invitation)
              .set("components", JsonArray.of("server"))));
      Node node = await(Fencewire.start(
          back,
          network
              .options("split")
              .setInvitation(invitation)
              .set("components", JsonArray.of("heartbeat", "gossip", "refresh"))));
      AdminVerticle admin =
          new AdminVerticle(AdminOptions.at(0), List.of("split"), new JsonObject());
      await(back.deployVerticle(admin));
      Http http = new Http(network.vertx, admin.port());

      await(node.network().connect(network.hub.address()));

      network.until(
          () -> http.get("/api/v1/peers").text().contains("\"member\":\"first\""),
          "the hub has its name");
      network.until(
          () ->
              http.get("/api/v1/members").text().contains(network.hub.identity().toString()),
          "the hub is connected");
      network.until(
          () -> http.get("/api/v1/node")
              .text()
              .contains("\"isLocal\":true,\"components\":[\"heartbeat\",\"gossip\",\"refresh\"]"),
          "the components of this JVM are listed");
      assertThat(http.get("/api/v1/node").text())
          .contains("\"isLocal\":false,\"components\":[\"server\"]");
      assertThat(http.get("/metrics").text())
          .containsPattern("fencewire_membership_active\\{member=.*} 1\\.0");
    }
  }
}
