package io.fencewire.api.file;

import io.fencewire.api.FileTransferException;
import io.fencewire.bus.FutureLoops;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.SingleTimer;
import io.fencewire.bus.message.FileMessage;
import io.fencewire.bus.message.FileMessage.Step;
import io.fencewire.bus.message.FileMessage.TransferFailure;
import io.fencewire.bus.message.FileMessage.TransferRequest;
import io.fencewire.bus.message.FileMessage.TransferState;
import io.fencewire.bus.message.FileMessage.UploadResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The caller's end of a transfer that runs in the JVM of the store. Each step must wait for the one before. Use it from one context. */
public final class RemoteTransfer {
  private static final long WATCH_MILLIS = 1_000;

  /** While the cluster's members change, the bus may find no consumer for a moment. */
  private static final long ABSENCE_MILLIS = 500;

  private static final int ABSENCES_MAX = 4;

  private final FileStoreClient stores;
  private final String id;
  private final String jvm;
  private final String owner;
  private final @Nullable String callerJvm;
  private final SingleTimer watch;
  private final Promise<Throwable> aborted = Promise.promise();
  private @Nullable Promise<TransferState> running;
  private boolean isClosed;

  RemoteTransfer(FileStoreClient stores, String id, String owner, @Nullable String callerJvm) {
    this.stores = stores;
    this.id = id;
    this.jvm = FileStoreClient.jvmOf(id);
    this.owner = owner;
    this.callerJvm = callerJvm;
    this.watch = new SingleTimer(stores.vertx());
  }

  public String id() {
    return id;
  }

  /** Completes when the step is done. */
  public Future<TransferState> send(Step step) {
    return send(step, state -> {});
  }

  private Future<TransferState> send(Step step, Consumer<TransferState> onWait) {
    if (aborted.future().isComplete()) {
      return Future.failedFuture(aborted.future().result());
    }
    Promise<TransferState> done = Promise.promise();
    running = done;
    FutureLoops.repeat(() -> ask(step, 0).map(state -> {
          TransferFailure failure = state.failure();
          if (failure != null) {
            done.tryFail(stores.failures().apply(failure));
          } else if (state.isStepDone()) {
            done.tryComplete(state);
          } else if (!done.future().isComplete()) {
            onWait.accept(state);
          }
          return !done.future().isComplete();
        }))
        .onFailure(problem -> done.tryFail(
            step instanceof FileMessage.FinishUpload
                ? NodeBus.unknownOutcome(
                    "the file may have been published, but " + problem.getMessage())
                : problem));
    return done.future();
  }

  /** Publishes the file. {@code onWait} gets the progress of its copies. */
  public Future<UploadResult> finish(long size, Consumer<TransferState> onWait) {
    return send(new FileMessage.FinishUpload(size), onWait)
        .map(state -> Objects.requireNonNull(state.published()));
  }

  private Future<TransferState> ask(Step step, int absences) {
    if (!stores.bus().members().contains(jvm) || absences > ABSENCES_MAX) {
      return Future.failedFuture(new FileTransferException(
          FileTransferException.Reason.CANCELLED,
          "the JVM of node '" + stores.bus().addresses().node()
              + "' that runs this transfer has stopped"));
    }
    return stores
        .ask(jvm, new TransferRequest(id, owner, callerJvm, step), TransferState.class)
        .recover(problem -> NodeBus.isAbsence(problem)
            ? FutureLoops.delay(stores.vertx(), ABSENCE_MILLIS)
                .compose(later -> ask(step, absences + 1))
            : Future.failedFuture(problem));
  }

  /** Keeps the transfer alive while the caller waits for its own stream. Completes with the cause if it fails meanwhile. */
  public Future<Throwable> watch() {
    watchLater();
    return aborted.future();
  }

  private void watchLater() {
    if (isClosed) {
      return;
    }
    watch.arm(WATCH_MILLIS, () -> {
      if (isRunning()) {
        watchLater();
        return;
      }
      ask(new FileMessage.AskProgress(), 0).onComplete(end -> {
        TransferFailure failure = end.failed() ? null : end.result().failure();
        if (isClosed || isRunning() || (end.succeeded() && failure == null)) {
          watchLater(); // a running step finds out by itself
        } else {
          aborted.tryComplete(failure == null ? end.cause() : stores.failures().apply(failure));
        }
      });
    });
  }

  private boolean isRunning() {
    return running != null && !running.future().isComplete();
  }

  /** Fails the running step and all later ones, and ends the transfer. */
  public void cancel(Throwable cause) {
    close();
    aborted.tryComplete(cause);
    if (running != null) {
      running.tryFail(cause);
    }
  }

  /** Ends the transfer. If its JVM does not hear of that, it ends it for lack of requests. */
  public void close() {
    if (!isClosed) {
      isClosed = true;
      watch.disarm();
      var _ = stores.bus().call(() -> ask(new FileMessage.CancelTransfer(), ABSENCES_MAX));
    }
  }
}
