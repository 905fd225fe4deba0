package io.fencewire.bus;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Context;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class BurstSplitterTest {
  private final Vertx vertx = Vertx.vertx();
  private final Context context = vertx.getOrCreateContext();
  private final BurstSplitter splitter = new BurstSplitter(context, 2);

  @AfterEach
  void close() {
    vertx.close().await();
  }

  @Test
  void theFirstPartOfEachBurstEndsBeforeTheRestBegins() throws TimeoutException {
    for (int round = 0; round < 2; round++) {
      assertThat(burst(5)).isEqualTo("+1 +2 -1 -2 +3 +4 +5 -3 -4 -5");
    }
  }

  /** Each task begins (+), and ends (-) in a later task of the loop. */
  private String burst(int tasks) throws TimeoutException {
    List<String> steps = new ArrayList<>();
    Promise<String> all = Promise.promise();
    context.runOnContext(turn -> {
      for (int i = 1; i <= tasks; i++) {
        int task = i;
        splitter.run(() -> {
          steps.add("+" + task);
          context.runOnContext(later -> {
            steps.add("-" + task);
            if (steps.size() == 2 * tasks) {
              all.complete(String.join(" ", steps));
            }
          });
        });
      }
    });
    return all.future().await(30, TimeUnit.SECONDS);
  }
}
