package io.fencewire.sim;

import static io.fencewire.sim.FileFleet.content;
import static io.fencewire.sim.FileFleet.fetching;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.FileReference;
import io.fencewire.api.PeerNetwork;
import io.fencewire.storage.file.StorageDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** After a drain, the other hub alone can serve every file. */
@Tag("slow")
class FileDrainTest {
  private final FileFleet fleet = new FileFleet();
  private final HubRoleNetwork net = fleet.net;

  @AfterEach
  void noRuleIsBroken() {
    fleet.close();
  }

  /** Flips a bit in the content of the only file that a stopped node has. */
  private static void damageContent(ReplicaHost host) throws IOException {
    String name = host.folder.names().stream()
        .filter(one -> one.endsWith(".content"))
        .findFirst()
        .orElseThrow();
    int at = FileFleet.SIZE / 2;
    try (StorageDirectory.Output out = host.folder.mount().update(name)) {
      out.write(ByteBuffer.wrap(new byte[] {(byte) (host.folder.read(name)[at] ^ 4)}), at);
      out.fsync();
    }
  }

  @Test
  void aDrainWaitsUntilTheOtherHubHasVerifiedContentFromBeforeItsStart() throws IOException {
    ReplicaHost hub = net.startHub(0);
    ReplicaHost other = net.startHub(1);
    fleet.startAuthor();
    FileReference file = fleet.publish("v1").get(0);
    net.run(10);
    assertThat(fleet.stored(hub)).containsExactly("v1");
    assertThat(fleet.stored(other)).containsExactly("v1");
    fleet.author.crash(false);
    other.crash(false);
    damageContent(other);
    fleet.get(hub, PeerNetwork::startHubDrain);
    other.start();

    fleet.drain(hub);
    hub.crash(false);

    assertThat(fleet.get(other, fetching(file))).isEqualTo(content("v1"));
  }

  @Test
  void aClusteredHubHandsOverTheFilesOfBothItsStores() {
    List<ReplicaHost> jvms = net.startClusteredHub(0, 2);
    ReplicaHost other = net.startHub(1);
    net.run(15);
    other.crash(false);
    for (ReplicaHost jvm : jvms) {
      fleet.get(jvm, FileStorePair.publishing(HubRoleNetwork.NEWS, "of " + jvm, FileFleet.SIZE));
    }
    other.start();

    fleet.drain(jvms.get(0));

    assertThat(fleet.stored(other)).containsExactlyInAnyOrder("of hub0", "of hub1");
  }

  /** Which JVM has the connection, and which store's catalog is read, changes with each restart. */
  @Test
  void aClusteredHubIsDrainedWhicheverOfItsJvmsAnswers() {
    List<ReplicaHost> jvms = net.startClusteredHub(0, 2);
    ReplicaHost other = net.startHub(1);
    net.run(15);
    for (ReplicaHost jvm : jvms) {
      fleet.get(jvm, FileStorePair.publishing(HubRoleNetwork.NEWS, "of " + jvm, FileFleet.SIZE));
    }
    for (int round = 0; round < 12; round++) {
      other.crash(false);
      net.run(round % 3);
      other.start();

      fleet.drain(jvms.get(round % 2));
      fleet.get(jvms.get(0), PeerNetwork::cancelHubDrain);
    }
  }
}
