package io.fencewire.app.launcher;

import io.vertx.core.VertxBuilder;
import io.vertx.core.eventbus.EventBusOptions;
import io.vertx.core.json.JsonObject;
import io.vertx.spi.cluster.hazelcast.ConfigUtil;
import java.lang.reflect.Field;
import org.jspecify.annotations.Nullable;

/** Sets the event bus defaults and the cluster manager of a clustered Vert.x. */
public final class ClusterSetup {
  private static final String BUS = "eventBusOptions";
  private static final int CONNECT_MILLIS = 2_000;
  private static final long PING_MILLIS = 5_000;

  private ClusterSetup() {}

  /**
   * Adds event bus defaults to the options. Vert.x reads a missing number in {@code
   * eventBusOptions} as 0, and then fails to start. The timeouts detect an unreachable JVM in
   * seconds instead of a minute.
   */
  static JsonObject options(@Nullable JsonObject given) {
    JsonObject options = given == null ? new JsonObject() : given.copy();
    JsonObject bus = new EventBusOptions()
        .setConnectTimeout(CONNECT_MILLIS)
        .setClusterPingInterval(PING_MILLIS)
        .setClusterPingReplyInterval(PING_MILLIS)
        .toJson();
    return options.put(BUS, bus.mergeIn(options.getJsonObject(BUS, new JsonObject())));
  }

  /**
   * The builder, with Hazelcast if it is there; else with whatever the class path offers. The
   * runnable jar does not list it as a service, so that a start without a cluster loads no class of
   * it.
   */
  public static VertxBuilder with(VertxBuilder builder) {
    if (!ClusterCheck.hasHazelcast()) {
      return builder;
    }
    suppressUnsafeWarning();
    return builder.withClusterManager(ReachableClusterMembers.manager(ConfigUtil.loadConfig()));
  }

  /**
   * Hazelcast uses {@code sun.misc.Unsafe}, of which the JDK warns once, and an operator can do nothing about that. A jar can't
   * set the JVM's option against the warning, so this marks it as given.
   */
  private static void suppressUnsafeWarning() {
    try {
      Field warned = Class.forName("sun.misc.Unsafe").getDeclaredField("memoryAccessWarned");
      warned.setAccessible(true);
      warned.setBoolean(null, true);
    } catch (ReflectiveOperationException otherJdk) {
      // then the warning is printed, and the node works all the same
    }
  }
}
