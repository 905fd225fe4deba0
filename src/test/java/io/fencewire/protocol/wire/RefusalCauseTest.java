package io.fencewire.protocol.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.Failure;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RefusalCauseTest {
  @ParameterizedTest
  @CsvSource({
    "BUSY, 'the worker is draining, and has not begun the request', HANDED_BACK",
    "REFUSED, 'the worker is draining, and has not begun the request', OTHER",
    "REFUSED, the worker disconnected before it replied, WORKER_GONE",
    "BUSY, the worker disconnected before it replied, OTHER",
    "BUSY, '', OTHER"
  })
  void theRepliesOfReleasedNodesKeepTheirMeaning(Failure failure, String text, RefusalCause cause) {
    assertThat(RefusalCause.decode(failure, text)).isEqualTo(cause);
  }
}
