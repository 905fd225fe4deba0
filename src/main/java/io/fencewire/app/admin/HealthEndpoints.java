package io.fencewire.app.admin;

import io.fencewire.bus.VertxInternals;
import io.fencewire.monitor.HealthProbe;
import io.fencewire.monitor.PartHealth;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.ext.healthchecks.CheckResult;
import io.vertx.ext.healthchecks.HealthChecks;
import io.vertx.ext.healthchecks.Status;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The liveness and readiness checks. A JVM that responds is live. A node is ready if all its roles
 * respond, even without peers: it may be the first node. A clustered JVM must also be a member, and
 * the cluster's data must have backups.
 */
final class HealthEndpoints {
  /** Longer than a role's reply timeout, so that the check can name the silent role. */
  private static final long TIMEOUT_MILLIS = 3 * NodeClient.ANSWER_MILLIS;

  private final HealthChecks live;
  private final HealthChecks ready;

  HealthEndpoints(Vertx vertx, List<NodeClient> nodes, @Nullable String warning) {
    live = HealthChecks.create(vertx);
    live.register("event-loop", status -> status.tryComplete(Status.OK()));
    ready = HealthChecks.create(vertx);
    if (warning != null) {
      ready.register(
          "admin port", status -> status.tryComplete(Status.OK(JsonObject.of("warning", warning))));
    }
    if (vertx.isClustered()) {
      ClusterManager manager = VertxInternals.clusterManager(vertx);
      ready.register(
          "cluster/membership",
          status -> status.tryComplete(status(HealthProbe.membership(vertx))));
      if (manager.getClass().getName().equals(HazelcastHealth.MANAGER)) {
        ready.register("cluster/hazelcast", TIMEOUT_MILLIS, HazelcastHealth.check(vertx));
      }
    }
    for (NodeClient node : nodes) {
      HealthProbe.checks(vertx, node.name())
          .forEach((part, check) -> ready.register(
              node.name() + "/" + part,
              TIMEOUT_MILLIS,
              status -> check
                  .get()
                  .onSuccess(health -> status.tryComplete(status(health)))
                  .onFailure(status::tryFail)));
    }
  }

  void route(Router router) {
    router.get("/health/live").handler(routing -> answer(routing, live.checkStatus()));
    router.get("/health/ready").handler(routing -> answer(routing, ready.checkStatus()));
  }

  private static Status status(PartHealth health) {
    Status status = new Status().setOk(health.isUp());
    return health.data().isEmpty() ? status : status.setData(new JsonObject(health.data()).copy());
  }

  private static void answer(RoutingContext routing, Future<CheckResult> checked) {
    checked.onFailure(routing::fail).onSuccess(result -> {
      routing.response().setStatusCode(CheckResult.isUp(result) ? 200 : 503);
      HttpResponder.send(routing, HttpResponder.JSON, result.toJson().toBuffer());
    });
  }
}
