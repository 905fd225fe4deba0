package io.fencewire;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.EventLoopBudget;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Other tests assert right after a turn, so it must cover deferred deliveries. */
class OneContextTest {
  private final Vertx vertx = Vertx.vertx();
  private final AtomicBoolean isDelivered = new AtomicBoolean();

  @AfterEach
  void stop() {
    Ear.await(vertx.close());
  }

  @Test
  void aTurnWaitsForWorkThatABusyLoopHasDeferred() {
    new OneContext(vertx).turn(() -> {
      Context context = vertx.getOrCreateContext();
      while (!EventLoopBudget.isSpent(context)) {
        Thread.onSpinWait();
      }
      EventLoopBudget.run(context, () -> isDelivered.set(true));
      keepBusy(context);
    });

    assertThat(isDelivered).isTrue();
  }

  private void keepBusy(Context context) {
    if (!isDelivered.get()) {
      context.runOnContext(turn -> keepBusy(context));
    }
  }
}
