package io.fencewire.sim;

import static io.fencewire.sim.HubRoleNetwork.ORDERS;
import static io.fencewire.sim.SiteNetwork.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PublishOptions;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** New files meet a store that has no room for them. */
@Tag("slow")
class FullHubFilesTest {
  private static final long HALF_AN_HOUR_MILLIS = Duration.ofMinutes(30).toMillis();

  private final FileFleet fleet = new FileFleet();
  private final HubRoleNetwork net = fleet.net;
  private final ReplicaHost author = fleet.author;

  @AfterEach
  void noRuleIsBroken() {
    fleet.close();
  }

  /** Both hubs have confirmed each file before the next is published. */
  private void publishOneByOne(String... names) {
    for (String name : names) {
      fleet.publish(name);
      fleet.get(author, PeerNetwork::flush);
    }
  }

  @Test
  void theOutboxReleasesFilesWithoutAHubThatHasRoomOnlyForMessages() {
    author.configure(FileFleet.withRoomForThree(author.journal));
    net.hubBytes = 64 << 20;
    ReplicaHost first = net.startHub(0);
    ReplicaHost full = net.startHub(1);
    fleet.startAuthor();
    full.folder.resize(8 << 20); // files must leave 16 MiB free
    fleet.publish("a", "b", "c");
    assertThat(net.call(author, FileStorePair.publishing(ORDERS, "d", FileFleet.SIZE))
            .cause())
        .hasMessageContaining("no room for");

    for (int second = 0; second < 30; second++) {
      Buffer body = Buffer.buffer("reading " + second);
      fleet.get(author, peers -> peers.publish("quiet", body, new PublishOptions().setCopies(0)));
      net.run(1);
    }

    net.run(2);
    assertThat(full.storedIds("quiet")).hasSize(30);
    assertThat(fleet.health(author))
        .containsEntry(
            "redundancy",
            "hub " + id(full).brief() + " has been down, full or stalled for 20 s,"
                + " so the outbox releases messages without its copy");
    fleet.publish("d");
    assertThat(fleet.stored(first)).containsExactlyInAnyOrder("a", "b", "c", "d");
    assertThat(fleet.stored(full)).isEmpty();
  }

  @Test
  void hubsEvictTheOldestFilesAfterTheirClocksWereSetBack() {
    fleet.configureHubs(FileFleet::withRoomForThree);
    net.startHub(0);
    net.startHub(1);
    fleet.startAuthor();
    publishOneByOne("v1", "v2", "v3");

    net.hubs.forEach(hub -> hub.skewClock(-HALF_AN_HOUR_MILLIS));
    publishOneByOne("v4", "v5");

    for (ReplicaHost hub : net.hubs) {
      assertThat(fleet.stored(hub)).containsExactlyInAnyOrder("v3", "v4", "v5");
    }
  }

  @Test
  void anAuthorEvictsItsOldestFilesAfterItsClockWasSetBack() {
    author.configure(FileFleet.withRoomForThree(author.journal));
    net.startHub(0);
    net.startHub(1);
    fleet.startAuthor();
    fleet.publish("v1", "v2", "v3");

    author.skewClock(-HALF_AN_HOUR_MILLIS);
    fleet.publish("v4");
    net.run(30); // a file that still waits for its copies is not evicted, whatever its age
    fleet.publish("v5");

    assertThat(fleet.stored(author)).containsExactlyInAnyOrder("v3", "v4", "v5");
  }

  @Test
  void aRepeatedQuestionMakesNoFileNewerThanTheNextOne() {
    fleet.configureHubs(FileFleet::withRoomForThree);
    net.startHub(0);
    net.startHub(1);
    fleet.startAuthor();

    fleet.publish("v1", "v2", "v3");
    net.hubs.forEach(hub -> hub.skewClock(-1_800_000));
    fleet.publish("v4", "v5");
    net.run(5);

    for (ReplicaHost hub : net.hubs) {
      assertThat(fleet.stored(hub)).containsExactlyInAnyOrder("v3", "v4", "v5");
    }
  }

  @Test
  void messagesOnTheTopicOfTheFilesHideNoFullHub() {
    author.configure(FileFleet.withRoomForThree(author.journal));
    net.hubBytes = 64 << 20;
    net.startHub(0);
    ReplicaHost full = net.startHub(1);
    fleet.startAuthor();
    full.folder.resize(8 << 20); // files must leave 16 MiB free
    fleet.publish("a", "b", "c");

    for (int second = 0; second < 90; second++) {
      Buffer order = Buffer.buffer("order " + second);
      fleet.get(author, peers -> peers.publish(ORDERS, order, new PublishOptions().setCopies(0)));
      net.run(1);
    }

    fleet.publish("d");
    assertThat(fleet.health(author)).containsKey("redundancy");
  }
}
