package io.fencewire.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A flood delays only its sender, and all unverified batches stay within one budget. */
class SignatureQueueTest {
  private static final int BATCHES = 4_000;
  private static final long BUDGET = (long) BATCHES * SignatureQueue.BATCH_BYTES_MIN;

  private final SignatureQueue queue = new SignatureQueue(BUDGET);
  private final List<Object> checked = new ArrayList<>();
  private final Queue<Runnable> running = new ArrayDeque<>();

  /** Returns how many there was room for. */
  private int offer(int count, Object... path) {
    int added = 0;
    for (; added < count && queue.room(path[0]) > 0; added++) {
      queue.add(List.of(path), 100, done -> {
        checked.add(path[path.length - 1]);
        running.add(done);
      });
    }
    return added;
  }

  @Test
  void flowsTakeTurns() {
    offer(1_000, "much");
    offer(1, "little");

    queue.turn();

    assertThat(checked).hasSize(SignatureQueue.CHECKED_MIN).startsWith("much", "little", "much");
  }

  @Test
  void branchesOfOneFlowTakeTurnsAndGainNoFurtherShare() {
    IntStream.range(0, 100).forEach(identity -> offer(5, "subnet", "stranger" + identity));
    offer(5, "other subnet", "device");

    queue.turn();

    assertThat(checked)
        .startsWith("stranger0", "device", "stranger1", "device", "stranger2", "device");
    assertThat(checked).hasSize(SignatureQueue.CHECKED_MIN);
  }

  @Test
  void aFleetGetsMoreChecksInOneTurn() {
    IntStream.range(0, 300).forEach(device -> offer(5, device));

    queue.turn();

    assertThat(checked).hasSize(300 * SignatureQueue.CHECKED_PER_FLOW);
  }

  @Test
  void aFloodTakesHalfOfTheBudgetAndLeavesRoomForOthers() {
    assertThat(offer(Integer.MAX_VALUE, "flood")).isEqualTo(BATCHES / 2);
    assertThat(offer(10, "device")).isEqualTo(10);
  }

  @Test
  void aSmallHeapHasRoomForTheLimitsOfAFewLinks() {
    assertThat(SignatureQueue.budgetFor(96L << 20)).isEqualTo(24L << 20);
    assertThat(SignatureQueue.budgetFor(256L << 20)).isEqualTo(32L << 20);
    assertThat(SignatureQueue.budgetFor(1L << 30)).isEqualTo(64L << 20);
  }

  @Test
  void manyFloodsStayWithinTheBudget() {
    IntStream.range(0, 10_000).forEach(flow -> offer(Integer.MAX_VALUE, flow));

    assertThat(queue.bytes()).isEqualTo(BUDGET);
  }

  @Test
  void allAreCheckedAndFreeTheBudget() {
    offer(1_000, "much");
    for (queue.turn(); !running.isEmpty(); queue.turn()) {
      running.remove().run();
    }

    assertThat(checked).hasSize(1_000);
    assertThat(queue.bytes()).isZero();
  }
}
