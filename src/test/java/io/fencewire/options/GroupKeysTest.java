package io.fencewire.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.policy.HubRole;
import io.vertx.core.json.JsonObject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How a group and a rule's reader name hubs. */
class GroupKeysTest {
  private static final String HUB = "ab".repeat(32);

  private static NodeSettings read(String group, String reader) {
    return NodeSettings.read(
        new JsonObject("""
        {"storage": {"directory": "messages"},
         "groups": [{"name": "billing", "topic": "orders", %s}],
         "gossip": {"retention": [{"topic": "orders", "keep": "8MiB", "whenFull": "refuse", "readers": [{"name": "billing", %s}]}]}}
        """.formatted(group, reader).replace('\'', '"').replace("ID", HUB)));
  }

  @Test
  void bothFormsAreReadAndWrittenBack() {
    NodeSettings settings = read("'hubRole': 'hub'", "'hubs': ['ID', 'ID']");

    assertThat(GroupKeys.groups(settings).get(0).hubs().role()).isEqualTo(new HubRole("hub"));
    assertThat(settings.toJson().encode())
        .contains("\"hubRole\":\"hub\"", "{\"name\":\"billing\",\"hubs\":[\"" + HUB + "\"]}");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      'hubRole': 'member'                | 'node': 'a'                   | the role 'member' can't name hubs
      'hubRole': 'hub'                   | 'hubRole': 'relay'            | the role 'relay' can't name hubs
      'hubRole': 'hub', 'hubs': ['ID']   | 'node': 'a'                   | give either hubs or hubRole
      'hubs': []                         | 'node': 'a'                   | hubs has 0 identities
      'hubs': ['hub']                    | 'node': 'a'                   | a list of identities
      'hubRole': 'hub'                   | 'node': 'a', 'hubRole': 'hub' | give only one of node, hubs and hubRole
      """)
  void aWrongFieldIsNamed(String group, String reader, String cause) {
    assertThatThrownBy(() -> read(group, reader))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(cause);
  }
}
