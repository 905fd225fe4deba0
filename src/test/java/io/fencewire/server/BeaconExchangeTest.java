package io.fencewire.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.LanMessage;
import io.fencewire.bus.message.LanPeer;
import io.fencewire.common.Sha256;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.WireException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The format of a beacon, when one is sent, and which received ones count. */
class BeaconExchangeTest {
  private static final long SECOND = 1_000_000_000L;
  private static final Bytes NETWORK = Bytes.wrap(new byte[32]);

  private final BeaconExchange exchange = exchange(4130);

  private static PeerId id(int number) {
    byte[] id = new byte[PeerId.SIZE];
    Arrays.fill(id, (byte) number);
    return PeerId.of(id);
  }

  static BeaconExchange exchange(int port) {
    return new BeaconExchange(NETWORK, id(1), port, new SplittableRandom(1), 0);
  }

  static byte[] beacon(int sender, int port, boolean solicits) {
    return new Beacon(Beacon.tagOf(NETWORK), id(sender), LanPeer.Kind.GATEWAY, port, solicits)
        .encode();
  }

  @Test
  void theFormatIsThatOfTheProtocolPage() {
    byte[] hash = Sha256.of(HexFormat.of().parseHex("66776c6e" + "00".repeat(32)));

    assertThat(HexFormat.of().formatHex(beacon(2, 4130, true)))
        .isEqualTo("66776c6e" + "01" + "01" + HexFormat.of().formatHex(hash, 0, 16)
            + "02".repeat(32) + "02" + "2210");
  }

  @Test
  void aBeaconNamesItsSourceAddressWhateverALaterReleaseAdds() {
    byte[] longer = Arrays.copyOf(beacon(2, 5000, false), 100);
    longer[5] = 0x40;

    assertThat(exchange.received("10.0.0.2", longer, 0))
        .isEqualTo(new LanMessage.Heard(
            new LanPeer(id(2), ListenAddress.parse("10.0.0.2:5000"), LanPeer.Kind.GATEWAY)));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 4, 54})
  void anotherMagicVersionOrKindIsDropped(int position) {
    byte[] datagram = beacon(2, 4130, false);
    datagram[position] = 9;

    assertThat(exchange.received("10.0.0.2", datagram, 0)).isNull();
  }

  @Test
  void theOwnBeaconAndOneWithoutAPortAnnounceNoPeer() {
    assertThat(exchange.received("10.0.0.1", beacon(1, 4130, false), 0)).isNull();
    assertThat(exchange.received("10.0.0.2", beacon(2, 0, false), 0)).isNull();
  }

  @Test
  void anotherNetworkIsReportedRarelyAndNeverAnswered() {
    byte[] foreign =
        new Beacon(Beacon.tagOf(Bytes.EMPTY), id(2), LanPeer.Kind.FULL, 4130, true).encode();
    assertThat(sendUntil(exchange, 5 * SECOND, now -> {})).hasSize(3);

    assertThat(exchange.received("10.0.0.2", foreign, 5 * SECOND))
        .isEqualTo(new LanMessage.HeardOtherNetwork());
    assertThat(exchange.received("10.0.0.2", foreign, 6 * SECOND)).isNull();
    assertThat(exchange.dueAt()).isGreaterThan(25 * SECOND);
  }

  @Test
  void aNewNodeSolicitsThreeTimesAndThenSendsTwiceAMinute() throws WireException {
    List<Boolean> solicits = new ArrayList<>();
    for (byte[] datagram : sendUntil(exchange, 65 * SECOND, now -> {})) {
      solicits.add(Beacon.decode(datagram).solicits());
    }

    assertThat(solicits).containsExactly(true, true, true, false, false);
  }

  @Test
  void aFloodOfSolicitationsGetsTwoAnswersASecondAndNoneFromANodeWithoutAPort() {
    BeaconExchange hidden = exchange(0);
    byte[] datagram = beacon(2, 0, true);

    assertThat(
            sendUntil(exchange, 10 * SECOND, now -> exchange.received("10.0.0.2", datagram, now)))
        .hasSizeBetween(18, 21);
    assertThat(sendUntil(hidden, 10 * SECOND, now -> hidden.received("10.0.0.2", datagram, now)))
        .hasSize(3);
  }

  @Test
  void oneHostsFloodIsLimitedAndHidesNoOtherHost() {
    long passed = IntStream.range(0, 10_000)
        .filter(i -> exchange.received("10.0.0.2", beacon(2, 1 + i, false), 0) != null)
        .count();

    assertThat(passed).isEqualTo(BeaconExchange.PER_HOST_MAX + 1);
    assertThat(exchange.received("10.0.0.3", beacon(3, 4130, false), 0)).isNotNull();
  }

  @Test
  void aFloodFromManyHostsIsLimited() {
    long passed = IntStream.range(0, 10_000)
        .filter(i ->
            exchange.received("10.0." + i / 256 + "." + i % 256, beacon(2, 4130, false), 0) != null)
        .count();

    assertThat(passed).isEqualTo(BeaconExchange.TOTAL_MAX + 1);
  }

  private static List<byte[]> sendUntil(BeaconExchange sender, long end, LongConsumer eachStep) {
    List<byte[]> sent = new ArrayList<>();
    for (long now = 0; now < end; now += SECOND / 100) {
      eachStep.accept(now);
      if (now >= sender.dueAt()) {
        sent.add(sender.next(LanPeer.Kind.FULL, now));
      }
    }
    return sent;
  }
}
