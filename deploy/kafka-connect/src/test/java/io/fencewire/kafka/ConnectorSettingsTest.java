package io.fencewire.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.NetworkOwner;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConnectorSettingsTest {
  private static String invitation;

  private final FencewireSourceConnector connector = new FencewireSourceConnector();
  private final Map<String, String> given = new HashMap<>(Map.of(
      "name",
      "a/b",
      "fencewire.invitation",
      invitation + "\r\n",
      "fencewire.group",
      "kafka",
      "fencewire.topic",
      "readings/*",
      "kafka.topic",
      "readings"));

  @BeforeAll
  static void invite(@TempDir Path folder) {
    Vertx vertx = Vertx.vertx();
    invitation = NetworkOwner.create(
            vertx, folder.resolve("owner").toString(), "test", "127.0.0.1:1")
        .await();
    vertx.close().await();
  }

  private List<String> errors() {
    return connector.validate(given).configValues().stream()
        .flatMap(value -> value.errorMessages().stream())
        .toList();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "errors.tolerance|ALL|would be lost",
        "fencewire.invitation|sesame|invitation",
        "fencewire.group||fencewire.group",
        "fencewire.topic|readings/*/#|#",
        "kafka.topic|readings/oslo|ASCII letters",
        "kafka.revoked.topic|readings|other than kafka.topic",
        "fencewire.batchsize|5|no setting fencewire.batchsize",
        "fencewire.node.proxy.urll|x|proxy.urll"
      })
  void aWrongSettingIsRefusedWithItsCause(String name, String value, String cause) {
    assertThat(errors()).isEmpty();
    given.put(name, value);
    assertThat(errors()).first().asString().contains(cause).doesNotContain("sesame");
  }

  @Test
  void eachTaskHasAKeyFileOfItsOwnInsideTheDirectory() {
    given.put("fencewire.key.directory", "keys");
    connector.start(given);
    assertThat(connector.taskConfigs(3).stream().map(task -> new SourceSettings(task).keyFile()))
        .hasSize(3)
        .doesNotHaveDuplicates()
        .allMatch(file -> Path.of("keys").equals(file.getParent()));
  }
}
