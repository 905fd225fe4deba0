package io.fencewire.api.file;

import static io.fencewire.Ear.await;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fencewire.api.FileTransferException;
import io.fencewire.bus.DiskExecutor;
import io.vertx.core.Vertx;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a fetch does to its target and to that directory, on real files. The tests with another user's files need root. */
@DisabledOnOs(OS.WINDOWS)
class PathTargetTest {
  private static final String ABANDONED = ".fencewire-0123456789abcdef.part";
  private static final int OTHER_USER = 1234;
  private static final int OTHER_GROUP = 1235;

  @TempDir
  private Path folder;

  private final Vertx vertx = Vertx.vertx();
  private final List<Process> processes = new ArrayList<>();

  @AfterEach
  void close() {
    processes.forEach(Process::destroyForcibly);
    await(vertx.close());
  }

  /** Another process. It opens a target, prints the result, and waits. */
  static final class OtherFetch {
    private OtherFetch() {}

    public static void main(String[] args) throws IOException {
      new PathTarget(new DiskExecutor(Vertx.vertx()), Path.of(args[0]))
          .open()
          .onComplete(
              end -> System.out.println("result: " + (end.failed() ? end.cause() : "open")));
      System.in.readAllBytes();
      System.exit(0);
    }
  }

  private String openInOtherProcess(Path target, String... launcher) throws IOException {
    List<String> command = new ArrayList<>(List.of(launcher));
    command.addAll(List.of(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:TieredStopAtLevel=1",
        "-Dvertx.disableFileCPResolving=true",
        "-cp",
        System.getProperty("java.class.path"),
        OtherFetch.class.getName(),
        target.toString()));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    processes.add(process);
    BufferedReader output = process.inputReader(StandardCharsets.UTF_8);
    return output
        .lines()
        .filter(line -> line.startsWith("result: "))
        .findFirst()
        .orElseThrow();
  }

  private PathTarget begin(Path target) {
    PathTarget out = new PathTarget(new DiskExecutor(vertx), target);
    await(out.open());
    await(out.write("new".getBytes(StandardCharsets.UTF_8)));
    return out;
  }

  private void fetch(Path target) {
    await(begin(target).commit());
  }

  private void assertRefused(Path target, String cause) {
    assertThatThrownBy(() -> begin(target))
        .cause()
        .isInstanceOfSatisfying(
            FileTransferException.class,
            problem -> assertThat(problem.reason()).isEqualTo(FileTransferException.Reason.DISK))
        .hasMessageContaining(cause);
  }

  private Path file(String name) throws IOException {
    Files.createDirectories(folder.resolve(name).getParent());
    return Files.writeString(folder.resolve(name), "old");
  }

  private Path link(String name, String content) throws IOException {
    return Files.createSymbolicLink(folder.resolve(name), Path.of(content));
  }

  private Path giveAway(Path file) throws IOException {
    assumeTrue(Files.getAttribute(folder, "unix:uid").equals(0), "only root can change an owner");
    Files.setAttribute(file, "unix:uid", OTHER_USER, NOFOLLOW_LINKS);
    return Files.setAttribute(file, "unix:gid", OTHER_GROUP, NOFOLLOW_LINKS);
  }

  private List<String> names() throws IOException {
    try (Stream<Path> all = Files.list(folder)) {
      return all.map(file -> file.getFileName().toString()).toList();
    }
  }

  private static void assertGivenAway(Path file) throws IOException {
    assertThat(Files.readAttributes(file, "unix:uid,gid"))
        .isEqualTo(Map.of("uid", OTHER_USER, "gid", OTHER_GROUP));
  }

  @ParameterizedTest
  @ValueSource(strings = {"rw-r-----", "r-xr-xr-x", "-w-------"})
  void aReplacedTargetKeepsItsOwnerGroupAndPermissions(String mode) throws IOException {
    Path target = giveAway(file("prices"));
    Files.setPosixFilePermissions(target, PosixFilePermissions.fromString(mode));
    fetch(target);
    assertThat(target).hasContent("new");
    assertGivenAway(target);
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(target)))
        .isEqualTo(mode);
  }

  @Test
  void aTargetThatAppearsDuringTheFetchKeepsItsOwner() throws IOException {
    PathTarget out = begin(folder.resolve("prices"));
    Path target = giveAway(file("prices"));
    await(out.commit());
    assertThat(target).hasContent("new");
    assertGivenAway(target);
  }

  @Test
  @Tag("slow")
  void aProcessThatCannotKeepTheOwnerIsRefused() throws IOException {
    assumeTrue(Files.isExecutable(Path.of("/usr/bin/setpriv")));
    Path target = Files.setAttribute(giveAway(file("prices")), "unix:gid", 0);
    assertThat(openInOtherProcess(
            target, "/usr/bin/setpriv", "--bounding-set=-chown", "--inh-caps=-chown"))
        .contains("FileTransferException", "its owner is", "can't give the new file that owner");
    assertThat(target).hasContent("old");
    assertThat(names()).containsExactly("prices");
  }

  @Test
  void chainsOfAbsoluteAndRelativeLinksAreFollowedAndStay() throws IOException {
    Path real = file("releases/2/app");
    link("current", "releases/2");
    link("releases/2/last", "../2/./app");
    // The parent of a linked directory is that of the directory, not that of the link.
    link("second", "current/../2/last");
    Path first = link("first", folder.resolve("second").toString());
    fetch(first);
    assertThat(real).hasContent("new");
    assertThat(first).isSymbolicLink();
    assertThat(folder.resolve("releases/2/last")).isSymbolicLink();
  }

  @Test
  void aDanglingLinkGetsItsFileUnlessTheDirectoryIsMissing() throws IOException {
    fetch(link("next", "real"));
    assertThat(folder.resolve("real")).hasContent("new");
    assertRefused(link("lost", "none/real"), "no such file or directory");
    assertThat(names()).containsExactlyInAnyOrder("next", "real", "lost");
  }

  @Test
  void aLoopOfLinksIsRefused() throws IOException {
    link("one", "two");
    assertRefused(link("two", "one"), "form a loop");
  }

  @Test
  void theLinkOfAnotherUserIsRefusedAnywhereInThePath() throws IOException {
    Path real = file("etc/secret");
    String cause = "only links of root or of this process's user";
    assertRefused(giveAway(link("theirs", "etc/secret")), cause);
    assertRefused(link("ours", "theirs"), "theirs belongs to");
    assertRefused(giveAway(link("directory", "etc")).resolve("secret"), cause);
    assertRefused(giveAway(link("dangling", "etc/new")), cause);
    assertThat(real).hasContent("old");
    assertThat(real.getParent().toFile().list()).containsExactly("secret");
  }

  @Test
  void aLinkThatAppearsDuringTheFetchIsNotReplaced() throws IOException {
    PathTarget out = begin(folder.resolve("next"));
    Path real = file("real");
    Path link = link("next", "real");
    assertThatThrownBy(() -> await(out.commit())).hasMessageContaining("has changed");
    await(out.discard());
    assertThat(link).isSymbolicLink();
    assertThat(real).hasContent("old");
    assertThat(names()).containsExactlyInAnyOrder("next", "real");
  }

  @Test
  void aSystemWithoutOwnersTakesATarget() throws IOException {
    try (FileSystem zip =
        FileSystems.newFileSystem(folder.resolve("a.zip"), Map.of("create", "true"))) {
      Path target = Files.writeString(zip.getPath("/prices"), "old");
      assertThat(LinkResolver.resolve(target).toString()).isEqualTo("/prices");
      assertThat(AccessCopier.copy(target, Files.writeString(zip.getPath("/part"), "new")))
          .isFalse();
    }
  }

  @Test
  void aFetchDeletesAbandonedPartsAndNothingElse() throws IOException {
    PathTarget running = begin(folder.resolve("running"));
    Files.setPosixFilePermissions(file(ABANDONED), PosixFilePermissions.fromString("r--------"));
    List<Path> others = List.of(
        file(".fencewire-notes.part"),
        file(ABANDONED + ".bak"),
        file(".fencewire-1111111111111111.part/inside"),
        link(".fencewire-2222222222222222.part", ABANDONED + ".bak"));
    fetch(folder.resolve("next"));
    assertThat(folder.resolve(ABANDONED)).doesNotExist();
    assertThat(others).allMatch(Files::exists);
    await(running.commit());
    assertThat(folder.resolve("running")).hasContent("new");
    assertRefused(folder.resolve(ABANDONED), "its name is reserved");
  }

  @Test
  @Tag("slow")
  void thePartOfAnotherProcessStaysUntilThatIsKilled() throws Exception {
    // Both targets exist, so that their parts change their permissions under the lock.
    PathTarget running = begin(file("running"));
    fetch(folder.resolve("next"));
    assertThat(openInOtherProcess(file("theirs"))).isEqualTo("result: open");
    await(running.commit());

    fetch(folder.resolve("next"));
    assertRefused(folder.resolve("theirs"), "another fetch is writing it");
    assertThat(names()).hasSize(4);

    processes.get(0).destroyForcibly().waitFor();
    fetch(folder.resolve("next"));
    assertThat(names()).containsExactlyInAnyOrder("running", "theirs", "next");
  }

  @Test
  void aLargeDirectoryIsNotListedForEachFetch() throws IOException {
    for (int number = 0; number < 2 * PartSweeper.ENTRIES_PER_FETCH; number++) {
      Files.createFile(folder.resolve("photo" + number));
    }
    Path part = file(ABANDONED);
    fetch(folder.resolve("next"));
    assertThat(part).doesNotExist();

    file(ABANDONED);
    fetch(folder.resolve("next"));
    fetch(folder.resolve("next"));
    assertThat(part).exists();
    fetch(folder.resolve("next"));
    assertThat(part).doesNotExist();
  }

  @Test
  void aPartThatWasReplacedNeverBecomesTheTarget() throws IOException {
    PathTarget out = begin(folder.resolve("next"));
    String name = names().get(0);
    Files.delete(folder.resolve(name));
    file(name);
    assertThatThrownBy(() -> await(out.commit())).hasMessageContaining("has removed");
    await(out.discard());
    assertThat(names()).containsExactly(name);
  }
}
