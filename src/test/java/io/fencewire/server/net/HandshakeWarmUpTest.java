package io.fencewire.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** When the warm-up of record encryption begins. */
class HandshakeWarmUpTest {
  @Test
  void largePiecesBeginItOnceAndSmallOnesNever() {
    AtomicLong left = new AtomicLong(4096);

    assertThat(IntStream.range(0, 100).filter(i -> HandshakeWarmUp.beginsBulk(left, 200)))
        .isEmpty();
    assertThat(IntStream.range(0, 100).filter(i -> HandshakeWarmUp.beginsBulk(left, 2048)))
        .containsExactly(1);
  }
}
