package io.fencewire.api;

import io.fencewire.api.client.UndeployHook;
import io.fencewire.bus.VertxInternals;
import io.fencewire.bus.WorkerSelector;
import io.fencewire.bus.WorkerSelector.Choice;
import io.fencewire.bus.WorkerSelector.Ending;
import io.fencewire.peer.Failure;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Cancels a queued open of a stream, or frees its worker's slot, when a verticle that it needs is undeployed. Its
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
  private final List<UndeployHook> hooks;
  private final AtomicReference<@Nullable Ending> unreported = new AtomicReference<>();
  private volatile boolean isUndeployed;

  private AssignmentGuard(List<Context> verticles, Promise<Choice> chosen) {
    this.chosen = chosen;
    this.hooks =
        verticles.stream().map(one -> new UndeployHook(one, this::undeployed)).toList();
  }

  /** Completes the promise with a choice. It has no worker once one of the verticles is undeployed. */
  static AssignmentGuard completing(List<Context> verticles, Promise<Choice> chosen) {
    AssignmentGuard guard = new AssignmentGuard(verticles, chosen);
    guard.hooks.forEach(UndeployHook::add);
    if (verticles.stream().anyMatch(VertxInternals::isUndeployed)) {
      guard.isUndeployed = true;
    }
    return guard;
  }

  private Future<Void> undeployed() {
    isUndeployed = true;
    release();
    return Future.succeededFuture();
  }

  @Override
  public boolean isCancelled() {
    return isUndeployed;
  }

  @Override
  public void accept(Choice choice) {
    if (choice.peer() == null) {
      hooks.forEach(UndeployHook::remove);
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
      hooks.forEach(UndeployHook::remove);
      ending.told(failure, transitNanos, isHandedBack);
    }
  }
}
