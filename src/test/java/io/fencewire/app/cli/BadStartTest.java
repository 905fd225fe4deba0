package io.fencewire.app.cli;

import static io.fencewire.BadStarts.HAZELCAST;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.BadStarts;
import io.fencewire.NodeVerticle;
import io.fencewire.app.launcher.LaunchCheck.Launch;
import io.fencewire.app.launcher.LaunchCheck.Surroundings;
import io.vertx.core.VerticleBase;
import io.vertx.core.VertxOptions;
import io.vertx.core.eventbus.EventBusOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Every start that is refused before anything starts: exit code 2 and one line that names it. */
@Tag("slow")
class BadStartTest {
  private static final String MALFORMED = "<hazelcast";
  private static final String MISSPELT =
      "<hazelcast xmlns=\"http://www.hazelcast.com/schema/config\"><netwrk/></hazelcast>";

  @TempDir
  private Path folder;

  private final StringWriter err = new StringWriter();
  private final List<Launch> launched = new ArrayList<>();

  @ParameterizedTest
  @MethodSource("io.fencewire.BadStarts#options")
  void anOptionThatIsWrongIsNamed(BadStarts.Start start) {
    String option = start.args().get(0);
    String value = start.args().get(1);
    assertRefused(start.message(), Map.of(), Map.of(), option, value);
    err.getBuffer().setLength(0);
    if (!option.equals("-nodes")) {
      assertRefused(start.message(), Map.of(), Map.of(), option + "=" + value);
    }
  }

  @ParameterizedTest
  @MethodSource("io.fencewire.BadStarts#properties")
  void aPropertyThatTheLauncherWouldSkipIsNamed(BadStarts.Start start) {
    assertRefused(start.message(), Map.of(), start.properties());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "PEERS_INBOUND   | x         | a whole number from 0 to 10000",
        "NETWORK_GENESIS | abcd      | only network.protocol = aleo-devnet has it",
        "LISTEN_TRANSPORT| tls       | with network.protocol = aleo-testnet it must be plain",
        "PEERS_TRUSTED   | 127.0.0.1:2 | with peers.trustedOnly each entry needs the identity",
        "ADMIN_HOST      | 192.0.2.1 | the admin port has no authentication",
      })
  void aVariableThatIsWrongIsNamed(String name, String value, String right) {
    String variable = "FENCEWIRE_" + name;
    String around = switch (name) {
      case "LISTEN_TRANSPORT" -> "{\"network\":{\"protocol\":\"aleo-testnet\"}}";
      case "PEERS_TRUSTED" -> "{\"peers\":{\"trustedOnly\":true}}";
      case "ADMIN_HOST" -> "{\"admin\":{\"enabled\":true}}";
      default -> "{}";
    };
    String message = variable + " = " + value + " is wrong: " + right;
    assertRefused(message, Map.of(variable, value), Map.of(), "-conf", around);
  }

  @Test
  void aMistypedCommandIsNoVerticle() {
    assertRefused(
        "there is no command 'devnt' (did you mean 'devnet'?)", Map.of(), Map.of(), "devnt");
  }

  @ParameterizedTest
  @ValueSource(strings = {"192.0.2.1", "nosuch.invalid"})
  void aClusterHostThatIsNotOfThisMachineIsNamed(String host) {
    int code = run(Map.of(), Map.of(HAZELCAST, "cluster.xml"), "-cluster", "-cluster-host", host);

    assertThat(err.toString())
        .contains("-cluster-host = " + host + " is wrong: an address of this machine")
        .hasLineCount(1);
    assertThat(code).as("systemd retries after 1, and the address may yet come").isEqualTo(1);
  }

  @Test
  void aHazelcastFileThatIsMissingOrBrokenIsNamed() throws IOException {
    assertRefused("no.xml is wrong: there is no such file", Map.of(), hazelcast("no.xml"), "-c");
    for (String text : List.of(MALFORMED, MISSPELT)) {
      err.getBuffer().setLength(0);
      Path file = Files.writeString(folder.resolve("broken.xml"), text);
      assertRefused(
          file + " is wrong: it is not a Hazelcast configuration",
          Map.of(),
          hazelcast(file.toString()),
          "-cluster");
    }
  }

  @Test
  void withoutAHazelcastFileThereIsNoSearchByMulticast() {
    assertRefused(
        HAZELCAST + " = (not set) is wrong: there is no cluster.xml", Map.of(), Map.of(), "-c");
    err.getBuffer().setLength(0);
    assertRefused(
        "classpath:no.xml is wrong: there is no no.xml on the class path",
        Map.of(),
        hazelcast("classpath:no.xml"),
        "-c");
  }

  @Test
  void aRightStartIsLaunchedWithTheEnvironmentInItsConfiguration() throws IOException {
    Path conf = Files.writeString(folder.resolve("config"), "{\"peers\":{\"inbound\":31}}");
    int code = run(
        Map.of("FENCEWIRE_PEERS_OUTBOUND", "2"),
        hazelcast("cluster.xml"),
        "-conf",
        conf.toString(),
        "--options={\"eventLoopPoolSize\":2,\"haGroup\":\"a\",\"eventBusOptions\":{\"ssl\":true,"
            + "\"pemKeyCertOptions\":{\"keyPath\":\"k\",\"certPath\":\"c\"}}}",
        "-deployment-options",
        "{\"instances\":1,\"threadingModel\":\"WORKER\"}",
        "-cluster",
        "-cluster-host",
        "127.0.0.1",
        "-cluster-port=0");

    assertThat(err.toString()).isEmpty();
    assertThat(code).isZero();
    Launch launch = launched.get(0);
    assertThat(launch.conf().getJsonObject("peers").getInteger("outbound")).isEqualTo(2);
    assertThat(launch.conf().getJsonObject("peers").getInteger("inbound")).isEqualTo(31);
    assertThat(launch.node().server().inboundMax()).isEqualTo(31);
    assertThat(launch.options().getInteger("eventLoopPoolSize")).isEqualTo(2);
    EventBusOptions bus = new VertxOptions(launch.options()).getEventBusOptions();
    assertThat(bus.isSsl()).isTrue();
    assertThat(bus.isTrustAll()).as("Vert.x's own default").isTrue();
    assertThat(bus.getReconnectInterval()).as("Vert.x's own default").isEqualTo(1_000);
    assertThat(bus.getConnectTimeout()).as("ours").isEqualTo(2_000);
  }

  /** Notepad and PowerShell begin a file with a mark, or write UTF-16. */
  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void aConfigurationSavedWithAByteOrderMarkIsRead(String encoding) throws IOException {
    String saved = "\ufeff{\r\n  // Jörg\r\n  \"network\": {\"name\": \"Grüße\"}\r\n}\r\n";
    Path conf = Files.write(folder.resolve("conf"), saved.getBytes(Charset.forName(encoding)));

    assertThat(run(Map.of(), Map.of(), "-conf", conf.toString())).isZero();
    assertThat(run(Map.of(), Map.of(), "-conf", saved)).isZero();
    assertThat(launched)
        .hasSize(2)
        .allSatisfy(launch -> assertThat(launch.conf().getJsonObject("network").getString("name"))
            .isEqualTo("Grüße"));
  }

  @Test
  void aConfigurationInAnOlderEncodingIsRefusedWithTheLine() throws IOException {
    Path conf = folder.resolve("conf");
    Files.writeString(conf, "{\n\"network\": {\"name\": \"Grüße\"}}", StandardCharsets.ISO_8859_1);
    assertRefused(
        "conf is wrong: line 2: byte 0xfc is not UTF-8; save the file as UTF-8",
        Map.of(),
        Map.of(),
        "-conf",
        conf.toString());
  }

  @Test
  void anotherVerticleHasItsOwnConfigurationAndItsOwnNumber() {
    String verticle = Other.class.getName();
    int code = run(
        Map.of("FENCEWIRE_NODE", "x"), Map.of(), verticle, "-conf", "{\"a\":1}", "-instances", "2");

    assertThat(err.toString()).isEmpty();
    assertThat(code).isZero();
    assertThat(launched.get(0).conf().encode()).isEqualTo("{\"a\":1}");
    assertThat(launched.get(0).node()).isNull();
  }

  private void assertRefused(
      String message,
      Map<String, String> environment,
      Map<String, String> properties,
      String... args) {
    int code = run(environment, properties, args);

    assertThat(err.toString().lines())
        .singleElement()
        .asString()
        .startsWith("fencewire: ")
        .contains(message);
    assertThat(code).isEqualTo(2);
    assertThat(launched).isEmpty();
  }

  private int run(Map<String, String> environment, Map<String, String> properties, String... args) {
    Surroundings around = new Surroundings(environment, properties, NodeVerticle.class.getName());
    return CommandParser.commandLine(around, launch -> launched.add(launch) ? 0 : 1)
        .setErr(new PrintWriter(err))
        .execute(args);
  }

  private static Map<String, String> hazelcast(String file) {
    return Map.of(HAZELCAST, file);
  }

  /** An application's own verticle. */
  static final class Other extends VerticleBase {}
}
