package io.fencewire.storage.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.FaultyDisk;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.storage.journal.BatchStore.AddResult;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Rules in the journal. Logs 2 and 3 have "topic 1", logs 4 and 5 "topic 2". A batch has 1.2 kB. */
class RetentionRulesTest {
  private static final long MIB = 1 << 20;
  private static final long HOUR = 3_600_000;

  private static RetentionRule rule(String topic, @Nullable Duration keepFor) {
    return new RetentionRule(topic, MIB, keepFor);
  }

  private static RetentionClass row(StoreFixture store, int log) {
    return Objects.requireNonNullElse(
        store.journal.options().rules().retentionClass("topic " + log / 2), RetentionClass.WANTED);
  }

  private static int count(StoreFixture store, int log) {
    try {
      return store.numbers(log).size();
    } catch (IOException problem) {
      throw new AssertionError(problem);
    }
  }

  private static List<Long> range(long from, long to) {
    return LongStream.rangeClosed(from, to).boxed().toList();
  }

  /** A contiguous end of the log that nearly fills 1 MiB. */
  private static void assertKeepsTheNewest(StoreFixture store, int log, long last)
      throws IOException {
    List<Long> numbers = store.numbers(log);
    assertThat(numbers).hasSizeBetween(750, 1_000).isEqualTo(range(numbers.get(0), last));
  }

  @Test
  void noOtherTopicEvictsARulesMessages() throws IOException {
    StoreFixture store = new StoreFixture(3 * MIB);
    store.restart(rule("topic 1", null), rule("topic 2*", null));
    store.live(2, 1, 100, row(store, 2));
    assertThat(store.fetch(3, 100, 1_000 * HOUR, row(store, 3))).isEqualTo(AddResult.STORED);

    store.live(4, 1, 3_000, row(store, 4));
    store.live(6, 1, 3_000, RetentionClass.WANTED);
    store.live(8, 1, 3_000, RetentionClass.OTHERS);
    store.fetch(5, 10, 2_000 * HOUR, row(store, 5));
    List<String> files = store.files(".log");
    store.restart();

    assertThat(store.numbers(2)).isEqualTo(range(1, 100));
    assertThat(store.numbers(3)).isEqualTo(range(1, 100));
    assertKeepsTheNewest(store, 4, 3_000);
    assertThat(store.journal.bytes()).isBetween(2 * MIB, 3 * MIB);
    assertThat(store.files(".log")).as("nothing is rewritten").isSubsetOf(files);
    assertThat(store.journal.recover(MIB).newest())
        .anyMatch(one -> one.batch().topic().equals("topic 1"));
  }

  @Test
  void fetchedBatchesCompeteOnlyWithinTheirRule() throws IOException {
    StoreFixture store = new StoreFixture(8 * MIB);
    store.restart(rule("topic 1", null));
    store.live(6, 1, 100, RetentionClass.WANTED);
    store.live(2, 1, 500, row(store, 2));

    assertThat(store.fetch(3, 1_000, HOUR, row(store, 3))).isEqualTo(AddResult.TOO_OLD);

    assertThat(store.numbers(2)).hasSize(500);
    assertThat(store.numbers(6)).hasSize(100);
    assertThat(store.journal.bytes(row(store, 2))).isBetween(MIB * 3 / 4, MIB);
  }

  @Test
  void eachRuleHasItsAgeLimit() throws IOException {
    StoreFixture store = new StoreFixture(1, 8 * MIB, Duration.ofHours(2), MIB);
    store.restart(
        rule("topic 1", Duration.ofHours(1)),
        rule("topic 2", Duration.ZERO),
        rule("topic 3", null));
    for (int log : List.of(2, 4, 6, 8)) {
      store.live(log, 1, 5, row(store, log));
    }
    assertThat(store.fetch(3, 1, HOUR + 1, row(store, 3))).isEqualTo(AddResult.TOO_OLD);
    assertThat(store.fetch(5, 1, 9 * HOUR, row(store, 5))).isEqualTo(AddResult.STORED);

    store.pass(HOUR + 1_000);
    assertThat(List.of(2, 4, 6, 8)).map(log -> count(store, log)).containsExactly(0, 5, 5, 5);
    assertThat(store.journal.bytes(row(store, 2))).isZero();
    store.restart();
    store.pass(HOUR);
    assertThat(List.of(4, 5, 6, 8)).map(log -> count(store, log)).containsExactly(5, 1, 0, 0);
  }

  /** Topic 1 has 100 live and 20 fetched batches, among 2,000 of topic 2. */
  private static StoreFixture mixed() throws IOException {
    StoreFixture store = new StoreFixture(32 * MIB);
    store.journal.putMetadata("used", Bytes.wrap(new byte[] {1}));
    for (int i = 1; i <= 100; i++) {
      store.live(2, i, i, i <= 50 ? RetentionClass.OTHERS : RetentionClass.WANTED);
      store.live(4, 20L * i - 19, 20L * i, RetentionClass.WANTED);
      store.pass(i % 10 == 0 ? HOUR : 0);
    }
    store.fetch(3, 20, 0, RetentionClass.OTHERS);
    store.fetch(6, 20, 0, RetentionClass.OTHERS);
    return store;
  }

  private static void assertSplit(StoreFixture store) throws IOException {
    assertThat(store.numbers(2)).isEqualTo(range(1, 100));
    assertThat(store.numbers(3)).isEqualTo(range(1, 20));
    assertThat(store.numbers(6)).isEqualTo(range(1, 20));
    assertThat(store.journal.metadata("used")).hasSize(1);
    assertThat(store.journal.bytes(RetentionClass.WANTED)).isLessThan(1_000);
  }

  @Test
  void newRulesApplyToWhatIsStored() throws IOException {
    StoreFixture store = mixed();
    List<Long> orders = store.read(2).stream().map(one -> one.order()).toList();

    store.restart(rule("topic 1", null), rule("topic 2", null));

    assertSplit(store);
    assertKeepsTheNewest(store, 4, 2_000);
    assertThat(store.read(2)).map(one -> one.order()).isEqualTo(orders);
    assertThat(store.journal.damaged()).isZero();

    store.restart(rule("topic 1", Duration.ofMinutes(210)));
    assertThat(store.numbers(2)).isEqualTo(range(71, 100));
    assertKeepsTheNewest(store, 4, 2_000);
  }

  @Test
  void aSmallerOrNarrowerRuleKeepsTheNewest() throws IOException {
    StoreFixture store = new StoreFixture(64 * MIB);
    store.restart(new RetentionRule("topic*", 32 * MIB, null));
    store.live(2, 1, 10, row(store, 2));
    store.live(4, 1, 4_000, row(store, 4));

    store.restart(rule("topic 2", null));

    assertKeepsTheNewest(store, 4, 4_000);
    assertThat(store.numbers(2)).isEqualTo(range(1, 10));
  }

  @Test
  @Tag("slow")
  void aRewriteThatIsCutShortAnywhereLosesNothing() throws IOException {
    StoreFixture store = mixed();
    store.journal.close();
    ForgetfulDisk before = store.disk;
    RetentionRule[] rules = {rule("topic 1", null), new RetentionRule("topic 2", 16 * MIB, null)};
    AtomicInteger calls = new AtomicInteger();
    store.disk = before.afterPowerCut(store.random);
    store.open(FaultyDisk.wrap(store.disk, call -> calls.incrementAndGet() < 0), rules);
    assertThat(calls.get()).isGreaterThan(20);

    for (int cut = 1; cut < calls.get(); cut += 3) {
      AtomicInteger left = new AtomicInteger(cut);
      store.disk = before.afterPowerCut(store.random);
      try {
        store.open(FaultyDisk.wrap(store.disk, call -> left.decrementAndGet() < 0), rules);
      } catch (IOException expected) {
        assertThat(left.get()).isNegative();
      }
      store.cutPower();
      assertSplit(store);
      assertThat(store.numbers(4)).as("cut at %d", cut).isEqualTo(range(1, 2_000));
    }
  }

  @Test
  void aTopicOfARuleCanBeDeleted() throws IOException {
    StoreFixture store = new StoreFixture(8 * MIB);
    store.restart(rule("topic*", null));
    store.live(2, 1, 10, row(store, 2));
    store.live(4, 1, 10, row(store, 4));

    store.journal.delete("topic 1");
    store.restart();

    assertThat(store.numbers(2)).isEmpty();
    assertThat(store.numbers(4)).hasSize(10);
    assertThat(store.journal.bytes(row(store, 4))).isEqualTo(store.journal.bytes());
  }

  @Test
  @Tag("slow")
  void theMostRulesStayWithinTheirSum() throws IOException {
    StoreFixture store = new StoreFixture(33 * MIB);
    store.restart(IntStream.rangeClosed(1, 32)
        .mapToObj(i -> rule("topic " + i, null))
        .toArray(RetentionRule[]::new));
    for (int log = 2; log <= 66; log += 2) {
      store.live(log, 1, 1_100, row(store, log));
    }
    store.restart();

    for (int log = 2; log <= 64; log += 2) {
      assertKeepsTheNewest(store, log, 1_100);
    }
    assertThat(store.journal.bytes()).isLessThanOrEqualTo(33 * MIB);
  }
}
