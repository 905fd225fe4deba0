package io.fencewire.launcher;

import io.fencewire.app.launcher.ClusterSetup;
import io.vertx.core.VertxBuilder;

/** For applications that run on {@code fencewire.jar} and build their own clustered Vert.x. */
public final class Clustering {
  private Clustering() {}

  /** Adds Hazelcast if it is on the class path, set up so that it skips members that don't run. */
  public static VertxBuilder with(VertxBuilder builder) {
    return ClusterSetup.with(builder);
  }
}
