package io.fencewire.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An invitation is taken as people paste it, and is in no output. */
class InvitationInputTest {
  private static final String VARIABLE = MembershipOptions.VARIABLE;

  @TempDir
  private Path folder;

  private String invitation = "";

  @BeforeEach
  void create() {
    invitation = CommandRun.of(
            Map.of(),
            "network",
            "create",
            "shops",
            "--bootstrap",
            "127.0.0.1:1",
            "--owner",
            folder.resolve("shops").toString())
        .out()
        .strip();
    assertThat(invitation).startsWith("fwinv1");
  }

  private String wrapped(String lineBreak) {
    return invitation.replaceAll(".{40}", "$0" + Matcher.quoteReplacement(lineBreak));
  }

  private static String conf(String key, String value) {
    return "{\"network\": {\"" + key + "\": \"" + value + "\"}}";
  }

  /** No ten characters in a row from the part that has the seed. */
  private void assertHidden(CommandRun run) {
    for (int at = 40; at < 120; at++) {
      assertThat(run.out() + run.err()).doesNotContain(invitation.substring(at, at + 10));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "config list",
        "config list --verbose",
        "config validate",
        "config explain network.invitation"
      })
  void configMasksIt(String line) {
    for (CommandRun run : List.of(
        CommandRun.of(Map.of(VARIABLE, invitation), line.split(" ", -1)),
        CommandRun.of(
            Map.of(),
            Stream.concat(
                    Stream.of(line.split(" ", -1)),
                    Stream.of("-conf", conf("invitation", invitation)))
                .toArray(String[]::new)))) {
      assertThat(run.code()).as(run.err()).isZero();
      assertHidden(run);
    }
  }

  /** {@code INV} is the invitation, and {@code CONF:key} a configuration with it. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "INV",
        "--listen INV",
        "run --bootstrap=INV",
        "run --data INV",
        "-conf INV",
        "-options CONF:invitation",
        "-instances INV",
        "-conf CONF:invitaton",
        "-conf CONF:name",
        "-conf CONF:folder",
        "-conf CONF:invitation,x{",
        "-conf {\"INV\":1}",
        "config list -conf CONF:name",
        "config explain INV",
        "config INV",
        "help INV",
        "peer list --invitaton INV",
        "publish --bootstrap INV a b",
        "subscribe a --data INV",
        "receive --invitation INV",
        "flight show INV",
        "INV status",
        "request INV a b",
        "request --invitaton=INV a b",
        "request --topic a --bootstrap INV b",
        "request --invitation INV --invitation INV",
        "member INV",
        "member add INV anna",
        "member list --owner INV",
        "network recover --owner INV --root INV",
        "network create INV --bootstrap 127.0.0.1:1"
      })
  @Tag("slow")
  void anErrorDoesNotQuoteIt(String line) {
    for (String text : List.of(invitation, wrapped("\r\n"))) {
      CommandRun run = CommandRun.of(
          Map.of(),
          Stream.of(line.split(" ", -1))
              .map(word -> word.replaceAll("CONF:(\\w+),x\\{", conf("$1", "INV") + "}")
                  .replaceAll("CONF:(\\w+)", conf("$1", "INV"))
                  .replace("INV", text))
              .toArray(String[]::new));

      assertThat(run.code()).as(run.err()).isIn(1, 2);
      assertHidden(run);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "FENCEWIRE_INVITATION",
        "FENCEWIRE_NETWORK_INVITE",
        "FENCEWIRE_NETWORK_NAME",
        "FENCEWIRE_PEERS_BOOTSTRAP",
        "FENCEWIRE_KEY"
      })
  @Tag("slow")
  void aWrongVariableIsNamedWithoutItsValue(String variable) {
    for (String text : List.of(invitation, wrapped("\n"), "\ufffd" + invitation)) {
      CommandRun run = CommandRun.of(Map.of(variable, text));

      assertThat(run.code()).isEqualTo(2);
      assertThat(run.err()).contains(variable);
      assertHidden(run);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "request --invitation ",
        "peer crawl 127.0.0.1:1 --invitation ",
        "member invite "
      })
  void piecesThatAShellHasSplitAreNotQuoted(String start) {
    // The invitation is random. A piece that begins with -h or -V asks for the help or the version.
    for (String prefix : List.of("x", "-x", "-h", "-V")) {
      CommandRun run = CommandRun.of(Map.of(), (start + wrapped(" " + prefix)).split(" ", -1));

      if (prefix.endsWith("x")) {
        assertThat(run.code()).isEqualTo(2);
      }
      assertHidden(run);
    }
  }

  @Test
  void pastedFormsStartANode() {
    for (String text : List.of(
        wrapped("\r\n") + "\r\n",
        " '" + invitation + "' ",
        "\u201c" + wrapped("\n> ") + "\u201d",
        "\ufffd" + invitation + "\ufffd")) {
      assertThat(CommandRun.of(Map.of(VARIABLE, text))).isEqualTo(new CommandRun(-1, "", ""));
    }
    for (String text : List.of(wrapped("\\r\\n"), wrapped("\r\n   "))) {
      assertThat(CommandRun.of(Map.of(), "-conf", conf("invitation", text)))
          .isEqualTo(new CommandRun(-1, "", ""));
    }
  }

  @Test
  void aCutOffOneIsRefusedWithTheCause() {
    String cut = invitation.substring(0, invitation.length() - 7);
    for (CommandRun run : List.of(
        CommandRun.of(Map.of(VARIABLE, cut)),
        CommandRun.of(Map.of(), "-conf", conf("invitation", cut)),
        CommandRun.of(Map.of(VARIABLE, cut), "request", "--topic", "a", "b"),
        CommandRun.of(Map.of(), "request", "--invitation", cut, "--topic", "a", "b"))) {
      assertThat(run.code()).isEqualTo(2);
      assertThat(run.err()).contains("is cut off: 7 characters are missing").hasLineCount(1);
      assertHidden(run);
    }
  }

  @Test
  void thePrintedMaskIsRefusedWithTheCause() {
    assertThat(CommandRun.of(Map.of(), "-conf", conf("invitation", "***")).err())
        .contains("the mask that 'fencewire config list' prints");
  }

  @Test
  void anAdminPortOfAMemberNeedsAToken() throws IOException {
    Map<String, String> open = Map.of(
        "FENCEWIRE_ADMIN_ENABLED",
        "true",
        "FENCEWIRE_KEY",
        folder.resolve("a.key").toString());
    Map<String, String> invited = new HashMap<>(open);
    invited.put(VARIABLE, invitation);
    assertThat(CommandRun.of(open).code()).isEqualTo(-1);
    Files.createFile(Files.createDirectory(folder.resolve("b")).resolve("membership"));
    Map<String, String> stored = new HashMap<>(open);
    stored.put("FENCEWIRE_NETWORK_FOLDER", folder.resolve("b").toString());

    for (Map<String, String> environment : List.of(invited, stored)) {
      for (CommandRun run :
          List.of(CommandRun.of(environment), CommandRun.of(environment, "config", "validate"))) {
        assertThat(run.code()).isEqualTo(2);
        assertThat(run.err()).contains("set admin.tokenFile");
      }
      environment.put("FENCEWIRE_ADMIN_TOKEN_FILE", folder.resolve("token").toString());
      assertThat(CommandRun.of(environment).code()).isEqualTo(-1);
    }
  }
}
