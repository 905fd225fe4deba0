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
 * Whether this JVM lives, and whether its nodes are ready. A JVM that can answer at all is live. A
 * node is ready if each of its parts answers, also without peers: it may be the first one.
 * Where Vert.x is clustered, this JVM must be in the cluster too, and what the cluster keeps must
 * be safe.
 */
final class HealthEndpoints {
  /** Beyond what an answer may take, so that the silent part is named. */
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

  /** Whether this JVM is one of the cluster it sees; one that is alone there may be the first. */
  private static void membership(ClusterManager manager, Promise<Status> status) {
    try {
      List<String> members = manager.getNodes();
      status.tryComplete(
          members.contains(manager.getNodeId())
              ? Status.OK(new JsonObject().put("members", members.size()))
              : down("this JVM is no member of the cluster that it sees"));
    } catch (IllegalStateException left) {
      status.tryComplete(down("this JVM is no member of the cluster: " + left.getMessage()));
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
                        .put("disk", "messages are kept in memory alone; the log says why"))
                    : Status.OK()));
  }

  /** Whether a journal can't be written. The node goes on, so it is ready all the same. */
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
