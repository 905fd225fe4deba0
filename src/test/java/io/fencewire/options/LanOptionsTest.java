package io.fencewire.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.FencewireOptions;
import io.vertx.core.json.JsonObject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code discovery.lan} changes, and what refuses it. No node starts here. */
class LanOptionsTest {
  private static NodeOptions withLan(String others) {
    return NodeOptions.fromJson(
        new JsonObject(others).put("discovery", JsonObject.of("lan", true)));
  }

  @Test
  void itIsOffByDefault() {
    assertThat(NodeOptions.fromJson(new JsonObject()).reach().usesLan()).isFalse();
    assertThat(NodeOptions.fromJson(new FencewireOptions().setLanDiscovery(true).toJson())
            .reach()
            .usesLan())
        .isTrue();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{} | 0.0.0.0",
        "{\"listen\": {\"host\": \"10.0.0.1\"}} | 10.0.0.1",
        "{\"peers\": {\"inbound\": 0}} | 127.0.0.1"
      })
  void aNodeThatTakesPeersListensAtAllAddressesByDefault(String others, String host) {
    assertThat(withLan(others).server().listen().ip()).isEqualTo(host);
  }

  @Test
  void anOpenNetworkNeedsItsOwnName() {
    assertThatThrownBy(withLan("{}")::mustSuitOpenNetwork)
        .isInstanceOf(ConfigurationException.class)
        .hasMessageContaining("--network-name");
    assertThatCode(withLan("{\"network\": {\"name\": \"shop\"}}")::mustSuitOpenNetwork)
        .doesNotThrowAnyException();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{\"network\": {\"protocol\": \"aleo-testnet\"}} | send no beacons",
        "{\"listen\": {\"host\": \"fd00::1\"}} | discovery.lan needs IPv4",
        "{\"peers\": {\"trustedOnly\": true, \"trusted\": [\"ID@10.0.0.1:4130\"]}} | dials only peers.trusted"
      })
  void anOptionThatRulesItOutIsNamed(String others, String cause) {
    assertThatThrownBy(() -> withLan(others.replace("ID", "ab".repeat(32))))
        .hasMessageContaining(cause);
  }
}
