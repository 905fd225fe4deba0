package io.fencewire.bus;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs small writes in order, on one thread. A write to the page cache takes less time than waking a
 * thread. So the caller spins briefly for the result, and the thread for the next write.
 */
public final class ShortWriteExecutor {
  private static final long SPIN_NANOS =
      Runtime.getRuntime().availableProcessors() > 1 ? 50_000 : 0;

  /** Spinning needs a free core. While it fails, only a few writes of each period try it. */
  private static final int TRIES = 4;

  private static final int PERIOD = 256;

  private final Vertx vertx;
  private final AtomicInteger misses = new AtomicInteger();
  private final Executor thread = DiskExecutor.newPool(1, new SpinningQueue());

  private final class SpinningQueue extends LinkedBlockingQueue<Runnable> {
    private static final long serialVersionUID = 1;

    @Override
    public @Nullable Runnable poll(long timeout, TimeUnit unit) throws InterruptedException {
      spinUntil(() -> !isEmpty());
      return super.poll(timeout, unit);
    }
  }

  /** It has no thread before its first write. */
  public ShortWriteExecutor(Vertx vertx) {
    this.vertx = vertx;
  }

  /** The result is often complete on return. Otherwise its listeners run on the writing thread. */
  public Future<?> execute(Runnable write) {
    Callable<Object> task = Executors.callable(write);
    if (vertx instanceof RuntimeEnvironment.Provider simulator) { // it has no threads
      return simulator.executeOnDisk(task, true);
    }
    Promise<Object> result = Promise.promise();
    AtomicBoolean isDone = new AtomicBoolean(); // asking the future would contend for its lock
    long begun = System.nanoTime();
    thread.execute(() -> {
      NodeBus.deliver(() -> result.handle(DiskExecutor.attempt(task)));
      isDone.set(true);
    });
    spinUntil(isDone::get);
    boolean isQuick = isDone.get() && System.nanoTime() - begun < SPIN_NANOS;
    misses.updateAndGet(count -> isQuick && count < TRIES ? 0 : (count + 1) % PERIOD);
    return result.future();
  }

  private void spinUntil(BooleanSupplier condition) {
    long begun = System.nanoTime();
    while (misses.get() < TRIES
        && !condition.getAsBoolean()
        && System.nanoTime() - begun < SPIN_NANOS) {
      Thread.onSpinWait();
    }
  }
}
