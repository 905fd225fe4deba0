package io.fencewire.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.fencewire.bus.message.LanMessage;
import io.fencewire.fuzz.Allocation;
import io.fencewire.protocol.wire.WireException;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.provider.MethodSource;

/** Any datagram is a beacon that can be written and read again, or is refused. */
@Timeout(30)
class BeaconFuzzTest {
  /** The beacon or the exception, however long the datagram is; and the fuzzer's own hooks. */
  private static final int ALLOWANCE = 64 * 1024;

  @MethodSource("seeds")
  @FuzzTest
  void datagram(byte[] input) throws Exception {
    Optional<Beacon> read = Allocation.held(ALLOWANCE, () -> decode(input));
    if (read.isPresent()) {
      assertThat(Beacon.decode(read.get().encode())).isEqualTo(read.get());
    }
    LanMessage news = BeaconExchangeTest.exchange(4130).received("10.0.0.2", input, 0);
    assertThat(news == null || read.isPresent()).isTrue();
  }

  private static Optional<Beacon> decode(byte[] input) {
    try {
      return Optional.of(Beacon.decode(input));
    } catch (WireException refused) {
      return Optional.empty();
    }
  }

  static Stream<byte[]> seeds() {
    byte[] whole = BeaconExchangeTest.beacon(2, 4130, true);
    return IntStream.of(0, 4, 5, 22, whole.length - 1, whole.length, 2_048)
        .mapToObj(length -> Arrays.copyOf(whole, length));
  }
}
