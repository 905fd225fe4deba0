package io.fencewire.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.fencewire.FencewireOptions;
import io.fencewire.options.RenamedKeys.Rename;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;

/** An old key is refused in every source, and the error says what to write. */
class RenamedKeysTest {
  @ParameterizedTest
  @FieldSource("io.fencewire.options.RenamedKeys#ALL")
  void anOldKeyIsRefusedWithItsNewName(Rename rename) {
    String change = rename.oldName() + " is now " + rename.newName();
    String variable = OptionKey.variable(rename.oldName());

    assertThat(OptionKeys.all())
        .extracting(OptionKey::name)
        .contains(rename.newName())
        .doesNotContain(rename.oldName());
    assertRefused(() -> new FencewireOptions().set(rename.oldName(), "secret"), change);
    assertRefused(() -> new FencewireOptions().set(rename.oldName(), null), change);
    assertRefused(() -> NodeSettings.read(JsonObject.of(rename.oldName(), 1)), change);
    assertRefused(
        () -> NodeSettings.read(new JsonObject(), Map.of(variable, "")),
        variable + " is now " + OptionKey.variable(rename.newName()));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> NodeSettings.read(new JsonObject()).explain(rename.oldName()))
        .withMessageEndingWith("this key is now " + rename.newName());
  }

  @ParameterizedTest
  @CsvSource({
    "gossip.carry, all, gossip.carry = all is now gossip.edge = false",
    "gossip.carry, WANTED, gossip.carry = wanted is now gossip.edge = true",
    "gossip.edge, wanted, gossip.edge = wanted is now gossip.edge = true",
    "network.profile, private, network.profile = private is now network.protocol = fencewire",
    "network.protocol, private, network.protocol = private is now network.protocol = fencewire",
    "network.profile, aleo-testnet, network.profile is now network.protocol"
  })
  void anOldValueIsRefusedWithTheNewOne(String key, String value, String change) {
    assertRefused(() -> new FencewireOptions().set(key, value), change);
  }

  @Test
  void oneErrorListsAllOldNamesBeforeAnyOtherMistake() {
    JsonObject json = new JsonObject("""
        {"admin": 3, "roles": ["server"], "gossip": {"folder": "messages", "linger": "1s"},
         "storage": {"directory": "messages"}}
        """);

    assertRefused(
        () -> NodeSettings.read(json, Map.of("FENCEWIRE_GOSSIP_CARRY", "wanted", "HOME", "/")),
        "gossip.folder is now storage.directory; roles is now components;"
            + " FENCEWIRE_GOSSIP_CARRY = wanted is now FENCEWIRE_GOSSIP_EDGE = true");
  }

  @Test
  void theJsonOfDefaultOptionsIsAccepted() {
    for (FencewireOptions options :
        List.of(new FencewireOptions(), new FencewireOptions().setDataDirectory("data"))) {
      assertThat(options.toJson().getJsonObject("peers").fieldNames())
          .containsExactly("addressBook");
      assertThat(new FencewireOptions(options.toJson()).toJson()).isEqualTo(options.toJson());
    }
  }

  @Test
  void theChangelogListsTheSameKeys() throws IOException {
    List<String> listed = Pattern.compile("^\\| key \\| `(.+?)`.*? \\| `(.+?)`", Pattern.MULTILINE)
        .matcher(Files.readString(Path.of("CHANGELOG.md")))
        .results()
        .map(row -> row.group(1) + " " + row.group(2))
        .toList();

    assertThat(RenamedKeys.ALL)
        .extracting(rename -> rename.oldName() + " " + rename.newName())
        .containsExactlyInAnyOrderElementsOf(listed);
  }

  private static void assertRefused(ThrowingCallable reading, String changes) {
    assertThatIllegalArgumentException()
        .isThrownBy(reading)
        .withMessage("replace the old names in the configuration: " + changes);
  }
}
