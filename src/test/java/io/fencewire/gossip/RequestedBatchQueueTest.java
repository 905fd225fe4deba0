package io.fencewire.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.protocol.wire.Batch;
import io.fencewire.storage.journal.RetentionClass;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RequestedBatchQueueTest {
  private final RequestedBatchQueue queue = new RequestedBatchQueue();
  private final CachedBatch oldest = entry(1);
  private final CachedBatch older = entry(2);
  private final CachedBatch refused = entry(3);

  @Test
  void aRefusedBatchStaysFirstIfThePeerRequestsIt() {
    queue.add(oldest);
    queue.add(older);
    queue.addRefused(refused);

    queue.addSmall(refused, refused.batch().size());

    assertThat(drain()).containsExactly(refused, oldest, older);
  }

  @Test
  void aRefusedBatchThatHasLeftTheQueueReturnsWithoutPriority() {
    queue.add(oldest);
    queue.addRefused(refused);
    queue.remove(refused.position());

    queue.add(refused);

    assertThat(drain()).containsExactly(oldest, refused);
  }

  private List<CachedBatch> drain() {
    return Stream.generate(queue::poll).takeWhile(Objects::nonNull).toList();
  }

  /** A batch of one log, whose position in the cache is its number. */
  private static CachedBatch entry(long number) {
    Batch batch = LogStateTest.batch(number);
    return new CachedBatch(
        new LogState(batch, null, 0),
        batch,
        number,
        0,
        List.of(),
        CachedBatch.Use.ALL,
        List.of(),
        RetentionClass.WANTED);
  }
}
