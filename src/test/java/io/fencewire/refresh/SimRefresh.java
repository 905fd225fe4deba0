package io.fencewire.refresh;

import io.fencewire.sim.Actor;
import io.vertx.core.Future;
import java.util.List;

/** Makes the verticle of this room for the simulator: its clock and its dice are an actor's. */
public final class SimRefresh {
  private SimRefresh() {}

  /** The real verticle, on simulated ground. */
  public static RefreshVerticle of(String node, RefreshOptions options, Actor actor) {
    return new RefreshVerticle(
        node,
        options,
        () -> Future.succeededFuture(List.of()),
        actor.world().generator(),
        actor::nanoTime);
  }
}
