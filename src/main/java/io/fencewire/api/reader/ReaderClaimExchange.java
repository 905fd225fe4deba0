package io.fencewire.api.reader;

import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.VertxInternals;
import io.fencewire.bus.message.ReaderMessage.ReaderClaim;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.MessageConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Connects a {@link ReaderClaimTracker} to the cluster. Without one it is idle. Thread-safe. */
final class ReaderClaimExchange {
  private final Vertx vertx;
  private final NodeBus bus;
  private final String address;
  private final LongSupplier nanoTime;
  private final ReaderClaimTracker tracker;
  private @Nullable MessageConsumer<ReaderClaim> consumer;
  private long timer = -1;
  private boolean isRunning;
  private boolean isClosed;

  ReaderClaimExchange(Vertx vertx, NodeBus bus, String topic, String name) {
    RuntimeEnvironment environment = RuntimeEnvironment.of(vertx);
    this.vertx = vertx;
    this.bus = bus;
    this.address = bus.addresses().readerClaims(topic, name);
    this.nanoTime = environment.nanoTime();
    this.tracker =
        new ReaderClaimTracker(bus.isClustered() ? environment.random().nextLong() : 0);
  }

  /** Listens on the calling context. The action runs when a running reader must restart. */
  synchronized void start(Runnable onLoss) {
    if (bus.isClustered() && !isClosed) {
      consumer = bus.listen(address, ReaderClaim.class, message -> {
        if (mustStop(message.body())) {
          onLoss.run();
        }
      });
      tick();
      timer = vertx.setPeriodic(ReaderClaimTracker.INTERVAL_MILLIS, due -> {
        if (tick()) {
          onLoss.run();
        }
      });
    }
  }

  private synchronized boolean mustStop(ReaderClaim claim) {
    return tracker.received(claim, nanoTime.getAsLong());
  }

  /** Whether another JVM reads, or may do so unnoticed. */
  synchronized boolean mayHaveRival() {
    long now = nanoTime.getAsLong();
    return tracker.hasRival(now) || !tracker.isSure(now);
  }

  /** Whether the running reader may hand out a message. */
  synchronized boolean hasClaim() {
    return isRunning && tracker.isSure(nanoTime.getAsLong());
  }

  /** Repeats the claim. Returns whether it is lost. */
  private synchronized boolean tick() {
    boolean isLost = tracker.tick(bus.members().size(), nanoTime.getAsLong());
    if (hasClaim()) {
      bus.publish(address, tracker.claim(true));
    }
    return isLost;
  }

  synchronized void setRunning(boolean value) {
    if (isRunning != value && consumer != null && !VertxInternals.isClosed(vertx)) {
      bus.publish(address, tracker.claim(value));
    }
    isRunning = value;
  }

  synchronized Future<Void> close() {
    setRunning(false);
    isClosed = true;
    MessageConsumer<ReaderClaim> listening = consumer;
    consumer = null;
    if (listening == null) {
      return Future.succeededFuture();
    }
    vertx.cancelTimer(timer);
    return bus.stop(listening);
  }
}
