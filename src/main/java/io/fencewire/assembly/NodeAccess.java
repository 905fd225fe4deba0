package io.fencewire.assembly;

import io.vertx.core.Future;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Lets the Spring integration drain a {@code Node}, which has no public method for that. */
public final class NodeAccess {
  private static volatile @Nullable Function<Object, Future<Void>> drainer;

  private NodeAccess() {}

  /** Called once, by the static initializer of {@code Node}. */
  public static void install(Function<Object, Future<Void>> drain) {
    drainer = drain;
  }

  /** Makes a {@code Node} take no more jobs, and waits for the running ones. */
  public static Future<Void> drain(Object node) {
    return Objects.requireNonNull(drainer, "no node has been started").apply(node);
  }
}
