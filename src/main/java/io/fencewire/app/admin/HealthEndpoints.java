package io.fencewire.app.admin;

import io.fencewire.bus.VertxInternals;
import io.fencewire.peer.Role;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.ext.healthchecks.CheckResult;
import io.vertx.ext.healthchecks.HealthChecks;
import io.vertx.ext.healthchecks.Status;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.List;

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

  HealthEndpoints(Vertx vertx, List<NodeClient> nodes) {
    live = HealthChecks.create(vertx);
    live.register("event-loop", status -> status.tryComplete(Status.OK()));
    ready = HealthChecks.create(vertx);
    if (vertx.isClustered()) {
      ClusterManager manager = VertxInternals.clusterManager(vertx);
      ready.register("cluster/membership", status -> membership(manager, status));
      if (manager.getClass().getName().equals(HazelcastHealth.MANAGER)) {
        ready.register("cluster/hazelcast", TIMEOUT_MILLIS, HazelcastHealth.check(vertx));
      }
    }
    for (NodeClient node : nodes) {
      ready.register(node.name() + "/server", TIMEOUT_MILLIS, status -> servers(node, status));
      for (Role role : NodeClient.ROLES) {
        ready.register(
            node.name() + "/" + role.word(), TIMEOUT_MILLIS, status -> role(node, role, status));
      }
    }
  }

  void route(Router router) {
    router.get("/health/live").handler(routing -> answer(routing, live.checkStatus()));
    router.get("/health/ready").handler(routing -> answer(routing, ready.checkStatus()));
  }

  /** Whether this JVM is a cluster member. A single member passes: it may be the first. */
  private static void membership(ClusterManager manager, Promise<Status> status) {
    try {
      List<String> members = manager.getNodes();
      status.tryComplete(
          members.contains(manager.getNodeId())
              ? Status.OK(new JsonObject().put("members", members.size()))
              : down("this JVM is not a member of the cluster that it sees"));
    } catch (IllegalStateException left) {
      status.tryComplete(down("this JVM is not a member of the cluster: " + left.getMessage()));
    }
  }

  private static void servers(NodeClient node, Promise<Status> status) {
    node.servers().onComplete(answer -> {
      if (answer.succeeded() && !answer.result().isEmpty()) {
        long held = answer.result().values().stream()
            .mapToLong(stats -> stats.gauges().getOrDefault("held", 0L))
            .sum();
        status.tryComplete(Status.OK(
            new JsonObject().put("servers", answer.result().size()).put("connections", held)));
      } else {
        status.tryComplete(down("no server of node '" + node.name() + "' answers"));
      }
    });
  }

  private static void role(NodeClient node, Role role, Promise<Status> status) {
    node.role(role)
        .onComplete(answer -> status.tryComplete(
            answer.failed()
                ? down(String.valueOf(answer.cause().getMessage()))
                : isDiskFailing(answer.result())
                    ? Status.OK(new JsonObject()
                        .put("disk", "messages are kept in memory only; see the log for the cause"))
                    : Status.OK()));
  }

  /** Whether disk writes fail. The node keeps running, so it is still ready. */
  private static boolean isDiskFailing(NodeMetrics.Part part) {
    return part.stats().gauges().getOrDefault("disk_failing", 0L) > 0;
  }

  private static Status down(String reason) {
    return Status.KO(new JsonObject().put("reason", reason));
  }

  private static void answer(RoutingContext routing, Future<CheckResult> checked) {
    checked.onFailure(routing::fail).onSuccess(result -> {
      routing.response().setStatusCode(CheckResult.isUp(result) ? 200 : 503);
      HttpResponder.send(routing, HttpResponder.JSON, result.toJson().toBuffer());
    });
  }
}
