package io.fencewire.app.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Heard;
import io.fencewire.TwoNodes;
import io.fencewire.api.PeerNetwork;
import io.fencewire.peer.ListenAddress;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** The commands for a running node, on two whole nodes behind one admin port. */
@Tag("slow")
class OperatorCommandsTest {
  private static final String ZEROS = "00000000000000000000000000000000";

  @TempDir
  private Path folder;

  @AutoClose
  private final TwoNodes nodes = new TwoNodes();

  private final ListenAddress admin = nodes.openAdmin(new JsonObject());

  @Test
  void peersAreListedInColumns() {
    assertThat(done("peer", "list")).isEqualTo("no connections");
    String token = done("connect", nodes.betaAddress());
    String beta = nodes.betaId().toString();

    List<String> lines = done("peer", "list").lines().toList();
    assertThat(lines).hasSize(2);
    assertThat(lines.get(0))
        .matches("TOKEN +PEER +ADDRESS +DIRECTION +STATE +AGE +RTT +IN +OUT +QUEUED +PATH");
    assertThat(lines.get(1).split(" +"))
        .startsWith(brief(token), beta.substring(0, 8), nodes.betaAddress(), "outbound", "live")
        .endsWith("direct")
        .hasSize(11);
    assertThat(lines.get(1).indexOf("outbound")).isEqualTo(lines.get(0).indexOf("DIRECTION"));
    assertThat(lines.get(1)).containsPattern(" [0-9]+s +([0-9.]+ms|-) +[0-9.]+(B|KiB) ");
    assertThat(done("peer", "list", "--full")).contains(token, beta);
    assertThat(done("peer", "list", "--node", "beta")).contains("inbound");
  }

  @Test
  void scriptsGetTheAnswerOfTheAdminPort() {
    String token =
        new JsonObject(done("connect", nodes.betaAddress(), "--json")).getString("token");

    JsonObject peers = new JsonObject(done("peer", "list", "--json"));
    assertThat(peers.getJsonArray("peers").getJsonObject(0).getString("token")).isEqualTo(token);
    assertThat(new JsonObject(done("peer", "explain", "--json", token)).getString("peer"))
        .isEqualTo(nodes.betaId().toString());
    assertThat(new JsonObject(done("disconnect", "--json", token)))
        .isEqualTo(new JsonObject().put("outcome", "written"));
    assertThat(new JsonObject(done("publish", "--json", "prices", "42")).getString("id"))
        .matches("[0-9a-f]{64}\\.[0-9a-f]{16}\\.1");
  }

  @Test
  void aShortTokenNamesOneGenerationAndNoLaterOne() {
    String first = done("connect", nodes.betaAddress());
    assertThat(done("disconnect", brief(first).toUpperCase(Locale.ROOT)))
        .isEqualTo("disconnected " + first);
    nodes.nextEnd();
    String second = done("connect", nodes.betaAddress());

    assertThat(refused(1, "disconnect", brief(first))).contains("no connection has the token");
    assertThat(refused(1, "disconnect", first)).contains("stale: the connection with this token");
    assertThat(done("peer", "list", "--full")).contains(second);
    assertThat(done("disconnect", second)).isEqualTo("disconnected " + second);
  }

  @Test
  void whoIsBannedIsClosedAndStaysAwayUntilAShorterBanEnds() {
    done("connect", nodes.betaAddress());
    String beta = nodes.betaId().toString();
    assertThat(done("ban", beta.substring(0, 8), "1h")).isEqualTo("banned " + beta);
    nodes.nextEnd();
    assertThat(refused(1, "connect", nodes.betaAddress())).contains("its peer is banned");
    assertThat(done("ban", beta, "1s")).isEqualTo("banned " + beta);
  }

  @Test
  void whyAConnectionEndedIsTold() {
    String token = done("connect", nodes.betaAddress());
    String beta = nodes.betaId().toString();
    assertThat(done("peer", "explain", brief(token))).contains("outbound and live");
    done("disconnect", token);
    nodes.nextEnd();

    refused(1, "disconnect", token);

    List<String> story = done("peer", "explain", beta.substring(0, 8))
        .lines()
        .filter(line -> !line.contains("ping was refused")) // one may have come too late
        .toList();
    assertThat(story.get(0)).startsWith(beta + ": There is no connection.").contains("operator");
    assertThat(story.get(1)).matches("AT +EVENT +TOKEN +WHY");
    assertThat(story.get(2)).containsPattern("Z +connected +" + brief(token));
    assertThat(story.get(3)).containsPattern("Z +disconnected +" + brief(token) + " +This node");
    assertThat(story.get(4)).containsPattern("Z +refused +" + brief(token) + " +close was refused");
    assertThat(story).hasSize(5);
  }

  @Test
  void theOtherEndTellsWhyToo() {
    done("disconnect", done("connect", nodes.betaAddress()));
    nodes.nextEnd(); // at this end

    String alpha = nodes.alphaId().toString();
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
    CommandRun told = run("peer", "explain", "--node", "beta", alpha);
    while (!told.out().contains("disconnected")) {
      assertThat(System.nanoTime() - end).as("within 20 s: %s", told).isNegative();
      told = run("peer", "explain", "--node", "beta", alpha);
    }
    assertThat(told.out())
        .startsWith(alpha + ": There is no connection.")
        .contains(
            "The peer closed it and gave a reason: an application or an operator asked for it.");
  }

  @Test
  void logLevelsAreShownAndChanged() {
    String logger = "io.fencewire.server.ConnectionLog";
    LoggerFactory.getLogger(logger);
    try {
      assertThat(done("log")).containsPattern("LOGGER +LEVEL").containsPattern("root +warn");
      assertThat(done("log", logger, "debug")).containsPattern("ConnectionLog +debug");
      assertThat(LoggerFactory.getLogger(logger).isDebugEnabled()).isTrue();
    } finally {
      assertThat(done("log", logger, "inherit")).doesNotContain(logger);
    }
    assertThat(LoggerFactory.getLogger(logger).isDebugEnabled()).isFalse();
  }

  @Test
  void anItemIsATextAFileOrWhatComesOnStandardInput() throws IOException {
    Heard heard = new Heard(PeerNetwork.of(nodes.vertx, "alpha"), "prices");
    byte[] binary = {0, -1, 10, 13};
    Path file = Files.write(folder.resolve("item"), binary);

    assertThat(done("publish", "prices", "4 €")).isEqualTo(heard.next().id().toString());
    done("publish", "prices", "--file", file.toString());
    assertThat(heard.next().body().getBytes()).isEqualTo(binary);
    InputStream usual = System.in;
    System.setIn(new ByteArrayInputStream("piped\n".getBytes(UTF_8)));
    try {
      done("publish", "prices");
    } finally {
      System.setIn(usual);
    }
    assertThat(heard.text()).isEqualTo("piped\n");
  }

  @Test
  void aPublishWithTooFewCopiesFailsAndSaysHowManyExist() {
    assertThat(refused(1, "publish", "--copies", "1", "--timeout", "1s", "orders", "tea"))
        .contains("publish is incomplete: ", "is published, and has 0 of 1 copies");
    assertThat(refused(2, "publish", "--copies", "17", "orders", "tea")).contains("0 to 16");
    assertThat(refused(2, "publish", "--replica", "hub", "orders", "tea"))
        .contains("knows no member of that name");
    assertThat(refused(2, "publish", "--replica-role", "hub", "orders", "tea"))
        .contains("an open network has no roles");
    assertThat(refused(2, "publish", "--copies", "1", "--min-copies", "2", "orders", "tea"))
        .contains("must not exceed copies");
    assertThat(done("publish", "--copies", "0", "orders", "tea")).endsWith(".2");
    assertThat(refused(1, "publish", "--min-copies", "1", "--timeout", "1s", "orders", "tea"))
        .contains("is published, and has 0 of 1 copies");
  }

  @Test
  void aFileThatIsTooLongOrNotThereIsNamed() throws IOException {
    Path file = Files.write(folder.resolve("long"), new byte[128 * 1024 + 1]);

    assertThat(refused(2, "publish", "a", "--file", file.toString())).contains("131072 bytes");
    assertThat(refused(2, "publish", "a", "--file", folder.toString()))
        .contains("--file " + folder);
    assertThat(refused(2, "publish", "a", "--file", "/no/such")).contains("--file /no/such");
    assertThat(refused(2, "publish", "a", "b", "--file", file.toString()))
        .contains("two bodies; give one");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "1 | connect 127.0.0.1:1        | 127.0.0.1:1: the dial failed",
        "2 | connect nowhere            | has no port",
        "2 | connect                    | ADDRESS",
        "2 | disconnect x               | a token is one as in the list of peers",
        "1 | disconnect 7@" + ZEROS + " | stale",
        "1 | ban 00000000 1h            | no identity or token that begins with '00000000'",
        "2 | ban " + ZEROS + ZEROS + " 500ms | seconds must be",
        "2 | ban 00000000 soon          | is not a duration",
        "2 | peer explain abc           | of which 8 are enough",
        "1 | peer explain 00000000      | no identity or token that begins with '00000000'",
        "2 | peer list --node gamma     | known are [alpha, beta]",
        "2 | peer list --timeout 1ms    | 100ms to 1h",
        "2 | log io.fencewire           | a LEVEL is missing",
        "2 | log io.fencewire loud      | level must be one of [off, error",
        "2 | log io.vertx debug         | must be root, io.fencewire or",
        "2 | peer list more             | see 'fencewire peer list --help'",
      })
  void whatIsRefusedIsSaidInTheWordsOfTheNode(int code, String line, String words) {
    assertThat(refused(code, line.split(" "))).contains(words);
  }

  @Test
  void theEnvironmentThatPlacesThePortLeadsToIt() {
    String port = String.valueOf(admin.port());
    var everywhere = Map.of("FENCEWIRE_ADMIN_HOST", "0.0.0.0", "FENCEWIRE_ADMIN_PORT", port);
    assertThat(CommandRun.of(everywhere, "peer", "list"))
        .isEqualTo(new CommandRun(0, "no connections\n", ""));
    assertThat(
            CommandRun.of(Map.of("FENCEWIRE_ADMIN_PORT", "x"), "peer", "list").err())
        .contains("FENCEWIRE_ADMIN_PORT = x is wrong");
    CommandRun any = CommandRun.of(Map.of("FENCEWIRE_ADMIN_PORT", "0"), "peer", "list");
    assertThat(any.code()).isEqualTo(2);
    assertThat(any.err()).contains("FENCEWIRE_ADMIN_PORT = 0", "--admin");
  }

  @Test
  void helpAndCompletionKnowThem() {
    assertThat(done("peer", "list", "--help")).contains("127.0.0.1:4180", "Default: 30s");
    String completion = CommandRun.of(Map.of(), "generate-completion").out();
    assertThat(completion).contains("peer", "publish", "disconnect", "--admin");
  }

  private String done(String... args) {
    CommandRun run = run(args);
    assertThat(run.code()).as(run.err()).isZero();
    assertThat(run.err()).isEmpty();
    return run.out().stripTrailing();
  }

  /** What is said in the one line of an error. */
  private String refused(int code, String... args) {
    CommandRun run = run(args);
    assertThat(run.code()).as(run.toString()).isEqualTo(code);
    assertThat(run.out()).isEmpty();
    assertThat(run.err().lines()).hasSize(1);
    return run.err();
  }

  private CommandRun run(String... args) {
    List<String> all = new ArrayList<>(List.of(args));
    all.addAll(args[0].equals("peer") ? 2 : 1, List.of("--admin", admin.toString()));
    return CommandRun.of(Map.of(), all.toArray(String[]::new));
  }

  private static String brief(String token) {
    return token.substring(0, token.indexOf('@') + 9);
  }
}
