package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.MemoryStreams;
import io.fencewire.api.FilePublishOptions;
import io.fencewire.api.FileStatus;
import io.fencewire.api.Key;
import io.fencewire.api.NotReplicatedException;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.PublishedFile;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A device keeps a table of the office's firmware, and fetches none. Its link may be metered. */
@Tag("slow")
class UnwantedFileTest {
  private static final String FIRMWARE = PresetTopic.FIRMWARE.of("office");
  private static final int SIZE = 800_000;

  private final PresetScenario net = new PresetScenario(true);
  private final PresetHost device = net.add(PresetHost.Kind.DEVICE, null);

  @AfterEach
  void close() {
    net.close();
  }

  /** The office ends with a relayed connection to the device, and knows that it has a store. */
  private void start(boolean officeHasOutbox, boolean deviceHasRule) {
    net.office.configuration.set("storage.outbox", officeHasOutbox);
    if (deviceHasRule) {
      device.configuration.set(
          "gossip.retention", JsonArray.of(JsonObject.of("topic", FIRMWARE, "keep", "1MiB")));
    }
    net.start(host -> host.configuration.set("storage.maxBytes", "8MiB"));
    device.onApplication(application -> {
      var _ = application.peers.files(FIRMWARE).references().latest(file -> Key.of(file.name()));
    });
    net.run(2);
    assertThat(publish(1, new FilePublishOptions()).cause()).isNull();
    net.run(2);
    assertThat(net.call(net.office, office -> office.requestDoor(device, Duration.ofSeconds(5)))
            .cause())
        .isNull();
    // The hubs need a while for a file, and meanwhile the office asks other stores too.
    net.fleet.net.shape(net.office.address, new SimNet.Uplink(50_000, 10 * MILLI));
  }

  private Future<PublishedFile> publish(int size, FilePublishOptions options) {
    return net.call(
        net.office,
        office -> office
            .peers
            .files(FIRMWARE)
            .publish(
                new MemoryStreams.Source(MemoryStreams.content(size, size)), options.setSize(size))
            .future());
  }

  private FileStatus firmwareAt(PresetHost host) {
    List<FileStatus> files =
        net.call(host, application -> application.peers.files()).result();
    return files.stream()
        .filter(file -> file.reference().size() == SIZE)
        .findFirst()
        .orElseThrow();
  }

  private FileStatus.State stateAfterRelease() {
    assertThat(publish(SIZE, new FilePublishOptions()).cause()).isNull();
    net.run(120);
    net.hubs.forEach(hub -> assertThat(firmwareAt(hub).state()).isEqualTo(FileStatus.State.STORED));
    return firmwareAt(device).state();
  }

  @ParameterizedTest(name = "the author has an outbox: {0}")
  @ValueSource(booleans = {false, true})
  void aDeviceDownloadsNoFileThatItHasNotFetched(boolean hasOutbox) {
    start(hasOutbox, false);
    assertThat(stateAfterRelease()).isEqualTo(FileStatus.State.ABSENT);
  }

  @Test
  void anOutboxAsksNoDeviceForContentWhateverItsRulesAre() {
    start(true, true);
    assertThat(stateAfterRelease()).isEqualTo(FileStatus.State.ABSENT);
  }

  @Test
  void aDeviceWithARuleForTheTopicGivesACopy() {
    start(false, true);
    assertThat(stateAfterRelease()).isEqualTo(FileStatus.State.STORED);
  }

  @ParameterizedTest(name = "the author has an outbox: {0}")
  @ValueSource(booleans = {false, true})
  void aNamedDeviceGivesACopy(boolean hasOutbox) {
    start(hasOutbox, false);
    PublishOptions named = new PublishOptions().setReplicas(device.id());
    assertThat(publish(SIZE, new FilePublishOptions().setCopies(named)).cause()).isNull();
    assertThat(firmwareAt(device).state()).isEqualTo(FileStatus.State.STORED);
  }

  @Test
  void aDeviceThatTakesNoContentIsNoCopyAndNoCauseOfALoss() {
    net.office.configuration.set("publish.replicaRole", "");
    start(false, false);
    PublishOptions three = new PublishOptions().setCopies(3);
    assertThat(publish(SIZE, new FilePublishOptions().setCopies(three)).cause())
        .hasMessageContaining("has 2 of 3 copies");
    assertThat(net.call(net.office, office -> office.peers.flush(three)).cause())
        .isInstanceOfSatisfying(
            NotReplicatedException.class,
            failure -> assertThat(failure.abandoned()).isZero());
    assertThat(firmwareAt(device).state()).isEqualTo(FileStatus.State.ABSENT);
  }
}
