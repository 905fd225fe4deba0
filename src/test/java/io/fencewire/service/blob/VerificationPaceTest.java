package io.fencewire.service.blob;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class VerificationPaceTest {
  private final VerificationPace pace = new VerificationPace();

  @Test
  void aSmallStoreIsCheckedAtOnceAndALargeOneAtTheRate() {
    assertThat(pace.pauseMillisAfter(VerificationPace.BURST_BYTES)).isZero();
    assertThat(pace.pauseMillisAfter(10 * VerificationPace.BYTES_PER_SECOND)).isEqualTo(10_000);
  }

  @Test
  void manyTinyFilesAreSpreadToo() {
    assertThat(LongStream.range(0, 10_000).map(file -> pace.pauseMillisAfter(1)).sum())
        .isGreaterThan(50_000);
  }
}
