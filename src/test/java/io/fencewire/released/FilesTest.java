package io.fencewire.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.house.Platform;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.protocol.identity.KeyFile;
import io.fencewire.protocol.identity.KeyFormat;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.identity.StartCounter;
import io.fencewire.protocol.identity.aleo.AleoKeyFormat;
import io.fencewire.server.ListedPeers;
import io.fencewire.server.flight.FlightFile;
import io.fencewire.server.flight.FlightFormatter;
import io.fencewire.server.flight.FlightInvariant;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The files that a node of the release wrote are read completely, and mean the same. Its address
 * book is read beside the class that does it, and its configurations in {@link ConfigurationTest}.
 */
class FilesTest {
  static final Path FOLDER = Path.of("src/test/resources/released/files");

  static final PeerId SHOP =
      PeerId.parse("6d30620ef237701dd53ef91054f325c6b4405b43f66f5cf3545f9cae1afa73e4");
  static final PeerId BAKER =
      PeerId.parse("2e8e35145a14664482871449b32dd2bb23e2d86e8194b1127bc51dc48a84285a");

  @TempDir
  private Path folder;

  @Test
  void aKeyGivesTheSameIdentity() throws IOException {
    SigningIdentity identity = load("node.key", Ed25519Identity.KEY_FORM);

    assertThat(identity.peerId())
        .hasToString("336c5f4a7e4a54045eaa2b7f7ef3d5134622e0a8a365c7244dea6604250b2c2b");
    byte[] message = {1, 2, 3};
    assertThat(identity.verify(identity.peerId(), message, identity.sign(message)))
        .isTrue();
  }

  @Test
  void theKeyOfAnAleoAccountGivesTheSameAddress() throws IOException {
    assertThat(load("aleo.key", AleoKeyFormat.FORM))
        .hasToString("aleo1tel3x024la84zm6k3yqw5eqfykzv2ewrxh60s4peraanfjw2n5qsgf4g87");
  }

  /** As its owner has it: others may not read it. */
  private SigningIdentity load(String name, KeyFormat form) throws IOException {
    Path key = Files.copy(FOLDER.resolve(name), folder.resolve(name));
    Platform.setMode(key, "rw-------");
    return KeyFile.loadOrCreate(key, form, new SecureRandom());
  }

  @Test
  void theNextStartHasAHigherNumber() throws IOException {
    Files.copy(FOLDER.resolve("node.key.starts"), folder.resolve("node.key.starts"));

    assertThat(new StartCounter(folder.resolve("node.key"), null).next(false, 0))
        .isEqualTo(511_680);
  }

  @Test
  void theStartNumberOfTheSecondReleaseIsContinued() throws IOException {
    Files.copy(FOLDER.resolve("second/node.key.starts"), folder.resolve("node.key.starts"));

    assertThat(new StartCounter(folder.resolve("node.key"), null).next(false, 0))
        .isEqualTo(515_968);
  }

  @Test
  void aListHasTheSameIdentities() throws IOException {
    assertThat(ListedPeers.read(FOLDER.resolve("listed-peers.txt")))
        .containsExactlyInAnyOrder(SHOP, BAKER);
  }

  @Test
  void everyLineOfAFlightRecordSaysTheSame() throws IOException {
    Path file = FOLDER.resolve("flight.jsonl");
    FlightFile flight = FlightFile.read(file);

    assertThat(flight.torn()).isFalse();
    assertThat(flight.records()).hasSize(2).allSatisfy(record -> {
      assertThat(record.header().node()).isEqualTo("stall-7");
      assertThat(FlightInvariant.check(record)).isEmpty();
    });
    List<String> written = Files.readAllLines(file);
    List<String> now =
        flight.records().stream().map(FlightFormatter::of).flatMap(List::stream).toList();
    assertThat(now).hasSameSizeAs(written);
    for (int i = 0; i < written.size(); i++) {
      JsonObject before = new JsonObject(written.get(i));
      assertThat(new JsonObject(now.get(i)).getMap())
          .as("line " + (i + 1))
          .containsAllEntriesOf(before.getMap());
    }
  }
}
