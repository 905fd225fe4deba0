package io.fencewire.bus;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Uses at most a fixed number of a pool's threads at once. Tasks start in order. */
final class LimitedExecutor implements Executor {
  private static final Logger LOG = LoggerFactory.getLogger(LimitedExecutor.class);

  private final Executor pool;
  private final Queue<Runnable> waiting = new ArrayDeque<>();
  private int freeThreads;

  LimitedExecutor(Executor pool, int threads) {
    this.pool = pool;
    this.freeThreads = threads;
  }

  @Override
  public synchronized void execute(Runnable task) {
    if (freeThreads > 0) {
      pool.execute(this::drain); // first, so a refusal changes nothing
      freeThreads--;
    }
    waiting.add(task);
  }

  private void drain() {
    for (Runnable task = next(); task != null; task = next()) {
      try {
        task.run();
      } catch (Throwable problem) {
        LOG.error("a disk task failed", problem);
      }
      Thread.interrupted(); // an interrupt would close the next task's file
    }
  }

  private synchronized @Nullable Runnable next() {
    Runnable task = waiting.poll();
    if (task == null) {
      freeThreads++;
    }
    return task;
  }
}
