package io.fencewire.bus;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs the file I/O of one component on disk threads. A stalled disk would fill Vert.x's worker pool,
 * which handlers and the cluster manager need. Idle threads end, so there is nothing to close.
 */
public final class DiskExecutor {
  /** The name of each disk thread. */
  public static final String THREAD_NAME = "fencewire-disk";

  private static final int UNORDERED_THREADS = 4;
  private static final long IDLE_SECONDS = 2;

  /** Starts a thread only if none is idle. It has no limit, so one stalled component delays no other. */
  private static final Executor THREADS = newPool(Integer.MAX_VALUE, new SynchronousQueue<>());

  private final Vertx vertx;
  private final Executor ordered = new LimitedExecutor(THREADS, 1);
  private final Executor unordered = new LimitedExecutor(THREADS, UNORDERED_THREADS);

  /** It has no thread before its first task. */
  public DiskExecutor(Vertx vertx) {
    this.vertx = vertx;
  }

  /** Runs a task after the earlier ordered ones. */
  public <T extends @Nullable Object> Future<T> executeBlocking(Callable<T> task) {
    return executeBlocking(task, true);
  }

  /** As in Vert.x, the task and its future have the caller's context. */
  public <T extends @Nullable Object> Future<T> executeBlocking(
      Callable<T> task, boolean isOrdered) {
    if (vertx instanceof RuntimeEnvironment.Provider simulator) { // it has no threads
      return simulator.executeOnDisk(task, isOrdered);
    }
    Context context = vertx.getOrCreateContext();
    Promise<T> result = VertxInternals.promise(context);
    (isOrdered ? ordered : unordered).execute(() -> {
      Future<T> end = VertxInternals.callAs(context, () -> attempt(task));
      NodeBus.deliver(() -> result.handle(end));
    });
    return result.future();
  }

  static <T extends @Nullable Object> Future<T> attempt(Callable<T> task) {
    try {
      return Future.succeededFuture(task.call());
    } catch (Throwable problem) {
      return Future.failedFuture(problem);
    }
  }

  static Executor newPool(int threads, BlockingQueue<Runnable> queue) {
    return new ThreadPoolExecutor(0, threads, IDLE_SECONDS, TimeUnit.SECONDS, queue, task -> {
      Thread thread = new Thread(task, THREAD_NAME);
      thread.setDaemon(true);
      return thread;
    });
  }
}
