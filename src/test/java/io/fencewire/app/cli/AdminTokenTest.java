package io.fencewire.app.cli;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.TwoNodes;
import io.fencewire.app.admin.AdminVerticle;
import io.fencewire.options.AdminOptions;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands at an admin port that requires a token. */
@Timeout(60)
class AdminTokenTest {
  private static final String VARIABLE = "FENCEWIRE_ADMIN_TOKEN_FILE";
  private static final String WRONG = "a-wrong-token-0123456789";

  @TempDir
  private Path folder;

  @AutoClose
  private final TwoNodes nodes = new TwoNodes();

  private String file = "";
  private String admin = "";

  @BeforeEach
  void open() {
    file = folder.resolve("admin.token").toString();
    AdminVerticle port = new AdminVerticle(
        AdminOptions.at(0).withTokenFile(file), List.of("alpha"), new JsonObject());
    await(nodes.vertx.deployVerticle(port));
    admin = "--admin=127.0.0.1:" + port.port();
  }

  @Test
  void everyKindOfRequestCarriesTheToken() {
    for (String line : List.of(
        "peer list", "publish a b", "log io.fencewire inherit", "subscribe a --last 1 --once")) {
      String[] args = (line + " " + admin).split(" ");
      CommandRun refused = CommandRun.of(Map.of(VARIABLE, ""), args);

      assertThat(refused.code()).as(line).isEqualTo(1);
      assertThat(refused.err()).contains("needs a token", "--token-file", VARIABLE);
      assertThat(CommandRun.of(Map.of(VARIABLE, file), args).code()).as(line).isZero();
    }
  }

  @Test
  void theOptionOverridesTheEnvironmentAndAWrongTokenIsNamedByItsFile() throws IOException {
    Path wrong = Files.writeString(folder.resolve("other"), WRONG + "\r\n");
    Map<String, String> environment = Map.of(VARIABLE, wrong.toString());

    assertThat(CommandRun.of(environment, "peer", "list", admin, "--token-file", file)
            .code())
        .isZero();
    assertThat(CommandRun.of(environment, "peer", "list", admin).err())
        .contains("refused the token in " + wrong + " (" + VARIABLE + ")")
        .doesNotContain(WRONG);
  }

  @Test
  @Tag("slow")
  void aScopedTokenWorksWithinItsRightsUntilItIsRevoked() throws IOException {
    String secret =
        run(file, "token create job --publish a* --read a --expires 30d").out();
    String scoped = Files.writeString(folder.resolve("job.token"), secret).toString();

    assertThat(run(file, "token list").out())
        .contains("job", "publish [a*]; read [a]")
        .doesNotContain(secret.strip());
    assertThat(run(scoped, "publish a tea").err()).isEmpty();
    assertThat(run(scoped, "subscribe a --last 1 --once").out()).contains("tea");
    assertThat(run(scoped, "publish b tea").err()).contains("token 'job' may not publish on 'b'");
    assertThat(run(file, "token create acme --presence-of acme-*").err())
        .contains("presenceOf [acme-*]");
    run(file, "token revoke acme");
    assertThat(run(scoped, "token create more --read *").err()).contains("needs the admin token");
    String content = Files.writeString(folder.resolve("content"), "tea").toString();
    for (String topic : List.of("a", "archive")) {
      CommandRun put = CommandRun.of(
          Map.of(VARIABLE, scoped), "file", "put", topic, content, "--name=of-" + topic, admin);
      assertThat(put.code()).as(put.err()).isZero();
    }
    assertThat(run(scoped, "file list").out()).contains("of-a").doesNotContain("archive");
    assertThat(CommandRun.of(
                Map.of(VARIABLE, scoped), "file", "get", "a", "of-a", content + ".copy", admin)
            .code())
        .isZero();
    assertThat(run(file, "token revoke job").code()).isZero();
    assertThat(run(scoped, "publish a tea").err()).contains("is revoked");
  }

  private CommandRun run(String tokenFile, String line) {
    return CommandRun.of(Map.of(VARIABLE, tokenFile), (line + " " + admin).split(" "));
  }

  @Test
  void aTokenForAllPortsAlsoWorksWithoutACluster() throws IOException {
    String scoped = Files.writeString(
            folder.resolve("job.token"),
            run(file, "token create job --publish a --all-ports").out())
        .toString();

    assertThat(run(scoped, "publish a tea").code()).isZero();
    assertThat(run(file, "token list").out()).contains("publish [a]; allPorts");
    assertThat(run(file, "token revoke job").code()).isZero();
    assertThat(run(scoped, "publish a tea").err()).contains("is revoked");
  }

  @Test
  void theDataDirectoryGivesTheToken() {
    for (String line : List.of(
        "topic list", "token list", "file list", "publish a b", "subscribe a --last 1 --once")) {
      String[] args = Stream.concat(
              Stream.of(line.split(" ")), Stream.of(admin, "--data=" + folder))
          .toArray(String[]::new);
      CommandRun run = CommandRun.of(Map.of(), args);
      assertThat(run.code()).as(line + ": " + run.err()).isZero();
    }
    assertThat(CommandRun.of(Map.of("FENCEWIRE_DATA", folder.toString()), "topic", "list", admin)
            .err())
        .isEmpty();
    assertThat(CommandRun.of(
                Map.of("FENCEWIRE_ADMIN_PORT", admin.replaceAll(".*:", "")),
                "publish",
                "a",
                "b",
                "--data=" + folder)
            .err())
        .isEmpty();
    assertThat(CommandRun.of(Map.of(), "topic", "list", admin, "--data", file).err())
        .contains("--data names no directory");
  }

  @Test
  void aTokenInThePlaceOfItsFileIsNotPrinted() throws IOException {
    Path twoWords = Files.writeString(folder.resolve("other"), "Bearer " + WRONG);
    for (CommandRun run : List.of(
        CommandRun.of(Map.of(), "peer", "list", admin, "--token-file", WRONG),
        CommandRun.of(Map.of(), "peer", "list", admin, "--token-file", twoWords.toString()),
        CommandRun.of(Map.of(), "peer", "list", admin, "--token", WRONG),
        CommandRun.of(Map.of(), "publish", admin, "a", "--token=" + WRONG),
        CommandRun.of(Map.of(VARIABLE, WRONG), "peer", "list", admin))) {
      assertThat(run.code()).as(run.err()).isEqualTo(2);
      assertThat(run.err()).containsAnyOf("--token-file", VARIABLE).doesNotContain(WRONG);
    }
  }
}
