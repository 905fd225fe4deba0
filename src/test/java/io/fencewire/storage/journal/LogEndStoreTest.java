package io.fencewire.storage.journal;

import static io.fencewire.storage.journal.RetentionClass.OTHERS;
import static io.fencewire.storage.journal.StoreFixture.log;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.LoggedWarnings;
import io.fencewire.sim.ToyPolicy;
import io.fencewire.storage.journal.BatchStore.StoredBatch;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The last batch of a log outlasts eviction and expiry. */
class LogEndStoreTest {
  private static final int MIB = 1 << 20;

  private final StoreFixture store = new StoreFixture(1, MIB, Duration.ofMinutes(1), MIB);

  LogEndStoreTest() throws IOException {
    store.live(1, 1, 3, OTHERS);
    store.live(2, 1, 5, OTHERS);
  }

  private long end(int log) {
    StoredBatch end = store.journal.end(log(log));
    return end == null ? 0 : end.batch().number();
  }

  private void assertOnlyTheSecondIsLeft() throws IOException {
    assertThat(end(1)).isZero();
    assertThat(store.disk.readAll(LogEndFile.NAME))
        .asString(StandardCharsets.ISO_8859_1)
        .doesNotContain("topic 0")
        .contains("topic 1");
  }

  @Test
  void anEvictedEndSurvivesAPowerCutAndIsNotRead() throws IOException {
    store.live(4, 1, 1_000, OTHERS);
    store.cutPower();
    assertThat(store.journal.takeChangedEnds()).containsExactly(log(1), log(2));
    assertThat(end(1)).isEqualTo(3);
    assertThat(store.numbers(1)).isEmpty();
  }

  @Test
  void anEndIsFoundWithoutItsIndexFile() throws IOException {
    store.restart();
    store.files(".idx").forEach(store.disk::delete);
    store.pass(61_000);
    assertThat(end(2)).isEqualTo(5);
  }

  @Test
  void aPurgeDeletesAnEnd() throws IOException {
    store.pass(61_000);
    store.live(1, 4, 4, OTHERS);
    store.journal.delete("topic 0");
    assertOnlyTheSecondIsLeft();
  }

  @Test
  void aVoidEndIsDeleted() throws IOException {
    store.pass(61_000);
    ToyPolicy policy = new ToyPolicy(log(0).author(), log(1).author(), log(2).author());
    store.journal.authorize(policy.state()::current);
    policy.allow("topic 1");
    store.journal.sweep(true);
    assertOnlyTheSecondIsLeft();
  }

  @Test
  void aFloodOfLogsStaysWithinTheLimitAndSparesTopicsInUse() throws IOException {
    store.journal.want("topic 0");
    for (int log = 4; log < 400; log++) {
      store.live(log, 1, 1, OTHERS);
      store.pass(2_000);
    }
    store.pass(61_000);
    store.restart();
    assertThat(store.disk.readAll(LogEndFile.NAME).length).isLessThanOrEqualTo(MIB / 4);
    assertThat(end(1)).isEqualTo(3);
    assertThat(end(2)).isZero();
    assertThat(end(399)).isEqualTo(1);
  }

  @Test
  void theFirstFormatIsReadPastADamagedRecord() throws IOException {
    store.disk.write(
        LogEndFile.NAME,
        Files.readAllBytes(Path.of("src/test/resources/released/files/ends.state")));
    store.disk.damage(LogEndFile.NAME, 30);
    store.restart();
    assertThat(end(1)).isZero();
    assertThat(end(2)).isEqualTo(5);
  }

  @Test
  void aStartWithALowerLimitLogsWhatItEvicts() throws IOException {
    StoreFixture full = new StoreFixture(256 << 10);
    full.live(1, 1, 400, RetentionClass.OTHERS);
    try (LoggedWarnings warnings = new LoggedWarnings()) {
      full.restart();
      assertThat(warnings.lines()).noneMatch(line -> line.contains("has evicted"));
      full.restartWithLimit(32 << 10);
      assertThat(warnings.lines()).anyMatch(line -> line.contains("has evicted"));
    }
  }
}
