package io.fencewire.app.devnet;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.LoggedWarnings;
import io.fencewire.peer.Transport;
import io.vertx.core.Vertx;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A small devnet, from its start to its report. */
class DevnetRunnerTest {
  private final ByteArrayOutputStream shown = new ByteArrayOutputStream();

  @Test
  @Tag("slow")
  void aFewNodesFormANetworkAndItIsSoundAlsoIfSomeCannotBeDialled() throws TimeoutException {
    Vertx vertx = Vertx.vertx();
    try (LoggedWarnings log = new LoggedWarnings()) {
      DevnetReport report = DevnetRunner.run(
              vertx, options(), new PrintStream(shown, true, StandardCharsets.UTF_8), false)
          .await(2, TimeUnit.MINUTES);

      assertThat(report.problems()).isEmpty();
      assertThat(log.lines()).noneMatch(line -> line.contains("has acknowledged messages"));
      assertThat(report.formed().seconds()).isNotNull();
      assertThat(report.requests().asked()).isPositive();
      assertThat(shown.toString(StandardCharsets.UTF_8))
          .contains("connections, ", "expect no rotation: --rotate-every");
      assertThat(Thread.getAllStackTraces().keySet())
          .as("the threads whose lateness excuses a handshake are those that handshakes wait for")
          .filteredOn(thread -> thread.getName().startsWith(MachineLag.HANDSHAKES))
          .hasSize(Math.max(1, Runtime.getRuntime().availableProcessors() / 2));
    } finally {
      vertx.close().await(10, TimeUnit.SECONDS);
    }
  }

  private static DevnetOptions options() {
    return new DevnetOptions(
        6,
        3,
        Duration.ofSeconds(3),
        20,
        Duration.ofSeconds(30),
        0,
        Transport.PLAIN,
        1,
        DevnetOptions.NO_ADMIN,
        7,
        null,
        null);
  }
}
