package io.fencewire.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.DeviceQuery;
import io.fencewire.api.DeviceStatus;
import io.fencewire.api.NotReplicatedException;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.TopicPattern;
import io.fencewire.bus.NodeBus;
import io.fencewire.monitor.DegradationProbe;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A device publishes a scan while it is cut off, and its own retention rule deletes that before a hub has it. */
@Tag("slow")
class ExpiredUploadTest {
  private final PresetScenario net = new PresetScenario(true);
  private final SimLan lan = new SimLan(net.fleet.net);
  private final PresetHost device = net.add(PresetHost.Kind.DEVICE, lan);
  private final ConsumerHistory archive =
      new ConsumerHistory(PresetTopic.ARCHIVE, PresetTopic.SCANS, null);

  @AfterEach
  void close() {
    net.close();
  }

  /** The device stays cut off. */
  private void loseAScan() {
    net.fleet.ledger.consumers.add(archive);
    net.hubs.forEach(hub -> hub.groups.add(archive.name));
    device.configuration.set(
        "gossip.retention",
        JsonArray.of(JsonObject.of("topic", "scans/*", "keep", "1MiB", "keepFor", "1m")));
    net.start(host -> host.configuration.set("storage.maxBytes", "8MiB"));
    Publication first = scan();
    net.run(20);
    assertThat(archive.isDoneWith(first)).isTrue();
    cut(true);
    scan();
    net.run(100);
  }

  private Publication scan() {
    Publication scan =
        net.fleet.ledger.create(device, PresetTopic.SCANS, 5_000, false, net.world.now());
    device.onApplication(application -> application.publish(scan, false));
    return scan;
  }

  private void cut(boolean isCut) {
    net.fleet.hosts.stream()
        .filter(host -> !host.equals(device))
        .forEach(host -> net.cut(device, host, isCut));
  }

  private @Nullable Throwable flush(PublishOptions options) {
    return net.call(device, application -> application.peers.flush(options)).cause();
  }

  private Map<String, String> health() {
    return net.call(
            device,
            application ->
                DegradationProbe.causes(new NodeBus(application.vertx(), device.toString())))
        .result();
  }

  private DeviceStatus row() {
    return net
        .call(net.hubs.get(0), hub -> hub.peers.devices(new DeviceQuery()))
        .result()
        .devices()
        .stream()
        .filter(row -> row.name().equals(device.member))
        .findFirst()
        .orElseThrow();
  }

  @ParameterizedTest(name = "with a gateway: {0}, with a restart: {1}")
  @CsvSource({"false, false", "false, true", "true, false"})
  void theGroupReportsAGapSoonAfterTheDeviceIsBack(boolean hasGateway, boolean restarts) {
    if (hasGateway) {
      net.add(PresetHost.Kind.GATEWAY, lan);
    }
    loseAScan();
    if (restarts) {
      net.restart(device);
    }
    cut(false);
    net.run(90);

    for (PresetHost host : net.hubs) {
      assertThat(net.call(host, hub -> hub.peers.groups()).result())
          .allSatisfy(group -> assertThat(group.lag()).isZero());
      assertThat(net.call(
                  host,
                  hub -> hub.peers
                      .topics(TopicPattern.of(PresetTopic.SCANS.pattern()))
                      .skipped(archive.name))
              .result())
          .hasSize(1);
    }
  }

  @Test
  void healthAndTheDeviceListShowTheLossUntilAFlushAcceptsIt() {
    loseAScan();
    assertThat(health().get("loss")).startsWith("1 own message was deleted");
    net.restart(device);
    cut(false);
    net.run(90);
    assertThat(row().causes()).containsExactly("loss");

    assertThat(flush(new PublishOptions())).isNotNull();
    assertThat(health()).containsOnlyKeys("loss");
    assertThat(flush(new PublishOptions().setAcceptLoss(true))).isNull();
    net.run(1);
    device.kill(true);
    device.start();
    net.run(20);
    assertThat(flush(new PublishOptions())).isNull();
    net.run(90);
    assertThat(row().causes()).isEmpty();
  }

  @Test
  void aFlushTellsTheLostMessageFromThoseThatStillWait() {
    loseAScan();
    net.send(device, PresetTopic.ORDERS);
    net.send(device, PresetTopic.ORDERS);
    net.run(1);
    // No hub can confirm the first scan either.
    assertThat(flush(new PublishOptions()))
        .isInstanceOf(NotReplicatedException.class)
        .hasMessageStartingWith("flush failed with 4 messages")
        .hasMessageContaining("the loss concerns 1 of them");

    cut(false);
    net.run(60);
    assertThat(flush(new PublishOptions()))
        .hasMessageStartingWith("flush failed with 1 message that has 0 of")
        .hasMessageContaining("until one accepts the loss");
  }
}
