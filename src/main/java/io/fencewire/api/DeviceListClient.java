package io.fencewire.api;

import io.fencewire.bus.JsonBus;
import io.fencewire.bus.NodeBus;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;

/** Sends queries about devices and traces to the node's device service, in whichever JVM that runs. */
record DeviceListClient(Vertx vertx, NodeBus bus, ServerDirectory servers) {
  private static final long ANSWER_MILLIS = 25_000;

  Future<JsonObject> ask(JsonObject query) {
    return ask(query, ANSWER_MILLIS);
  }

  Future<JsonObject> ask(JsonObject query, long timeoutMillis) {
    return new JsonBus(vertx, bus)
        .askNear(bus.addresses().devices(), query, timeoutMillis)
        .compose(
            reply -> reply.containsKey("error")
                ? Future.failedFuture(failure(reply))
                : Future.succeededFuture(reply),
            problem -> NodeBus.isAbsence(problem)
                ? servers.absent()
                : Future.failedFuture(new IllegalStateException(
                    "the device list did not answer within " + timeoutMillis + " ms")));
  }

  static RuntimeException failure(JsonObject reply) {
    String error = reply.getString("error");
    if (reply.getBoolean("isDenied", false)) {
      return new PermissionDeniedException(error);
    }
    return reply.getBoolean("isArgument", false)
        ? new IllegalArgumentException(error)
        : new IllegalStateException(error);
  }
}
