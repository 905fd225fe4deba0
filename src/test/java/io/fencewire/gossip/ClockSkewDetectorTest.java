package io.fencewire.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Batches;
import org.junit.jupiter.api.Test;

class ClockSkewDetectorTest {
  private static final Batch BATCH = Batches.of(Batches.LOG);
  private static final long SENT = BATCH.time();

  private final ClockSkewDetector clocks = new ClockSkewDetector();

  @Test
  void aClockThatIsAheadIsNamedOnceInTenMinutes() {
    assertThat(clocks.compare(BATCH, SENT - 45_000)).contains("is 45 s ahead of this machine's");
    assertThat(clocks.compare(BATCH, SENT - 45_000)).isNull();
    assertThat(clocks.compare(BATCH, SENT - 645_000)).isNotNull();
  }

  @Test
  void aSkewIsAFindingForTenMinutesAfterItsLastBatch() {
    assertThat(clocks.compare(BATCH, SENT - 45_000)).isNotNull();
    assertThat(clocks.finding(SENT)).contains("45 s ahead");
    assertThat(clocks.finding(SENT + 555_000)).isEmpty();
  }

  @Test
  void theTimeOnTheWayCountsAndSmallDifferencesDoNot() {
    assertThat(clocks.compare(BATCH, SENT - 20_000)).isNull();
    assertThat(clocks.compare(BATCH, SENT + 500_000)).isNull();
    assertThat(clocks.compare(BATCH.aged(500_000), SENT + 455_000)).contains("is 45 s ahead");
  }
}
