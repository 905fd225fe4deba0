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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The application's side of one job. The job runs outside the caller's verticle, because an undeploy
 * would end its timers and reply consumers, and nothing would free its worker's slot.
 */
final class JobCaller {
  private static final Logger LOG = LoggerFactory.getLogger(JobCaller.class);

  private final NodeBus bus;
  private final Context context;
  private final Context owner;
  private final String topic;
  private final Consumer<PeerId> tried;

  // As of the task after the call, so both are false for a job from stop(). Confined to the caller.
  private boolean wasCallerDeployed;
  private boolean wasOwnerDeployed;

  /** Whether the caller itself awaits the reply: that of a local handler, or of a remote queue. */
  private volatile boolean endsWithCaller;

  private volatile boolean isSentLate;

  /** Marks a verticle that was undeployed with queued jobs of a topic. */
  private record Backlog(String topic) {}

  /** Limits the warnings to one for each verticle and topic. */
  private record LoggedFailure(String topic) {}

  /** A caller on {@code context}, whose {@link PeerNetwork} was made on {@code owner}. */
  JobCaller(NodeBus bus, Context context, Context owner, String topic, Consumer<PeerId> tried) {
    this.bus = bus;
    this.context = context;
    this.owner = owner;
    this.topic = topic;
    this.tried = tried;
  }

  boolean isVerticle() {
    return context.deploymentID() != null;
  }

  /** Starts the job now, and completes on the caller's context. */
  <T> Future<T> run(boolean isQueueRemote, Supplier<Future<T>> job) {
    if (!isVerticle()) {
      return job.get();
    }
    endsWithCaller = isQueueRemote;
    Promise<T> result = Promise.promise();
    VertxInternals.dispatch(VertxInternals.detached(context), null, now -> {
      Future<T> begun = bus.call(job);
      if (begun.failed()) { // a full queue refuses inside the call
        result.fail(begun.cause());
      } else {
        bus.run(context, this::recordDeployments);
        begun.onComplete(end -> bus.run(context, () -> complete(result, end)));
      }
    });
    return result.future();
  }

  private void recordDeployments() {
    wasCallerDeployed = !VertxInternals.isUndeployed(context);
    wasOwnerDeployed = !VertxInternals.isUndeployed(owner);
  }

  private <T> void complete(Promise<T> result, AsyncResult<T> end) {
    EventLoopBudget.run(context, () -> {
      if (!VertxInternals.isUndeployed(context) || admitLateCallback()) {
        result.handle(end);
      } else if (end.failed() && context.get(new LoggedFailure(topic)) == null) {
        context.put(new LoggedFailure(topic), true);
        LOG.warn(
            "a job of '{}' failed after its verticle was undeployed; others may have too: {}",
            topic,
            end.cause().toString());
      }
    });
  }

  /** Reports an attempt. Outside a verticle, this throws what the application's listener throws. */
  void sent(PeerId peer, boolean isHere) {
    if (!isVerticle()) {
      tried.accept(peer);
      return;
    }
    isSentLate = VertxInternals.isUndeployed(context);
    if (isHere || !isSentLate) {
      endsWithCaller = isHere;
    }
    if (VertxInternals.inThread(context)) {
      VertxInternals.dispatch(context, peer, tried::accept);
    } else {
      bus.run(context, () -> tried.accept(peer));
    }
  }

  /**
   * As on the event bus, an undeploy drops the callbacks of pending jobs, which might send further jobs
   * for ever. A backlog also drops those of later jobs, because one may have raced with the undeploy.
   */
  private boolean admitLateCallback() {
    boolean wasPending = (wasCallerDeployed && endsWithCaller)
        || (wasOwnerDeployed && VertxInternals.isUndeployed(owner));
    if (wasPending && isSentLate) {
      context.put(new Backlog(topic), true);
    }
    return !wasPending && context.get(new Backlog(topic)) == null;
  }
}
