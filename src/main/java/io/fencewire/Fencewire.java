package io.fencewire;

import static io.fencewire.FencewireOptions.given;

import io.fencewire.bus.EventLoopRegistry;
import io.fencewire.bus.VertxInternals;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;

/**
 * The entry point. An application starts a node here, and then uses its {@link Node#network}.
 *
 * <p>This starts a device of a private network, and publishes a message:
 *
 * <pre>{@code
 * FencewireOptions options = new FencewireOptions()
 *     .setPreset(Preset.DEVICE)
 *     .setDataDirectory("/var/lib/shop")
 *     .setInvitation(invitation);
 * Fencewire.start(vertx, options)
 *     .compose(node -> node.network().publish("orders", Buffer.buffer("tea")))
 *     .onFailure(problem -> log("not published: " + problem));
 * }</pre>
 */
public final class Fencewire {
  private Fencewire() {}

  /** Starts a node with the defaults: on loopback, at a free port, with a new identity. */
  public static Future<Node> start(Vertx vertx) {
    return start(vertx, new FencewireOptions());
  }

  /**
   * Starts a node. If a verticle calls this, the node stops when that verticle is undeployed.
   * The first node of an event-loop verticle may share its loop, so that verticle must not block.
   * Handlers that are registered outside a verticle never run on a node's loop.
   *
   * @return completes when the node listens; a failed start releases all its resources
   */
  public static Future<Node> start(Vertx vertx, FencewireOptions options) {
    try {
      given(vertx, "vertx");
      NodeVerticle verticle = new NodeVerticle(given(options, "options"));
      return EventLoopRegistry.of(vertx).asCaller(() -> {
        Context caller = vertx.getOrCreateContext();
        Promise<String> deployed = VertxInternals.promise(caller);
        Future<String> deployment = vertx.deployVerticle(verticle.startedBy(caller));
        if (deployment.failed()) { // a closed Vert.x would call no listener
          return Future.failedFuture(deployment.cause());
        }
        deployment.onComplete(deployed);
        return deployed.future().map(id -> new Node(vertx, verticle.name(), verticle, id));
      });
    } catch (IllegalArgumentException wrong) {
      return Future.failedFuture(wrong); // an argument is null
    }
  }
}
