package io.fencewire.service.reader;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.Letter;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Batches;
import io.fencewire.protocol.wire.Bytes;
import java.nio.ByteBuffer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Void letters are hidden, and cost no valid one its place. Authors share the space. */
class DeadLetterQueueTest {
  private static final Bytes FORGED = Bytes.parse("00");
  private static final Bytes HONEST = Bytes.parse("01");

  private final DeadLetterQueue queue = new DeadLetterQueue(1);

  private boolean add(long number, Bytes body) {
    return add(Batches.LOG, number, body);
  }

  /** Returns how many letters the author could add. */
  private int fill(int author, Bytes body) {
    LogId log =
        new LogId(PeerId.of(ByteBuffer.allocate(PeerId.SIZE).putInt(author).array()), 1);
    int count = 0;
    while (add(log, count + 1L, body)) {
      count++;
    }
    return count;
  }

  private boolean add(LogId log, long number, Bytes body) {
    return queue.add(
        "",
        new MessageId(log, number),
        0,
        body,
        new Letter.Status(Letter.Reason.LATE, "", 0, true),
        null,
        null);
  }

  @Test
  void aVoidLetterIsHiddenUntilItIsValidAgain() {
    add(1, FORGED);
    queue.hide(letter -> true);
    assertThat(queue.nextRetry(0)).isNull();
    assertThat(queue.retry(new MessageId(Batches.LOG, 1))).isZero();
    assertThat(queue.discard(null)).isZero();

    queue.hide(letter -> false);
    assertThat(queue.valid()).containsExactly(queue.nextRetry(0));
  }

  @Test
  void validLettersTakeTheNumbersAndTheSpaceOfVoidOnes() {
    LongStream.rangeClosed(1, Letter.COUNT_MAX).forEach(number -> add(number, FORGED));
    int full = queue.size();
    queue.hide(letter -> letter.body().equals(FORGED));

    assertThat(add(1, HONEST)).isTrue();
    assertThat(queue.evictVoid(new MessageId(Batches.LOG, Letter.COUNT_MAX + 1), HONEST))
        .isTrue();
    assertThat(add(Letter.COUNT_MAX + 1, HONEST)).isTrue();

    assertThat(queue.valid()).hasSize(2);
    assertThat(queue.size()).isEqualTo(full);
  }

  @ParameterizedTest
  @CsvSource({"1,9000", "2048,7372"})
  void authorsThatFailOneAfterAnotherLeaveSpaceForTheNext(int size, int ofFirst) {
    Bytes body = Bytes.wrap(new byte[size]);
    assertThat(fill(0, body)).isEqualTo(ofFirst);
    assertThat(fill(1, body)).isGreaterThan(100);
    for (int author = 2; author < 400; author++) {
      assertThat(fill(author, body)).as("author %d", author).isPositive();
    }
    IntStream.range(400, 1_000).forEach(author -> fill(author, body));
    assertThat(queue.size()).isEqualTo(Math.min(Letter.COUNT_MAX, Letter.BYTES_MAX / size));

    queue.discard(null);
    assertThat(fill(1_000, body)).isEqualTo(ofFirst);
    assertThat(fill(0, body)).isGreaterThan(100);
  }
}
