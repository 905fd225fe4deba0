package io.fencewire.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.blackbox.HistoryEvent;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FailoverCounterTest {
  private static final String HISTORY = """
      1 hub-b log this hub delivers group 'shipping'
      2 till uplink gateway
      3 hub-b fault kill
      4 gateway fault pause
      5 hub-a log this hub delivers group 'shipping'
      6 till uplink hubs
      7 test idle
      8 office ship 1
      9 office ship 2
      10 till ack 3
      """;

  @ParameterizedTest
  @CsvSource(textBlock = """
      1, 1, test idle,      office lifted pause
      0, 1, test idle,      hub-b lifted kill
      0, 1, hub-a log,      hub-b log
      0, 1, hub-b fault,    office fault
      1, 0, test idle,      gateway lifted pause
      1, 0, uplink gateway, uplink hubs
      1, 0, till ack,       other ack
      """)
  void aFailoverCountsOnlyIfWorkHasMovedDuringTheFault(
      long hubs, long gateways, String event, String replacement) {
    FailoverCounter counter = FailoverCounter.of(
        HISTORY.replace(event, replacement).lines().map(HistoryEvent::parse).toList());
    assertThat(counter.count("hub")).isEqualTo(hubs);
    assertThat(counter.count("gateway")).isEqualTo(gateways);
  }
}
