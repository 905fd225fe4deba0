package io.fencewire.app.admin;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.options.AdminOptions;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** An {@code EventSource} reconnects to the messages of a topic. */
class SseResumeTest {
  private final Vertx vertx = Vertx.vertx();
  private final Node node = await(Fencewire.start(vertx, new FencewireOptions().setName("alpha")));
  private final Http http = open();

  private Http open() {
    AdminVerticle admin = new AdminVerticle(AdminOptions.at(0), List.of("alpha"), new JsonObject());
    await(vertx.deployVerticle(admin));
    return new Http(vertx, admin.port());
  }

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private String publish(String topic, String text) {
    return await(node.network().publish(topic, Buffer.buffer(text))).toString();
  }

  @Test
  void aReconnectContinuesAfterTheLastId() {
    String first = publish("prices", "1");
    publish("prices", "2");
    String path = "/api/v1/topics/prices/messages?from=start";
    assertThat(http.events(path, Map.of()).nextId()).isEqualTo(first);

    assertThat(http.events(path, Map.of("Last-Event-ID", first)).next().getString("text"))
        .isEqualTo("2");
    assertThat(http.ask(HttpMethod.GET, path, Map.of("Last-Event-ID", "7"), "").status())
        .isEqualTo(400);
  }

  @Test
  void aTopicThatNoPathCanNameIsAParameter() {
    publish("..", "up");

    assertThat(
            http.events("/api/v1/messages?topic=..&from=start", Map.of()).next().getString("text"))
        .isEqualTo("up");
    assertThat(http.get("/api/v1/messages").json().getString("key")).isEqualTo("topic");
  }
}
