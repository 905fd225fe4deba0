package io.fencewire.routers;

import io.vertx.core.json.JsonObject;
import java.util.concurrent.CompletableFuture;

/** One node of a {@link NodeHost}, as the harness sees it. */
record HostedNode(NodeProcess host, String name, String identity) {
  CompletableFuture<JsonObject> begin(String what, JsonObject more) {
    return host.begin(what, more.copy().put("node", name));
  }

  JsonObject ask(String what, JsonObject more) {
    return NodeProcess.await(begin(what, more));
  }

  /** The {@code kind} and {@code reason} of the path to a peer. */
  JsonObject path(HostedNode peer) {
    return ask("path", to(peer));
  }

  /** Opens a stream, and waits up to so long for a direct path. Adds {@code millis} to the path. */
  CompletableFuture<JsonObject> upgrade(HostedNode peer, long millis) {
    return begin("upgrade", to(peer).put("millis", millis))
        .exceptionally(problem -> new JsonObject()
            .put("kind", "FAILED")
            .put("reason", problem.getMessage())
            .put("millis", millis));
  }

  /** Whether the peer answers a request correctly. */
  CompletableFuture<Boolean> isAnsweredBy(HostedNode peer) {
    return begin("ask", to(peer).put("times", 1))
        .thenApply(told -> told.getJsonArray("failures").isEmpty());
  }

  /** Sends one stream, and returns its seconds. Throws if its length or checksum is wrong. */
  double push(HostedNode peer, long bytes) {
    return NodeProcess.await(beginPush(peer, bytes));
  }

  CompletableFuture<Double> beginPush(HostedNode peer, long bytes) {
    return begin("push", to(peer).put("streams", 1).put("bytes", bytes))
        .thenApply(told -> told.getDouble("seconds"));
  }

  private static JsonObject to(HostedNode peer) {
    return new JsonObject().put("peer", peer.identity);
  }
}
