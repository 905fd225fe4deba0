package io.fencewire.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.app.launcher.AddressArgument;
import io.fencewire.common.AtomicFiles;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code init} creates and prints, and what it leaves alone. */
class InitCommandTest {
  private static final String INIT =
      "init shops --hub hub1.example.org --hub hub2.example.org:5000";

  @TempDir
  private Path folder;

  private CommandRun run(String line) {
    return CommandRun.in(folder, line.split(" ", -1));
  }

  private String succeed(String line) {
    CommandRun run = run(line);
    assertThat(run.code()).as(run.err()).isZero();
    return run.out();
  }

  private List<String> files() throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }

  @Test
  void itCreatesTheRolesAndAnInvitationForEachHub() throws IOException {
    assertThat(succeed(INIT))
        .contains(
            "hub-1.txt --conf hub.json --admin 4180",
            "hub-2.txt --conf hub.json --listen 5000 --admin 4180",
            "--role device --out .\n");
    assertThat(files()).containsExactly("hub-1.txt", "hub-2.txt", "hub.json", "owner");
    assertThat(succeed("role list").replaceAll(" +", " "))
        .contains(
            "device orders files status - commands/{name} updates",
            "backend commands/* updates groups/* status fencewire.presence orders files");
    assertThat(succeed("member list --offline"))
        .containsPattern("hub-1 +hub ")
        .containsPattern("hub-2 +hub ");
    assertThat(new JsonObject(Files.readString(folder.resolve("hub.json"))).encode())
        .isEqualTo(
            "{\"groups\":[{\"name\":\"backend\",\"topic\":\"orders\",\"hubRole\":\"hub\"}]}");
  }

  @Test
  void aTemplateBecomesAPatternForTheGroupWhichASingleHubSharesWithNone() throws IOException {
    assertThat(
            succeed(
                "init farm --hub wss://hub.example.org/peers --publish readings/{id} --group archive --owner keys/farm"))
        .contains("FENCEWIRE_WEB_SOCKET_PORT=4140 ", "--role device --out . --owner ");
    assertThat(new JsonObject(Files.readString(folder.resolve("hub.json"))).encode())
        .isEqualTo("{\"groups\":[{\"name\":\"archive\",\"pattern\":\"readings/*\"}]}");
  }

  @Test
  void theGroupReadsOnlyTheFirstTopicOfEachDevice() throws IOException {
    assertThat(
            succeed(
                "init traps --hub a.example.org --publish cams/{name}/sightings --publish cams/{name}/photos"))
        .startsWith("Created")
        .contains("has the right cams/* in place of cams/{name}/photos", "its only hub is down");

    assertThat(Files.readString(folder.resolve("hub.json"))).contains("cams/*/sightings");
  }

  @Test
  void spacesAroundAnAddressDoNotMatter() {
    assertThat(AddressArgument.target(" b.example.org "))
        .isEqualTo(AddressArgument.target("b.example.org:4130"));
  }

  @Test
  void hubsOnOneMachineGetDifferentPorts() {
    assertThat(succeed("init shops --hub localhost --hub 127.0.0.1:4131"))
        .contains(":4130 --admin 4180", "--listen 127.0.0.1:4131 --admin 4181");
  }

  @Test
  void itOverwritesNeitherANetworkNorAFile() throws IOException {
    succeed(INIT);
    String invitation = Files.readString(folder.resolve("hub-1.txt"));

    assertThat(run(INIT).err()).contains("owner has a network already");
    assertThat(run(INIT + " --owner other").err()).contains("hub.json exists already");
    assertThat(folder.resolve("hub-1.txt")).hasContent(invitation);
    assertThat(files()).containsExactly("hub-1.txt", "hub-2.txt", "hub.json", "owner");
  }

  @ParameterizedTest
  @CsvSource({
    "--read a/{nmae}, the templates are",
    "--group a/b, groups",
    "--hub 0.0.0.0, 0.0.0.0",
    "--owner ., a new directory",
    "--owner hub-1.txt, init writes a file",
    "--publish {name}/orders, every topic",
    "--read {id}, every topic"
  })
  void aWrongArgumentLeavesNothingBehind(String option, String error) throws IOException {
    CommandRun run = run(INIT + " " + option);

    assertThat(run.code()).isEqualTo(2);
    assertThat(run.err()).contains(error);
    assertThat(files()).isEmpty();
  }

  @Test
  void aSecondRunAtTheSameTimeChangesNothing() throws IOException {
    Path staging = Files.createDirectory(folder.resolve(".owner.incomplete"));
    try (FileChannel first = FileChannel.open(
        folder.resolve(".init.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      assertThat(first.lock().isValid()).isTrue();

      assertThat(run(INIT).err()).contains("another init is running");
      assertThat(staging).exists();
    }
    succeed(INIT);
    assertThat(files()).containsExactly("hub-1.txt", "hub-2.txt", "hub.json", "owner");
  }

  @Test
  void aFailedWriteIsUndone() throws IOException {
    Path obstacle = Files.createDirectories(folder.resolve("hub-2.txt" + AtomicFiles.TEMPORARY));
    Files.createFile(obstacle.resolve("content"));

    assertThat(run(INIT).code()).isEqualTo(1);
    assertThat(files()).containsExactly("hub-2.txt" + AtomicFiles.TEMPORARY);
  }

  @Test
  void aRepeatAfterAKillBeforeTheLastStepSucceeds() throws IOException {
    succeed(INIT);
    String earlier = Files.readString(folder.resolve("hub-1.txt"));
    Path staging = Files.createDirectory(folder.resolve(".owner.incomplete"));
    Files.move(folder.resolve("owner"), staging.resolve("owner"));
    for (String file : List.of("hub.json", "hub-1.txt", "hub-2.txt")) {
      Files.copy(folder.resolve(file), staging.resolve(file));
    }

    succeed(INIT);
    assertThat(files()).containsExactly("hub-1.txt", "hub-2.txt", "hub.json", "owner");
    assertThat(Files.readString(folder.resolve("hub-1.txt"))).isNotEqualTo(earlier);
  }

  @Test
  void aRepeatAfterAKillAfterTheLastStepKeepsTheInvitations() throws IOException {
    succeed(INIT);
    Files.copy(
        folder.resolve("hub-1.txt"),
        Files.createDirectory(folder.resolve(".owner.incomplete")).resolve("hub-1.txt"));

    assertThat(run(INIT).code()).isEqualTo(2);
    assertThat(files()).containsExactly("hub-1.txt", "hub-2.txt", "hub.json", "owner");
  }

  @Test
  void manyMembersAreInvitedAllOrNone() {
    succeed(INIT);
    String invite = "member invite --offline --role device ";

    assertThat(run(invite + "anna hub-1").code()).isEqualTo(2);
    assertThat(succeed(invite + "anna ben")).matches("anna fwinv1\\S+\nben fwinv1\\S+\n");
    assertThat(succeed(invite + "carla dora --out new").lines()).hasSize(2);
    assertThat(folder.resolve("new/dora.txt")).content().startsWith("fwinv1");
    assertThat(run(invite + "dora --out new").err()).contains("dora.txt exists already");
  }

  @Test
  void anInvitationWithoutARoleIsRefused() {
    succeed(INIT);

    CommandRun run = run("member invite anna --offline");

    assertThat(run.code()).isEqualTo(2);
    assertThat(run.err()).contains("device, backend", "give --role one of them");
    assertThat(succeed("member list --offline")).doesNotContain("anna");
  }

  @Test
  void settingsThatAreNotRecommendedGetAWarning() {
    assertThat(run("network create old --bootstrap hub.example.org").err())
        .contains("warning: in policy format 1", "warning: this invitation has all rights");
    assertThat(run("network create new --bootstrap hub.example.org --format 2 --hub-role")
            .err())
        .doesNotContain("warning");
    assertThat(run("member invite anna --offline --owner new").err())
        .contains("warning: role 'member' has all rights");
    assertThat(run("member invite ben --offline --owner new --role hub").err())
        .contains("password")
        .doesNotContain("warning");
  }
}
