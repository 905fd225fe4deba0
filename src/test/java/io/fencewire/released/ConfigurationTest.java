package io.fencewire.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.options.NodeOptions;
import io.fencewire.options.NodeSettings;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Configurations and environments that were written for the release still mean the same. */
class ConfigurationTest {
  private static final JsonObject ALEO =
      new JsonObject().put("network", new JsonObject().put("profile", "aleo-mainnet"));

  @Test
  void everyKeyHasItsNameItsVariableAndItsDefault() throws Exception {
    NodeSettings settings = NodeSettings.read(new JsonObject());
    Map<String, Object> defaults = values(settings.toJson());
    Map<String, Object> inAleo = values(NodeSettings.read(ALEO).toJson());
    Set<String> now = new TreeSet<>();
    defaults.forEach((key, value) -> {
      now.add(key + " = " + Json.encode(value));
      now.add(key + " is the variable " + variable(settings, key));
      if (!value.equals(inAleo.get(key)) && !key.equals("network.profile")) {
        now.add(key + " = " + Json.encode(inAleo.get(key)) + " in Aleo networks");
      }
    });

    assertThat(now).contains("gossip.give = \"256MiB\"");
    now.add("gossip.give = \"8MiB\""); // a limit that was raised breaks no program

    new Released("configuration.txt").mustBeAmong(now);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "configuration.json",
        "aleo-configuration.json",
        "second/configuration.json",
        "third/configuration.json",
        "fourth/configuration.json"
      })
  void aFileOfTheReleaseMeansTheSameHereAndInTheEnvironment(String name) throws Exception {
    JsonObject file = new JsonObject(Files.readString(FilesTest.FOLDER.resolve(name)));
    NodeSettings settings = NodeSettings.read(file);
    Map<String, String> variables = new TreeMap<>();
    values(file)
        .forEach((key, value) -> variables.put(
            variable(settings, key),
            value instanceof JsonArray list
                ? list.stream().map(String::valueOf).collect(Collectors.joining(","))
                : String.valueOf(value)));
    variables.remove("FENCEWIRE_NETWORK_INVITATION", ""); // an empty one is refused

    assertThat(values(settings.toJson())).containsAllEntriesOf(values(file));
    assertThat(NodeSettings.read(new JsonObject(), variables).toJson())
        .isEqualTo(settings.toJson());
  }

  @Test
  void aNodeIsToldWhatTheFileSays() throws Exception {
    NodeOptions options = NodeOptions.fromJson(
        new JsonObject(Files.readString(FilesTest.FOLDER.resolve("configuration.json"))));

    assertThat(options.node()).isEqualTo("stall-7");
    assertThat(options.server().listen()).hasToString("127.0.0.1:24290");
    assertThat(options.server().times().silence()).hasSeconds(90);
    assertThat(options.server().queues().outboundBytes()).isEqualTo(512 * 1024);
    assertThat(options.server().access().listedOnly()).isTrue();
    assertThat(options.heartbeat().interval()).hasMillis(700);
    assertThat(options.refresh().bootstrap()).hasSize(3);
    assertThat(options.refresh().trusted())
        .extracting(String::valueOf)
        .contains("2e8e35145a14664482871449b32dd2bb23e2d86e8194b1127bc51dc48a84285a"
            + "@127.0.0.1:24292");
  }

  /** As the program explains it to people. */
  private static String variable(NodeSettings settings, String key) {
    return settings
        .explain(key)
        .lines()
        .filter(line -> line.startsWith("  variable "))
        .map(line -> line.replaceFirst("  variable +", ""))
        .findAny()
        .orElseThrow();
  }

  /** By the whole names of the keys, as JSON has them. */
  private static Map<String, Object> values(JsonObject json) {
    Map<String, Object> values = new TreeMap<>();
    json.forEach(field -> {
      if (field.getValue() instanceof JsonObject group) {
        values(group).forEach((key, value) -> values.put(field.getKey() + "." + key, value));
      } else {
        values.put(field.getKey(), field.getValue());
      }
    });
    assertThat(values).isNotEmpty();
    return values;
  }
}
