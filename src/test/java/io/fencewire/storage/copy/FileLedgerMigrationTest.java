package io.fencewire.storage.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.FaultyDisk;
import io.fencewire.assembly.FileLedgerMigration;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.storage.file.DirectoryGuard;
import io.fencewire.storage.journal.ForgetfulDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the migration writes, from the stored samples. {@code MigratedLedgerTest} has real nodes. */
class FileLedgerMigrationTest {
  private static final Path SAMPLES = Path.of("src/test/resources/released/files");
  private static final String LOSSES = "blobs.state";
  private static final Map<String, Long> LOST_CLIP = Map.of("clips", 1L);

  private final ForgetfulDisk disk = new ForgetfulDisk();
  private final List<String> writes = new ArrayList<>();
  private Predicate<String> fails = operation -> false;

  private void copy(String node, String... names) throws IOException {
    for (String name : names) {
      disk.replace(name, Files.readAllBytes(SAMPLES.resolve(node, "messages", name)));
    }
  }

  private void migrate() throws IOException {
    FileLedgerMigration.run(DirectoryGuard.withoutClocks(FaultyDisk.wrap(disk, operation -> {
      if (!operation.matches("(names|readAll|size) .*")) {
        writes.add(operation);
      }
      return fails.test(operation);
    })));
  }

  private void addHolders(MessageId file, Set<PeerId> holders) throws IOException, WireException {
    disk.replace(CopyFile.NAME, CopyFile.withFiles(saved(), Map.of(file, holders), Map.of()));
  }

  private CopyFile saved() throws IOException, WireException {
    return CopyFile.decode(disk.readAll(CopyFile.NAME));
  }

  /** The log of a file whose message two hubs have acknowledged. */
  private OwnLogCopies monday() throws IOException, WireException {
    return saved().logs.stream()
        .filter(log -> log.topic.equals("logs") && log.copies.size() == 2)
        .findAny()
        .orElseThrow();
  }

  @Test
  void onlyAHolderHasACopyOfAFile() throws Exception {
    copy("fifth/anna", CopyFile.NAME);
    PeerId holder = monday().copies.keySet().iterator().next();

    addHolders(new MessageId(monday().id, 1), Set.of(holder));

    OwnLogCopies log = monday();
    assertThat(log.copies).allSatisfy((peer, copy) -> {
      assertThat(copy.stored(log).has(1)).isEqualTo(peer.equals(holder));
      assertThat(copy.relied.has(1)).isEqualTo(peer.equals(holder));
    });
  }

  @Test
  void aFileWithoutAHolderReturnsToTheOutboxAndNothingElseChanges() throws Exception {
    copy("fifth/anna", CopyFile.NAME);
    MessageId file = new MessageId(monday().id, 1);
    List<OwnLogCopies> others =
        saved().logs.stream().filter(log -> !log.id.equals(file.log())).toList();
    assertThat(CopyPolicy.uncopied(monday()).has(1)).isFalse();

    addHolders(file, Set.of());

    assertThat(CopyPolicy.uncopied(monday()).has(1)).isTrue();
    assertThat(saved().logs.stream().filter(log -> !log.id.equals(file.log())).toList())
        .usingRecursiveComparison()
        .isEqualTo(others);
  }

  @Test
  void itWritesOnce() throws Exception {
    copy("fifth/camera", CopyFile.NAME, LOSSES);

    migrate();
    migrate();

    assertThat(writes).containsExactly("replace state");
    assertThat(saved().fileLosses).isEqualTo(LOST_CLIP);
  }

  @ParameterizedTest
  @ValueSource(strings = {"sixth/camera", "sixth/anna"})
  void whatTheSixthReleaseHasSavedCountsAndNotAnOutdatedFileBesideIt(String node) throws Exception {
    copy(node, CopyFile.NAME);
    copy("fifth/camera", LOSSES);

    migrate();

    assertThat(writes).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void lossesOutlastAMissingOrDamagedLedger(boolean isDamaged) throws Exception {
    copy("fifth/camera", LOSSES);
    if (isDamaged) {
      disk.replace(CopyFile.NAME, new byte[100]);
    }

    migrate();

    assertThat(saved().fileLosses).isEqualTo(LOST_CLIP);
  }

  @Test
  void anUnreadableLedgerFailsTheStartOnlyIfALossWouldBeHidden() throws Exception {
    copy("fifth/camera", CopyFile.NAME, "3f2a23edcee86fbc8a2fce9e3846dd33.blob");
    fails = operation -> operation.startsWith("readAll");
    migrate();

    copy("fifth/camera", LOSSES);
    List<String> reads = new ArrayList<>();
    fails =
        operation -> operation.startsWith("readAll") && reads.add(operation) && reads.size() > 1;

    assertThatThrownBy(this::migrate).isInstanceOf(IOException.class);
    assertThat(writes).isEmpty();
  }
}
