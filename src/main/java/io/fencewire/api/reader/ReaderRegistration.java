package io.fencewire.api.reader;

import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.api.client.UndeployHook;
import io.fencewire.bus.EventLoopRegistry;
import io.fencewire.bus.ReaderOffsets.Bookmark;
import io.fencewire.bus.VertxInternals;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.function.BiFunction;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Takes a reader's name, runs the reader, and releases the name on cancel or undeploy. A reader whose
 * bookmark is stale is replaced by a new one. If two run after a split of the cluster, one becomes a
 * standby.
 */
final class ReaderRegistration implements Subscription {
  /** If the name is taken for this long, the reader is a standby. */
  private static final long FIRST_TIMEOUT_MILLIS = 200;

  private static final long STANDBY_TIMEOUT_MILLIS = 30_000;

  /** The wait for a cluster's lock holds one of the application's worker threads, so it is short. */
  private static final long CLUSTER_TIMEOUT_MILLIS = 50;

  private static final long CLUSTER_RETRY_MILLIS = 500;

  private static final long RETRY_MILLIS = 100;
  private static final long ERROR_RETRY_MILLIS = 5_000;

  private final Vertx vertx;
  private final Context context;
  private final Context lockContext;
  private final ReaderClaimExchange claims;
  private final LongFunction<Future<@Nullable Bookmark>> open;
  private final BiFunction<Context, Bookmark, DurableReader<?>> factory;
  private final ReaderTarget target;
  private final UndeployHook hook;
  private final Promise<Subscription> registered = Promise.promise();
  private @Nullable Bookmark bookmark;
  private @Nullable DurableReader<?> reader;
  private Future<Void> released = Future.succeededFuture();
  private boolean isHolding;
  private boolean over;

  /**
   * A registration on the caller's context.
   *
   * @param open takes the name within a timeout in milliseconds; gives null if it stays taken
   */
  ReaderRegistration(
      Vertx vertx,
      ReaderClaimExchange claims,
      ReaderTarget target,
      LongFunction<Future<@Nullable Bookmark>> open,
      BiFunction<Context, Bookmark, DurableReader<?>> factory) {
    this.vertx = vertx;
    this.context = vertx.getOrCreateContext();
    this.claims = claims;
    this.target = target;
    this.open = open;
    this.factory = factory;
    this.hook = new UndeployHook(context, () -> {
      stop(); // the reader's feeds have their own hooks
      return release().eventually(claims::close);
    });
    // Not the verticle's context: a lock granted to an undeployed one would never be released.
    this.lockContext = EventLoopRegistry.of(vertx).newInternalContext();
  }

  /** Succeeds when the reader runs or is a standby. Fails if its offsets can't be opened. */
  Future<Subscription> start() {
    hook.add();
    lockContext.runOnContext(turn -> {
      claims.start(this::restart);
      acquire(FIRST_TIMEOUT_MILLIS);
    });
    return registered.future();
  }

  private void acquire(long timeoutMillis) {
    if (claims.mayHaveRival()) {
      retry(RETRY_MILLIS);
      return;
    }
    open.apply(timeoutMillis).onComplete(opened -> {
      if (opened.succeeded()) {
        Bookmark taken = opened.result();
        if (taken == null) {
          retry(vertx.isClustered() ? CLUSTER_RETRY_MILLIS : RETRY_MILLIS);
        } else {
          acquired(taken);
        }
        registered.tryComplete(this);
      } else if (registered.tryFail(opened.cause())) {
        hook.remove();
        claims.close().onFailure(VertxInternals.exceptionReporter(context));
      } else if (retry(ERROR_RETRY_MILLIS)) {
        VertxInternals.reportException(context, opened.cause());
      }
    });
  }

  private synchronized boolean retry(long millis) {
    if (!over) {
      vertx.setTimer(
          millis,
          due -> acquire(vertx.isClustered() ? CLUSTER_TIMEOUT_MILLIS : STANDBY_TIMEOUT_MILLIS));
    }
    return !over;
  }

  private synchronized void acquired(Bookmark taken) {
    if (over || claims.mayHaveRival()) {
      taken.close().onFailure(VertxInternals.exceptionReporter(context));
      retry(RETRY_MILLIS);
    } else {
      bookmark = taken;
      claims.setRunning(true);
      context.runOnContext(turn -> read(taken));
    }
  }

  private synchronized void read(Bookmark taken) {
    if (!over) {
      isHolding = true;
      taken.onChange(() -> changed(taken));
      target.acquired(() -> update(taken));
      update(taken);
    }
  }

  /** Starts or stops the reader, as its target wants. Runs on the handlers' context. */
  @SuppressWarnings("ReferenceEquality") // only the same instance counts
  private synchronized void update(Bookmark taken) {
    if (over || !isHolding || bookmark != taken) {
      return;
    }
    if (reader == null && target.mayRead()) {
      reader = factory.apply(context, taken);
    }
    if (reader != null && !target.mayRead()) {
      restart();
    } else {
      changed(taken);
    }
  }

  @SuppressWarnings("ReferenceEquality") // only the same instance counts
  private synchronized void changed(Bookmark taken) {
    DurableReader<?> running = reader;
    if (over || !isHolding || bookmark != taken) {
      return;
    }
    if (taken.isStale()) {
      restart();
    } else if (running != null) {
      running.pollRetries();
    }
  }

  private synchronized void restart() {
    DurableReader<?> running = reader;
    if (over || !isHolding) {
      return;
    }
    isHolding = false;
    reader = null;
    (running == null ? Future.<Void>succeededFuture() : running.cancel())
        .eventually(this::release)
        .onFailure(VertxInternals.exceptionReporter(context))
        .onComplete(ended -> lockContext.runOnContext(turn -> retry(1)));
  }

  private synchronized @Nullable DurableReader<?> stop() {
    over = true;
    if (reader != null) {
      reader.stop();
    }
    return reader;
  }

  private synchronized Future<Void> release() {
    Bookmark held = bookmark;
    reader = null;
    bookmark = null;
    if (held != null) {
      claims.setRunning(false);
      released = held.close();
      target.released();
    }
    return released;
  }

  @Override
  public Future<Void> cancel() {
    DurableReader<?> running = stop();
    Future<Void> ended = running == null ? Future.succeededFuture() : running.cancel();
    return ended.eventually(this::release).eventually(claims::close).andThen(end -> hook.remove());
  }
}
