package io.fencewire.service.reach;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.WireException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Cards as bytes, and what is remembered of them. */
class PeerRouteRecordTest {
  private static final ListenAddress FOUR = new ListenAddress("203.0.113.7", 4130);
  private static final ListenAddress SIX = new ListenAddress("2001:db8::7", 1);
  private static final PeerId ANN = PeerId.of(new byte[PeerId.SIZE]);

  private final PeerRouteCache cards = new PeerRouteCache();

  private static PeerRouteRecord read(byte[] bytes) throws WireException {
    return PeerRouteRecord.decode(new ByteReader(bytes, 1, bytes.length));
  }

  @Test
  void theBackoffStartsAtSecondsOnlyForThePeerThatHasAuthenticated() {
    long second = 1_000_000_000L;
    byte[] bytes = ANN.toBytes();
    bytes[0]++;
    PeerId claimant = PeerId.of(bytes);
    cards.authenticated(FOUR, ANN, 0);

    assertThat(cards.mayDial(FOUR, claimant, 0)).isTrue();
    assertThat(cards.mayDial(FOUR, claimant, 599 * second)).isFalse();
    assertThat(LongStream.range(0, 600).filter(at -> cards.mayDial(FOUR, ANN, at * second)))
        .startsWith(0L, 2L, 5L)
        .hasSizeBetween(15, 25);
  }

  @Test
  void aCardIsReadAsItWasWritten() throws WireException {
    PeerRouteRecord card = new PeerRouteRecord(
        List.of(new PeerRoute(null, FOUR), new PeerRoute(null, SIX), new PeerRoute(ANN, SIX)));

    assertThat(read(card.encode())).isEqualTo(card);
  }

  @Test
  void aCardNamesAtMostThreeWaysOfAKind() throws WireException {
    PeerRouteRecord card = new PeerRouteRecord(IntStream.range(1, 9)
        .boxed()
        .flatMap(port -> Stream.of(
            new PeerRoute(null, new ListenAddress("203.0.113.7", port)),
            new PeerRoute(ANN, new ListenAddress("203.0.113.8", port))))
        .toList());

    assertThat(read(card.encode()).routes()).hasSize(6);
  }

  @Test
  void aCardThatIsCutOffIsNone() {
    byte[] whole =
        new PeerRouteRecord(List.of(new PeerRoute(null, FOUR), new PeerRoute(ANN, SIX))).encode();

    for (int length = 1; length < whole.length; length++) {
      byte[] part = Arrays.copyOf(whole, length);
      assertThatThrownBy(() -> read(part)).isInstanceOf(WireException.class);
    }
  }

  @Test
  void anAddressIsDialledOnceInTenMinutesUnlessThePeerWasThere() {
    assertThat(cards.mayDial(FOUR, ANN, 0)).isTrue();
    assertThat(cards.mayDial(FOUR, ANN, PeerRouteCache.AGE_NANOS - 1)).isFalse();
    assertThat(cards.mayDial(SIX, ANN, 0)).isTrue();
    assertThat(cards.mayDial(FOUR, ANN, PeerRouteCache.AGE_NANOS)).isTrue();
    cards.authenticated(FOUR, ANN, PeerRouteCache.AGE_NANOS);
    assertThat(cards.mayDial(FOUR, ANN, PeerRouteCache.AGE_NANOS)).isTrue();
  }

  @Test
  void aBusyHubIsNotDialledBeforeTheTimeThatItNames() {
    long second = 1_000_000_000L;
    cards.expect(FOUR, ANN, 0);
    assertThat(cards.mayDialOwner(FOUR, ANN, 0)).isTrue();

    cards.busy(FOUR, 20 * second, 0);
    cards.busy(FOUR, second, 0);

    assertThat(cards.mayDialOwner(FOUR, ANN, 19 * second)).isFalse();
    assertThat(cards.mayDialOwner(FOUR, ANN, 20 * second)).isTrue();
  }

  @Test
  void anOldCardIsForgotten() {
    PeerRouteRecord card = new PeerRouteRecord(List.of(new PeerRoute(null, FOUR)));
    cards.add(ANN, card, 0);

    assertThat(cards.of(ANN, PeerRouteCache.AGE_NANOS - 1)).isEqualTo(card);
    assertThat(cards.of(ANN, PeerRouteCache.AGE_NANOS)).isNull();
  }
}
