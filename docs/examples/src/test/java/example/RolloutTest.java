package example;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.fencewire.Node;
import io.fencewire.api.FileStatus;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The order of a rollout, and where its bytes come from. The test decides how each installation ends. */
@Timeout(120)
class RolloutTest {
  private record Installation(Node device, Path file, Promise<Void> outcome) {}

  @TempDir
  Path folder;

  private final Vertx vertx = Vertx.vertx();
  private final BlockingQueue<Installation> installations = new LinkedBlockingQueue<>();
  private Rollout.Fleet fleet;
  private Node first;
  private List<Node> others;

  @BeforeEach
  void start() {
    fleet = Rollout.Fleet.start(vertx, folder);
    first = fleet.devices().get(1);
    others = List.of(fleet.devices().get(0), fleet.devices().get(2));
    for (Node device : fleet.devices()) {
      new Rollout.Updater(device, folder.resolve(device.name() + ".bin"), file -> {
            Promise<Void> outcome = Promise.promise();
            installations.add(new Installation(device, file, outcome));
            return outcome.future();
          })
          .start()
          .await();
    }
  }

  @AfterEach
  void stop() {
    vertx.close().await();
  }

  @Test
  void theOthersFetchFromTheSiteAfterTheFirstHasInstalled() throws Exception {
    byte[] firmware = release("2.1");
    fleet.backend().close().await();

    Installation trial = next(firmware);
    assertEquals(first, trial.device());
    others.forEach(device -> assertEquals(List.of(), fetchedNames(device)));

    // Without the hub, no further byte can cross the uplink.
    fleet.hub().close().await();
    trial.outcome().complete();

    assertOthersInstall(firmware);
  }

  @Test
  void firmwareThatFailsOnTheFirstDeviceReachesNoOther() throws Exception {
    next(release("2.1")).outcome().fail("it does not boot");

    byte[] fixed = release("2.2");
    Installation trial = next(fixed);
    assertEquals(first, trial.device());
    trial.outcome().complete();

    assertOthersInstall(fixed);
    others.forEach(device -> assertEquals(List.of("charger-2.2"), fetchedNames(device)));
  }

  private byte[] release(String version) throws Exception {
    byte[] firmware = new byte[2_000_000];
    new Random(version.hashCode()).nextBytes(firmware);
    Path file = Files.write(folder.resolve("charger-" + version), firmware);
    Rollout.release(
            fleet.backend().network(),
            file,
            version,
            first.identity(),
            fleet.hub().identity())
        .await();
    return firmware;
  }

  /** Waits for the next installation, which must have these bytes. */
  private Installation next(byte[] firmware) throws Exception {
    Installation next = installations.poll(30, SECONDS);
    assertNotNull(next, "no device installs");
    assertArrayEquals(firmware, Files.readAllBytes(next.file()), next.device().name());
    return next;
  }

  private void assertOthersInstall(byte[] firmware) throws Exception {
    Node one = next(firmware).device();
    Node other = next(firmware).device();
    assertEquals(Set.copyOf(others), Set.of(one, other));
  }

  private static List<String> fetchedNames(Node device) {
    return device.network().files().await().stream()
        .filter(file -> file.storedBytes() > 0 || file.state() == FileStatus.State.FETCHING)
        .map(file -> file.reference().name())
        .toList();
  }
}
