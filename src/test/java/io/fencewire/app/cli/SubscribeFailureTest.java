package io.fencewire.app.cli;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Vertx;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** {@code subscribe} at an admin port whose stream of messages fails. */
class SubscribeFailureTest {
  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void close() {
    await(vertx.close());
  }

  @Test
  void itPrintsTheCauseAndExitsWithOne() {
    String event = "event: failed\ndata: {\"error\": \"read error\"}\n\n";
    int port = await(vertx
            .createHttpServer()
            .requestHandler(request -> request.response().end(event))
            .listen(0, "127.0.0.1"))
        .actualPort();
    CommandRun run = CommandRun.of(Map.of(), "subscribe", "prices", "--admin", "127.0.0.1:" + port);

    assertThat(run.code()).isEqualTo(1);
    assertThat(run.err()).contains("read error");
  }
}
