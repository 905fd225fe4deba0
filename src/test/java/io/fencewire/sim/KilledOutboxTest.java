package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.RoleAnswer;
import io.fencewire.bus.message.RoleQuestion;
import io.fencewire.peer.Role;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A device is killed before it has saved which of its messages have copies. */
@Tag("slow")
class KilledOutboxTest {

  @ParameterizedTest(name = "seed {0}, power cut: {1}, then offline for {2} s")
  @CsvSource({"1, false, 0", "2, true, 0", "3, false, 0", "4, true, 58", "5, false, 300"})
  void itReportsNoLossOfWhatTheHubsHave(long seed, boolean isPowerCut, int offlineSeconds) {
    try (PresetScenario net = new PresetScenario(true, PresetFleet.ADDRESSES, seed)) {
      PresetHost device = net.add(PresetHost.Kind.DEVICE, null);
      net.start(host ->
          host.configuration.set("storage.maxBytes", host.equals(device) ? "2MiB" : "64MiB"));
      net.hubs.forEach(hub -> net.cut(device, hub, true));
      publish(net, device, 20);
      // The stop saves that these messages have no copy. So does a new policy.
      device.stop(() -> {});
      net.run(20);
      net.hubs.forEach(hub -> net.cut(device, hub, false));
      device.start();
      net.run(1);
      publish(net, device, 70);
      device.kill(isPowerCut);
      assertThat(device.disk.folder.records())
          .as("the outbox has freed the first message")
          .noneMatch(record ->
              record.batch().log().equals(net.fleet.ledger.accepted.get(0).id().log())
                  && record.batch().first() == 1);

      net.hubs.forEach(hub -> net.cut(device, hub, true));
      device.start();
      net.run(offlineSeconds);
      net.hubs.forEach(hub -> net.cut(device, hub, false));
      net.run(90);
      assertThat(lostCount(net, device)).isZero();
      assertThat(net.call(device, application -> application.peers.flush()).cause())
          .isNull();
    }
  }

  @ParameterizedTest(name = "it had a link: {0}, {1} starts")
  @CsvSource({"false, 1", "false, 3", "true, 1", "true, 3"})
  void whatHasExpiredWhileItWasDownIsLostUnlessAHubHasIt(boolean hadLink, int starts) {
    try (PresetScenario net = new PresetScenario(true)) {
      PresetHost device = net.add(PresetHost.Kind.DEVICE, null);
      device.configuration.set("storage.maxAge", "2m");
      net.start(host -> {});
      net.hubs.forEach(hub -> net.cut(device, hub, !hadLink));
      publish(net, device, 3);
      net.run(2);
      for (int i = 0; i < starts; i++) {
        device.kill(false);
        net.run(300);
        device.start();
        net.run(2);
      }

      net.hubs.forEach(hub -> net.cut(device, hub, false));
      net.run(90);
      assertThat(lostCount(net, device)).isEqualTo(hadLink ? 0 : 3);
      assertThat(net.call(device, application -> application.peers.flush()).succeeded())
          .isEqualTo(hadLink);
    }
  }

  private static void publish(PresetScenario net, PresetHost device, int count) {
    for (int i = 0; i < count; i++) {
      Publication item =
          net.fleet.ledger.create(device, PresetTopic.LOGS, 40_000, false, net.world.now());
      device.onApplication(application -> application.publish(item, false));
      net.world.runUntil(net.world.now() + 100 * MILLI);
    }
  }

  /** The log warns of each message that this counts. */
  private static @Nullable Long lostCount(PresetScenario net, PresetHost device) {
    return net.call(device, application -> {
          NodeBus bus = new NodeBus(application.vertx(), device.toString());
          return bus.askHere(
              bus.addresses().role(Role.GOSSIP),
              new RoleQuestion.AskStats(),
              1_000,
              RoleAnswer.RoleStats.class);
        })
        .result()
        .counters()
        .get("unreplicated_evicted");
  }
}
