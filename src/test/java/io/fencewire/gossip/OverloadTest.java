package io.fencewire.gossip;

import static io.fencewire.gossip.GossipWorld.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.gossip.GossipWorld.Node;
import io.fencewire.gossip.GossipWorld.Reader;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node that gets more batches than it can verify keeps its budget, works at its capacity, and loses nothing. */
class OverloadTest {
  private static final int CAPACITY = 500;
  private static final int BUDGET = 256 * 1_024;
  private static final int DEVICES = 20;
  private static final int SECONDS = 40;

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2})
  @Tag("slow")
  void twiceTheCapacityOnlyDelays(long seed) {
    GossipWorld world = new GossipWorld(seed);
    Node hub = world.node().checking(CAPACITY, BUDGET);
    Reader reader = hub.subscribe(TOPIC);
    List<Node> devices = connect(world, hub, DEVICES + 1);

    long mostBytes = 0;
    int rounds = SECONDS * 2 * CAPACITY / DEVICES;
    for (int round = 0; round < rounds; round++) {
      devices.subList(0, DEVICES).forEach(device -> device.publish(TOPIC, "busy"));
      world.run(SECONDS * 1_000L / rounds);
      mostBytes = Math.max(mostBytes, hub.gauge("unverified_bytes"));
    }

    assertThat(mostBytes).isBetween(BUDGET / 2L, (long) BUDGET);
    assertThat(hub.count(GossipCounter.SHED)).isPositive();
    assertThat(reader.texts).hasSizeGreaterThan(SECONDS * CAPACITY * 9 / 10);

    devices.get(DEVICES).publish(TOPIC, "quiet");
    world.run(1_000);
    assertThat(reader.texts)
        .as("a quiet device does not wait for the busy ones")
        .contains("quiet");

    world.run(2 * SECONDS * 1_000);
    assertThat(reader.gaps).isEmpty();
    assertThat(reader.texts).hasSize(rounds * DEVICES + 1);
    assertThat(hub.wires()).hasSize(DEVICES + 1);
    assertThat(hub.count(GossipCounter.DUPLICATES))
        .as("no batch is requested twice")
        .isZero();
    assertThat(hub.gauge("unverified_bytes")).isZero();
  }

  /** No later batch reveals that such a message is missing, and its author repeats its announcement only after 4 s. */
  @Test
  void aLastMessageThatWasDroppedIsRequestedAsSoonAsThereIsRoom() {
    GossipWorld world = new GossipWorld(1);
    Node hub = world.node().checking(100, 16 * SignatureQueue.BATCH_BYTES_MIN);
    Reader reader = hub.subscribe(TOPIC);
    List<Node> devices = connect(world, hub, 2 * DEVICES);

    devices.forEach(device -> device.publish(TOPIC, "last"));
    world.run(2_500);

    assertThat(hub.count(GossipCounter.SHED)).isPositive();
    assertThat(reader.texts).hasSize(devices.size());
  }

  @Test
  void aLateAnswerIsNotRequestedAgain() {
    GossipWorld world = new GossipWorld(1);
    Node hub = world.node().checking(100, 16 * SignatureQueue.BATCH_BYTES_MIN);
    Reader reader = hub.subscribe(TOPIC);
    List<Node> devices = connect(world, hub, DEVICES + 10);
    devices.forEach(device -> device.publish(TOPIC, "last"));
    world.run(100);

    world.nanosPerByte = 5_000_000; // as if the hub read its sockets a second late
    world.run(3_500);

    assertThat(reader.texts).hasSize(devices.size());
    assertThat(hub.count(GossipCounter.ASKED))
        .isPositive()
        .isEqualTo(hub.count(GossipCounter.SHED));
  }

  @Test
  void aLongWaitForRoomMakesNoGap() {
    GossipWorld world = new GossipWorld(1);
    Node hub = world.node().checking(1, 4 * SignatureQueue.BATCH_BYTES_MIN);
    Reader reader = hub.subscribe(TOPIC);
    List<Node> devices = connect(world, hub, DEVICES);

    for (int round = 0; round < 4; round++) {
      devices.forEach(device -> device.publish(TOPIC, "slow"));
      world.run(1_000);
    }
    world.run(100_000);

    assertThat(reader.gaps).isEmpty();
    assertThat(reader.texts).hasSize(4 * DEVICES);
  }

  private static List<Node> connect(GossipWorld world, Node hub, int count) {
    List<Node> devices = Stream.generate(() -> world.node().edge()).limit(count).toList();
    devices.forEach(device -> world.connect(device, hub));
    world.run(1_000);
    return devices;
  }
}
