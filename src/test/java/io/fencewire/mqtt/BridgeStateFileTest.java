package io.fencewire.mqtt;

import static io.fencewire.PrivateNetworkFixture.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BridgeStateFileTest {
  private static final MqttFilter SENSORS = new MqttFilter("sensors/#");

  private final Vertx vertx = Vertx.vertx();
  private final LossReporter losses = new LossReporter(() -> 0);

  @TempDir
  Path folder;

  @AfterEach
  void stop() {
    await(vertx.close());
  }

  /** Opens the file on an event loop, uses it, and closes it. */
  private void run(Consumer<BridgeStateFile> use) {
    await(vertx.deployVerticle(
        context -> BridgeStateFile.open(vertx, file(), losses, () -> 0).compose(state -> {
          use.accept(state);
          return state.close();
        })));
  }

  private Path file() {
    return folder.resolve("mqtt.json");
  }

  @Test
  void eachDropOfTheBrokerIsNewOnce() {
    run(state -> {
      state.addSession(SENSORS);
      assertThat(state.updateDrops(40, true, true))
          .as("from before the first start")
          .isZero();
      assertThat(state.updateDrops(45, false, false)).isEqualTo(5);
    });
    assertThat(file()).hasContent("{\"fwbridge\":1,\"sessions\":[\"sensors/#\"],\"drops\":45}");
    run(state -> {
      assertThat(state.sessions()).containsExactly(SENSORS);
      assertThat(state.updateDrops(47, true, true))
          .as("while the bridge was down")
          .isEqualTo(2);
      assertThat(state.updateDrops(3, true, true))
          .as("after a restart of the broker")
          .isEqualTo(3);
    });
    assertThat(losses.recent()).isEmpty();
  }

  @Test
  void aRestartedBrokerThatDropsAsManyAsBeforeIsNoticed() {
    run(state -> {
      assertThat(state.updateDrops(1, false, true)).isEqualTo(1);
      assertThat(state.updateDrops(1, false, false)).as("a repetition").isZero();
      assertThat(state.updateDrops(1, true, true))
          .as("the same broker, on a new connection")
          .isZero();
      assertThat(state.updateDrops(1, false, true)).isEqualTo(1);
    });
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "\0\0\0",
        "[]",
        "{\"fwbridge\":1}",
        "{\"fwbridge\":1,\"sessions\":[\"a#\"],\"drops\":0}"
      })
  void aDamagedFileIsReportedOnce(String content) throws IOException {
    Files.writeString(file(), content);
    run(state -> assertThat(state.sessions()).isEmpty());
    run(state -> assertThat(state.sessions()).isEmpty());
    assertThat(losses.recent())
        .singleElement()
        .asString()
        .contains("replaced 1 file:", "was damaged");
  }

  @Test
  void aLaterVersionIsRefusedAndKept() throws IOException {
    Files.writeString(file(), "{\"fwbridge\":2}");
    assertThatThrownBy(() -> run(state -> {})).hasMessageContaining("later release");
    assertThat(file()).hasContent("{\"fwbridge\":2}");
  }
}
