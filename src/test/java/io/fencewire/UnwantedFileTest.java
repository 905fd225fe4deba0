package io.fencewire;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.Codec;
import io.fencewire.api.FileStatus;
import io.fencewire.api.FileTopic;
import io.fencewire.api.Key;
import io.fencewire.api.OwnerOptions;
import io.fencewire.api.RoleOptions;
import io.fencewire.peer.DeviceState;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A device's copy empties no outbox, so an author must not make a device download a file. */
@Tag("slow")
@Timeout(120)
class UnwantedFileTest {
  private static final int SIZE = 200_000_000;

  @Test
  void aDeviceGetsNoContentFromABackendThatHasSentItARequest(@TempDir Path folder)
      throws Exception {
    try (FleetFixture fleet = new FleetFixture(folder)) {
      NetworkOwner owner = fleet.owner.with(new OwnerOptions());
      await(owner.setRole(new RoleOptions("locker").addRead("updates").addHandle("doors")));
      await(owner.setRole(new RoleOptions("office").addPublish("updates").addRequest("doors")));
      Node device = fleet.join("locker-1", "locker");
      Node backend = fleet.join("office-1", "office");
      fleet.untilListed("locker-1", row -> row.state() == DeviceState.ONLINE);
      FileTopic updates = device.network().files("updates");
      var rings = updates.references().latest(file -> Key.of(file.name()));
      await(device
          .network()
          .topic("doors", Codec.json())
          .answeredBy(Codec.json())
          .handle(1, request -> Future.succeededFuture(request)));
      // The backend learns from this file's reference that the device has a store.
      Path stable = Files.write(folder.resolve("stable"), new byte[1]);
      await(backend.network().files("updates").publish(stable).future());
      fleet.until("the first reference arrives", () -> rings.get("stable") != null);
      await(backend
          .network()
          .topic("doors", Codec.json())
          .answeredBy(Codec.json())
          .requestMember("locker-1", new JsonObject()));

      // The hubs need seconds for it, and meanwhile the backend asks other stores too.
      Path firmware = Files.write(folder.resolve("canary"), new byte[SIZE]);
      await(backend.network().files("updates").publish(firmware).future());
      fleet.until("the reference arrives", () -> rings.get("canary") != null);
      fleet.until(
          "both hubs have the content",
          () -> fleet.hubs.stream()
              .allMatch(hub -> await(hub.network().files()).stream()
                  .anyMatch(file -> file.storedBytes() == SIZE)));
      assertThat(await(device.network().files()))
          .extracting(FileStatus::state)
          .isSubsetOf(FileStatus.State.ABSENT);
    }
  }
}
