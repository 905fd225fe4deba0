package io.fencewire.storage.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.LogRunNumber;
import io.fencewire.storage.table.LastValueMap.Version;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Which message counts for a key, whatever the order in which they come and the clocks say. */
class LastValueMapTest {
  private static final long NOW = 1_800_000_000_000L;
  private static final long YEARS = 100L * 365 * 24 * 3_600_000;

  private static Version version(
      String key, boolean isRemoved, int author, int start, long number, long time) {
    byte[] name = new byte[PeerId.SIZE];
    name[0] = (byte) author;
    Batch batch = Batch.signed(
        Bytes.EMPTY,
        new LogId(PeerId.of(name), LogRunNumber.of(start, 0)),
        number,
        number,
        time,
        "t",
        List.of(Bytes.EMPTY),
        digest -> Bytes.wrap(new byte[64]));
    return new Version(key, isRemoved, batch, 0);
  }

  private static LastValueMap table() {
    return new LastValueMap(1 << 24, LastValueMap.LATER, version -> {});
  }

  @Test
  void nodesThatHaveSeenTheSameMessagesAgreeWhateverTheirOrder() {
    long seed = Long.getLong("table.seed", new Random().nextLong());
    Random random = new Random(seed);
    for (int round = 0; round < 500; round++) {
      List<Version> all = new ArrayList<>();
      for (int author = 0; author < 3; author++) {
        for (int start = 0; start < 2; start++) {
          for (long number = 1; number <= random.nextInt(6); number++) {
            boolean isWrong = author == 2 && random.nextBoolean(); // most clocks are right
            long time = NOW - random.nextInt(1_000) + (isWrong ? YEARS : 0);
            String key = "k" + random.nextInt(3);
            all.add(version(key, random.nextInt(4) == 0, author, start, number, time));
          }
        }
      }
      Map<String, Version> first = null;
      for (int order = 0; order < 4; order++) {
        Collections.shuffle(all, random);
        LastValueMap table = table();
        all.forEach(one -> table.apply(one, NOW));
        all.forEach(one -> assertThat(table.apply(one, NOW)).isFalse());
        Map<String, Version> counts = new HashMap<>();
        table.keys().forEach(key -> counts.put(key, table.get(key)));
        first = first == null ? counts : first;
        assertThat(counts).as("seed %d, round %d", seed, round).isEqualTo(first);
        assertThat(table.size()).isEqualTo(counts.size());
      }
    }
  }

  @Test
  void aMessageOfTheFutureErasesNothingUntilItsTimeHasCome() {
    LastValueMap table = table();
    Version now = version("tea", false, 1, 0, 1, NOW);
    Version future = version("tea", false, 1, 0, 2, NOW + YEARS);
    table.apply(now, NOW);
    assertThat(table.apply(future, NOW)).isFalse();
    assertThat(table.get("tea")).isEqualTo(now);
    assertThat(table.wake(NOW + YEARS - LastValueMap.AHEAD_MILLIS)).containsExactly("tea");
    assertThat(table.get("tea")).isEqualTo(future);
  }

  @Test
  void aClockThatStandsInThePastHidesNothing() {
    for (long wall : new long[] {0, NOW - YEARS / 100}) {
      LastValueMap table = table();
      table.apply(version("tea", false, 1, 0, 1, NOW), wall);
      assertThat(table.apply(version("milk", false, 2, 0, 1, NOW + 5), wall)).isTrue();
      table.wake(wall);
      assertThat(table.keys()).containsExactlyInAnyOrder("tea", "milk");
      Version future = version("tea", false, 3, 0, 1, NOW + YEARS);
      assertThat(table.apply(future, wall)).isFalse();
    }
  }

  @Test
  void theAuthorsOrderCountsWhateverItsClockSays() {
    LastValueMap table = table();
    table.apply(version("tea", false, 1, 0, 1, NOW), NOW);
    Version later = version("tea", false, 1, 0, 2, NOW - YEARS / 50);
    assertThat(table.apply(later, NOW)).isTrue();
    assertThat(table.get("tea")).isEqualTo(later);
  }

  @Test
  void aRemovalIsKeptSoThatNothingOlderComesBack() {
    LastValueMap table = table();
    table.apply(version("tea", true, 1, 0, 5, NOW), NOW);
    assertThat(table.apply(version("tea", false, 2, 0, 1, NOW - 1), NOW)).isFalse();
    assertThat(table.get("tea")).isNull();
    assertThat(table.size()).isZero();
  }

  private final TombstoneHorizon horizon = new TombstoneHorizon();

  private LastValueMap full() {
    LastValueMap table = new LastValueMap(1_000, LastValueMap.LATER, horizon::drop);
    for (int i = 0; i < 1_000; i++) {
      table.apply(version("k" + i, false, 1, 0, i + 1, NOW), NOW);
    }
    return table;
  }

  @Test
  void beyondItsLimitItSaysSoAndKeepsNothingOfRefusedKeys() {
    LastValueMap table = full();
    assertThat(table.refusals()).isPositive();
    assertThat(table.bytes()).isLessThanOrEqualTo(1_000);
    assertThat(table.entries()).isEqualTo(table.size());
  }

  @Test
  void aFullTableTakesUpdatesAndRemovalsOfAnyAuthor() {
    LastValueMap table = full();
    assertThat(table.apply(version("k0", false, 1, 0, 2_000, NOW + 1), NOW)).isTrue();
    assertThat(table.apply(version("k1", false, 2, 0, 1, NOW + 1), NOW)).isTrue();
    assertThat(table.apply(version("k1", true, 3, 0, 1, NOW + 2), NOW)).isTrue();
    assertThat(table.apply(version("k2", true, 1, 0, 2_001, NOW + 2), NOW)).isTrue();
    assertThat(table.keys()).contains("k0").doesNotContain("k1", "k2");
    assertThat(table.bytes()).isLessThanOrEqualTo(1_000);
  }

  @Test
  void theOldestTombstoneGoesFirstWithWhatItBeats() {
    LastValueMap table = new LastValueMap(1_000, LastValueMap.LATER, horizon::drop);
    table.apply(version("new", true, 1, 0, 1, NOW + 5), NOW);
    table.apply(version("old", false, 2, 0, 1, NOW), NOW);
    table.apply(version("old", true, 3, 0, 1, NOW + 1), NOW);
    assertThat(horizon.ranges()).isEmpty();
    table.apply(version("live", false, 1, 0, 2, NOW + 6), NOW);
    assertThat(table.versions()).extracting(Version::key).containsExactly("new", "live");
  }

  @Test
  @Tag("slow")
  void aHundredLiveKeysSurviveAMillionPutsAndRemovals() {
    LastValueMap table = new LastValueMap(1 << 20, LastValueMap.LATER, horizon::drop);
    long number = 0;
    for (int i = 0; i < 1_000_100; i++) {
      table.apply(version("k" + i, false, 1, 0, ++number, NOW), NOW);
      if (i >= 100) {
        table.apply(version("k" + i, true, 1, 0, ++number, NOW), NOW);
      }
    }
    assertThat(table.refusals()).isZero();
    assertThat(table.keys()).hasSize(100).contains("k0", "k99");
    assertThat(table.entries()).isLessThan(4_096);
  }
}
