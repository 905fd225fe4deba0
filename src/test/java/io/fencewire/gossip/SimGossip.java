package io.fencewire.gossip;

import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.sim.Actor;
import io.vertx.core.Deployable;

/** Makes the verticle of this room for the simulator: its clocks and its dice are an actor's. */
public final class SimGossip {
  private SimGossip() {}

  /** The real verticle, on simulated ground. */
  public static Deployable of(
      String node, GossipOptions options, SigningIdentity identity, long start, Actor actor) {
    return new GossipVerticle(
        node,
        options,
        identity,
        start,
        null,
        actor.world().generator(),
        actor::nanoTime,
        actor::wallMillis);
  }
}
