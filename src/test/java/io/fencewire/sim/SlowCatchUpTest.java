package io.fencewire.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Requests that wait behind each other on a slow link are not repeated to other peers. */
class SlowCatchUpTest {
  @ParameterizedTest
  @CsvSource({"1, 56000", "1, 8000", "6, 20000", "6, 100000", "7, 100000", "8, 100000"})
  @Tag("slow")
  void aLongHistoryCrossesTheLinkOnce(long seed, int messageSize) {
    assertThat(LinkSchedule.catchUpSlowly(seed, messageSize)).isNull();
  }
}
