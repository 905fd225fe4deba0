package io.fencewire.sim;

import static io.fencewire.sim.FleetSchedule.app;
import static io.fencewire.sim.ReplicaNetwork.SECOND;
import static io.fencewire.sim.SiteNetwork.UP;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.PublishOptions;
import io.fencewire.peer.MessageId;
import io.fencewire.storage.journal.Backpressure;
import io.fencewire.storage.journal.RetentionRule;
import io.fencewire.storage.journal.StorageRules;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A gateway acknowledges a sensor's readings and loses them before the hub has them. */
@Tag("slow")
class GatewayOutageTest {
  private static final long KEEP = 32 << 10;

  private final Set<MessageId> published = new HashSet<>();

  enum Loss {
    EXPIRY,
    EVICTION,
    RESTORE
  }

  @ParameterizedTest(name = "seed {0}, {1}, refusing rule: {2}")
  @CsvSource({"2, EVICTION, false", "3, RESTORE, false", "4, EXPIRY, true", "5, EVICTION, true"})
  void theHubGetsThemFromTheSensor(long seed, Loss loss, boolean refuses) {
    SiteNetwork sites =
        new SiteNetwork(new World(new SeededChoices(seed), Trace.silent()), false, true);
    ReplicaHost sensor = sites.devices.get(0);
    sites.gateway.memoryBytes = 8 << 10;
    sensor.memoryBytes = 8 << 10;
    retain(sites.hub, new RetentionRule(UP, 1 << 20, null, null));
    if (loss != Loss.RESTORE) {
      retain(
          sites.gateway,
          new RetentionRule(
              UP,
              loss == Loss.EXPIRY ? 8 * KEEP : KEEP / 2,
              loss == Loss.EXPIRY ? Duration.ofSeconds(20) : null,
              null));
    }
    if (refuses) {
      retain(
          sensor,
          new RetentionRule(UP, KEEP, null, new Backpressure(List.of(), Backpressure.NO_SHARE)));
    }
    List.of(sites.hub, sites.backend, sites.gateway, sensor).forEach(ReplicaHost::start);
    sites.run(20);
    sites.gateway.backUp();
    sites.cutUplink(true);
    publish(sites, 100);
    if (loss == Loss.RESTORE) {
      sites.gateway.restore();
    }
    sites.run(400);
    sites.cutUplink(false);
    sites.run(200);

    assertThat(sites.world.violation()).isNull();
    assertThat(sites.hub.storedIds(UP).size())
        .as("seed %d: at the hub", seed)
        .isEqualTo(published.size())
        .isPositive();

    int before = published.size();
    publish(sites, 100);
    assertThat(published.size() - before).as("accepted afterwards").isEqualTo(100);
  }

  @Test
  void theHubFetchesWhatTheGatewayEvictsBehindASlowUplink() {
    SiteNetwork sites =
        new SiteNetwork(new World(new SeededChoices(1), Trace.silent()), false, true);
    ReplicaHost sensor = sites.devices.get(0);
    sites.gateway.memoryBytes = 8 << 10;
    retain(sites.hub, new RetentionRule(UP, 1 << 20, null, null));
    retain(sites.gateway, new RetentionRule(UP, KEEP / 2, null, null));
    sites.network.net.narrow(
        sites.gateway.address, sites.hub.address, new SimNet.SharedLink(1_500));
    List.of(sites.hub, sites.backend, sites.gateway, sensor).forEach(ReplicaHost::start);
    sites.run(200);
    for (int i = 0; i < 200; i++) {
      app(sensor)
          .after(
              i * SECOND / 8,
              () -> app(sensor)
                  .peers()
                  .publish(
                      UP,
                      sites.network.ledger.newBody(SiteNetwork.id(sensor), UP),
                      new PublishOptions())
                  .onSuccess(published::add));
    }
    sites.run(400);

    assertThat(sites.world.violation()).isNull();
    assertThat(sites.hub.storedIds(UP).size()).isEqualTo(published.size()).isEqualTo(200);
  }

  @ParameterizedTest(name = "{0}, {1} before the outage, read at the hub: {2}")
  @CsvSource({"EVICTION, 3, true", "EXPIRY, 0, false", "EXPIRY, 3, true"})
  void readersGetAGapForWhatTheSensorHasLostToo(Loss loss, int before, boolean hubReads) {
    SiteNetwork sites =
        new SiteNetwork(new World(new SeededChoices(6), Trace.silent()), false, true);
    ReplicaHost sensor = sites.devices.get(0);
    for (ReplicaHost host : List.of(sensor, sites.gateway)) {
      host.memoryBytes = 8 << 10;
      retain(
          host,
          new RetentionRule(
              UP, KEEP / 2, loss == Loss.EXPIRY ? Duration.ofSeconds(20) : null, null));
    }
    List.of(sites.hub, sites.backend, sites.gateway, sensor).forEach(ReplicaHost::start);
    sites.run(20);
    List<Set<Long>> told = new ArrayList<>(List.of(readOrInGap(sites.backend)));
    if (hubReads) {
      told.add(readOrInGap(sites.hub));
    }
    publish(sites, before);
    sites.cutUplink(true);
    publish(sites, 100);
    sites.run(400);
    sites.cutUplink(false);
    sites.run(200);
    told.add(readOrInGap(sites.hub));
    sites.run(100);

    assertThat(sites.world.violation()).isNull();
    assertThat(sites.hub.storedIds(UP).size()).isLessThan(published.size());
    assertThat(told).extracting(Set::size).containsOnly(published.size());
  }

  @ParameterizedTest(name = "two hubs: {0}, the sensor loses them too: {1}")
  @CsvSource({"false, true", "true, false", "true, true"})
  void readersOnDevicesLearnOfAnExpiredTail(boolean hasTwoHubs, boolean isLost) {
    SiteNetwork sites =
        new SiteNetwork(new World(new SeededChoices(6), Trace.silent()), hasTwoHubs, true);
    ReplicaHost neighbour = sites.devices.get(1);
    for (ReplicaHost host :
        isLost ? List.of(sites.gateway, sites.devices.get(0)) : List.of(sites.gateway)) {
      host.memoryBytes = 8 << 10;
      retain(host, new RetentionRule(UP, KEEP / 2, Duration.ofSeconds(20), null));
    }
    sites.start();
    sites.run(20);
    List<Set<Long>> told =
        List.of(readOrInGap(neighbour), readOrInGap(sites.backend), readOrInGap(sites.farDevice));
    publish(sites, 3);
    sites.cutUplink(true);
    sites.network.net.cut(neighbour.address, sites.gateway.address, true);
    publish(sites, 100);
    sites.run(400);
    sites.cutUplink(false);
    sites.network.net.cut(neighbour.address, sites.gateway.address, false);
    sites.run(20);
    assertThat(told.subList(0, 2))
        .as("the readers that need no other site's gateway")
        .extracting(Set::size)
        .containsOnly(103);
    sites.run(isLost ? 3_600 : 400); // a device at another site asks its hub once an hour
    assertThat(sites.world.violation()).isNull();
    assertThat(told).extracting(Set::size).containsOnly(103);
  }

  private static Set<Long> readOrInGap(ReplicaHost host) {
    Set<Long> numbers = new HashSet<>();
    app(host)
        .after(
            0,
            () -> app(host)
                .peers()
                .replay(UP)
                .gapHandler(
                    gap -> LongStream.rangeClosed(gap.from(), gap.to()).forEach(numbers::add))
                .handler(message -> numbers.add(message.id().number())));
    return numbers;
  }

  private void publish(SiteNetwork sites, int count) {
    ReplicaHost sensor = sites.devices.get(0);
    for (int i = 0; i < count; i++) {
      app(sensor)
          .after(
              i * SECOND,
              () -> app(sensor)
                  .peers()
                  .publish(UP, sites.network.ledger.newBody(SiteNetwork.id(sensor), UP))
                  .onSuccess(published::add));
    }
    sites.run(count + 5);
  }

  private static void retain(ReplicaHost host, RetentionRule rule) {
    host.configure(host.journal.with(new StorageRules(List.of(rule), List.of())));
  }
}
