package io.fencewire.sim;

import static io.fencewire.sim.FleetSchedule.app;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.FileReference;
import io.fencewire.bus.FileService;
import io.fencewire.protocol.wire.BlobId;
import io.fencewire.protocol.wire.Bytes;
import java.io.IOException;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What a device evicts for the target of a fetch on a nearly full volume. A simulated volume has no paths, so the tests
 * ask for room as a fetch to a path does.
 */
@Tag("slow")
class FetchTargetRoomTest {
  private static final int SIZE = 200_000;
  private static final long RESERVE = 1 << 20;

  private final FileStorePair pair = new FileStorePair();
  private final ReplicaHost device = pair.device;

  @AfterEach
  void noRuleIsBroken() {
    pair.close();
  }

  /** The device has cached three old versions and the new one, and has so many bytes left. */
  private FileReference startWithFree(long bytes) throws IOException {
    pair.start();
    pair.cache("firmware", "v1", SIZE);
    pair.cache("firmware", "v2", SIZE);
    pair.cache("firmware", "v3", SIZE);
    FileReference next = pair.cache("firmware", "next", 2 * SIZE);
    device.folder.resize(Long.MAX_VALUE);
    device.folder.resize(Long.MAX_VALUE - device.folder.mount().freeBytes() + bytes);
    return next;
  }

  private void makeRoom(FileReference file, long freeAtTarget) {
    BlobId id = new BlobId("firmware", file.author(), file.size(), Bytes.parse(file.hash()));
    pair.get(
        device,
        peers -> Objects.requireNonNull(
                FileService.all(app(device).vertx()).get(device.node.name()))
            .download(id, file.name(), 0, file.size(), 10_000)
            .compose(download -> download
                .makeRoom(file.size(), () -> freeAtTarget)
                .andThen(end -> download.close())));
  }

  @ParameterizedTest
  @CsvSource({"450000, v1 v2 v3 next", "350000, v2 v3 next", "50000, v3 next"})
  void theOldestCachedFilesGoUntilTheTargetFitsBesideTheReserve(long spare, String kept)
      throws IOException {
    makeRoom(startWithFree(RESERVE + spare), RESERVE + spare);

    assertThat(pair.stored(device)).containsExactlyInAnyOrder(kept.split(" ", -1));
    assertThat(device.folder.mount().freeBytes()).isGreaterThan(RESERVE + 2 * SIZE);
  }

  @Test
  void ifTheReserveIsOutOfReachOnlyTheTargetGetsRoom() throws IOException {
    makeRoom(startWithFree(300_000), 300_000);

    assertThat(pair.stored(device)).containsExactlyInAnyOrder("v2", "v3", "next");
  }

  @Test
  void nothingGoesForATargetOnAnotherVolume() throws IOException {
    makeRoom(startWithFree(RESERVE), 1L << 30);

    assertThat(pair.stored(device)).containsExactlyInAnyOrder("v1", "v2", "v3", "next");
  }
}
