package io.fencewire.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a device sends and receives does not depend on the size of its fleet. */
@Tag("slow")
class FleetSizeTest {
  private static Map<String, Long> bytesPerDevice(int devices) {
    HubFleet fleet =
        new HubFleet(new World(new SeededChoices(1), Trace.silent()), 1, devices, true);
    Map<String, Long> bytes = new LinkedHashMap<>();
    bytes.put("join", fleet.bytesOf(fleet::join));
    bytes.put("publish beyond the hub's retention", fleet.bytesOf(() -> fleet.publish(5, 1)));
    bytes.put("idle", fleet.bytesOf(() -> fleet.run(100)));
    fleet.checkNoRelay();
    fleet.checkOrders();
    bytes.put("the hub looks a service up", fleet.bytesOf(() -> {
      for (int i = 0; i < 5; i++) {
        fleet.call(fleet.hubs, "ping." + fleet.devices.get(i));
      }
    }));
    bytes.put("look a service up", fleet.bytesOf(() -> fleet.call(fleet.devices, "stock")));
    assertThat(fleet.world.violation()).isNull();
    return bytes;
  }

  @Test
  void tenTimesTheDevicesCostEachTheSame() {
    Map<String, Long> small = bytesPerDevice(5);
    bytesPerDevice(50)
        .forEach(
            (phase, bytes) -> assertThat(bytes).as(phase).isLessThan(small.get(phase) * 5 / 4));
  }

  @Test
  void aSecondHubCostsLittleMoreThanItsCopy() {
    HubFleet fleet = new HubFleet(new World(new SeededChoices(1), Trace.silent()), 2, 18, true);
    fleet.join();
    fleet.publish(2, 1);
    long before = fleet.coreBytes();
    long device = fleet.bytesOf(() -> fleet.publish(7, 1)) / 7;
    long core = (fleet.coreBytes() - before) / (7L * fleet.devices.size());
    fleet.checkOrders();

    assertThat(fleet.world.violation()).isNull();
    assertThat(device).as("a push, its acknowledgement, and pings of two hubs").isLessThan(860);
    assertThat(core).as("two copies and one announcement").isLessThan(920);
  }

  /** All bytes for one message, with packet headers. Each device is connected to every hub. */
  private static long bytesPerMessage(int hubs, int devices) {
    HubFleet fleet =
        new HubFleet(new World(new SeededChoices(1), Trace.silent()), hubs, devices, true);
    fleet.join();
    fleet.publish(3, 1);
    long before = fleet.coreBytes();
    long device = fleet.bytesOf(() -> fleet.publish(6, 1));
    long core = (fleet.coreBytes() - before) / devices;
    fleet.checkOrders();
    assertThat(fleet.world.violation()).isNull();
    return (device + core) / 6;
  }

  /** {@code -Dfleet.devices=300} measures a larger fleet. */
  @Test
  void twoHubsCostAtMostOneAndAHalfTimesTheBytesOfOne() {
    int devices = Integer.getInteger("fleet.devices", 100);
    long one = bytesPerMessage(1, devices);
    long two = bytesPerMessage(2, devices);
    System.out.println(
        devices + " devices: " + one + " bytes a message with one hub, " + two + " with two");
    assertThat(two).isLessThanOrEqualTo(one * 3 / 2);
  }

  @Test
  void aBackendThatIsCutOffFromOneHubGetsAllOrdersFromTheOther() {
    HubFleet fleet = new HubFleet(new World(new SeededChoices(1), Trace.silent()), 2, 24, true);
    fleet.join();
    fleet.publish(3, 1);

    fleet.network.net.cut(fleet.hubs.get(0).address, fleet.backend.address, true);
    fleet.publish(1, 1);

    fleet.checkOrders();
    assertThat(fleet.world.violation()).isNull();
  }
}
