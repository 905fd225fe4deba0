package io.fencewire.storage.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.storage.journal.ForgetfulDisk;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Damaged files are kept within their budget, and health shows them until they are deleted. */
class QuarantineTest {
  private final ForgetfulDisk disk = new ForgetfulDisk();

  private static String table(int number) {
    return String.format(Locale.ROOT, "%032x.table", number);
  }

  @Test
  void damageOutlastsARestartAndEndsWithItsFile() throws IOException {
    disk.write(table(1), new byte[] {7});
    DirectoryGuard.withoutClocks(disk).damage().unusable(table(1), "a test");
    DirectoryGuard restarted = DirectoryGuard.withoutClocks(disk);
    String copy = table(1) + ".1.damaged";
    assertThat(disk.readAll(copy)).containsExactly(7);
    assertThat(restarted.damagedFiles()).singleElement().asString().contains("Delete " + copy);

    disk.delete(copy);
    restarted.retry();

    assertThat(restarted.damagedFiles()).isEmpty();
  }

  @Test
  void aFullDiskHidesNoDamage() throws IOException {
    disk.write(table(1), new byte[] {7});
    disk.leave(-1);
    DirectoryGuard guard = DirectoryGuard.withoutClocks(disk);
    guard.damage().damaged(table(1), "a test");
    guard.damage().damaged(table(1), "a test");
    guard.retry();
    assertThat(guard.damagedFiles()).hasSize(1);

    disk.leave(Long.MAX_VALUE);
    guard.close();

    assertThat(DirectoryGuard.withoutClocks(disk).damagedFiles()).hasSize(1);
  }

  @Test
  void theOldestFilesAreEmptiedAndThenDeleted(@TempDir Path folder) throws IOException {
    try (StorageDirectory real = StorageDirectory.folder(folder)) {
      DirectoryGuard guard = DirectoryGuard.withoutClocks(real);
      int last = Quarantine.FILES_MAX + 5;
      for (int number = 1; number <= last; number++) {
        try (RandomAccessFile sparse =
            new RandomAccessFile(folder.resolve(table(number)).toFile(), "rw")) {
          sparse.setLength(number == last ? Quarantine.BYTES_MAX + 1 : Quarantine.BYTES_MAX / 2);
        }
        guard.damage().unusable(table(number), "a test");
      }

      List<String> kept =
          real.names().stream().filter(name -> !name.equals("lock")).toList();
      assertThat(kept)
          .hasSize(Quarantine.FILES_MAX)
          .map(Quarantine::originalOf)
          .startsWith(table(6));
      assertThat(kept)
          .filteredOn(name -> folder.resolve(name).toFile().length() > 0)
          .map(Quarantine::originalOf)
          .containsExactly(table(last - 2), table(last - 1));
    }
  }
}
