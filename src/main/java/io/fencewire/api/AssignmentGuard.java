package io.fencewire.api;

import io.fencewire.bus.VertxInternals;
import io.fencewire.bus.WorkerSelector;
import io.fencewire.bus.WorkerSelector.Choice;
import io.fencewire.bus.WorkerSelector.Ending;
import io.fencewire.peer.Failure;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Cancels a queued request, or frees its worker's slot, when the calling verticle is undeployed. Its
 * reply consumers, timers and own thread pool end with it, so it may never report an outcome.
 * Thread-safe.
 */
final class AssignmentGuard implements WorkerSelector.Caller {
  private static final Choice CANCELLED = new Choice(
      null,
      false,
      false,
      0,
      Failure.NOT_SENT,
      "its verticle was undeployed",
      (failure, transit, isHandedBack) -> {});

  private final Promise<Choice> chosen;
  private final UndeployHook hook;
  private final AtomicReference<@Nullable Ending> unreported = new AtomicReference<>();
  private volatile boolean isUndeployed;

  private AssignmentGuard(Context caller, Promise<Choice> chosen) {
    this.chosen = chosen;
    this.hook = new UndeployHook(caller, () -> {
      isUndeployed = true;
      release();
      return Future.succeededFuture();
    });
  }

  /** Completes the promise with a choice, which has no worker after the undeploy. */
  static AssignmentGuard completing(Context caller, Promise<Choice> chosen) {
    AssignmentGuard guard = new AssignmentGuard(caller, chosen);
    guard.hook.add();
    if (VertxInternals.isUndeployed(caller)) {
      guard.isUndeployed = true;
    }
    return guard;
  }

  @Override
  public boolean isCancelled() {
    return isUndeployed;
  }

  @Override
  public void accept(Choice choice) {
    if (choice.peer() == null) {
      hook.remove();
    } else {
      unreported.set(choice.ending());
    }
    if (isUndeployed) {
      release();
      complete(CANCELLED);
    } else {
      complete(new Choice(
          choice.peer(),
          choice.isHere(),
          choice.isRestarting(),
          choice.slowMillis(),
          choice.failure(),
          choice.why(),
          this::report));
    }
  }

  private void complete(Choice choice) {
    try {
      chosen.complete(choice);
    } catch (RejectedExecutionException poolClosed) {
      release(); // the dispatcher must go on to its other callers
    }
  }

  private void release() {
    report(Failure.NOT_SENT, 0, false);
  }

  private void report(@Nullable Failure failure, long transitNanos, boolean isHandedBack) {
    Ending ending = unreported.getAndSet(null);
    if (ending != null) {
      hook.remove();
      ending.told(failure, transitNanos, isHandedBack);
    }
  }
}
