package io.fencewire.guide;

import static io.fencewire.PrivateNetworkFixture.await;
import static io.fencewire.storm.Patience.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.FleetFixture;
import io.fencewire.NetworkOwner;
import io.fencewire.Node;
import io.fencewire.api.FilePublishOptions;
import io.fencewire.api.FileReference;
import io.fencewire.api.FileStatus;
import io.fencewire.api.FileTopic;
import io.fencewire.api.FileTransfer;
import io.fencewire.api.Key;
import io.fencewire.api.Latest;
import io.fencewire.api.OwnerOptions;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PublishedFile;
import io.fencewire.api.RoleOptions;
import io.fencewire.api.TopicPattern;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The code of the guides on files and rollouts, and of the reference of files. */
@Tag("slow")
class FilesPageTest {
  private static final String HUB_JSON = """
      {"groups": [{"name": "archive", "topic": "files", "hubRole": "hub"}],
       "tables": {"definitions": [{"topic": "updates", "key": "name"}]}}""";

  private final List<String> installed = new CopyOnWriteArrayList<>();
  private final List<String> shown = new CopyOnWriteArrayList<>();

  private Future<Void> install(Path file) {
    installed.add(file.toString());
    return Future.succeededFuture();
  }

  private void show(long bytes, long total) {
    shown.add(bytes + " of " + total);
  }

  private static Future<PublishedFile> publish(PeerNetwork network, Path photo) {
    FileTopic photos = network.files("files");
    FilePublishOptions options = new FilePublishOptions().setMetadata(JsonObject.of("door", 7));
    Future<PublishedFile> published = photos.publish(photo, options).future();
    return published;
  }

  private static void read(PeerNetwork network, Path directory) {
    FileTopic photos = network.files("files");
    photos.references().read("archive", message -> {
      FileReference file = message.body();
      Path target = directory.resolve(file.hash() + ".jpg");
      return photos.fetch(file, target).future();
    });
  }

  private static void consume(FileTopic photos, Path directory) {
    photos
        .references()
        .consume(
            "archive",
            message -> photos
                .fetch(message.body(), directory.resolve(message.body().hash() + ".jpg"))
                .future());
  }

  private static void readAll(PeerNetwork network, Path directory) {
    network
        .topics(TopicPattern.of("photos/*"), FileReference.codec())
        .read(
            "archive",
            message -> network
                .files(message.topic())
                .fetch(message.body(), directory.resolve(message.body().hash() + ".jpg"))
                .future());
  }

  @Test
  void aPatternCoversTheFileTopicsOfAllDevices(@TempDir Path folder) throws IOException {
    try (FleetFixture fleet = new FleetFixture(folder)) {
      NetworkOwner owner = fleet.owner.with(new OwnerOptions());
      await(owner.setRole(new RoleOptions("camera").addPublish("photos/{name}")));
      await(owner.setRole(new RoleOptions("archive").addRead("photos/*")));
      FileTopic photos = fleet.join("door-7", "camera").network().files("photos/door-7");
      Path photo = Files.writeString(folder.resolve("door.jpg"), "a parcel");
      Path target =
          folder.resolve(await(photos.publish(photo).future()).reference().hash() + ".jpg");

      readAll(fleet.join("archive-1", "archive").network(), folder);

      fleet.until("the photo arrives", () -> Files.exists(target));
      assertThat(target).hasContent("a parcel");
    }
  }

  private Future<Void> fetch(FileTopic photos, FileReference reference, Path target) {
    FileTransfer<Void> transfer = photos
        .fetch(reference, target)
        .progressHandler(progress -> show(progress.bytes(), progress.total()));
    return transfer.future();
  }

  Future<PublishedFile> release(FileTopic updates, Path path, String ring) {
    return updates.publish(path, new FilePublishOptions().setName(ring)).future();
  }

  private Future<Void> follow(
      FileTopic updates,
      Latest<FileReference> rings,
      String ring,
      String installedHash,
      Path target) {
    return rings.complete().compose(loaded -> {
      FileReference wanted = rings.get(ring);
      if (wanted == null || wanted.hash().equals(installedHash)) {
        return Future.succeededFuture();
      }
      return updates.fetch(wanted, target).future().compose(fetched -> install(target));
    });
  }

  @Test
  void aNewDeviceGetsOnlyTheFileOfItsRingAndFollowsARollback(@TempDir Path folder)
      throws IOException {
    try (ShopsNetworkFixture shops = new ShopsNetworkFixture(folder, HUB_JSON)) {
      FileTopic backend = shops.join("backend-1", "backend").network().files("updates");
      Path old = Files.writeString(folder.resolve("old.bin"), "2.0");
      Path next = Files.writeString(folder.resolve("next.bin"), "2.1");
      await(release(backend, old, "stable"));
      await(release(backend, old, "canary"));
      FileReference trial = await(release(backend, next, "canary")).reference();
      await(backend.references().flush());
      PeerNetwork network = shops.join("device-1", "device").network();

      FileTopic updates = network.files("updates");
      Latest<FileReference> rings = updates.references().latest(file -> Key.of(file.name()));
      Path target = folder.resolve("target.bin");
      until(() -> trial.equals(rings.get("canary")), () -> "the table lacks the release");
      await(follow(updates, rings, "canary", "", target));
      await(follow(updates, rings, "canary", trial.hash(), target));
      assertThat(target).hasContent("2.1");
      assertThat(installed).hasSize(1);
      assertThat(await(updates.list()))
          .filteredOn(file -> file.state() == FileStatus.State.STORED)
          .hasSize(1);

      FileReference rollback = await(release(backend, old, "canary")).reference();
      until(() -> rollback.equals(rings.get("canary")), () -> "the table lacks the rollback");
      await(follow(updates, rings, "canary", trial.hash(), target));
      assertThat(target).hasContent("2.0");
      assertThat(await(shops.hubs.get(0).network().files())).hasSize(2);
    }
  }

  @Test
  void aReaderAndAGroupFetchThePhotoOfADeviceThatIsOff(@TempDir Path folder) throws IOException {
    try (ShopsNetworkFixture shops = new ShopsNetworkFixture(folder, HUB_JSON)) {
      Node device = shops.join("device-1", "device");
      Path photo = Files.writeString(folder.resolve("door.jpg"), "a parcel");
      FileReference reference = await(publish(device.network(), photo)).reference();
      Files.delete(photo);
      await(device.network().flush());
      await(device.close());
      PeerNetwork backend = shops.join("backend-1", "backend").network();
      Path ofReader = Files.createDirectory(folder.resolve("read"));
      Path ofGroup = Files.createDirectory(folder.resolve("consumed"));

      read(backend, ofReader);
      consume(backend.files("files"), ofGroup);

      for (Path directory : List.of(ofReader, ofGroup)) {
        Path target = directory.resolve(reference.hash() + ".jpg");
        until(() -> Files.exists(target), () -> target + " is missing");
        assertThat(target).hasContent("a parcel");
      }
      await(Future.<Void>future(done -> shops.vertx.runOnContext(turn ->
          fetch(backend.files("files"), reference, folder.resolve("again.jpg")).onComplete(done))));
      assertThat(shown).endsWith("8 of 8");
    }
  }
}
