package io.fencewire.bus;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Vertx;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

class DiskExecutorTest {
  @Test
  void componentsReuseIdleThreads() {
    Vertx vertx = Vertx.vertx();
    try {
      Set<Thread> threads = new HashSet<>();
      for (int i = 0; i < 400; i++) {
        threads.add(new DiskExecutor(vertx)
            .executeBlocking(Thread::currentThread, false)
            .await());
      }
      assertThat(threads).hasSizeLessThan(200);
    } finally {
      vertx.close().await();
    }
  }

  @Test
  void tasksPastTheLimitWaitInOrder() {
    Queue<Runnable> threads = new ArrayDeque<>();
    Executor limited = new LimitedExecutor(threads::add, 2);
    List<Integer> done = new ArrayList<>();
    List.of(1, 2, 3).forEach(task -> limited.execute(() -> done.add(task)));
    assertThat(threads).hasSize(2);

    threads.remove().run();
    assertThat(done).containsExactly(1, 2, 3);
    limited.execute(() -> done.add(4));
    assertThat(threads).hasSize(2);
  }

  @Test
  void aFailedTaskDoesNotStopTheNext() {
    Queue<Runnable> threads = new ArrayDeque<>();
    Executor limited = new LimitedExecutor(threads::add, 1);
    List<String> done = new ArrayList<>();
    limited.execute(() -> {
      throw new IllegalStateException("expected by the test");
    });
    limited.execute(() -> done.add("next"));

    threads.remove().run();
    assertThat(done).containsExactly("next");
  }
}
