package io.fencewire.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.HiddenNodes;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The command that asks a node which nobody can dial. */
class RequestByIdentityTest {
  @AutoClose
  private final HiddenNodes nodes = new HiddenNodes();

  private final String admin = nodes.openAdmin().toString();
  private final String bob = nodes.bob.identity().toString();

  /** Runs a line in which there may be the places of the nodes. */
  private CommandRun run(String line) {
    String typed = line.replace("{admin}", admin)
        .replace("{bob}", bob)
        .replace("{brief}", bob.substring(0, 8))
        .replace("{hub}", nodes.hub.address());
    return CommandRun.of(Map.of(), typed.split(" +"));
  }

  @Test
  void aRunningNodeFindsTheWay() {
    assertThat(run("request --admin {admin} --peer {bob} sum 6*7"))
        .isEqualTo(new CommandRun(0, "bob: 42\n", ""));
    assertThat(run("request --admin {admin} --peer {brief} sum 6*7").out()).isEqualTo("bob: 42\n");
    CommandRun json = run("request --admin {admin} --peer {bob} --json sum 6*7");
    assertThat(new JsonObject(json.out()).getString("text")).isEqualTo("bob: 42");
  }

  @Test
  void withTheAddressOfAnyNodeNoRunningOneIsNeeded() {
    assertThat(run("request --peer {bob} --bootstrap {hub} sum 6*7"))
        .isEqualTo(new CommandRun(0, "bob: 42\n", ""));
  }

  @Test
  void anyNodeThatHandlesTheTopicMayAnswer() {
    assertThat(run("request --admin {admin} --topic sum 6*7").out()).endsWith(": 42\n");
    assertThat(run("request --topic sum --bootstrap {hub} 6*7").out()).endsWith(": 42\n");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "2 | --peer {bob} a b c                      | --peer replaces ADDRESS",
        "2 | --peer {bob} --key-file k a b           | --key-file has no effect beside --peer without",
        "2 | --peer {bob} --bootstrap {hub} --admin {admin} a b | --admin has no effect beside",
        "2 | --topic chess --bootstrap {hub} --data d e4 | --data has no effect beside --bootstrap",
        "2 | --bootstrap {hub} {hub} a b             | --bootstrap has no effect beside an ADDRESS",
        "2 | --peer {brief} --bootstrap {hub} a b    | expected 64 hexadecimal digits",
        "2 | --peer bob --admin {admin} a b          | of which 8 are enough",
        "1 | --peer {bob} --admin {admin} chess e4   | NO_HANDLER: ",
        "1 | --topic chess --admin {admin} e4        | NO_HANDLER: 'chess': no reachable node",
        "2 | --topic chess --peer {bob} e4           | --peer has no effect beside --topic",
        "2 | --topic chess sum e4                    | only TEXT may follow",
      })
  @Tag("slow")
  void whatIsWrongIsNamed(int code, String line, String words) {
    CommandRun run = run("request " + line);
    assertThat(run.code()).as(run.toString()).isEqualTo(code);
    assertThat(run.err().lines()).singleElement().asString().contains(words);
  }
}
