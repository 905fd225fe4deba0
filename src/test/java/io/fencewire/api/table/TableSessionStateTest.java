package io.fencewire.api.table;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TableSessionStateTest {
  @ParameterizedTest
  @CsvSource({
    "SYNCING, CURRENT, SYNCING, ABORTED",
    "CURRENT, CURRENT, SYNCING, CLOSED",
    "ABORTED, CLOSED, ABORTED, ABORTED",
    "CLOSED, CLOSED, ABORTED, CLOSED"
  })
  void closingKeepsTheProgressAndNoEventReopens(
      TableSessionState state,
      TableSessionState caughtUp,
      TableSessionState fellBehind,
      TableSessionState closed) {
    assertThat(state.caughtUp()).isEqualTo(caughtUp);
    assertThat(state.fellBehind()).isEqualTo(fellBehind);
    assertThat(state.closed()).isEqualTo(closed);
  }
}
