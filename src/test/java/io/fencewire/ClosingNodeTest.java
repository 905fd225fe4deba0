package io.fencewire;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.ListenAddress;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node closes beside dialling peers and a running application. */
class ClosingNodeTest {
  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void stop() {
    await(vertx.close());
  }

  @Test
  @Tag("slow")
  void aFloodOfDialsNeitherDelaysTheCloseNorCausesWarnings() throws InterruptedException {
    try (LoggedWarnings warnings = new LoggedWarnings()) {
      for (int round = 0; round < 20; round++) {
        Node node = await(Fencewire.start(vertx, new FencewireOptions().set("server.loops", 2)));
        CountDownLatch dials = new CountDownLatch(20);
        CompletableFuture<Void> refused =
            OwnThread.run(() -> dialUntilRefused(ListenAddress.parse(node.address()), dials));
        assertThat(dials.await(30, TimeUnit.SECONDS)).isTrue();

        await(node.close());
        refused.join();
      }

      assertThat(warnings.lines()).noneMatch(line -> line.contains("accepted channel"));
    }
  }

  @Test
  void theApplicationsFirstTimerSurvives() {
    long timer = vertx.setPeriodic(60_000, due -> {});
    assertThat(timer).as("also the default of a long field").isZero();

    await(await(Fencewire.start(vertx)).close());

    assertThat(vertx.cancelTimer(timer)).as("the timer was still set").isTrue();
  }

  private static void dialUntilRefused(ListenAddress address, CountDownLatch dials) {
    try {
      while (true) {
        new Socket(address.ip(), address.port()).close();
        dials.countDown();
      }
    } catch (IOException closed) {
      assertThat(dials.getCount()).as("dials that are left at %s", closed).isZero();
    }
  }
}
