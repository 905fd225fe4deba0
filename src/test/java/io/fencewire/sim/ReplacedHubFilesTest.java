package io.fencewire.sim;

import static io.fencewire.sim.FileFleet.fetching;
import static io.fencewire.sim.HubRoleNetwork.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.FileReference;
import io.fencewire.api.FileTransferException;
import io.fencewire.api.PeerNetwork;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Full hubs are replaced. What they have evicted comes back neither as new nor as missing. */
@Tag("slow")
class ReplacedHubFilesTest {
  private static final String[] NEWEST = {"v4", "v5", "v6"};

  private final FileFleet fleet = new FileFleet();
  private final HubRoleNetwork net = fleet.net;
  private final ReplicaHost author = fleet.author;

  @AfterEach
  void noRuleIsBroken() {
    fleet.close();
  }

  private void start() {
    net.startHub(0);
    net.startHub(1);
    fleet.startAuthor();
  }

  /** Returns the oldest file, which both hubs have evicted. */
  private FileReference startWithFullHubs() {
    fleet.configureHubs(FileFleet::withRoomForThree);
    start();
    FileReference oldest = fleet.publish("v1", "v2", "v3", "v4", "v5", "v6").get(0);
    expectNewestFilesAtBothHubs();
    return oldest;
  }

  private void expectNewestFilesAtBothHubs() {
    assertThat(net.runningHubs())
        .hasSize(2)
        .allSatisfy(hub -> assertThat(fleet.stored(hub)).containsExactlyInAnyOrder(NEWEST));
  }

  private ReplicaHost replaceFirstHub() {
    return fleet.replace(net.hubs.get(0), 2);
  }

  /** The last hub gets the address that the devices know. */
  private void replaceBothHubs() {
    replaceFirstHub();
    fleet.replace(net.hubs.get(1), 0);
  }

  @Test
  void oldFilesThatANewHubHasFetchedFromTheirAuthorAreTheFirstToGo() {
    startWithFullHubs();
    fleet.configureHubs(storage -> storage.withFileBytes(13 * FileFleet.SIZE / 2));
    ReplicaHost hub = replaceFirstHub();
    assertThat(fleet.stored(hub)).containsExactlyInAnyOrder("v1", "v2", "v3", "v4", "v5", "v6");

    fleet.publish("v7", "v8", "v9");

    assertThat(fleet.stored(hub)).containsExactlyInAnyOrder("v4", "v5", "v6", "v7", "v8", "v9");
  }

  @Test
  void aFlushBringsNoOldFileBackToANewHub() {
    startWithFullHubs();
    replaceFirstHub();

    fleet.get(author, PeerNetwork::flush);
    net.run(15);

    expectNewestFilesAtBothHubs();
  }

  @Test
  void theNewestFilesOutlastTheReplacementOfBothHubs() {
    startWithFullHubs();

    replaceBothHubs();
    net.run(30);

    expectNewestFilesAtBothHubs();
    fleet.get(author, PeerNetwork::flush);
    expectNewestFilesAtBothHubs();
  }

  @Test
  void aReaderGetsPastWhatFormerHubsHaveEvictedWhileTheAuthorIsOffline() {
    startWithFullHubs();
    author.crash(false);
    replaceBothHubs();
    net.gateway.start();
    net.siteDevice.start();
    net.run(15);

    List<String> fetched = new ArrayList<>();
    fleet.get(
        net.siteDevice,
        peers -> peers
            .files(ORDERS)
            .references()
            .read(
                "updater",
                message -> fetching(message.body())
                    .apply(peers)
                    .onSuccess(content -> fetched.add(message.body().name()))
                    .mapEmpty()));
    net.run(75); // each of the three takes up to 15 s, because the author is looked for

    assertThat(fetched).containsExactly(NEWEST);
  }

  @ParameterizedTest(name = "after a restart: {0}")
  @ValueSource(booleans = {false, true})
  void anEvictedFileIsGoneAlthoughARemovedHubHasOnceConfirmedIt(boolean restarts) {
    author.configure(FileFleet.withRoomForThree(author.journal));
    FileReference oldest = startWithFullHubs();
    fleet.replace(net.hubs.get(1), 2);
    if (restarts) {
      author.crash(false);
      fleet.startAuthor();
    }

    assertThat(net.call(author, fetching(oldest)).cause())
        .isInstanceOfSatisfying(
            FileTransferException.class,
            gone -> assertThat(gone.reason()).isEqualTo(FileTransferException.Reason.NOT_FOUND));
  }

  @Test
  void entriesWithoutContentDisplaceNoStoredFileAtTheLimitOfEntries() {
    fleet.configureHubs(storage -> storage.withFileCount(20));
    start();
    for (int number = 1; number <= 50; number++) {
      fleet.publish("log" + number);
      net.run(1);
    }
    author.crash(false);
    net.run(10);
    List<String> newest = fleet.stored(net.hubs.get(1));
    assertThat(newest).hasSize(18).contains("log33", "log50");

    ReplicaHost hub = replaceFirstHub();
    net.run(120); // each sweep frees a twentieth of the entries
    assertThat(fleet.stored(hub)).containsExactlyInAnyOrderElementsOf(newest);
  }

  /** The topics publish one after the other, so the hubs keep files that are older than some that they have deleted. */
  @ParameterizedTest(name = "{0} topics")
  @ValueSource(ints = {6, 20, 30})
  void aNewHubStoresAsManyFilesOfManyTopicsAsTheOtherAtTheLimitOfEntries(int topics) {
    net.permitDevicesToPublish("logs/*");
    fleet.configureHubs(storage -> storage.withFileCount(100));
    start();
    for (int number = 0; number < 240; number++) {
      fleet.get(
          author, FileStorePair.publishing("logs/" + number * topics / 240, "log" + number, 2_000));
      net.run(number % 10 == 0 ? 5 : 0);
    }
    fleet.get(author, PeerNetwork::flush);
    author.crash(false);
    net.run(10);
    ReplicaHost other = net.hubs.get(1);
    assertThat(fleet.stored(other)).hasSize(90);

    other.crash(false);
    other.start();
    net.run(30);
    assertThat(fleet.stored(other)).hasSize(90);

    ReplicaHost hub = replaceFirstHub();
    net.run(180);
    assertThat(fleet.stored(hub)).hasSize(90);
    assertThat(fleet.health(hub)).isEmpty();
  }
}
