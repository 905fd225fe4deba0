package io.fencewire;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vertx.core.Vertx;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One of the four verticles is launched by its name. */
class LoneComponentTest {
  @ParameterizedTest
  @CsvSource({"server, PeerServer", "heartbeat, Heartbeat", "gossip, Gossip", "refresh, Refresh"})
  void vertxNamesTheKeyThatSelectsIt(String component, String verticle) {
    Vertx vertx = Vertx.vertx();
    try {
      assertThatThrownBy(() -> await(
              vertx.deployVerticle("io.fencewire." + component + "." + verticle + "Verticle")))
          .hasStackTraceContaining("{\"components\": [\"" + component + "\"]}");
    } finally {
      await(vertx.close());
    }
  }

  @Test
  @Tag("process")
  void theProgramSaysSoInOneLine() throws IOException {
    try (Jvm jvm = Jvm.start(List.of(), "io.fencewire.heartbeat.HeartbeatVerticle")) {
      assertThat(jvm.await("fencewire: ")).contains("NodeVerticle", "components");
      assertThat(jvm.exitCode(60)).isEqualTo(1);
    }
  }
}
