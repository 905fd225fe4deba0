package io.fencewire.api.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class DispatchQueueTest {
  private final List<Integer> got = new ArrayList<>();
  private final List<Runnable> tasks = new ArrayList<>();
  private Consumer<Integer> handler = got::add;
  private int demand = 100;
  private int drains;
  private final DispatchQueue<Integer> queue = new DispatchQueue<>(
      () -> got.size() < demand,
      item -> handler.accept(item),
      handled -> handled == 3,
      tasks::add,
      () -> drains++);

  @Test
  void aHandlerThatAddsAndDrainsIsNotReentered() {
    handler = item -> {
      if (item == 1) {
        queue.addFirst(2);
        queue.drain();
      }
      got.add(item);
    };
    queue.addAll(List.of(1, 3));
    queue.drain();
    assertThat(got).containsExactly(1, 2, 3);
    assertThat(drains).isOne();
  }

  @Test
  void itemsWaitWithoutATaskWhileTheHandlerIsNotReady() {
    demand = 1;
    queue.addAll(List.of(1, 2));
    queue.drain();
    assertThat(queue).containsExactly(2);
    assertThat(tasks).isEmpty();
  }

  @Test
  void aDrainThatYieldsContinuesInATask() {
    queue.addAll(List.of(1, 2, 3, 4));
    queue.drain();
    assertThat(got).containsExactly(1, 2, 3);
    tasks.remove(0).run();
    assertThat(got).containsExactly(1, 2, 3, 4);
    assertThat(tasks).isEmpty();
  }

  @Test
  void oneDrainIsScheduledAtATimeAndOnlyForItems() {
    queue.schedule(tasks::add);
    assertThat(tasks).isEmpty();
    queue.add(1);
    queue.schedule(tasks::add);
    queue.schedule(tasks::add);
    assertThat(tasks).hasSize(1);
    assertThat(got).isEmpty();
    tasks.remove(0).run();
    assertThat(got).containsExactly(1);
    assertThat(queue.isScheduled()).isFalse();
  }

  @Test
  void aHandlerThatThrowsLosesOnlyItsItem() {
    handler = item -> {
      throw new IllegalStateException();
    };
    queue.addAll(List.of(1, 2));
    assertThatIllegalStateException().isThrownBy(queue::drain);
    handler = got::add;
    queue.drain();
    assertThat(got).containsExactly(2);
  }
}
