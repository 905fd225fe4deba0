package io.fencewire.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.fencewire.MemoryStreams;
import io.fencewire.api.FilePublishOptions;
import io.fencewire.api.FileTransferException;
import io.fencewire.api.PublishedFile;
import io.vertx.core.Future;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One topic's files can't cost another topic its share of a running node's bytes or entries. */
@Tag("slow")
class FileSharesTest {
  private static final int SIZE = 500_000;
  private static final int ENTRIES = 20;

  private final FileStorePair pair = new FileStorePair();
  private final ReplicaHost hub = pair.hub;
  private final ReplicaHost device = pair.device;

  @AfterEach
  void noRuleIsBroken() {
    pair.close();
  }

  private void publish(ReplicaHost author, String topic, String... names) {
    for (String name : names) {
      pair.publish(author, topic, name, SIZE);
      pair.run(2);
    }
  }

  /** Six files fill the hub. */
  private void startWithFullHub() {
    hub.configure(hub.journal.withFileBytes(6 * SIZE));
    pair.start();
    publish(hub, "firmware", "v1", "v2");
    publish(device, "logs", "a", "b", "c", "d");
    assertThat(pair.stored(hub)).hasSize(6);
  }

  /** An upload to the hub that sends some of its bytes, and then stalls. */
  private Future<PublishedFile> announce(long size, int sent) {
    Future<PublishedFile> upload = pair.begin(
        hub,
        peers -> peers
            .files("video")
            .publish(
                new MemoryStreams.Source(new byte[sent]).withoutEnd(),
                new FilePublishOptions().setSize(size))
            .future());
    pair.run(1);
    return upload;
  }

  @Test
  void aBusyTopicOfADeviceEvictsOnlyItsOwnFilesAtTheHub() {
    startWithFullHub();

    publish(device, "logs", "e", "f", "g");

    assertThat(pair.stored(hub)).containsExactlyInAnyOrder("v1", "v2", "d", "e", "f", "g");
  }

  @Test
  void aFullHubTakesANewTopicAtTheCostOfTheOneAboveItsShare() {
    startWithFullHub();

    publish(device, "video", "intro", "demo", "outro");

    assertThat(pair.stored(hub)).containsExactlyInAnyOrder("v1", "v2", "c", "d", "demo", "outro");
  }

  @Test
  void cachedContentGoesBeforeOlderFilesOfATopicAboveItsShare() {
    device.configure(device.journal.withFileBytes(4 * SIZE));
    hub.configure(FileStorePair.STORAGE); // it confirms no copy of these topics
    pair.start();
    publish(device, "logs", "a", "b", "c");
    pair.cache("maps", "north", SIZE);
    assertThat(pair.stored(device)).hasSize(4);

    publish(device, "video", "intro");

    assertThat(pair.stored(device)).containsExactlyInAnyOrder("a", "b", "c", "intro");
  }

  @ParameterizedTest
  @CsvSource({
    "3000001, 'a file of 3000001 bytes exceeds files.maxBytes'",
    "2500000, 'the other topics keep their shares'"
  })
  void anAnnouncedSizeThatCannotFitIsRefusedAtOnceAndEvictsNothing(long size, String cause) {
    startWithFullHub();

    assertThat(announce(size, 0).cause())
        .isInstanceOfSatisfying(
            FileTransferException.class,
            refusal -> assertThat(refusal.reason()).isEqualTo(FileTransferException.Reason.QUOTA))
        .hasMessageContaining(cause);
    assertThat(pair.stored(hub)).containsExactlyInAnyOrder("v1", "v2", "a", "b", "c", "d");
  }

  /** A stream reaches the store in blocks of 480 KiB. */
  @ParameterizedTest
  @CsvSource({"0, a b c d", "495000, b c d"})
  void anUploadEvictsOnlyForTheBytesThatHaveArrived(int sent, String logs) {
    startWithFullHub();

    assertThat(announce(2 * SIZE, sent).isComplete()).isFalse();

    assertThat(pair.stored(hub)).containsExactlyInAnyOrder(("v1 v2 " + logs).split(" ", -1));
  }

  @Test
  void manyTinyFilesOfOneTopicCostAnotherTopicNoEntry() {
    hub.configure(hub.journal.withFileCount(ENTRIES));
    pair.start();
    publish(hub, "firmware", "v1", "v2", "v3");

    for (int number = 0; number < 2 * ENTRIES; number++) {
      pair.publish(device, "logs", "log" + number, 10);
      pair.run(3);
    }
    pair.run(10);

    List<String> newest =
        IntStream.range(25, 40).mapToObj(number -> "log" + number).toList();
    assertThat(pair.stored(hub)).hasSize(18).contains("v1", "v2", "v3").containsAll(newest);
    publish(hub, "firmware", "v4");
    assertThat(pair.stored(hub)).contains("v1", "v2", "v3", "v4");
  }

  @Test
  void aBurstOfTinyFilesCostsAnotherTopicNoEntry() {
    hub.configure(hub.journal.withFileCount(ENTRIES));
    pair.start();
    publish(hub, "firmware", "v1", "v2", "v3");

    for (int number = 0; number < 2 * ENTRIES; number++) {
      pair.publish(device, "logs", "log" + number, 10);
    }
    pair.run(90);

    assertThat(pair.stored(hub)).hasSize(18).contains("v1", "v2", "v3", "log39");
  }

  @Test
  void aBurstOfTinyFilesLeavesAnotherTopicRoomForANewEntry() {
    try (FileStorePair pair = new FileStorePair()) {
      pair.hub.configure(pair.hub.journal.withFileCount(20));
      pair.start();
      for (int number = 0; number < 40; number++) {
        pair.publish(pair.device, "logs", "log" + number, 10);
      }

      assertThatCode(() -> pair.publish(pair.hub, "firmware", "v1", 10)).doesNotThrowAnyException();
    }
  }
}
