package io.fencewire.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.policy.Invitation;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The owner's commands that need no running member. */
class OwnerFolderCommandsTest {
  @TempDir
  private Path folder;

  private CommandRun run(String line) {
    return CommandRun.in(folder, line.split(" ", -1));
  }

  @Test
  void createPrintsOnlyTheInvitationAndAdvisesOnStandardError() {
    CommandRun run = run("network create shops --bootstrap 127.0.0.1:1,127.0.0.1:2");

    assertThat(run.code()).as(run.err()).isZero();
    assertThat(run.out()).matches("fwinv1[\\w-]+\\R");
    assertThat(Invitation.parse(run.out(), Invitation.Kind.INVITATION).addresses())
        .hasSize(2);
    assertThat(run.err()).contains("root.key to a safe place offline", "is a password");
    assertThat(folder.resolve("shops/owner.key")).exists();
    assertThat(run("network create shops --bootstrap 127.0.0.1:1").err())
        .contains("has a network already");
    assertThat(run("network create ../up --bootstrap 127.0.0.1:1").code()).isEqualTo(2);
  }

  @Test
  void createCanGiveTheFirstMemberAHubRoleThatRoleSetAlsoMakes() {
    run("network create shops --format 2 --hub-role --bootstrap 127.0.0.1:1");
    run(
        "role set other --offline --read * --handle fencewire.presence --request fencewire.presence");

    JsonArray roles = new JsonObject(run("role list --json").out()).getJsonArray("roles");
    assertThat(roles.getJsonObject(2)).isEqualTo(roles.getJsonObject(3).put("name", "hub"));
    assertThat(run("member list --offline").out()).containsPattern("first +hub +active +open");
  }

  @Test
  void theFolderIsTheCurrentDirectoryOrItsOnlySubdirectoryWithAKey() {
    assertThat(run("role list").err())
        .contains("there is no owner.key", "--owner")
        .hasLineCount(1);
    run("network create one --bootstrap 127.0.0.1:1");
    assertThat(run("role list --json").out()).contains("\"one\"");
    run("network create two --bootstrap 127.0.0.1:1");

    assertThat(run("role list").err()).contains("several networks here: [one, two]", "--owner");
    assertThat(run("role list --json --owner two").out()).contains("\"two\"");
    assertThat(CommandRun.in(folder.resolve("two"), "role", "list", "--json").out())
        .contains("\"two\"");
  }

  @Test
  void patternsAndNamesStayAsTyped() {
    run("network create shops --bootstrap 127.0.0.1:1");
    CommandRun set = run(
        "role set kässe --offline --publish bestellungen.* --publish a,b --handle * --request 在庫 --request ${user.dir}");
    CommandRun invite = run("member invite Zoë --role kässe --offline");

    assertThat(set.out())
        .contains("role kässe: publish bestellungen.* a,b; handle *;", "which no member has yet");
    assertThat(set.err()).contains("'a,b' is one pattern");
    assertThat(
            new JsonObject(run("role list --json").out()).getJsonArray("roles").getJsonObject(2))
        .isEqualTo(JsonObject.of(
            "name",
            "kässe",
            "publish",
            JsonArray.of("bestellungen.*", "a,b"),
            "handle",
            JsonArray.of("*"),
            "request",
            JsonArray.of("在庫", "${user.dir}"),
            "read",
            JsonArray.of("*")));
    assertThat(invite.out()).matches("fwinv1[\\w-]+\\R");
    assertThat(invite.err()).contains("the invitation carries it");
    assertThat(run("member list --offline").out()).containsPattern("Zoë +kässe +active +open");
    assertThat(run("role remove kässe --offline").code()).isEqualTo(1);
    assertThat(run("role remove relay --offline").code()).isZero();
    assertThat(run("role list").out()).contains("kässe").doesNotContain("relay");
  }

  @Test
  void laterInvitationsHaveTheNewBootstrapAddresses() {
    run("network create shops --bootstrap 127.0.0.1:1");

    assertThat(run("network bootstrap 127.0.0.1:2,127.0.0.1:3").code()).isZero();
    assertThat(
            Invitation.parse(run("member invite anna --offline").out(), Invitation.Kind.INVITATION)
                .addresses())
        .hasToString("[127.0.0.1:2, 127.0.0.1:3]");
  }

  @Test
  void aGroupWithoutACommandNamesItsCommands() {
    CommandRun run = run("role");

    assertThat(run.code()).isEqualTo(2);
    assertThat(run.err()).contains("needs one of the commands", "list", "set").hasLineCount(1);
  }

  @Test
  void aCommandThatJoinsNoNetworkSaysWhatToDoInstead() {
    assertThat(run("publish --invitation x a b").err()).contains("names no readable file");
    assertThat(run("receive --invitation x").err()).contains("pairing code");
    assertThat(run("--invitation x").err()).contains("names no readable file");
  }
}
