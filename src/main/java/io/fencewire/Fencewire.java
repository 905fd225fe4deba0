package io.fencewire;

import static io.fencewire.FencewireOptions.given;

import io.vertx.core.Future;
import io.vertx.core.Vertx;

/** The entry point. An application starts a node here, and then uses its {@link Node#network}. */
public final class Fencewire {
  private Fencewire() {}

  /** Starts a node with the defaults: on loopback, at a free port, with a new identity. */
  public static Future<Node> start(Vertx vertx) {
    return start(vertx, new FencewireOptions());
  }

  /**
   * Starts a node. If a verticle calls this, the node stops when that verticle is undeployed.
   * The node shares the caller's event loop, unless another loop has fewer nodes. So code that blocks
   * that loop stops the node.
   *
   * @return completes when the node listens; a failed start releases all its resources
   */
  public static Future<Node> start(Vertx vertx, FencewireOptions options) {
    try {
      given(vertx, "vertx");
      NodeVerticle verticle =
          new NodeVerticle(given(options, "options")).beside(vertx.getOrCreateContext());
      return vertx
          .deployVerticle(verticle)
          .map(id -> new Node(vertx, verticle.name(), verticle, id));
    } catch (IllegalArgumentException wrong) {
      return Future.failedFuture(wrong); // null, or two keys that don't go together
    }
  }
}
