package io.fencewire.refresh;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.protocol.wire.UplinkStatus;
import io.fencewire.refresh.ConnectedPeers.Peer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class GatewayDistanceMeterTest {

  private static final Peer FIRST = gateway(1);
  private static final Peer SECOND = gateway(2);
  private static final List<Peer> BOTH = List.of(FIRST, SECOND);

  private final GatewayDistanceMeter meter = new GatewayDistanceMeter();

  private static Peer gateway(int number) {
    return new Peer(
        Stage.connection(number, number),
        true,
        0,
        false,
        null,
        true,
        true,
        UplinkStatus.WORKING,
        UplinkStatus.WORKING);
  }

  /** Each gateway takes these times in turn, and then the last one again. Returns the number of samples. */
  private int measure(List<Integer> firstMillis, List<Integer> secondMillis) {
    Map<Peer, ArrayDeque<Integer>> times =
        Map.of(FIRST, new ArrayDeque<>(firstMillis), SECOND, new ArrayDeque<>(secondMillis));
    meter.update(BOTH);
    int samples = 0;
    for (Optional<Peer> next = meter.next(BOTH); next.isPresent(); next = meter.next(BOTH)) {
      ArrayDeque<Integer> left = Objects.requireNonNull(times.get(next.get()));
      meter.measured(
          next.get().token(), 1_000_000L * (left.size() > 1 ? left.remove() : left.element()));
      samples++;
    }
    assertThat(meter.isComplete()).isTrue();
    return samples;
  }

  @Test
  void twoGatewaysOfALanNeedOneSampleEach() {
    assertThat(measure(List.of(2), List.of(15))).isEqualTo(2);
    assertThat(BOTH).noneMatch(meter::isFar);
  }

  @Test
  void aGatewayBehindANarrowLinkIsFarAlthoughTheNearOneWasBusyAtFirst() {
    measure(List.of(300, 140, 120), List.of(630, 260, 100, 35));
    assertThat(BOTH).filteredOn(meter::isFar).containsExactly(FIRST);
  }

  @Test
  void onASlowLanNeitherIsFar() {
    measure(List.of(90), List.of(140));
    assertThat(BOTH).noneMatch(meter::isFar);
  }

  @Test
  void aSingleGatewayIsNotMeasured() {
    meter.update(List.of(FIRST));
    assertThat(meter.next(List.of(FIRST))).isEmpty();
    assertThat(meter.isFar(FIRST)).isFalse();
  }
}
