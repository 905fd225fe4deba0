package io.fencewire.api;

import io.fencewire.api.client.ArgumentCheck;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.VertxInternals;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.function.Function;

/**
 * A running publish or fetch of a file. It is cancelled when the verticle that started it is undeployed.
 *
 * @param <T> its result
 */
public final class FileTransfer<T> {
  private final Context context;
  private final NodeBus bus;
  private final Promise<Void> cancelled = Promise.promise();
  // Vert.x holds a hook weakly.
  private final io.vertx.core.Closeable undeployHook = done -> {
    cancel();
    done.succeed();
  };
  private final Future<T> result;
  private volatile FileProgress progress;
  private volatile Handler<FileProgress> progressHandler = any -> {};

  /** Starts the work on the caller's context. */
  FileTransfer(
      Vertx vertx,
      NodeBus bus,
      FileProgress.Phase phase,
      Function<FileTransfer<T>, Future<T>> work) {
    this.bus = bus;
    this.context = vertx.getOrCreateContext();
    this.progress = new FileProgress(phase, 0, 0);
    this.result = bus.call(() -> {
      Promise<T> ended = Promise.promise();
      VertxInternals.addCloseHook(context, undeployHook);
      context.runOnContext(turn -> Future.succeededFuture()
          .compose(begun -> work.apply(this))
          .andThen(end -> VertxInternals.removeCloseHook(context, undeployHook))
          .onComplete(ended));
      return ended.future();
    });
  }

  /**
   * Completes when the transfer has ended. It fails with a {@link FileTransferException}, or as the publish of a message
   * does: with a {@link NotReplicatedException}, for example.
   */
  public Future<T> future() {
    return result;
  }

  /** How far it is now. */
  public FileProgress progress() {
    return progress;
  }

  /** Sets a handler that is called on the starting context whenever the transfer has advanced. */
  public FileTransfer<T> progressHandler(Handler<FileProgress> handler) {
    progressHandler = ArgumentCheck.given(handler, "handler");
    return this;
  }

  /**
   * Ends the transfer; its future then fails. A fetch leaves its target path as it was, and the next one resumes. A publish
   * that has already sent its reference only stops waiting for copies.
   */
  public void cancel() {
    bus.run(context, cancelled::tryComplete);
  }

  /** Reports progress, from any thread. */
  void advance(FileProgress.Phase phase, long bytes, long total) {
    FileProgress last = progress;
    if (last.phase() != phase || last.bytes() != bytes || last.total() != total) {
      FileProgress next = new FileProgress(phase, bytes, total);
      progress = next;
      if (context.equals(Vertx.currentContext())) {
        notifyHandler(next);
      } else {
        bus.run(context, () -> notifyHandler(next));
      }
    }
  }

  private void notifyHandler(FileProgress next) {
    try {
      progressHandler.handle(next);
    } catch (RuntimeException problem) {
      bus.reporter().handle(problem);
    }
  }

  /** Runs an action when the transfer is cancelled. */
  void onCancel(Runnable action) {
    cancelled.future().onSuccess(now -> action.run());
  }

  /** Throws if the transfer is cancelled. */
  void checkNotCancelled() {
    if (cancelled.future().isComplete()) {
      throw cancellation();
    }
  }

  static FileTransferException cancellation() {
    return new FileTransferException(
        FileTransferException.Reason.CANCELLED, "the transfer was cancelled");
  }
}
