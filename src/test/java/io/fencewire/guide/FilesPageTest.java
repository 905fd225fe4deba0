package io.fencewire.guide;

import static io.fencewire.PrivateNetworkFixture.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Node;
import io.fencewire.PrivateNetworkFixture;
import io.fencewire.api.FilePublishOptions;
import io.fencewire.api.FileReference;
import io.fencewire.api.FileTopic;
import io.fencewire.api.FileTransfer;
import io.fencewire.api.Key;
import io.fencewire.api.Latest;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.PublishedFile;
import io.fencewire.peer.PeerId;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The code of docs/how-to/files.md. */
class FilesPageTest {
  private final Promise<Path> installed = Promise.promise();
  private final List<String> shown = new CopyOnWriteArrayList<>();

  private Future<Void> install(Path file) {
    installed.tryComplete(file);
    return Future.succeededFuture();
  }

  private void show(long bytes, long total) {
    shown.add(bytes + " of " + total);
  }

  private Future<PublishedFile> publish(PeerNetwork network, PeerId hub, Path path) {
    FileTopic firmware = network.files("firmware");
    FilePublishOptions safe = new FilePublishOptions()
        .setMetadata(JsonObject.of("version", "2.1"))
        .setCopies(new PublishOptions().setReplicas(hub));
    Future<PublishedFile> published = firmware.publish(path, safe).future();
    return published;
  }

  private void update(FileTopic firmware, Path target) {
    firmware
        .references()
        .read(
            "updater",
            message -> firmware
                .fetch(message.body(), target)
                .future()
                .compose(fetched -> install(target)));
  }

  private Future<Void> fetch(FileTopic firmware, FileReference reference, Path target) {
    FileTransfer<Void> transfer = firmware
        .fetch(reference, target)
        .progressHandler(progress -> show(progress.bytes(), progress.total()));
    return transfer.future();
  }

  private Future<PublishedFile> release(FileTopic firmware, Path path, String ring) {
    return firmware.publish(path, new FilePublishOptions().setName(ring)).future();
  }

  private Future<Void> follow(
      FileTopic firmware,
      Latest<FileReference> rings,
      String ring,
      String installedHash,
      Path target) {
    return rings.complete().compose(loaded -> {
      FileReference wanted = rings.get(ring);
      if (wanted == null || wanted.hash().equals(installedHash)) {
        return Future.succeededFuture();
      }
      return firmware.fetch(wanted, target).future().compose(fetched -> install(target));
    });
  }

  @Test
  @Tag("slow")
  void aNewDeviceGetsOnlyTheFileOfItsRingAndFollowsARollback(@TempDir Path folder)
      throws IOException {
    try (PrivateNetworkFixture net = new PrivateNetworkFixture(folder)) {
      await(net.hub.close());
      net.hub = net.start(net.hubOptions()
          .setInvitation(net.firstInvitation)
          .set(
              "tables.definitions",
              JsonArray.of(JsonObject.of("topic", "firmware", "key", "name"))));
      FileTopic backend = net.join(net.options("backend"), "member").network().files("firmware");
      Path old = Files.writeString(folder.resolve("old.bin"), "2.0");
      Path next = Files.writeString(folder.resolve("next.bin"), "2.1");
      await(release(backend, old, "stable"));
      await(release(backend, old, "canary"));
      FileReference trial = await(release(backend, next, "canary")).reference();
      await(backend.flush(new PublishOptions().setReplicas(net.hub.identity())));

      FileTopic firmware = net.join(net.options("charger"), "member").network().files("firmware");
      Latest<FileReference> rings = firmware.references().latest(file -> Key.of(file.name()));
      Path target = folder.resolve("target.bin");
      net.until(() -> trial.equals(rings.get("canary")), "the table has the release");
      await(follow(firmware, rings, "canary", "", target));
      assertThat(target).hasContent("2.1");
      assertThat(await(firmware.list())).hasSize(1);

      FileReference rollback = await(release(backend, old, "canary")).reference();
      net.until(() -> rollback.equals(rings.get("canary")), "the table has the rollback");
      await(follow(firmware, rings, "canary", trial.hash(), target));
      assertThat(target).hasContent("2.0");
      assertThat(await(net.hub.network().files())).hasSize(2);
    }
  }

  @Test
  void aDeviceInstallsThePublishedFirmware(@TempDir Path folder) throws IOException {
    try (PrivateNetworkFixture net = new PrivateNetworkFixture(folder)) {
      Node backend = net.join(net.options("backend"), "member");
      Path path = Files.writeString(folder.resolve("charger.bin"), "version 2.1");
      FileReference reference =
          await(publish(backend.network(), net.hub.identity(), path)).reference();
      await(backend.close());
      FileTopic firmware = net.join(net.options("charger"), "member").network().files("firmware");

      update(firmware, folder.resolve("next.bin"));
      assertThat(await(installed.future())).hasContent("version 2.1");

      await(Future.<Void>future(done -> net.vertx.runOnContext(
          turn -> fetch(firmware, reference, folder.resolve("again.bin")).onComplete(done))));
      assertThat(shown).endsWith("11 of 11");
    }
  }
}
