package io.fencewire.api;

import io.fencewire.bus.VertxInternals;
import io.fencewire.bus.WorkerSelector.Choice;
import io.fencewire.bus.WorkerSelector.Ending;
import io.fencewire.peer.Failure;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Frees a chosen worker's slot when the calling verticle is undeployed. Its reply consumers, timers
 * and own thread pool end with it, so it may never report its request's outcome. Thread-safe.
 */
final class AssignmentGuard implements Consumer<Choice> {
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

  /** Completes the promise with a choice. A caller outside a verticle needs no guard. */
  static Consumer<Choice> completing(Context caller, Promise<Choice> chosen) {
    if (!VertxInternals.isDeployment(caller)) {
      return chosen::complete;
    }
    AssignmentGuard guard = new AssignmentGuard(caller, chosen);
    guard.hook.add();
    return guard;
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
    }
    try {
      chosen.complete(new Choice(
          choice.peer(),
          choice.isHere(),
          choice.isRestarting(),
          choice.slowMillis(),
          choice.failure(),
          choice.why(),
          this::report));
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
