package io.fencewire.sim.proof;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.sim.Choices;
import io.fencewire.sim.SeededChoices;
import io.fencewire.sim.Trace;
import io.fencewire.sim.Violation;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class CampaignTest {
  @Test
  void aRunWithoutTimeStillCoversAllCases() {
    Campaign campaign = new Campaign(
        () -> new ToySchedule(true) {
          @Override
          public int cases() {
            return 50;
          }
        },
        2);
    assertThat(campaign.runFor(7, Duration.ZERO).seeds()).isEqualTo(50);
  }

  @Test
  void aWorldThatKeepsItsRulesPassesEverySeed() {
    AtomicInteger runs = new AtomicInteger();
    Campaign campaign = new Campaign(() -> new ToySchedule(true, count(runs)), 2);
    Campaign.Result result = campaign.run(5, 3_005);
    assertThat(result.finding()).isNull();
    assertThat(result.seeds()).isEqualTo(3_000);
    // Of these seeds, 1,000, 2,000 and 3,000 run twice.
    assertThat(runs).hasValue(3_003);
  }

  @Test
  void aRunForSomeTimeCountsExactlyTheSeedsThatItRan() {
    AtomicInteger runs = new AtomicInteger();
    Campaign campaign = new Campaign(() -> new ToySchedule(true, count(runs)), 2);
    Campaign.Result result = campaign.runFor(1, Duration.ofMillis(50));
    assertThat(result.time()).isGreaterThanOrEqualTo(Duration.ofMillis(50));
    assertThat(runs.longValue()).isEqualTo(result.seeds() + result.seeds() / Campaign.TWICE_EVERY);
  }

  @Test
  void theFindingIsTheLowestSeedThatFailsHoweverManyThreadsThereAre() {
    long lowest = 0;
    while (Trial.of(new ToySchedule(false), new SeededChoices(lowest), Trace.silent())
            .violation()
        == null) {
      lowest++;
    }
    for (int threads = 1; threads <= 4; threads++) {
      Campaign.Result result = new Campaign(() -> new ToySchedule(false), threads).run(0, 100_000);
      assertThat(result.finding()).isNotNull();
      assertThat(result.finding().seed()).as(threads + " threads").isEqualTo(lowest);
      assertThat(result.finding().violation().rule()).isEqualTo("S2");
      assertThat(result.seeds()).isEqualTo(lowest + 1);
    }
  }

  @Test
  void aFindingIsOneLineThatReproducesIt() {
    Campaign.Result result = new Campaign(() -> new ToySchedule(false), 1).run(0, 100_000);
    assertThat(result.finding()).isNotNull();
    assertThat(result.finding().line())
        .startsWith("toy schedule " + result.finding().seed() + " on ")
        .contains("broke S2")
        .endsWith("mvn -q test -Dtest=ReplaySeedTest -Dsim.schedule=toy -Dsim.seed="
            + result.finding().seed())
        .doesNotContain("\n");
  }

  @Test
  void aWorldThatDependsOnMoreThanItsChoicesIsAFinding() {
    AtomicInteger hidden = new AtomicInteger();
    Campaign campaign = new Campaign(
        () -> new ToySchedule(true) {
          @Override
          public @Nullable Violation run(Choices choices, Trace trace) {
            trace.note(hidden.incrementAndGet(), 0, () -> "something else");
            return super.run(choices, trace);
          }
        },
        1);
    Campaign.Result result = campaign.run(1, 5_000);
    assertThat(result.finding()).isNotNull();
    assertThat(result.finding().seed()).isEqualTo(1_000);
    assertThat(result.finding().violation().rule()).isEqualTo(Campaign.DETERMINISM);
  }

  @Test
  void whateverIsThrownIsAFinding() {
    Campaign campaign = new Campaign(
        () -> new ToySchedule(true, step -> {
          throw new AssertionError("ENDED is final");
        }),
        1);
    Campaign.Result result = campaign.run(0, 10);
    assertThat(result.finding()).isNotNull();
    assertThat(result.finding().violation().rule()).isEqualTo(Violation.CRASH);
    assertThat(result.finding().violation().what())
        .contains("ENDED is final")
        .contains(" at CampaignTest.java:");
  }

  @Test
  void aSeedThatComesToNoEndIsAFinding() {
    AtomicBoolean over = new AtomicBoolean();
    IntConsumer spin = step -> {
      while (!over.get()) {
        Thread.onSpinWait();
      }
    };
    Campaign campaign = new Campaign(() -> new ToySchedule(true, spin), 1, Duration.ofMillis(1));
    Campaign.Result result = campaign.run(7, 10);
    over.set(true);
    assertThat(result.finding()).isNotNull();
    assertThat(result.finding().seed()).isEqualTo(7);
    assertThat(result.finding().violation().rule()).isEqualTo(Campaign.HANG);
  }

  @Test
  void aRunForSomeTimeGoesOnAfterViolations() {
    List<Long> failing = LongStream.range(0, 50)
        .filter(seed -> Trial.of(new ToySchedule(false), new SeededChoices(seed), Trace.silent())
            .breaks("S2"))
        .boxed()
        .toList();
    Campaign campaign = new Campaign(
        () -> new ToySchedule(false) {
          @Override
          public int cases() {
            return 50;
          }
        },
        3);
    assertThat(campaign.runFor(0, Duration.ZERO).findings())
        .extracting(Finding::seed)
        .hasSizeGreaterThan(3)
        .isEqualTo(failing);
  }

  @Test
  void seedsThatHangAreStoppedAndOthersRunUpToALimit() throws InterruptedException {
    Semaphore stopped = new Semaphore(0);
    Campaign campaign = new Campaign(
        () -> new ToySchedule(true) {
          @Override
          public @Nullable Violation run(Choices choices, Trace trace) {
            try {
              while (choices.inTurn(2) == 1) {
                LongStream.range(0, 100_000).forEach(turn -> Thread.onSpinWait());
              }
            } catch (CancellationException e) {
              stopped.release();
            }
            return null;
          }
        },
        1,
        Duration.ofMillis(100));
    Campaign.Result result =
        campaign.repeatFor(List.of(1L, 2L, 3L, 4L, 5L, 6L, 7L), Duration.ofHours(1));
    assertThat(result.findings()).extracting(Finding::seed).containsExactly(1L, 3L, 5L);
    assertThat(result.seeds()).isEqualTo(5);
    assertThat(stopped.tryAcquire(Campaign.HANGS_MAX, 1, TimeUnit.MINUTES)).isTrue();
  }

  @Test
  void aMisspeltRuleIsRefused() {
    Campaign campaign = new Campaign(() -> new ToySchedule(false).checking(List.of("S22")), 1);
    assertThatThrownBy(() -> campaign.run(0, 1)).hasMessage("there is no rule 'S22' in toy");
  }

  private static IntConsumer count(AtomicInteger runs) {
    return step -> {
      if (step == 0) {
        runs.incrementAndGet();
      }
    };
  }
}
