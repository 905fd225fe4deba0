package io.fencewire.bus;

import io.fencewire.bus.message.LanMessage;
import io.fencewire.peer.Role;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** Waits until a short-lived node with LAN discovery has found its peers. */
public final class LanJoinWaiter {
  private static final long POLL_MILLIS = 50;
  private static final long ANSWER_MILLIS = 5_000;

  private LanJoinWaiter() {}

  /** Fails after the timeout with an {@link IllegalStateException} that names the obstacle. */
  public static Future<Void> await(Vertx vertx, String node, Duration timeout) {
    LongSupplier clock = RuntimeEnvironment.of(vertx).nanoTime();
    long deadline = clock.getAsLong() + timeout.toNanos();
    NodeBus bus = new NodeBus(vertx, node);
    return Future.future(done -> poll(vertx, bus, () -> clock.getAsLong() - deadline >= 0, done));
  }

  private static void poll(Vertx vertx, NodeBus bus, BooleanSupplier isLate, Promise<Void> done) {
    bus.ask(
            bus.addresses().role(Role.REFRESH),
            new LanMessage.AskJoined(),
            ANSWER_MILLIS,
            LanMessage.Joined.class)
        .onFailure(done::fail)
        .onSuccess(joined -> {
          if (joined.isDone() || (isLate.getAsBoolean() && joined.obstacle().isEmpty())) {
            done.complete();
          } else if (isLate.getAsBoolean()) {
            done.fail(new IllegalStateException("found no node on the LAN. " + joined.obstacle()));
          } else {
            vertx.setTimer(POLL_MILLIS, due -> poll(vertx, bus, isLate, done));
          }
        });
  }
}
