package io.fencewire.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Transport;
import io.fencewire.peer.TrustedPeer;
import io.fencewire.server.AccessRules;
import io.fencewire.server.flight.FlightOptions;
import io.fencewire.service.reach.ReachOptions;
import io.vertx.core.json.JsonObject;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node's configuration: what is read, and what is refused with which words. */
class NodeOptionsTest {
  @Test
  void anEmptyConfigurationIsTheDefaults() {
    NodeOptions options = NodeOptions.fromJson(new JsonObject());

    assertThat(options.server().listen()).isEqualTo(new ListenAddress("127.0.0.1", 4130));
    assertThat(options.server().inboundMax()).isEqualTo(30);
    assertThat(options.refresh().dialled()).isEqualTo(8);
    assertThat(options.refresh().interval()).isEqualTo(Duration.ofMinutes(30));
    assertThat(options.heartbeat().interval()).isEqualTo(Duration.ofSeconds(20));
    assertThat(options.server().queues().outboundBytes()).isEqualTo(256 * 1024);
  }

  @Test
  void aFolderThatCanTakeNoFlightRecordIsNamedAtTheStart(@TempDir Path here) throws IOException {
    Path file = Files.createFile(here.resolve("file"));
    assertThatThrownBy(() -> flightsIn(file).mustSuit(false))
        .isInstanceOf(ConfigurationException.class)
        .hasMessageStartingWith(
            "flight.folder = " + file + " is wrong: the directory is not writable");

    Path made = here.resolve("made");
    flightsIn(made).mustSuit(false);
    assertThat(made).isEmptyDirectory();
  }

  private static NodeOptions flightsIn(Path folder) {
    return NodeOptions.fromJson(
        new JsonObject().put("flight", new JsonObject().put("folder", folder.toString())));
  }

  @Test
  void theExampleInDeployIsReadWhole() throws IOException {
    String example = Files.readString(Path.of("deploy/node.json"));

    NodeOptions options = NodeOptions.fromJson(new JsonObject(example));

    assertThat(options.node()).isEqualTo("alpha");
    assertThat(options.refresh().bootstrap()).containsExactly(new ListenAddress("127.0.0.1", 4131));
  }

  @Test
  void durationsAndSizesAreReadAsPeopleWriteThem() {
    NodeOptions options = NodeOptions.fromJson(
        new JsonObject("{'server':{'idleTimeout':'2m','queue':'1MiB'}}".replace('\'', '"')));

    assertThat(options.server().times().silence()).isEqualTo(Duration.ofMinutes(2));
    assertThat(options.server().queues().outboundBytes()).isEqualTo(1024 * 1024);
  }

  @Test
  void howFarANodeGoesForAPeerCanBeSaid() {
    assertThat(NodeOptions.fromJson(new JsonObject()).reach()).isEqualTo(ReachOptions.DEFAULT);
    for (String none : new String[] {"0", "'0'", "'0B'"}) {
      assertThat(NodeOptions.fromJson(
                  json("{'discovery':{'scope':'off','advertise':'addresses'},'relay':{'rateLimit':"
                      + none + "}}"))
              .reach())
          .isEqualTo(new ReachOptions(ReachOptions.Ask.OFF, 0, ReachOptions.Tells.ADDRESSES));
    }
  }

  @Test
  void aNumberMayStandInQuotesAsTemplatesWriteIt() {
    NodeOptions options =
        NodeOptions.fromJson(json("{'peers':{'outbound':'5','trustedOnly':'false'}}"));

    assertThat(options.refresh().dialled()).isEqualTo(5);
  }

  @Test
  void theFlightRecorderWritesNowhereUnlessItIsToldWhere() {
    assertThat(NodeOptions.fromJson(new JsonObject()).server().flights())
        .isEqualTo(FlightOptions.DEFAULT);
    JsonObject told =
        new JsonObject("{'flight':{'folder':'flights','entries':99}}".replace('\'', '"'));

    assertThat(NodeOptions.fromJson(told).server().share(0).flights())
        .isEqualTo(new FlightOptions(99, Path.of("flights")));
  }

  @Test
  void theTransportIsTlsUnlessAskedForByName() {
    assertThat(transport("{}")).isEqualTo(Transport.TLS);
    assertThat(transport("{'host':'0.0.0.0'}")).isEqualTo(Transport.TLS);
    assertThat(transport("{'host':'192.0.2.1','transport':'plain'}")).isEqualTo(Transport.PLAIN);
  }

  @Test
  void trustedPeersMayBeNamedWithTheirIdentity() {
    String identity = "0a".repeat(32);
    NodeOptions options =
        NodeOptions.fromJson(json("{'peers':{'admit':'listed','allowlist':'l.txt',"
            + "'trusted':['127.0.0.1:1','" + identity + "@127.0.0.1:2']}}"));

    ListenAddress named = new ListenAddress("127.0.0.1", 2);
    assertThat(options.refresh().trusted())
        .containsExactly(
            TrustedPeer.parse("127.0.0.1:1"), new TrustedPeer(named, PeerId.parse(identity)));
    assertThat(options.server().access())
        .isEqualTo(new AccessRules(true, false, Map.of(named, PeerId.parse(identity))));
    assertThat(options.server().listed()).isEqualTo(Path.of("l.txt"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{'peers':{'maxx':3}}            | peers.maxx = 3 is wrong: there is no such key; known are",
        "{'peer':{'max':3}}              | peer = {\"max\":3} is wrong: there is no such key",
        "{'peers':{'inbound':'three'}}   | peers.inbound = three is wrong: a whole number from 0 to",
        "{'peers':{'inbound':-1}}        | peers.inbound = -1 is wrong: a whole number from 0 to 10000",
        "{'peers':{'outbound':1001}}      | peers.outbound = 1001 is wrong: a whole number from 0 to 1000",
        "{'peers':{'bootstrap':['x']}}   | peers.bootstrap = [\"x\"] is wrong: a list of addresses",
        "{'peers':{'trusted':['a b:1']}}  | peers.trusted = [\"a b:1\"] is wrong: a list of addresses",
        "{'peers':{'trusted':['::1']}}   | peers.trusted = [\"::1\"] is wrong: a list of addresses",
        "{'peers.inbound':7}             | peers.inbound = 7 is wrong: {\"peers\": {\"inbound\": …}} would be right",
        "{'node':'a b'}                  | node = a b is wrong: 1 to 64 letters, digits, - or _",
        "{'key':'a\\u0000b'}             | key = 'a\\u0000b' is wrong: the name of a file; it has U+0000 (NULL)",
        "{'key':'new.key\\r'}             | key = 'new.key\\u000d' is wrong: the name of a file; it has U+000D",
        "{'key':'\\'new.key\\''}           | is wrong: the name of a file; it has quotes around it",
        "{'peers':{'allowlist':'l.txt '}}    | peers.allowlist = 'l.txt ' is wrong: the name of a file",
        "{'peers':{'inbound':'１x'}}       | a whole number from 0 to 10000; it has U+FF11 (FULLWIDTH",
        "{'peers ':{}}                    | '''peers '' = {} is wrong: there is no such key; known are'",
        "{'peers\\u200b':{}}              | ; it has U+200B (ZERO WIDTH SPACE)",
        "{'network':{'name':'x\\r'}}       | network.name = 'x\\u000d' is wrong: a string of 1 to 255",
        "{'peers':{'bootstrap':['a:1','1.2.3:1']}} | ; '1.2.3' is not an IP address",
        "{'heartbeat':{'interval':'1,5s'}} | heartbeat.interval = 1,5s is wrong: a duration",
        "{'server':{'queue':'64M'}}       | server.queue = 64M is wrong: a size from 1B to below 2 GiB, such",
        "{'key':' '}                     | is wrong: the name of a file",
        "{'key':''}                      | is wrong: the name of a file",
        "{'peers':{'addressBook':'\\ud800'}}     | peers.addressBook = \ud800 is wrong: the name of a file",
        "{'server':{'writeTimeout':'9999h'}}    | server.writeTimeout = 9999h is wrong: a duration from 1ms to",
        "{'peers':7}                     | peers = 7 is wrong: this is a group",
        "{'heartbeat':{'interval':20}}   | heartbeat.interval = 20 is wrong: a duration",
        "{'heartbeat':{'interval':'0s'}} | heartbeat.interval = 0s is wrong: a duration",
        "{'heartbeat':{'jitter':0.9}}    | heartbeat.jitter = 0.9 is wrong: a number from 0 to 0.5",
        "{'server':{'queue':'9TiB'}}     | server.queue = 9TiB is wrong: a size",
        "{'listen':{'host':'example'}}   | listen.host = example is wrong: an IP address",
        "{'listen':{'transport':'ssl'}}  | listen.transport = ssl is wrong: one of [tls, plain]",
        "{'peers':{'admit':'some'}}      | peers.admit = some is wrong: one of [anyone, listed]",
        "{'peers':{'admit':'listed'}}    | peers.admit = listed needs peers.allowlist",
        "{'peers':{'allowlist':'x'}}        | peers.allowlist = x has no effect unless peers.admit",
        "{'peers':{'trusted':['a@1']}}   | peers.trusted = [\"a@1\"] is wrong: a list of addresses",
        "{'peers':{'trustedOnly':1}}     | peers.trustedOnly = 1 is wrong: true or false",
        "{'peers':{'trustedOnly':true}}  | peers.trustedOnly = true needs peers.trusted",
        "{'peers':{'trustedOnly':true,'trusted':['[::1]:2']}} | each entry needs the identity",
        "{'peers':{'trustedOnly':true,'bootstrap':['[::1]:2']}} | peers.bootstrap = [[0:0:0:0:0:0:0:1]:2] has no effect with peers.trustedOnly",
        "{'admin':{'enabled':1}}         | admin.enabled = 1 is wrong: true or false",
        "{'admin':{'port':-1}}           | admin.port = -1 is wrong: a whole number from 0 to 65535",
        "{'admin':{'names':['a b']}}     | admin.names = [\"a b\"] is wrong: a list of host names",
        "{'discovery':{'scope':'everybody'}}   | discovery.scope = everybody is wrong: one of [network, peers, off]",
        "{'relay':{'rateLimit':-1}}           | relay.rateLimit = -1 is wrong: a size from 0B to below 2 GiB",
        "{'discovery':{'advertise':'no'}}         | discovery.advertise = no is wrong: one of [peers, addresses]",
        "{'listen':{'port':70000}}       | listen.port = 70000 is wrong: a whole number",
      })
  void whatIsWrongIsNamedWithItsValueAndWhatWouldBeRight(String json, String message) {
    assertThatThrownBy(() -> NodeOptions.fromJson(json(json)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(message);
  }

  @ParameterizedTest
  @ValueSource(strings = {"20s", "20 s", "20S", " 20s ", "20000 ms", "20s\\r"})
  void aDurationIsReadHoweverItIsSpelt(String text) {
    assertThat(NodeOptions.fromJson(json("{'heartbeat':{'interval':'" + text + "'}}"))
            .heartbeat()
            .interval())
        .hasSeconds(20);
  }

  /** Somebody may have called it that. */
  @Test
  void aFileWithAnOddNameIsTheRightOneIfItIsThere(@TempDir Path folder) throws IOException {
    // Windows allows no name that ends with a plain space.
    Path key =
        Files.createFile(folder.resolve(File.separatorChar == '/' ? "old key " : "old key\u00a0"));
    assertThat(NodeOptions.fromJson(new JsonObject().put("key", key.toString())).key())
        .isEqualTo(key);
  }

  @Test
  void theAdminPortIsOffAndLeavesLoopbackOnlyIfThatIsAskedForByName() {
    assertThat(NodeSettings.read(json("{}")).admin()).isEqualTo(AdminOptions.OFF);
    NodeSettings open = NodeSettings.read(json("{'admin':{'enabled':true,'host':'0.0.0.0'}}"));
    assertThatThrownBy(open::admin)
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(
            "admin.host = 0.0.0.0 is wrong: the admin port has no authentication");
    AdminOptions admin = NodeSettings.read(
            json("{'admin':{'enabled':true,'host':'0.0.0.0','exposed':true,'names':['A.b']}}"))
        .admin();

    assertThat(admin.listen()).isEqualTo(new ListenAddress("0.0.0.0", 4180));
    assertThat(admin.names()).containsExactly("a.b");
  }

  private static Transport transport(String listen) {
    return NodeOptions.fromJson(json("{'listen':" + listen + "}")).server().transport();
  }

  private static JsonObject json(String text) {
    return new JsonObject(text.replace('\'', '"'));
  }
}
