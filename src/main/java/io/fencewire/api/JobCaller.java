package io.fencewire.api;

import io.fencewire.bus.EventLoopBudget;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.VertxInternals;
import io.fencewire.peer.PeerId;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The application's side of one job. The job runs outside the caller's verticle, because an undeploy
 * would end its timers and reply consumers, and nothing would free its worker's slot.
 */
final class JobCaller {
  private final NodeBus bus;
  private final Context context;
  private final Context owner;
  private final Consumer<PeerId> tried;

  /** The verticle that awaits the latest attempt's reply. Confined to the caller's context. */
  private @Nullable Context receiver;

  /** A caller on {@code context}, whose {@link PeerNetwork} was made on {@code owner}. */
  JobCaller(NodeBus bus, Context context, Context owner, Consumer<PeerId> tried) {
    this.bus = bus;
    this.context = context;
    this.owner = owner;
    this.tried = tried;
  }

  /** Starts the job now, and completes on the caller's context. */
  <T> Future<T> run(Supplier<Future<T>> job) {
    if (context.deploymentID() == null) {
      return job.get();
    }
    Promise<T> result = Promise.promise();
    VertxInternals.dispatch(VertxInternals.detached(context), null, now -> {
      Future<T> begun = bus.call(job);
      if (begun.failed()) { // a full queue refuses inside the call
        result.fail(begun.cause());
      } else {
        begun.onComplete(end -> bus.run(context, () -> complete(result, end)));
      }
    });
    return result.future();
  }

  private <T> void complete(Promise<T> result, AsyncResult<T> end) {
    EventLoopBudget.run(context, () -> {
      if (!wasUndeployedInFlight()) {
        result.handle(end);
      }
    });
  }

  /** Reports an attempt. Outside a verticle, this throws what the application's listener throws. */
  void sent(PeerId peer, boolean isHere) {
    if (context.deploymentID() == null) {
      tried.accept(peer);
      return;
    }
    bus.run(context, () -> {
      Context awaiting = isHere ? context : owner;
      receiver = VertxInternals.isUndeployed(awaiting) ? null : awaiting;
    });
    if (VertxInternals.inThread(context)) {
      VertxInternals.dispatch(context, peer, tried::accept);
    } else {
      bus.run(context, () -> tried.accept(peer));
    }
  }

  /** Then no callback runs, as on the event bus. */
  private boolean wasUndeployedInFlight() {
    return receiver != null
        && VertxInternals.isUndeployed(receiver)
        && VertxInternals.isUndeployed(context);
  }
}
