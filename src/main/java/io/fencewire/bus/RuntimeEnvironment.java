package io.fencewire.bus;

import io.vertx.core.Vertx;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/** The clocks and the randomness of one Vert.x. The simulator supplies its own. */
public record RuntimeEnvironment(
    LongSupplier nanoTime, LongSupplier wallMillis, RandomGenerator random) {
  private static final RuntimeEnvironment SYSTEM = new RuntimeEnvironment(
      System::nanoTime,
      System::currentTimeMillis,
      () -> ThreadLocalRandom.current().nextLong());

  /** A Vert.x with an environment of its own. */
  public interface Provider {
    /** Its environment. */
    RuntimeEnvironment environment();
  }

  /** The environment of this Vert.x. It may be used on any thread. */
  public static RuntimeEnvironment of(Vertx vertx) {
    return vertx instanceof Provider provider ? provider.environment() : SYSTEM;
  }
}
