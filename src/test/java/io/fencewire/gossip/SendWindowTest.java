package io.fencewire.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.LinkStatus;
import org.junit.jupiter.api.Test;

class SendWindowTest {
  private static final long SECOND = 1_000_000_000L;

  @Test
  void lostBytesLeaveTheWindowWhileLightLogsOvertakeIt() {
    SendWindow window = new SendWindow();
    window.sent(0, LinkStatus.QUEUE_MAX, 0);
    for (int second = 1; second <= 10; second++) {
      window.sent(second, 100, second * SECOND);
    }
    assertThat(window.isFull()).isTrue();

    window.align(1_000, 1_000, 10 * SECOND);

    assertThat(window.isFull()).isFalse();
  }
}
