package io.fencewire.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.peer.NodeType;
import io.fencewire.peer.Transport;
import io.fencewire.protocol.handshake.NetworkParameters;
import io.fencewire.protocol.handshake.ProtocolFamily;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.protocol.identity.aleo.AleoKeyFormat;
import io.fencewire.protocol.identity.aleo.AleoNetwork;
import io.fencewire.protocol.wire.Bytes;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which network a node is in: what is read, and what is refused with which words. */
class NetworkOptionsTest {
  private static final String HASH = "5a".repeat(32);

  @TempDir
  private Path folder;

  @Test
  void withoutAWordItIsThePrivateOneAsEver() {
    NodeOptions options = options("{}");
    assertThat(options.server().profile()).isEqualTo(NetworkParameters.ofPrivate("fencewire"));
    assertThat(options.keys()).isEqualTo(Ed25519Identity.KEY_FORM);
    assertThat(options("{'name':'mine'}").server().profile())
        .isEqualTo(NetworkParameters.ofPrivate("mine"));
  }

  @Test
  void theNetworksOfSnarkOsAreKnown() {
    NodeOptions options = options("{'protocol':'aleo-canary'}");
    AleoNetwork canary = AleoNetwork.CANARY;
    assertThat(options.server().profile())
        .isEqualTo(new NetworkParameters(
            "aleo-canary",
            ProtocolFamily.ALEO,
            canary.genesis(),
            canary.restrictionsId(),
            canary.firstBlock()));
    assertThat(options.server().nodeType()).isEqualTo(NodeType.CLIENT);
    assertThat(options.keys()).isEqualTo(AleoKeyFormat.FORM);
    NodeOptions prover = options("{'protocol':'aleo-mainnet','nodeType':'prover'}");
    assertThat(prover.server().nodeType()).isEqualTo(NodeType.PROVER);
    assertThat(prover.server().profile().genesis()).isEqualTo(AleoNetwork.MAINNET.genesis());
  }

  @Test
  void theMessageVersionIsWhatSnarkOsAnnouncesUnlessTheOperatorSaysOtherwise() {
    assertThat(version("{'protocol':'aleo-mainnet'}")).isEqualTo(33);
    assertThat(version("{'protocol':'aleo-testnet','messageVersion':34}")).isEqualTo(34);
    String block = "01" + HASH + "00".repeat(32) + AleoNetwork.TESTNET.genesis();
    assertThat(version("{'protocol':'aleo-devnet','genesis':'" + block + "'}")).isEqualTo(34);
    assertThat(version("{}")).isEqualTo(17);
    assertRefused("{'protocol':'aleo-testnet','messageVersion':35}", "33 to 34");
    assertRefused("{'messageVersion':34}", "it has no effect unless network.protocol is one of");
  }

  private static long version(String network) {
    return options(network).server().profile().version();
  }

  @Test
  void aDevnetHasItsFirstBlockFromAFileOrInHexadecimal() throws IOException {
    String block = "01" + HASH + "00".repeat(32) + AleoNetwork.TESTNET.genesis();
    Path file = folder.resolve("block.genesis");
    Files.write(file, Bytes.parse(block + "00".repeat(5000)).toArray());
    Path digits = folder.resolve("block.txt");
    String lines = (block + "00".repeat(5000)).replaceAll("(.{60})", "$1\r\n");
    Files.writeString(digits, "\ufeff" + lines, StandardCharsets.UTF_16LE);
    for (String genesis : new String[] {block, "0x" + block, file.toString(), digits.toString()}) {
      NetworkParameters profile = options(
              "{'protocol':'aleo-devnet','genesis':'" + genesis.replace("\\", "\\\\") + "'}")
          .server()
          .profile();
      assertThat(profile.genesis()).isEqualTo(AleoNetwork.TESTNET.genesis());
      assertThat(profile.firstBlock()).hasToString(HASH);
    }
    String header = AleoNetwork.TESTNET.genesis().toString();
    assertThat(options("{'protocol':'aleo-devnet','nodeType':'prover','genesis':'" + header + "'}")
            .server()
            .profile()
            .firstBlock())
        .isNull();
    assertRefused(
        "{'protocol':'aleo-devnet','genesis':'" + header + "'}",
        "is wrong: this is only the header, and a client also needs the hash of the genesis block");
  }

  @Test
  void theTransportIsPlainEverywhere() {
    String everywhere = "{'listen':{'host':'0.0.0.0'},'network':{'protocol':'aleo-testnet'}}";
    assertThat(NodeOptions.fromJson(json(everywhere)).server().transport())
        .isEqualTo(Transport.PLAIN);
    assertThatThrownBy(() -> NodeOptions.fromJson(
            json("{'listen':{'transport':'tls'},'network':{'protocol':'aleo-testnet'}}")))
        .hasMessage("listen.transport = tls is wrong: with network.protocol = aleo-testnet it must"
            + " be plain, because snarkOS peers do not support TLS");
  }

  @Test
  void oneLoopCountsAllDials() {
    assertThatThrownBy(() -> NodeOptions.fromJson(
            json("{'server':{'loops':2},'network':{'protocol':'aleo-testnet'}}")))
        .hasMessageStartingWith(
            "server.loops = 2 is wrong: with network.protocol = aleo-testnet it");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{'protocol':'aleo'}                       | network.protocol = aleo is wrong: one of [fencewire, aleo-mainnet, aleo-testnet, aleo-canary, aleo-devnet]",
        "{'protocol':'aleo-testnet','name':'mine'} | network.name = mine is wrong: it has no effect with network.protocol = aleo-testnet",
        "{'protocol':'aleo-testnet','genesis':'x'} | network.genesis = x is wrong: only network.protocol = aleo-devnet has it, aleo-testnet is known",
        "{'genesis':'x'}                          | network.genesis = x is wrong: only network.protocol = aleo-devnet has it",
        "{'nodeType':'prover'}                    | network.nodeType = prover is wrong: it has no effect unless",
        "{'protocol':'aleo-mainnet','nodeType':'validator'} | network.nodeType = validator is wrong: one of [client, prover]",
        "{'protocol':'aleo-devnet'}                | network.genesis = \"\" is wrong: give a file with the devnet's genesis block, or its first 345 bytes in hexadecimal: none was given",
        "{'protocol':'aleo-devnet','genesis':'/no/such'} | network.genesis = /no/such is wrong: give a file with the devnet's genesis block",
        "{'protocol':'aleo-devnet','genesis':'00ff'}     | in hexadecimal: a genesis block has at least 345 bytes, and its header alone has 280, not 2",
      })
  void whatIsWrongIsNamed(String network, String message) {
    assertRefused(network, message);
  }

  private static void assertRefused(String network, String message) {
    assertThatThrownBy(() -> options(network))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(message);
  }

  private static NodeOptions options(String network) {
    return NodeOptions.fromJson(json("{'network':" + network + "}"));
  }

  private static JsonObject json(String text) {
    return new JsonObject(text.replace('\'', '"'));
  }
}
