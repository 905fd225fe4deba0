package io.fencewire.sim.proof;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command in a small tree, with real processes: only a real kill counts. */
@Tag("process")
class MutantCommandTest {
  private static final String RESOLVER =
      "src/main/java/io/fencewire/server/DuplicateConnectionResolver.java";
  private static final String TIE_BREAKER =
      "src/main/java/io/fencewire/server/ConnectionTieBreaker.java";
  private static final String TEST = "ConnectionTieBreakerTest";
  private static final String HARMLESS =
      "file: ConnectionTieBreaker.java\n  class ConnectionTieBreaker {\n+ int unused;\n";

  @TempDir
  private Path root;

  @BeforeEach
  void copyTwoSourcesAndAMutant() throws IOException {
    for (String file : List.of(RESOLVER, TIE_BREAKER, "src/mutants/newest-wins.mutant")) {
      write(file, Files.readString(Path.of(file)));
    }
  }

  @Test
  void theRuleIsRecordedAndTheCachedSeedRunsFirst() throws IOException {
    String first = run(0, "newest-wins", "--by", "loops", "--record");
    assertThat(killer().toString()).matches("loops [A-Z]\\d");
    Mutant mutant = Mutant.read(root, "newest-wins");
    assertThat(first).contains(", seed " + new MutantCache(root).seed(mutant).orElseThrow() + "\n");
    // A search would end at the lowest seed that kills.
    boolean isUsed = false;
    for (long seed = 101; seed < 120 && !isUsed; seed++) {
      new MutantCache(root).saveSeed(mutant, killer(), seed);
      isUsed = run(0, "newest-wins").contains(", seed " + seed + "\n");
    }
    assertThat(isUsed).isTrue();
  }

  @Test
  void aRunOfAllMutantsResumesUntilASourceOrTheMutantChanges() throws IOException {
    String edit = "file: ConnectionTieBreaker.java\n- <= 0\n+ > 0\n";
    mutant("newest-wins", TEST, edit);
    run(0, "--all", "--record");
    String recorded = killer().toString();
    assertThat(run(0, "--all", "--minutes", "0")).contains("1 killed, 0 failed, 0 left out");
    assertThat(run(0, "newest-wins", "--minutes", "0")).contains("1 left out");
    mutant("newest-wins", recorded, edit.replace("> 0", "> 1"));
    assertThat(run(0, "--all", "--minutes", "0")).contains("1 left out");
    mutant("newest-wins", recorded, edit);
    assertThat(run(0, "--all", "--minutes", "0")).contains("0 left out");
    write("src/test/java/BTest.java", "new");
    assertThat(run(0, "--all", "--minutes", "0")).contains("1 left out");
  }

  @Test
  void anOutdatedRecordIsRewrittenOnlyOnRequest() throws IOException {
    mutant("newest-wins", TEST + "#renamed", "file: ConnectionTieBreaker.java\n- <= 0\n+ > 0\n");
    assertThat(run(0, "--all")).contains("run with --record: newest-wins");
    assertThat(killer().items()).containsExactly("renamed");
    run(0, "--all", "--record");
    assertThat(killer().items()).hasSize(1).isSubsetOf(new TestMethodRunner(TEST).methods());
  }

  @Test
  void aMissingTestAndACompileErrorAreNoKills() throws IOException {
    mutant("no-method", TEST + "#renamed", HARMLESS);
    mutant("no-class", "RenamedTest", HARMLESS);
    mutant("no-java", TEST, HARMLESS.replace("int", "Unknown"));
    assertThat(run(1, "no-method", "no-class", "no-java"))
        .contains("no-method SURVIVED " + TEST)
        .contains("no-class could not be run")
        .contains("no-java does not compile")
        .contains("0 killed, 3 failed");
  }

  @Test
  void aTestThatAlsoFailsWithoutTheMutantIsNoKill() throws Exception {
    mutant("harmless", "ReplaySeedTest", HARMLESS);
    write("src/test/java/io/fencewire/sim/proof/ReplaySeedTest.java", "");
    Process command = new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-Dsim.seed=0",
            "-Dsim.schedule=unknown", // fails that test
            "-cp",
            System.getProperty("java.class.path"),
            MutantCommand.class.getName(),
            "harmless")
        .directory(root.toFile())
        .redirectErrorStream(true)
        .start();
    assertThat(command.getInputStream())
        .asString(StandardCharsets.UTF_8)
        .contains("also fails without it");
    assertThat(command.waitFor()).isEqualTo(1);
  }

  @Test
  void aTimeoutIsNoKill() throws IOException {
    mutant("harmless", "loops", HARMLESS);
    assertThat(run(1, "harmless", "--mutant-minutes", "0.01")).contains("FAILED: harmless");
    assertThat(run(0, "harmless", "newest-wins", "--minutes", "0.01"))
        .contains("LEFT OUT at the time limit: harmless newest-wins")
        .contains("0 killed, 0 failed, 2 left out");
  }

  @Test
  void changesOfSourcesMutantsAndTestsSelectMutants() throws Exception {
    mutant("of-a", "ATest", "file: A.java\n- a\n");
    mutant("of-b", "BTest", "file: B.java\n- b\n");
    git("init", "--initial-branch=main");
    commit();
    assertThat(run(0, "--changed")).contains("0 killed, 0 failed, 0 left out");
    git("checkout", "-b", "topic");
    write("src/main/java/A.java", "a");
    commit();
    commit();
    assertThat(run(0, "--changed", "--minutes", "0")).contains("limit: of-a\n");
    write(RESOLVER, "not committed");
    write("src/test/java/BTest.java", "not tracked");
    mutant("of-c", "CTest", "file: C.java\n- c\n");
    assertThat(run(0, "--changed", "HEAD", "--minutes", "0"))
        .contains("limit: newest-wins of-b of-c\n");
    assertThat(run(2, "--changed", "unknown")).contains("no common commit of HEAD and unknown");
  }

  @Test
  void anEmptyOrUnknownSelectionIsRefused() {
    assertThat(run(2)).contains("name mutants");
    assertThat(run(2, "unknown")).contains("there is no mutant 'unknown'");
  }

  private String run(int exitCode, String... args) {
    StringWriter out = new StringWriter();
    assertThat(MutantCommand.execute(root, new PrintWriter(out), args))
        .as("%s", out)
        .isEqualTo(exitCode);
    return out.toString();
  }

  private MutantKiller killer() throws IOException {
    return Mutant.read(root, "newest-wins").killer().orElseThrow();
  }

  private void mutant(String name, String killer, String edit) throws IOException {
    write("src/mutants/" + name + ".mutant", "# A bug.\nkilled by: " + killer + "\n" + edit);
  }

  private void write(String file, String text) throws IOException {
    Files.createDirectories(root.resolve(file).getParent());
    Files.writeString(root.resolve(file), text);
  }

  private void commit() throws Exception {
    git("add", ".");
    git(
        "-c user.name=Test -c user.email=test@example.org commit --no-gpg-sign --allow-empty -m Change"
            .split(" "));
  }

  private void git(String... args) throws Exception {
    assertThat(ChangedFiles.git(root, args)).as("git %s", List.of(args)).isPresent();
  }
}
