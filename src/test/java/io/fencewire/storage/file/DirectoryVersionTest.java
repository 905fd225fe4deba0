package io.fencewire.storage.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.storage.journal.ForgetfulDisk;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** A directory's version rises only on request, and never falls. */
class DirectoryVersionTest {
  private final ForgetfulDisk disk = new ForgetfulDisk();

  @Test
  void aStartLeavesTheDirectoryOpenToTheFourthRelease() throws IOException {
    DirectoryVersion.addTo(DirectoryGuard.withoutClocks(disk));

    assertThat(Path.of("src/test/resources/released/files/directory.version"))
        .hasBinaryContent(disk.readAll(DirectoryVersion.NAME));
    assertThat(DirectoryVersion.read(DirectoryGuard.withoutClocks(disk))).isEqualTo(4);
  }

  @Test
  void aRaiseIsDurableOrFails() throws IOException {
    DirectoryGuard guard = DirectoryGuard.withoutClocks(disk);
    disk.leave(0);
    DirectoryVersion.addTo(guard);
    assertThatThrownBy(() -> DirectoryVersion.raise(guard, 5)).hasMessageContaining("No space");

    disk.leave(Long.MAX_VALUE);
    DirectoryVersion.raise(guard, 5);
    DirectoryVersion.raise(guard, 4);
    DirectoryVersion.addTo(guard);
    guard.close();

    assertThat(DirectoryVersion.read(DirectoryGuard.withoutClocks(disk))).isEqualTo(5);
  }
}
