package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.MILLI;
import static io.fencewire.sim.ReplicaNetwork.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.MemoryStreams;
import io.fencewire.api.FileFetchOptions;
import io.fencewire.api.FileReference;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.ReaderOptions;
import io.fencewire.api.TopicPattern;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Small work passes a backlog on a slow link. */
@Tag("slow")
class BacklogOvertakingTest {
  private static final int HUB = 0;
  private static final int DEVICE = 1;
  private static final int CAMERAS = 8;
  private static final int BACKLOG_BYTES = 4_000_000;
  private static final SimNet.Uplink SLOW = new SimNet.Uplink(32_000, 20 * MILLI);

  private final ConfiguredNetwork fleet = new ConfiguredNetwork(1, 1 + CAMERAS, true);

  @ParameterizedTest
  @CsvSource({
    "20, 4000, true, 64MiB, 100",
    "500, 8000, false, 64MiB, 100",
    "20, 4000, true, 1MiB, 50",
    "100, 20000, false, 1MiB, 50"
  })
  void aStoredAlarmPassesTheReadings(
      int topics, int size, boolean restarts, String cache, int percentBefore) {
    fleet.start(HUB);
    fleet.run(SECOND);
    fleet.start(DEVICE, keys -> keys.set("cache.maxBytes", cache));
    fleet.run(5 * SECOND);
    fleet.await(fleet.on(DEVICE, peers -> peers.publish("hello", Buffer.buffer("hello"))));
    fleet.run(5 * SECOND);
    fleet.stop(HUB);
    for (int i = 0; i < BACKLOG_BYTES / size; i++) {
      store("readings/" + i % topics, size);
      if (i + 1 == BACKLOG_BYTES / size * percentBefore / 100) {
        store("alarms", 4);
      }
    }
    if (restarts) {
      fleet.stop(DEVICE);
    }
    fleet.net.shape(DEVICE, SLOW);
    fleet.net.cut(HUB, DEVICE, true);
    fleet.start(HUB);
    fleet.run(SECOND);
    AtomicInteger readings = new AtomicInteger();
    Promise<Void> alarm = Promise.promise();
    fleet.await(fleet.on(
        HUB,
        peers -> peers.read("alarms", "a", message -> {
          alarm.tryComplete();
          return Future.succeededFuture();
        })));
    readAll(readings);
    fleet.net.cut(HUB, DEVICE, false);
    if (restarts) {
      fleet.start(DEVICE, keys -> keys.set("cache.maxBytes", cache));
      fleet.run(100 * MILLI);
    }
    while (fleet.await(fleet.on(HUB, PeerNetwork::peers)).isEmpty()) {
      fleet.run(50 * MILLI);
    }
    long connectedAt = fleet.world.now();

    fleet.await(alarm.future());

    long millis = (fleet.world.now() - connectedAt) / MILLI;

    fleet.run(connectedAt + 200 * SECOND - fleet.world.now());
    assertThat(millis).isLessThan(5_000);
    assertThat(readings).hasValue(BACKLOG_BYTES / size);
  }

  /** The cameras' fetches would take all slots, and each would last minutes. */
  @ParameterizedTest
  @ValueSource(ints = {10_000, 400_000})
  void aFileOnAFastLinkPassesSlowUploads(int size) {
    fleet.start(HUB);
    fleet.run(SECOND);
    IntStream.rangeClosed(DEVICE, DEVICE + CAMERAS).forEach(fleet::start);
    fleet.run(5 * SECOND);
    for (int camera = DEVICE + 1; camera <= DEVICE + CAMERAS; camera++) {
      uploadSlowly(camera, 9, 200_000);
    }
    fleet.run(10 * SECOND);

    assertCopiedSoon(size);
  }

  @Test
  void aSmallFilePassesTheLargeOnesOfItsAuthor() {
    fleet.start(HUB);
    fleet.run(SECOND);
    fleet.start(DEVICE);
    fleet.run(5 * SECOND);
    uploadSlowly(DEVICE, 3, 1 << 20);
    fleet.run(5 * SECOND);

    assertCopiedSoon(2_000);
  }

  @Test
  void aFetchThatTheOutboxLeavesNoRoomForSaysSo() {
    fleet.start(HUB);
    fleet.run(SECOND);
    fleet.start(DEVICE, keys -> keys.set("files.maxBytes", "1MiB"));
    fleet.run(5 * SECOND);
    FileReference firmware = fleet
        .await(fleet.on(HUB, FileStorePair.publishing("firmware", "image", 300_000)))
        .reference();
    uploadSlowly(DEVICE, 1, 900_000);

    Future<Void> fetched = fleet.on(
        DEVICE,
        peers -> peers
            .files("firmware")
            .fetch(firmware, new MemoryStreams.Sink(), new FileFetchOptions())
            .future());
    fleet.run(20 * SECOND);

    assertThat(fetched.cause()).hasMessageContainingAll("files.maxBytes", "900000 bytes", "outbox");
  }

  private void uploadSlowly(int device, int files, int size) {
    fleet.net.shape(device, new SimNet.Uplink(8_000, 20 * MILLI));
    for (int i = 0; i < files; i++) {
      fleet.await(fleet.on(device, FileStorePair.publishing("photos", device + "-" + i, size)));
    }
  }

  private void assertCopiedSoon(int size) {
    long begunAt = fleet.world.now();
    fleet.await(fleet.on(DEVICE, FileStorePair.publishing("prices", "list", size)));
    fleet.await(fleet.on(
        DEVICE,
        peers ->
            peers.files("prices").flush(new PublishOptions().setTimeout(Duration.ofSeconds(20)))));
    assertThat((fleet.world.now() - begunAt) / MILLI).isLessThan(20_000);
  }

  private void store(String topic, int size) {
    fleet.await(fleet.on(
        DEVICE,
        peers -> peers.publish(
            topic, Buffer.buffer(new byte[size]), new PublishOptions().setCopies(0))));
  }

  private void readAll(AtomicInteger count) {
    fleet.await(fleet.on(
        HUB,
        peers -> peers
            .topics(TopicPattern.of("readings/*"))
            .readBatch("r", new ReaderOptions(), batch -> {
              count.addAndGet(batch.size());
              return Future.succeededFuture();
            })));
  }
}
