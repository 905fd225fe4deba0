package io.fencewire.app.cli;

import static io.fencewire.Ear.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.IdleNode;
import io.fencewire.NodeVerticle;
import io.fencewire.TwoNodes;
import io.fencewire.api.PeerNetwork;
import io.fencewire.heartbeat.HeartbeatOptions;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.Transport;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.server.ServerOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The command that asks a node, without one of its own. */
class RequestCommandTest {
  @TempDir
  private Path folder;

  @AutoClose
  private final TwoNodes nodes = new TwoNodes();

  private final PeerNetwork beta = PeerNetwork.of(nodes.vertx, "beta");

  @Test
  void theAnswerIsPrinted() {
    await(beta.handle(
        "chess", asked -> Future.succeededFuture(Buffer.buffer(asked.body() + " e5 €"))));

    assertThat(request("chess", "e4")).isEqualTo(new CommandRun(0, "e4 e5 €\n", ""));
  }

  /** There is a file pom.xml here, and -h would be an option. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "@pom.xml",
        "@@pom.xml",
        "-hello",
        "-5 degrees",
        "-",
        "--- news ---",
        "--no option",
        "${x}",
        "\"quoted\"",
        " spaces ",
        "a,b",
        "help",
        "\\n"
      })
  @Tag("slow")
  void aTextIsSentAsItWasTyped(String text) {
    await(beta.handle("@pom.xml", asked -> Future.succeededFuture(asked.body())));

    assertThat(request("@pom.xml", text)).isEqualTo(new CommandRun(0, text + "\n", ""));
    assertThat(request("@pom.xml", "--", text)).isEqualTo(new CommandRun(0, text + "\n", ""));
  }

  @Test
  void whatMayBeAMistypedOptionIsATextBehindTwoHyphensAlone() {
    await(beta.handle("echo", asked -> Future.succeededFuture(asked.body())));

    assertThat(request("echo", "--jsn").err())
        .isEqualTo(
            "fencewire: Unknown option: '--jsn' (did you mean '--json'?); to pass it as text, put it after --\n");
    assertThat(request("echo", "--", "--jsn").out()).isEqualTo("--jsn\n");
  }

  @Test
  void theRequestMayComeOnStandardInput() {
    await(beta.handle("echo", asked -> Future.succeededFuture(asked.body())));
    InputStream usual = System.in;
    System.setIn(new ByteArrayInputStream("piped\n".getBytes(UTF_8)));
    try {
      assertThat(request("echo")).isEqualTo(new CommandRun(0, "piped\n", ""));
    } finally {
      System.setIn(usual);
    }
  }

  @Test
  void whatIsNoTextComesAsItIs() {
    byte[] bytes = {0, -1, 10, 13};
    await(beta.handle("bytes", asked -> Future.succeededFuture(Buffer.buffer(bytes))));
    PrintStream usual = System.out;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    System.setOut(new PrintStream(printed));
    try {
      assertThat(request("bytes", "")).isEqualTo(new CommandRun(0, "", ""));
    } finally {
      System.setOut(usual);
    }
    assertThat(printed.toByteArray()).containsSequence(bytes);
  }

  @Test
  void theNodeIsAskedByTheIdentityOfTheKey() {
    await(beta.handle(
        "who", asked -> Future.succeededFuture(Buffer.buffer(asked.from().toString()))));
    String key = folder.resolve("a.key").toString();
    String identity = CommandRun.of(Map.of(), "keygen", "--out", key).out();

    assertThat(request("who", "", "--key-file", key).out()).isEqualTo(identity);
  }

  @Test
  void whatComesToNothingIsSaidInOneLine() {
    assertThat(request("chess", "e4").err())
        .matches("fencewire request failed: NO_HANDLER: [0-9a-f]{8} has no handler for 'chess'\\R");
    await(beta.handle("chess", asked -> Future.failedFuture("not my turn")));
    assertThat(request("chess", "e4"))
        .isEqualTo(new CommandRun(1, "", "fencewire request failed: REFUSED: not my turn\n"));
    assertThat(request("chess", "e4", "--network-name", "another").err())
        .contains("the other end is on another network")
        .endsWith("; --network-name is 'another'\n");
    assertThat(request("chess", "e4", "--network-name", "fencewire\u200b").err())
        .endsWith("; --network-name is 'fencewire\\u200b'\n");
  }

  @Test
  void aRequestWithoutAReplyIsUnconfirmed() {
    Promise<Buffer> reply = Promise.promise();
    await(beta.handle("chess", asked -> reply.future()));

    assertThat(request("chess", "e4", "--timeout", "500ms").err())
        .startsWith("fencewire request is unconfirmed: TIMEOUT");
    reply.complete(Buffer.buffer()); // else the node's stop waits for it
  }

  @Test
  void tlsIsSpokenUnlessAskedForByName() {
    ServerOptions server =
        ServerOptions.at(new ListenAddress("127.0.0.1", 0)).withTransport(Transport.TLS);
    NodeVerticle node = new NodeVerticle(
        IdleNode.options("gamma", server, HeartbeatOptions.DEFAULT),
        Ed25519Identity.fromSeed(new byte[32]));
    await(nodes.vertx.deployVerticle(node));
    await(PeerNetwork.of(nodes.vertx, "gamma")
        .handle("echo", asked -> Future.succeededFuture(asked.body())));

    assertThat(CommandRun.of(Map.of(), "request", node.listening().toString(), "echo", "e4"))
        .isEqualTo(new CommandRun(0, "e4\n", ""));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "2 | nowhere chess e4              | '''nowhere'' has no port'",
        "2 | 127.0.0.1:1                   | TOPIC",
        "2 | 127.0.0.1:1 a b --key-file /no/key | there is no such file",
        "2 | 127.0.0.1:1 a b --timeout 1   | '''1'' is not a duration'",
        "2 | %s chess e4 --timeout 2h --transport plain      | timeout must be 1ms to 1h",
        "1 | 127.0.0.1:1 chess e4          | 127.0.0.1:1: the dial failed",
      })
  void whatIsWrongIsNamed(int code, String line, String words) {
    CommandRun run =
        CommandRun.of(Map.of(), ("request " + line.replace("%s", nodes.betaAddress())).split(" +"));
    assertThat(run.code()).as(run.toString()).isEqualTo(code);
    assertThat(run.err().lines()).singleElement().asString().contains(words);
  }

  private CommandRun request(String topic, String... more) {
    List<String> args =
        new ArrayList<>(List.of("request", "--transport", "plain", nodes.betaAddress(), topic));
    args.addAll(List.of(more));
    return CommandRun.of(Map.of(), args.toArray(String[]::new));
  }
}
