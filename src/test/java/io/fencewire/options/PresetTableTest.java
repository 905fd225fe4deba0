package io.fencewire.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.storage.journal.JournalOptions;
import io.vertx.core.json.JsonObject;
import io.vertx.core.json.pointer.JsonPointer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PresetTableTest {
  private static final String MEMBER = "'data': 'd', 'network': {'folder': 'n'}, ";

  private static NodeSettings read(String fields) {
    return NodeSettings.read(new JsonObject("{" + fields.replace('\'', '"') + "}"));
  }

  private static Map<String, String> chosenBy(String source, NodeSettings all) {
    JsonObject origins = all.toJsonWithOrigins();
    Map<String, String> chosen = new TreeMap<>();
    for (OptionKey<?> key : OptionKeys.all()) {
      if (source.equals(
          JsonPointer.from("/" + key.name().replace('.', '/') + "/from").queryJson(origins))) {
        chosen.put(key.name(), all.text(key.name()));
      }
    }
    return chosen;
  }

  @ParameterizedTest
  @CsvSource({"hub, 2", "gateway, 3", "device, 4", "peer, 5"})
  void thePageHasExactlyWhatAPresetSets(String preset, int column) throws IOException {
    Map<String, String> ofMember = new TreeMap<>();
    Map<String, String> ofOpenNode = new TreeMap<>();
    for (String line : Files.readAllLines(Path.of("docs/reference/presets.md"))) {
      List<String> cells = List.of(line.replaceAll("[` ]", "").split("\\|", -1));
      if (cells.size() > 7 && cells.get(1).contains(".") && !cells.get(column).isEmpty()) {
        (cells.get(6).equals("any") ? ofOpenNode : ofMember).put(cells.get(1), cells.get(column));
      }
    }
    ofMember.putAll(ofOpenNode);
    String open = "'storage': {'directory': 'm'}, 'preset': '" + preset + "'";

    assertThat(chosenBy("preset " + preset, read(open))).isEqualTo(ofOpenNode);
    assertThat(chosenBy("preset " + preset, read(open + ", 'network': {'folder': 'n'}")))
        .isEqualTo(ofMember);
    assertThat(NodeOptions.of(read(open)).exposure()).isNull();
  }

  @ParameterizedTest
  @ValueSource(strings = {"hub", "gateway", "Device", "PEER"})
  void aPrintedConfigurationGivesTheSameStorage(String preset) {
    NodeSettings all = read(MEMBER + "'preset': '" + preset + "'");

    assertThat(NodeOptions.fromJson(all.toConfiguration()).journal())
        .isEqualTo(NodeOptions.of(all).journal());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "'storage': {'outbox': false} | storage.outbox",
        "'storage': {'directory': ''} | storage.outbox",
        "'gossip': {'edge': false} | peers.preferGateway",
        "'gossip': {'gateway': true} | peers.preferGateway",
        "'listen': {'host': '127.0.0.1'} | discovery.lan",
        "'listen': {'host': '2001:db8::1'} | discovery.lan"
      })
  void anExplicitSettingWinsOverAllThatItRulesOut(String setting, String key) {
    NodeSettings all = read(MEMBER + "'preset': 'device', " + setting);

    assertThat(NodeOptions.of(all).gossip().deduplicates()).isFalse();
    assertThat(all.text(key)).isEqualTo("false");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "'preset': 'server' | hub, gateway, device, peer",
        "'preset': 'hub' | needs a directory",
        "'preset': 'hub', 'data': 'd', 'network': {'protocol': 'aleo-testnet'} | no presets",
        "'preset': 'device', 'data': 'd', 'storage': {'maxBytes': '1MiB'} | storage.outbox needs 2MiB",
        "'storage': {'outbox': true} | needs storage.directory",
        "'publish': {'replicaRole': 'member'} | a role of their own"
      })
  void aMistakeIsNamed(String settings, String cause) {
    assertThatThrownBy(() -> NodeOptions.of(read(settings))).hasMessageContaining(cause);
  }

  @Test
  void aStoredMembershipCountsLikeAnInvitation(@TempDir Path data) throws IOException {
    JsonObject hub = JsonObject.of("preset", "hub", "data", data.toString());
    assertThat(NodeOptions.fromJson(hub).isWitness()).isFalse();

    Files.createDirectory(data.resolve(DataDirectory.MEMBERSHIP));

    assertThat(NodeOptions.fromJson(hub).isWitness()).isTrue();
  }

  @Test
  void aStorageDirectoryIsNoDataDirectory(@TempDir Path data) throws IOException {
    Files.createFile(data.resolve(DataDirectory.EMBEDDED_KEY));

    assertThatThrownBy(() -> NodeOptions.fromJson(JsonObject.of("data", data.toString())))
        .hasMessageContaining("storage.directory of a node");
  }

  @Test
  void onlyOverlappingGroupsShareSpaceAndExplicitRulesWin() {
    JournalOptions journal = NodeOptions.of(read(MEMBER + """
        'preset': 'hub', 'storage': {'maxBytes': '100MiB'},
        'gossip': {'retention': [{'pattern': 'test/*', 'maxBytes': '20MiB', 'maxAge': '1d'}]},
        'groups': [{'name': 'a', 'topic': 'x/plays'}, {'name': 'b', 'topic': 'y/plays'}, {'name': 'c', 'topic': '*/plays'},
          {'name': 'd', 'pattern': '*/alerts'}, {'name': 'e', 'topic': 'test/e'}]""")).journal();

    assertThat(List.of("x/plays", "z/plays", "x/alerts", "test/plays", "x/other"))
        .map(topic -> String.valueOf(journal.rules().retentionClass(topic)))
        .containsExactly("groups/a+b+c", "groups/a+b+c", "groups/d", "test/*", "null");
    assertThat(journal.rules().retentionClasses())
        .map(one -> journal.keepBytes(one) >> 20)
        .containsExactly(20L, 30L, 30L);
  }
}
