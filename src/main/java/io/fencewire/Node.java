package io.fencewire;

import io.fencewire.api.PeerNetwork;
import io.fencewire.peer.PeerId;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import org.jspecify.annotations.Nullable;

/** A node that is embedded in an application. {@link Fencewire#start} creates one. */
public final class Node {
  private final Vertx vertx;
  private final String name;
  private final NodeVerticle verticle;
  private final String deployment;
  private final PeerNetwork network;
  private @Nullable Future<Void> closed;

  Node(Vertx vertx, String name, NodeVerticle verticle, String deployment) {
    this.vertx = vertx;
    this.name = name;
    this.verticle = verticle;
    this.deployment = deployment;
    this.network = PeerNetwork.of(vertx, name);
  }

  /** The node's name. Other verticles reach the node with {@code PeerNetwork.of(vertx, name)}. */
  public String name() {
    return name;
  }

  /** The identity by which peers know the node. */
  public PeerId identity() {
    return verticle.identity();
  }

  /**
   * The listen address, as {@code ip:port}. Other nodes dial it. If it is {@code 0.0.0.0}, they
   * need an address of this machine instead.
   */
  public String address() {
    return verticle.listening().toString();
  }

  /** The messaging API of this node. */
  public PeerNetwork network() {
    return network;
  }

  /** Disconnects from the peers gracefully, and releases the port, name and key. Idempotent. */
  public synchronized Future<Void> close() {
    if (closed == null) {
      // It may have been undeployed with the verticle that started it.
      closed = vertx.deploymentIDs().contains(deployment)
          ? vertx.undeploy(deployment)
          : Future.succeededFuture();
    }
    return closed;
  }
}
