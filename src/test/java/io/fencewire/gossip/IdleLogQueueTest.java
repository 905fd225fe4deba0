package io.fencewire.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class IdleLogQueueTest {
  private int comparisons;
  private final IdleLogQueue queue = new IdleLogQueue((one, other) -> {
    comparisons++;
    return IdleLogQueue.LARGEST_FIRST.compare(one, other);
  });

  @Test
  void theOldestLogOfTheLargestShareIsEvictedFirst() {
    add(1, 1);
    add(2, 1);
    add(2, 2);
    add(2, 2);
    add(3, 1);
    queue.remove(peer(3), log(3, 9));
    List<LogId> evicted = new ArrayList<>();
    while (queue.size() > 0) {
      evicted.add(evict());
    }
    assertThat(evicted).containsExactly(log(2, 1), log(1, 1), log(2, 2), log(3, 1));
  }

  @Test
  void anEvictionDoesNotCompareAllIntroducers() {
    for (int author = 0; author < LogRegistry.IDLE_MAX; author++) {
      add(author, 1);
    }
    comparisons = 0;
    add(LogRegistry.IDLE_MAX, 1);
    assertThat(evict()).isEqualTo(log(0, 1));
    assertThat(comparisons).isLessThan(200);
  }

  private void add(int author, long run) {
    queue.add(peer(author), log(author, run));
  }

  private LogId evict() {
    LogId first = queue.first();
    queue.remove(first.author(), first);
    return first;
  }

  private static LogId log(int author, long run) {
    return new LogId(peer(author), run);
  }

  private static PeerId peer(int number) {
    return PeerId.of(ByteBuffer.allocate(PeerId.SIZE).putInt(number).array());
  }
}
