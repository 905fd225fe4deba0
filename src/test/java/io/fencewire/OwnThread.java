package io.fencewire;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Runs a task that blocks. The common pool has one thread on two cores, so such tasks would wait for each other there. */
public final class OwnThread {
  private OwnThread() {}

  public static <T> CompletableFuture<T> supply(Supplier<T> task) {
    return CompletableFuture.supplyAsync(task, OwnThread::start);
  }

  public static CompletableFuture<Void> run(Runnable task) {
    return CompletableFuture.runAsync(task, OwnThread::start);
  }

  private static void start(Runnable task) {
    Thread thread = new Thread(task);
    thread.setDaemon(true);
    thread.start();
  }
}
