package io.fencewire.app.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.options.AdminOptions;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What the admin port says of a node. */
class NodeDescriptionTest {
  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void stop() {
    vertx.close().await();
  }

  @Test
  void itHasTheIdentityAndThePortThatWasChosen() {
    Node node = Fencewire.start(
            vertx, new FencewireOptions().setName("alpha").setListen("127.0.0.1", 0))
        .await();
    AdminVerticle admin = new AdminVerticle(AdminOptions.at(0), List.of("alpha"), new JsonObject());
    vertx.deployVerticle(admin).await();
    Http http = new Http(vertx, admin.port());
    String address = String.valueOf(node.address());

    assertThat(http.get("/api/v1/node").json())
        .isEqualTo(JsonObject.of(
            "identity",
            node.identity().toString(),
            "isPrivate",
            false,
            "listen",
            JsonArray.of(address),
            "bootstrap",
            address,
            "isLoopback",
            true));
    node.close().await();
    assertThat(http.get("/api/v1/node").status()).isEqualTo(503);
  }
}
