package io.fencewire.released;

import static io.fencewire.PrivateNetworkFixture.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.FaultyDisk;
import io.fencewire.FencewireOptions;
import io.fencewire.MemoryStreams;
import io.fencewire.Node;
import io.fencewire.Preset;
import io.fencewire.api.FilePublishOptions;
import io.fencewire.api.PublishOptions;
import io.fencewire.house.Platform;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The migration of the fifth release's file ledger meets a crash or a full disk. {@code anna} has one file with two
 * holders and one in its outbox, and {@code camera} has lost a file.
 */
@Tag("slow")
class MigratedLedgerTest extends FolderFixture {
  private static final String LOST_CLIP = "the content of 1 files was deleted";

  MigratedLedgerTest() {
    super("fifth", "hub1/admin.token");
  }

  @ParameterizedTest
  @ValueSource(strings = {"anna", "camera"})
  void aCrashBeforeDuringOrAfterTheWriteLosesNothing(String name) throws IOException {
    List<Path> crashes = new ArrayList<>();
    Node node = FaultyDisk.start(vertx, device(name, folder.resolve(name)), operation -> {
      synchronized (crashes) {
        if (crashes.isEmpty() && operation.equals("replace state")) {
          crashes.add(crash(name, "before"));
          crashes.add(crash(name, "during"));
        } else if (crashes.size() == 2 && isMigrated(name, folder.resolve(name))) {
          crashes.add(crash(name, "after"));
        }
      }
      return false;
    });
    await(node.close());
    assertThat(crashes).map(copy -> isMigrated(name, copy)).containsExactly(false, false, true);
    byte[] migrated = Files.readAllBytes(ledger(crashes.get(2)));
    Files.write(
        ledger(crashes.get(1)).resolveSibling("copies.state.tmp"),
        Arrays.copyOf(migrated, migrated.length / 2));

    for (Path copy : crashes) {
      assertOpensWhole(name, copy);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"anna", "camera"})
  void aFullDiskLosesNothingAndTheWriteIsRetried(String name) throws IOException {
    Path directory = folder.resolve(name);
    AtomicBoolean isFull = new AtomicBoolean(true);
    Node node = FaultyDisk.start(
        vertx,
        device(name, directory),
        operation -> isFull.get() && operation.matches("(replace|create|write) .*"));

    assertKnowsItsFiles(node);
    assertThat(await(node.health()).causes().get("disk")).contains("copies.state");
    Path crashed = crash(name, "crashed");
    isFull.set(false);
    await(node.close());

    assertThat(isMigrated(name, crashed)).isFalse();
    assertThat(isMigrated(name, directory)).isTrue();
    assertOpensWhole(name, crashed);
    assertOpensWhole(name, directory);
  }

  @Test
  void anAcceptedLossDoesNotReturn() {
    FencewireOptions options = device("camera", folder.resolve("camera"));
    Node camera = start(options);
    assertThat(flushClips(camera, true)).contains(LOST_CLIP);
    await(camera.close());

    assertThat(flushClips(start(options), false)).doesNotContain(LOST_CLIP);
  }

  private void assertOpensWhole(String name, Path directory) throws IOException {
    Node node = start(device(name, directory));
    assertKnowsItsFiles(node);
    if (name.equals("anna")) {
      assertThat(await(node.health()).causes()).doesNotContainKeys("damage", "disk");
      // It would fit only in place of the file that lacks a copy.
      MemoryStreams.Source large = new MemoryStreams.Source(new byte[(1 << 20) - 1_000]);
      assertThatThrownBy(() -> await(node.network()
              .files("logs")
              .publish(large, new FilePublishOptions())
              .future()))
          .hasMessageContaining("files.maxBytes");
      assertThat(has(node, "tuesday.log")).isTrue();
    }
    await(node.close());
    String version = "messages/directory.version";
    assertThat(directory.resolve(version))
        .as("a rollback stays possible")
        .hasSameBinaryContentAs(source.resolve(name, version));
  }

  private void assertKnowsItsFiles(Node node) {
    if (node.name().equals("anna")) {
      assertThat(file(node, "monday.log").copies()).isEqualTo(2);
      assertThat(waits(openAdmin(node), "storage.outbox"))
          .containsExactlyInAnyOrder("copy orders/anna 2", "copy logs 1", "copy parcels 1");
    } else {
      assertThat(flushClips(node, false)).contains(LOST_CLIP);
      assertThat(has(node, "kept.mp4")).isTrue();
    }
  }

  /** Why a flush fails. Without a hub it always does, so it need not wait. */
  private static String flushClips(Node camera, boolean acceptsLoss) {
    PublishOptions options =
        new PublishOptions().setTimeout(Duration.ofMillis(1)).setAcceptLoss(acceptsLoss);
    return await(
        camera.network().files("clips").flush(options).map("").otherwise(Throwable::toString));
  }

  private FencewireOptions device(String name, Path directory) {
    return options(name, Preset.DEVICE)
        .setDataDirectory(directory.toString())
        .set("storage.outbox", name.equals("anna"))
        .set("files.maxBytes", "1MiB");
  }

  private boolean isMigrated(String name, Path directory) {
    return ledger(directory).toFile().length()
        > ledger(source.resolve(name)).toFile().length();
  }

  private static Path ledger(Path directory) {
    return directory.resolve("messages/copies.state");
  }

  /** Copies what a crash of a running node would leave now. Reading a lock file would release its lock. */
  private Path crash(String name, String copyName) {
    Path directory = folder.resolve(name);
    Path target = folder.resolve(copyName);
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(one -> !one.toString().endsWith("lock")).toList()) {
        Platform.setMode(Files.copy(file, target.resolve(directory.relativize(file))), "rwx------");
      }
    } catch (IOException problem) {
      throw new UncheckedIOException(problem);
    }
    return target;
  }
}
