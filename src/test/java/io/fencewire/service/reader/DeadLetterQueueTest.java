package io.fencewire.service.reader;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.Letter;
import io.fencewire.peer.MessageId;
import io.fencewire.protocol.wire.Batches;
import io.fencewire.protocol.wire.Bytes;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Void letters are hidden, and cost no valid one its place. */
class DeadLetterQueueTest {
  private static final Bytes FORGED = Bytes.parse("00");
  private static final Bytes HONEST = Bytes.parse("01");

  private final DeadLetterQueue queue = new DeadLetterQueue(1);

  private boolean add(long number, Bytes body) {
    return queue.add(
        "",
        new MessageId(Batches.LOG, number),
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
    queue.hide(letter -> letter.body().equals(FORGED));

    assertThat(add(1, HONEST)).isTrue();
    assertThat(queue.evictVoid(HONEST)).isTrue();
    assertThat(add(Letter.COUNT_MAX + 1, HONEST)).isTrue();

    assertThat(queue.valid()).hasSize(2);
    assertThat(queue.size()).isEqualTo(Letter.COUNT_MAX);
  }
}
