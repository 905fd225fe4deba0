package io.fencewire.options;

import static io.fencewire.PrivateNetworkFixture.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MqttKeysTest {
  private static final String ROUTE = "'in': [{'filter': 'a/#', 'topic': 'a'}]";

  private static JsonObject configuration(String mqtt) {
    return JsonObject.of(
        "storage",
        JsonObject.of("directory", "unused"),
        "mqtt",
        new JsonObject("{" + mqtt.replace('\'', '"') + "}"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        ROUTE + "|it needs mqtt.broker",
        "'broker': 'b'|it needs a route",
        "'broker': 'http://b', " + ROUTE + "|not http://",
        "'broker': 'b', 'passwordFile': 'p', " + ROUTE + "|it needs mqtt.user",
        "'broker': 'b', 'in': [{'filter': 'a/#'}]|in entry 1, topic is missing",
        "'broker': 'b', 'out': [{'filter': 'a/b', 'topic': 'c'}], " + ROUTE + "|its own messages"
      })
  void aWrongSettingIsRefusedWithItsCause(String mqtt, String cause) {
    assertThatThrownBy(() -> NodeOptions.fromJson(configuration(mqtt)))
        .hasMessageContainingAll("mqtt.", cause);
  }

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '`',
      delimiter = '|',
      value = {
        "'broker': 'mqtt://anna:sesame@b'",
        "'broker': 'anna:sesame@b'",
        "'password': 'sesame'"
      })
  void noErrorShowsAPassword(String mqtt) {
    assertThatThrownBy(() -> NodeOptions.fromJson(configuration(mqtt)))
        .hasMessageNotContaining("sesame");
  }

  @Test
  void aBridgeNeedsADisk() {
    JsonObject json = configuration("'broker': 'b', " + ROUTE);
    assertThat(NodeOptions.fromJson(json).mqtt()).isNotNull();
    assertThatThrownBy(() ->
            NodeOptions.fromJson(json.copy().put("gossip", JsonObject.of("requireDisk", false))))
        .hasMessageContaining("not on disk");
    assertThatThrownBy(() -> NodeOptions.fromJson(json.putNull("storage")))
        .hasMessageContaining("storage.directory");
  }

  @Test
  void aPasswordFileThatCannotBeUsedFailsTheStart(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("mqtt.pass");
    FencewireOptions options = new FencewireOptions(
            configuration("'broker': '127.0.0.1:1', 'user': 'u', " + ROUTE))
        .setStorageDirectory(folder.resolve("messages").toString())
        .set("mqtt.passwordFile", file.toString());
    Vertx vertx = Vertx.vertx();
    try {
      assertThatThrownBy(() -> await(Fencewire.start(vertx, options)))
          .hasMessageContainingAll("mqtt.passwordFile", "can't read it");
      Files.writeString(file, "u:$7$101$c2FsdA==$aGFzaA==\n");
      assertThatThrownBy(() -> await(Fencewire.start(vertx, options)))
          .hasMessageContaining("password hashes");
    } finally {
      await(vertx.close());
    }
  }
}
