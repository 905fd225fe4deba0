package io.fencewire.storage.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.LogRunNumber;
import io.fencewire.storage.file.StorageDirectory;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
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
        OffsetFile file = new OffsetFile(disk, "one.reader", "orders", "billing", 0, List.of())) {
      for (int message = 1; message <= 3; message++) {
        for (int number = 0; number < LOGS; number++) {
          put(file, new Position(log(number), message, message));
        }
      }
    }
    return path;
  }

  @Test
  void itSaysWhereTheReaderWasInEachLog() throws Exception {
    written();
    try (StorageDirectory disk = StorageDirectory.folder(folder);
        OffsetFile file = new OffsetFile(disk, "one.reader", new ReaderName("orders", "billing"))) {
      assertThat(file.topic()).isEqualTo("orders");
      assertThat(file.name()).isEqualTo("billing");
      assertThat(file.offsets())
          .hasSize(LOGS)
          .allSatisfy(offset -> assertThat(offset).isEqualTo(new Position(offset.log(), 3, 3)));
      put(file, new Position(log(LOGS), 7, 7));
    }
    try (StorageDirectory disk = StorageDirectory.folder(folder);
        OffsetFile file = new OffsetFile(disk, "one.reader", new ReaderName("orders", "billing"))) {
      assertThat(file.offsets()).hasSize(LOGS + 1).contains(new Position(log(LOGS), 7, 7));
    }
  }

  @Test
  void ofADamagedPlaceTheOneBeforeItCounts() throws Exception {
    Path path = written();
    byte[] bytes = Files.readAllBytes(path);
    List<Position> expected = new ArrayList<>();
    for (int number = 0; number < LOGS; number++) {
      boolean isDamaged = number % 3 == 0;
      bytes[1024 + number * 128 + 50] ^= (byte) (isDamaged ? 1 : 0);
      long saved = isDamaged ? 2 : 3;
      expected.add(new Position(log(number), saved, saved));
    }
    Files.write(path, bytes);
    try (StorageDirectory disk = StorageDirectory.folder(folder);
        OffsetFile file = new OffsetFile(disk, "one.reader", new ReaderName("orders", "billing"))) {
      assertThat(file.offsets()).containsExactlyInAnyOrderElementsOf(expected);
    }
  }

  @Test
  void finishedRunsTakeAFewBytesAndLeaveMarkersAlone() throws Exception {
    ForgetfulDisk disk = new ForgetfulDisk();
    List<Position> all = LongStream.range(0, 1_000)
        .mapToObj(
            start -> new Position(new LogId(log(1).author(), LogRunNumber.of(start, 7)), 5, 9))
        .toList();
    LetterMarker marker = new LetterMarker(all.get(3), 1, 2);
    Position late = new Position(all.get(5).log(), 6, 10);
    try (OffsetFile file = new OffsetFile(disk, "one.reader", "orders", "billing", 0, all)) {
      file.mark(marker);
      file.fsync();
      put(file, late);
    }
    assertThat(disk.readAll("one.reader").length).isLessThan(12_000);
    try (OffsetFile file =
        new OffsetFile(disk, "one.reader", new ReaderName("orders", "billing"))) {
      List<Position> archived = new ArrayList<>();
      file.archive().forEach(archived::add);
      assertThat(archived).isEqualTo(all.subList(0, 999));
      assertThat(file.offsets()).containsExactly(all.get(999), late);
      assertThat(file.markers()).containsExactly(marker);
    }
    disk.damage("one.reader", 2_000);
    try (OffsetFile file =
        new OffsetFile(disk, "one.reader", new ReaderName("orders", "billing"))) {
      assertThat(file.archive().size()).isZero();
      assertThat(file.offsets()).containsExactly(all.get(999), late);
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void onlyABusyReaderHoldsADescriptor() throws Exception {
    Path path = written().toRealPath();
    try (StorageDirectory disk = StorageDirectory.folder(folder);
        OffsetFile file = new OffsetFile(disk, "one.reader", new ReaderName("orders", "billing"))) {
      put(file, new Position(log(0), 4, 4));
      assertThat(isOpen(path)).isFalse();
      for (int number = 0; number < LOGS; number++) {
        put(file, new Position(log(number), 5, 5));
      }
      assertThat(isOpen(path)).isTrue();
      file.fsync();
      assertThat(isOpen(path)).isFalse();
    }
  }

  private static boolean isOpen(Path path) throws IOException {
    for (File descriptor : Objects.requireNonNull(new File("/proc/self/fd").listFiles())) {
      if (descriptor.getCanonicalFile().toPath().equals(path)) {
        return true;
      }
    }
    return false;
  }

  @Test
  void anAbandonedFileDoesNotWriteIntoItsSuccessor() throws Exception {
    ForgetfulDisk disk = new ForgetfulDisk();
    try (OffsetFile old = new OffsetFile(disk, "one.reader", "orders", "billing", 0, List.of())) {
      old.abandon();
      new OffsetFile(disk, "one.reader", "orders", "billing", 1, List.of()).close();
      put(old, new Position(log(0), 4, 4));
    }
    try (OffsetFile file =
        new OffsetFile(disk, "one.reader", new ReaderName("orders", "billing"))) {
      assertThat(file.offsets()).isEmpty();
    }
  }

  private static void put(OffsetFile file, Position offset) throws IOException {
    file.queue(offset);
    file.writeQueued();
  }
}
