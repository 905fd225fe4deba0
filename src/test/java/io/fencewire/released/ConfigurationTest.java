package io.fencewire.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchIllegalArgumentException;

import io.fencewire.Preset;
import io.fencewire.options.NodeOptions;
import io.fencewire.options.NodeSettings;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.json.pointer.JsonPointer;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Configurations and environments that were written for the release still mean the same. Older ones are told what to rename. */
class ConfigurationTest {
  private static final JsonObject ALEO =
      new JsonObject().put("network", new JsonObject().put("protocol", "aleo-mainnet"));

  @Test
  void everyKeyHasItsNameItsVariableAndItsDefault() throws Exception {
    NodeSettings settings = NodeSettings.read(new JsonObject());
    Map<String, Object> defaults = values(settings.toJson());
    Map<String, Object> inAleo = values(NodeSettings.read(ALEO).toJson());
    Set<String> now = new TreeSet<>();
    defaults.forEach((key, value) -> {
      now.add(key + " = " + Json.encode(value));
      now.add(key + " is the variable " + variable(settings, key));
      if (!value.equals(inAleo.get(key)) && !key.equals("network.protocol")) {
        now.add(key + " = " + Json.encode(inAleo.get(key)) + " in Aleo networks");
      }
    });

    new Released("configuration.txt").mustBeAmong(now);
  }

  @Test
  void everyPresetSetsWhatItDidAndNoOtherReleasedKey() throws Exception {
    Set<String> now = new TreeSet<>();
    for (String network : List.of("an open", "a private")) {
      JsonObject plain = JsonObject.of("storage", JsonObject.of("directory", "messages"));
      if (network.equals("a private")) {
        plain.put("network", JsonObject.of("folder", "network"));
      }
      for (Preset preset : Preset.values()) {
        String name = preset.name().toLowerCase(Locale.ROOT);
        changes(plain, plain.copy().put("preset", name))
            .forEach(change -> now.add(change + " for a " + name + " in " + network + " network"));
      }
    }
    changes(new JsonObject(), JsonObject.of("data", "d"))
        .forEach(change -> now.add(change.replace("\\\\", "/") + " with the data directory d"));

    Released released = new Released("presets.txt");
    released.mustBeAmong(now);
    Set<String> releasedKeys = new Released("configuration.txt")
        .lines().stream().map(ConfigurationTest::keyOf).collect(Collectors.toSet());
    assertThat(now)
        .filteredOn(line -> releasedKeys.contains(keyOf(line)))
        .as("a preset changes no further default of a released key")
        .isSubsetOf(released.lines());
  }

  /** The values that the second configuration has, and the first has not. */
  private static List<String> changes(JsonObject before, JsonObject after) {
    Map<String, Object> earlier = values(NodeSettings.read(before).toJson());
    return values(NodeSettings.read(after).toJson()).entrySet().stream()
        .filter(key -> !key.getValue().equals(earlier.get(key.getKey())))
        .map(key -> key.getKey() + " = " + Json.encode(key.getValue()))
        .toList();
  }

  private static String keyOf(String line) {
    return line.substring(0, line.indexOf(' '));
  }

  @Test
  void groupsAndRulesTakeTheFieldsThatTheyTook() {
    String lists =
        """
        {"storage": {"directory": "messages"}, "network": {"folder": "network"},
         "groups": [{"name": "billing", "topic": "orders/*", "hubRole": "hub"},
                    {"name": "shipping", "topic": "parcels", "hubs": ["HUB1", "HUB2"]}],
         "gossip": {"retention": [
           {"pattern": "scans", "maxBytes": "2MiB", "maxAge": "5h", "whenFull": "refuse",
            "requireCopy": false, "readers": [{"name": "archive", "hubRole": "hub"},
                                              {"name": "audit", "hubs": ["HUB1", "HUB2"]}]}]}}
        """.replace("HUB1", FilesTest.SHOP.toString()).replace("HUB2", FilesTest.BAKER.toString());

    Map<String, Object> read = values(NodeSettings.read(new JsonObject(lists)).toJson());

    assertThat(Json.encode(read.get("groups")))
        .contains("\"pattern\":\"orders/*\"", "\"hubRole\":\"hub\"", FilesTest.BAKER.toString());
    assertThat(Json.encode(read.get("gossip.retention")))
        .contains("\"topic\":\"scans\"", "\"keep\":\"2MiB\"", "\"keepFor\":\"5h\"")
        .contains("\"requireCopy\":false", "\"hubRole\":\"hub\"", FilesTest.BAKER.toString());
  }

  @Test
  void mqttRoutesTakeTheFieldsThatTheyTook() {
    JsonObject routes = new JsonObject("""
        {"in": [{"filter": "sensors/#", "topic": "readings/{name}"}],
         "out": [{"filter": "cmd/#", "topic": "commands/{name}"}]}
        """);

    assertThat(values(NodeSettings.read(JsonObject.of("mqtt", routes)).toJson()))
        .containsEntry("mqtt.in", routes.getValue("in"))
        .containsEntry("mqtt.out", routes.getValue("out"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "configuration.json",
        "aleo-configuration.json",
        "second/configuration.json",
        "third/configuration.json",
        "fourth/configuration.json",
        "fifth/configuration.json"
      })
  void anOldFileMeansTheSameAfterTheChangesThatItsErrorNames(String name) throws Exception {
    JsonObject file = renamed(name);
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
    NodeOptions options = NodeOptions.fromJson(renamed("configuration.json"));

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

  /** A sample with old keys, changed as the one error that refuses it says. */
  private static JsonObject renamed(String sample) throws IOException {
    JsonObject file = new JsonObject(Files.readString(FilesTest.FOLDER.resolve(sample)));
    Map<String, Object> values = values(file);
    String error = catchIllegalArgumentException(() -> NodeSettings.read(file)).getMessage();
    assertThat(error).contains("peers.book is now peers.addressBook", "roles is now components");
    Pattern.compile("([\\w.]+)(?: = \\w+)? is now ([\\w.]+)(?: = (\\w+))?")
        .matcher(error)
        .results()
        .forEach(change -> {
          Object value = values.remove(change.group(1));
          values.put(
              change.group(2),
              switch (change.group(3)) {
                case null -> value;
                case "true", "false" -> Boolean.valueOf(change.group(3));
                default -> change.group(3);
              });
        });
    JsonObject json = new JsonObject();
    values.forEach(
        (key, value) -> JsonPointer.from("/" + key.replace('.', '/')).writeJson(json, value, true));
    return json;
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
