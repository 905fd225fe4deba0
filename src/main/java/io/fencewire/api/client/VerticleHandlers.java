package io.fencewire.api.client;

import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.bus.DrainVerticle;
import io.fencewire.bus.JobRegistry;
import io.fencewire.bus.VertxInternals;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;

/** The handlers of one verticle instance. A child verticle drains them before that stops. */
public final class VerticleHandlers {
  private final List<Subscription> all = new ArrayList<>();
  private final Future<String> deployed;

  private VerticleHandlers(Vertx vertx) {
    deployed = vertx.deployVerticle(new DrainVerticle(
        () -> Future.join(list().stream().map(Subscription::cancel).toList())));
  }

  /** Cancels a handler before the calling verticle stops. */
  public static Future<String> drainOnUndeploy(
      Vertx vertx, Subscription handler, JobRegistry.Handler jobs) {
    Context context = vertx.getOrCreateContext();
    if (!VertxInternals.isDeployment(context)) {
      return Future.succeededFuture();
    }
    VerticleHandlers all = (VerticleHandlers) VertxInternals.contextData(context)
        .computeIfAbsent(VerticleHandlers.class, none -> new VerticleHandlers(vertx));
    all.add(handler);
    jobs.whenRemoved().onComplete(removed -> all.remove(handler));
    return all.deployed;
  }

  private synchronized void add(Subscription handler) {
    all.add(handler);
  }

  private synchronized void remove(Subscription handler) {
    all.remove(handler);
  }

  private synchronized List<Subscription> list() {
    return List.copyOf(all);
  }
}
