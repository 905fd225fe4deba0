package io.fencewire.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.kafka.BatchQueue.Batch;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class QueuesTest {
  private final BatchQueue<String> batches = new BatchQueue<>();

  @Test
  void aBatchIsWrittenWhenItsLastRecordIsConfirmed() {
    CompletableFuture<Void> first = batches.add(List.of("a", "b"), 0);
    CompletableFuture<Void> second = batches.add(List.of("c"), 5);
    List<Batch<String>> taken = batches.take();
    assertThat(batches.take()).isEmpty();

    batches.confirm(taken.get(1));
    batches.confirm(taken.get(0));
    assertThat(second).isCompleted();
    assertThat(first).isNotDone();
    assertThat(batches.oldestMillis(9)).isEqualTo(9);

    batches.confirm(taken.get(0));
    assertThat(first).isCompleted();
    assertThat(batches.oldestMillis(9)).isZero();
  }

  @Test
  void afterALeaveOnlyWhatConnectHasKeepsTheQueueBusy() {
    CompletableFuture<Void> sent = batches.add(List.of("a"), 0);
    Batch<String> taken = batches.take().get(0);
    CompletableFuture<Void> dropped = batches.add(List.of("b"), 0);
    batches.dropWaiting();
    assertThat(batches.isEmpty()).isFalse();

    batches.confirm(taken);
    assertThat(batches.isEmpty()).isTrue();
    assertThat(sent).isCompleted();
    assertThat(dropped).isNotDone();
  }

  @Test
  void revokedIdsComeOutAsTheyWentIn() {
    PeerId author = PeerId.of(new byte[32]);
    List<MessageId> ids = Stream.of(11, 12, 13, 15, 26, 27)
        .map(n -> new MessageId(new LogId(author, n / 10), n % 10))
        .toList();
    RevocationQueue queue = new RevocationQueue();
    ids.forEach(queue::add);
    assertThat(queue.take(2)).isEqualTo(ids.subList(0, 2));
    assertThat(queue.take(100)).isEqualTo(ids.subList(2, 6));
    assertThat(queue.take(100)).isEmpty();
  }
}
