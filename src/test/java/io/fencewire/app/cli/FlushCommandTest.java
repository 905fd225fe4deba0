package io.fencewire.app.cli;

import static io.fencewire.PrivateNetworkFixture.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.FleetFixture;
import io.fencewire.Node;
import io.fencewire.options.AdminOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code flush}, at a real device whose retention rule evicts unsent messages. */
@Tag("slow")
class FlushCommandTest {
  private static final String TOPIC = "orders/north-1";

  private int port;

  private CommandRun flush(String... arguments) {
    return CommandRun.of(
        Map.of(),
        Stream.concat(Stream.of("flush", "--admin=" + port), Stream.of(arguments))
            .toArray(String[]::new));
  }

  private static boolean showsLoss(Node device) {
    return await(device.health()).causes().containsKey("loss");
  }

  @Test
  void itWaitsForCopiesAndEndsALossOnlyWhenTold(@TempDir Path folder) {
    try (FleetFixture fleet = new FleetFixture(folder)) {
      Node device = fleet.start(fleet
          .invite("station", List.of("north-1"))
          .get(0)
          .set("gossip.retention", JsonArray.of(JsonObject.of("topic", TOPIC, "keep", "1MiB")))
          .set("cache.maxBytes", "1MiB"));
      port = fleet.openAdmin(device, AdminOptions.at(0));
      await(device.network().topic(TOPIC).publish(Buffer.buffer("tea")));
      assertThat(flush().out()).isEqualToIgnoringNewLines("no message or file waits for a copy");

      fleet.hubs.forEach(hub -> await(hub.close()));
      await(device.network().topic(TOPIC).publish(Buffer.buffer("milk")));
      CommandRun offline = flush("--timeout=1s");
      assertThat(offline.code()).isOne();
      assertThat(offline.err()).contains("timed out after 1000 ms");
      assertThat(flush("orders/*").code()).as("a usage error").isEqualTo(2);

      for (int i = 0; i < 100; i++) {
        await(device.network().topic(TOPIC).publish(Buffer.buffer(new byte[50_000])));
      }
      fleet.until("the device shows the loss", () -> showsLoss(device));
      fleet.restartHubs();
      CommandRun named = flush();
      assertThat(named.code()).isOne();
      assertThat(named.err()).contains("of '" + TOPIC + "'", "were evicted here");
      assertThat(showsLoss(device)).isTrue();

      CommandRun accepted = flush("--accept-loss", "--timeout=2m");
      assertThat(accepted.code()).as(accepted.err()).isZero();
      assertThat(showsLoss(device)).isFalse();
    }
  }
}
