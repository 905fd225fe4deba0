package io.fencewire.bus;

import io.fencewire.bus.message.RoleAnswer.LingerAnswer;
import io.fencewire.bus.message.RoleQuestion.AskLinger;
import io.fencewire.peer.Role;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Delays a part's stop while it dials, and gossip in this JVM has unsent messages but no peer. */
public final class DialWaiter {
  private static final Logger LOG = LoggerFactory.getLogger(DialWaiter.class);
  private static final long POLL_MILLIS = 20;
  private static final long TIMEOUT_MILLIS = 2_000;

  private final Vertx vertx;
  private final NodeBus bus;
  private final BooleanSupplier isDialing;

  /** To be used on the context that may call {@code isDialing}. */
  public DialWaiter(Vertx vertx, NodeBus bus, BooleanSupplier isDialing) {
    this.vertx = vertx;
    this.bus = bus;
    this.isDialing = isDialing;
  }

  /** Succeeds within {@code gossip.linger}. */
  public Future<Void> await() {
    return remainingMillis()
        .compose(millis -> millis <= 0
            ? Future.succeededFuture()
            : ShutdownWaitTracker.record(vertx, millis, Future.future(this::poll)));
  }

  private void poll(Promise<Void> done) {
    vertx.setTimer(
        POLL_MILLIS,
        due -> remainingMillis().onSuccess(millis -> {
          if (millis > 0) {
            poll(done);
          } else {
            done.complete();
          }
        }));
  }

  private Future<Long> remainingMillis() {
    if (!isDialing.getAsBoolean()) {
      return Future.succeededFuture(0L);
    }
    return bus.askHere(
            bus.addresses().role(Role.GOSSIP), new AskLinger(), TIMEOUT_MILLIS, LingerAnswer.class)
        .map(LingerAnswer::remainingMillis)
        .otherwise(problem -> {
          if (!NodeBus.isAbsence(problem)) {
            LOG.warn("Closing without waiting for a dial: {}", problem.toString());
          }
          return 0L;
        });
  }
}
