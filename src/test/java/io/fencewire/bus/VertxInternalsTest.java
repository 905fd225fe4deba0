package io.fencewire.bus;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.buffer.Buffer;
import org.junit.jupiter.api.Test;

class VertxInternalsTest {
  private final Buffer full = Buffer.buffer(new byte[] {1, 2, 3});

  @Test
  void aFullBufferIsTakenWithoutACopy() {
    byte[] taken = VertxInternals.takeBytes(full);
    full.setByte(0, (byte) 9);
    assertThat(taken).containsExactly(9, 2, 3);
  }

  @Test
  void otherBytesOfTheArrayAreNotTaken() {
    assertThat(VertxInternals.takeBytes(full.slice(1, 3))).containsExactly(2, 3);
    assertThat(VertxInternals.takeBytes(Buffer.buffer(64).appendBuffer(full)))
        .containsExactly(1, 2, 3);
  }
}
