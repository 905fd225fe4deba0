package io.fencewire.protocol.aleo;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.Outcome;
import io.fencewire.protocol.wire.AleoBlockResponse;
import io.fencewire.protocol.wire.AleoNoBlocksResponse;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.UnconfirmedTransaction;
import io.fencewire.protocol.wire.WireMessage;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What snarkOS nodes would drop us for, by their version and by the clock. */
class AleoPeerTest {
  /** A snarkOS node drops a peer after more than so many messages within 5 s. */
  private static final int SNARKOS_MESSAGES = 500;

  /** The same after more than so many solutions within 60 s. */
  private static final int SNARKOS_SOLUTIONS = 64;

  private static final long SECOND = 1_000_000_000L;
  private static final Bytes BYTES = Bytes.wrap(new byte[32]);

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void inNoFiveSecondsIsAPeerSentTooMuch(long seed) {
    assertNeverTooMuch(MessageRateLimiter.ofMessages(), 5 * SECOND, SNARKOS_MESSAGES - 50, seed);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void inNoMinuteIsAPeerSentTooManySolutions(long seed) {
    assertNeverTooMuch(MessageRateLimiter.ofSolutions(), 60 * SECOND, SNARKOS_SOLUTIONS, seed);
  }

  private static void assertNeverTooMuch(MessageRateLimiter rate, long span, int bound, long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    Deque<Long> window = new ArrayDeque<>();
    long now = random.nextLong();
    int sent = 0;
    for (int i = 0; i < 200_000; i++) {
      now += random.nextInt(4) == 0 ? random.nextLong(span / 25) : 0;
      if (!rate.isSpent(now)) {
        rate.take(now);
        sent++;
        window.addLast(now);
      }
      while (!window.isEmpty() && now - window.peekFirst() > span) {
        window.removeFirst();
      }
      assertThat(window.size()).as("seed %d", seed).isLessThanOrEqualTo(bound);
    }
    assertThat(sent).as("seed %d", seed).isGreaterThan(100 * rate.windowMax);
  }

  @ParameterizedTest
  @CsvSource({"17, 0, true", "22, 0, true", "22, 12, false", "23, 12, true", "33, 21, true"})
  void aPeerIsSentTheFormThatItKnows(long version, int consensus, boolean sent) {
    AleoBlockResponse response =
        new AleoBlockResponse(1, 2, Bytes.wrap(new byte[200_000]), consensus);
    assertThat(AleoPeer.refusal(response, 200_015, version, false))
        .isEqualTo(sent ? null : Outcome.UNSUPPORTED);
  }

  @ParameterizedTest
  @CsvSource({"17, false", "33, false", "34, true", "35, true"})
  void thatThereAreNoSuchBlocksIsToldToThoseWhoKnowTheWord(long version, boolean sent) {
    WireMessage none = new AleoNoBlocksResponse(1, 2, AleoNoBlocksResponse.Why.PRUNED, 7);
    assertThat(AleoPeer.refusal(none, 19, version, false))
        .isEqualTo(sent ? null : Outcome.UNSUPPORTED);
  }

  @ParameterizedTest
  @ValueSource(ints = {127_961, 127_962, 200_000})
  void aLongTransactionGoesToThoseWhoTakeIt(int length) {
    Bytes body = Bytes.wrap(new byte[length]);
    WireMessage item = new UnconfirmedTransaction(BYTES, body);
    int size = 2 + 32 + 5 + length;
    boolean refused = size > 128_000;
    assertThat(AleoPeer.refusal(item, size, 31, true))
        .isEqualTo(refused ? Outcome.TOO_LARGE : null);
    assertThat(AleoPeer.refusal(item, size, 32, true)).isNull();
  }
}
