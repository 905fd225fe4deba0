package io.fencewire.mqtt;

import static io.fencewire.mqtt.StallDetector.PROBE_PINGS;
import static io.fencewire.mqtt.StallDetector.STALL_PINGS_MAX;
import static io.fencewire.mqtt.StallDetector.STALL_PINGS_MIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.mqtt.StallDetector.Step;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StallDetectorTest {
  private final StallDetector detector = new StallDetector();

  private void connectAndProbe() {
    detector.connected();
    assertThat(detector.next(PROBE_PINGS - 1)).isEqualTo(Step.PING);
    assertThat(detector.next(PROBE_PINGS)).isEqualTo(Step.PROBE);
  }

  private int pingsUntilReconnect() {
    connectAndProbe();
    detector.answered(true);
    return IntStream.rangeClosed(0, STALL_PINGS_MAX)
        .filter(pings -> detector.next(pings) == Step.RECONNECT)
        .findFirst()
        .orElse(-1);
  }

  @Test
  void aProbeThatNeverComesEndsEachConnectionLater() {
    assertThat(Stream.generate(this::pingsUntilReconnect).limit(9))
        .containsExactly(5, 10, 20, 40, 80, 160, 320, 640, 640);
    detector.delivered();
    assertThat(pingsUntilReconnect()).isEqualTo(STALL_PINGS_MIN);
  }

  @Test
  void aMessageFromBeforeTheProbeDoesNotEndTheCheck() {
    detector.delivered();
    assertThat(detector.next(PROBE_PINGS)).isEqualTo(Step.PROBE);
  }

  @Test
  void aProbeMayComeBeforeItsAnswer() {
    connectAndProbe();
    detector.delivered();
    detector.answered(true);
    assertThat(detector.next(STALL_PINGS_MAX)).isEqualTo(Step.NONE);
    assertThat(detector.isFinished()).isTrue();
  }

  @Test
  void aProbeThatIsUnansweredOrRefusedIsNoStall() {
    connectAndProbe();
    assertThat(detector.next(STALL_PINGS_MAX)).isEqualTo(Step.NONE);
    detector.answered(false);
    assertThat(detector.next(STALL_PINGS_MAX)).isEqualTo(Step.NONE);
  }
}
