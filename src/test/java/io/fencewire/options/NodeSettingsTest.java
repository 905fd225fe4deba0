package io.fencewire.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.peer.DialTarget;
import io.fencewire.peer.Transport;
import io.fencewire.peer.TrustedPeer;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every key from JSON or the environment, and where its value came from. */
class NodeSettingsTest {
  @Test
  void theEnvironmentWinsOverTheConfiguration() {
    NodeSettings settings = NodeSettings.read(
        new JsonObject().put("peers", new JsonObject().put("inbound", 30).put("outbound", 2)),
        Map.of("FENCEWIRE_PEERS_INBOUND", "40", "HOME", "/"));

    assertThat(settings.get(OptionKeys.PEERS_INBOUND)).isEqualTo(40);
    assertThat(settings.get(OptionKeys.PEERS_OUTBOUND)).isEqualTo(2);
    JsonObject peers = settings.toJsonWithOrigins().getJsonObject("peers");
    assertThat(peers.getJsonObject("inbound").getString("from"))
        .isEqualTo("FENCEWIRE_PEERS_INBOUND");
    assertThat(peers.getJsonObject("outbound").getString("from")).isEqualTo("configuration");
    assertThat(peers.getJsonObject("admit").getString("from")).isEqualTo("default");
  }

  @Test
  void everyKindOfValueCanStandInTheEnvironment() {
    NodeSettings settings = NodeSettings.read(
        new JsonObject(),
        Map.of(
            "FENCEWIRE_NODE", "alpha",
            "FENCEWIRE_PEERS_TRUSTED", "127.0.0.1:1, [::1]:2,",
            "FENCEWIRE_HEARTBEAT_JITTER", "0.3",
            "FENCEWIRE_SERVER_ATTEMPTS_WINDOW", "1m",
            "FENCEWIRE_CACHE_MAX_BYTES", "1MiB"));

    assertThat(settings.get(OptionKeys.NODE)).isEqualTo("alpha");
    assertThat(settings.get(OptionKeys.PEERS_TRUSTED))
        .containsExactly(TrustedPeer.parse("127.0.0.1:1"), TrustedPeer.parse("[::1]:2"));
    assertThat(settings.get(OptionKeys.HEARTBEAT_JITTER)).isEqualTo(0.3);
    assertThat(settings.get(OptionKeys.SERVER_ATTEMPTS_WINDOW)).hasMinutes(1);
    assertThat(settings.get(OptionKeys.CACHE_MAX_BYTES)).isEqualTo(1 << 20);
  }

  /** As shells, Docker's files of variables, and templates write them. */
  @Test
  void spacesLineEndsCapitalsAndListsInJsonAreRead() {
    NodeSettings settings = NodeSettings.read(
        new JsonObject(),
        Map.of(
            "FENCEWIRE_ADMIN_ENABLED", "True",
            "FENCEWIRE_LISTEN_TRANSPORT", "TLS\r",
            "FENCEWIRE_LISTEN_PORT", " 4131\r",
            "FENCEWIRE_LISTEN_HOST", "0.0.0.0\r",
            "FENCEWIRE_SERVER_QUEUE", "64 kib",
            "FENCEWIRE_PEERS_BOOTSTRAP", "[\"a:1\", \"[::1]:2\"]",
            "FENCEWIRE_PEERS_TRUSTED", "[]"));

    assertThat(settings.admin().enabled()).isTrue();
    assertThat(settings.get(OptionKeys.LISTEN_TRANSPORT)).isEqualTo(Transport.TLS);
    assertThat(settings.get(OptionKeys.LISTEN_PORT)).isEqualTo(4131);
    assertThat(settings.get(OptionKeys.LISTEN_HOST)).isEqualTo("0.0.0.0");
    assertThat(settings.get(OptionKeys.SERVER_QUEUE)).isEqualTo(64 << 10);
    assertThat(settings.get(OptionKeys.PEERS_BOOTSTRAP))
        .containsExactly(DialTarget.parse("a:1"), DialTarget.parse("[::1]:2"));
    assertThat(settings.get(OptionKeys.PEERS_TRUSTED)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "FENCEWIRE_PEERS_INBOUND         | abc | a whole number from 0 to 10000",
        "FENCEWIRE_PEERS_INBOUND         | -1  | a whole number from 0 to 10000",
        "FENCEWIRE_PEERS_MAXX        | 3   | there is no key of this name",
        "FENCEWIRE_PEERS_BOOTSTRAP   | a,b | a list of addresses",
        "FENCEWIRE_HEARTBEAT_INTERVAL| 20  | a duration",
        "FENCEWIRE_PEERS_INBOUND     | \"20\" | a whole number from 0 to 10000; it has quotes around it",
        "FENCEWIRE_KEY               | 'a'  | the name of a file; it has quotes around it",
        "FENCEWIRE_LISTN_PORT        | 1   | there is no key of this name",
        "FENCEWIRE_WEBSOCKET_PORT    | 1   | there is no key of this name; did you mean FENCEWIRE_WEB_SOCKET_PORT?",
      })
  void anErrorNamesTheVariable(String variable, String value, String right) {
    assertThatThrownBy(() -> NodeSettings.read(new JsonObject(), Map.of(variable, value)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(variable + " = " + value + " is wrong: " + right);
  }

  @Test
  void whatKubernetesSaysOfAServiceIsNoKey() {
    Map<String, String> links = Map.of(
        "FENCEWIRE_SERVICE_HOST", "10.0.0.1",
        "FENCEWIRE_SERVICE_PORT", "4130",
        "FENCEWIRE_ADMIN_SERVICE_PORT_HTTP", "4180",
        "FENCEWIRE_PORT", "tcp://10.0.0.1:4130",
        "FENCEWIRE_PORT_4130_TCP_ADDR", "10.0.0.1");

    assertThat(NodeSettings.read(new JsonObject(), links).toJson())
        .isEqualTo(NodeSettings.read(new JsonObject()).toJson());
  }

  @Test
  void whatIsPrintedIsReadAsTheSameSettings() {
    JsonObject printed = NodeSettings.read(new JsonObject(
            "{'peers':{'inbound':7,'trusted':['[::1]:5']},'server':{'writeTimeout':'90s','queue':'1000B'}}"
                .replace('\'', '"')))
        .toJson();

    assertThat(printed.getJsonObject("server").getString("writeTimeout")).isEqualTo("90s");
    assertThat(printed.getJsonObject("server").getString("queue")).isEqualTo("1000B");
    assertThat(NodeSettings.read(printed).toJson()).isEqualTo(printed);
    assertThat(NodeOptions.fromJson(printed)).isEqualTo(NodeOptions.of(NodeSettings.read(printed)));
  }

  @Test
  void aKeyIsExplainedWithItsRangeHere() {
    NodeSettings settings = NodeSettings.read(new JsonObject("{\"peers\":{\"outbound\":5}}"));

    assertThat(settings.explain("peers.outbound").lines())
        .containsExactly(
            "peers.outbound: how many peers the node dials. Eight suffice for ten thousand nodes",
            "  takes     a whole number from 0 to 1000",
            "  default   8; 6 in Aleo networks; 3 on an edge node; 1 if it prefers a gateway",
            "  variable  FENCEWIRE_PEERS_OUTBOUND",
            "  here      5, from configuration");
    assertThatThrownBy(() -> settings.explain("peers.maxx"))
        .hasMessageStartingWith(
            "peers.maxx is wrong: there is no such key; known are peers.[addressBook, ");
    assertThatThrownBy(() -> settings.explain("peers"))
        .hasMessageContaining("peers.[addressBook, ");
    assertThatThrownBy(() -> settings.explain("pears")).hasMessageContaining("known are [admin, ");
  }

  @Test
  void variablesAreDistinct() {
    assertThat(OptionKeys.all()).extracting(OptionKey::variable).doesNotHaveDuplicates();
  }
}
