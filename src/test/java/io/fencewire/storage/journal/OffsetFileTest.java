package io.fencewire.storage.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.storage.journal.OffsetFile.Place;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Where a reader is, is known after every end, and at most one place is lost to damage. */
class OffsetFileTest {
  private static final int LOGS = 100;

  @TempDir
  private Path folder;

  private static LogId log(int number) {
    byte[] author = new byte[PeerId.SIZE];
    author[0] = (byte) number;
    return new LogId(PeerId.of(author), number);
  }

  /** Each log was read up to message 3, which is in its first place again. */
  private Path written() throws Exception {
    Path path = folder.resolve("one.reader");
    try (StorageDirectory disk = StorageDirectory.folder(folder);
        OffsetFile file = new OffsetFile(disk, "one.reader", "orders", "billing", 0, Map.of())) {
      for (int message = 1; message <= 3; message++) {
        for (int number = 0; number < LOGS; number++) {
          file.put(log(number), new Place(message, message));
        }
      }
    }
    return path;
  }

  @Test
  void itSaysWhereTheReaderWasInEachLog() throws Exception {
    written();
    try (StorageDirectory disk = StorageDirectory.folder(folder);
        OffsetFile file = new OffsetFile(disk, "one.reader")) {
      assertThat(file.topic()).isEqualTo("orders");
      assertThat(file.name()).isEqualTo("billing");
      assertThat(file.places())
          .hasSize(LOGS)
          .allSatisfy((log, place) -> assertThat(place).isEqualTo(new Place(3, 3)));
      file.put(log(LOGS), new Place(7, 7));
    }
    try (StorageDirectory disk = StorageDirectory.folder(folder);
        OffsetFile file = new OffsetFile(disk, "one.reader")) {
      assertThat(file.places()).hasSize(LOGS + 1).containsEntry(log(LOGS), new Place(7, 7));
    }
  }

  @Test
  void ofADamagedPlaceTheOneBeforeItCounts() throws Exception {
    Path path = written();
    byte[] bytes = Files.readAllBytes(path);
    Map<LogId, Place> expected = new HashMap<>();
    for (int number = 0; number < LOGS; number++) {
      boolean isDamaged = number % 3 == 0;
      bytes[1024 + number * 128 + 50] ^= (byte) (isDamaged ? 1 : 0);
      expected.put(log(number), isDamaged ? new Place(2, 2) : new Place(3, 3));
    }
    Files.write(path, bytes);
    try (StorageDirectory disk = StorageDirectory.folder(folder);
        OffsetFile file = new OffsetFile(disk, "one.reader")) {
      assertThat(file.places()).isEqualTo(expected);
    }
  }
}
