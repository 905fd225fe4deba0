package io.fencewire.protocol.identity;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.LoggedWarnings;
import io.fencewire.OwnThread;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartCounterTest {
  private static final long NOW = Instant.parse("2026-12-22T00:00:00Z").toEpochMilli();
  private static final long HOUR = 3_600_000;

  @TempDir
  private Path folder;

  private long next(boolean isNew, long wallMillis) {
    return new StartCounter(folder.resolve("node.key"), null).next(isNew, wallMillis);
  }

  @Test
  void aFileWithArabicDigitsIsReadAndRewrittenInAscii() throws IOException {
    Path file = Files.writeString(folder.resolve("node.key.starts"), "# last start\n٩٠٠٠٠٠\n");

    assertThat(next(false, NOW)).isEqualTo(900_001);
    assertThat(Files.readString(file)).endsWith("900001\n");
  }

  @Test
  void ifTheKeysFolderCannotBeWrittenTheNumberIsBesideTheAddressBook() {
    StartCounter starts =
        new StartCounter(folder.resolve("absent/node.key"), folder.resolve("book.json"));
    long first = starts.next(false, NOW);

    assertThat(starts.next(false, NOW)).isEqualTo(first + 1);
    assertThat(folder.resolve("book.json.starts")).exists();
  }

  @Test
  void theNextStartFollowsTheHighestRaisedNumber() {
    StartCounter starts = new StartCounter(folder.resolve("node.key"), null);
    starts.raise(900_000);
    starts.raise(800_000);

    assertThat(next(false, NOW)).isEqualTo(900_001);
  }

  @Test
  void eachStartHasAHigherNumberThoughTheClockIsSetBack() {
    assertThat(next(true, NOW)).isZero();
    long second = next(false, NOW);
    long third = next(false, NOW + HOUR);
    long fourth = next(false, NOW - 365 * 24 * HOUR);

    assertThat(second).isPositive();
    assertThat(third).isGreaterThan(second);
    assertThat(fourth).isEqualTo(third + 1);
  }

  @Test
  void withoutTheFileTheClockNumbersTheStart() throws IOException {
    next(true, NOW);
    long before = next(false, NOW);
    Files.delete(folder.resolve("node.key.starts"));

    assertThat(next(false, NOW + HOUR)).isGreaterThan(before);
  }

  @Test
  void aFileThatPeopleHaveSavedAnewIsReadAndABrokenOneIsReplaced() throws IOException {
    long high = StartCounter.byClock(NOW) + 1_000;
    Files.writeString(
        folder.resolve("node.key.starts"), "\uFEFF# a comment\r\n\r\n  " + high + "  \r\n");
    assertThat(next(false, NOW)).isEqualTo(high + 1);

    Files.writeString(folder.resolve("node.key.starts"), "nonsense");
    assertThat(next(false, NOW)).isEqualTo(StartCounter.byClock(NOW));
    assertThat(next(false, NOW)).isEqualTo(StartCounter.byClock(NOW) + 1);
  }

  @Test
  void aClockFarInTheFutureLeavesNumbersForLaterStarts() {
    assertThat(StartCounter.byClock(Long.MAX_VALUE)).isEqualTo(1);
    assertThat(StartCounter.byClock(0)).isEqualTo(1);
  }

  @Test
  void writersThatShareTheFolderAllSaveTheirNumbers() {
    Runnable starts = () -> {
      for (int i = 0; i < 100; i++) {
        next(false, NOW);
      }
    };
    try (LoggedWarnings log = new LoggedWarnings()) {
      CompletableFuture<Void> other = OwnThread.run(starts);
      starts.run();
      other.join();
      assertThat(log.lines()).noneMatch(line -> line.contains("start number"));
    }
    assertThat(folder.toFile().list()).containsExactly("node.key.starts");
  }
}
