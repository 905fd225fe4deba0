package io.fencewire.protocol.identity.aleo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.fencewire.house.Platform;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.protocol.identity.KeyFile;
import io.fencewire.protocol.identity.SigningIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A key file that holds an Aleo account's key, under the rules of every key file. */
class AleoKeyFileTest {
  private final SecureRandom random = new SecureRandom();

  @TempDir
  Path directory;

  private Path path = Path.of("");

  @BeforeEach
  void name() {
    path = directory.resolve("aleo.key");
  }

  @Test
  void theFirstStartMakesAnAccountAndTheNextLoadsIt() throws IOException {
    SigningIdentity made = load();
    byte[] content = Files.readAllBytes(path);
    SigningIdentity loaded = load();
    assertThat(loaded.peerId()).isEqualTo(made.peerId());
    assertThat(loaded).hasToString(made.toString());
    assertThat(Files.readAllBytes(path)).isEqualTo(content);
    assertThat(made.verify(loaded.peerId(), new byte[] {1}, loaded.sign(new byte[] {1})))
        .isTrue();
    Platform.assertPrivate(path);
  }

  @Test
  void theFileNamesTheAddressAndHoldsTheKeyAsWalletsWriteIt() throws IOException {
    SigningIdentity made = load();
    List<String> lines = Files.readAllLines(path);
    assertThat(lines).hasSize(3);
    assertThat(lines.get(1)).startsWith("# ").endsWith(made + " (" + made.peerId() + ")");
    assertThat(lines.get(2)).matches("APrivateKey1\\w{47}");
  }

  @Test
  void aKeyOfTheOtherKindIsNamedAsSuch() throws IOException {
    KeyFile.make(path, Ed25519Identity.KEY_FORM, random);
    refusedWith("holds the key of a private network, and here it must be one of an Aleo account");
    Files.delete(path);
    load();
    assertThatIOException()
        .isThrownBy(() -> KeyFile.loadOrCreate(path, Ed25519Identity.KEY_FORM, random))
        .withMessageContaining("the key of an Aleo account, and here it must be one of a private")
        .withMessageContaining("'network.protocol'");
  }

  @Test
  void whatIsNoKeyIsRefusedAndNotQuoted() throws IOException {
    load();
    String broken = Files.readString(path).strip() + "1";
    Files.writeString(path, broken);
    refusedWith("is invalid in line 3: it should be 'APrivateKey1…' or a # comment");
    assertThat(Files.readString(path)).isEqualTo(broken);
  }

  @Test
  void aKeyThatOthersCanReadIsRefused() throws IOException {
    Platform.assumePosix(path);
    load();
    Platform.setMode(path, "rw-r-----");
    refusedWith("is accessible to other users");
  }

  private SigningIdentity load() throws IOException {
    return KeyFile.loadOrCreate(path, AleoKeyFormat.FORM, random);
  }

  private void refusedWith(String problem) {
    assertThatIOException()
        .isThrownBy(this::load)
        .withMessageStartingWith("key file " + path)
        .withMessageContaining(problem)
        .satisfies(e -> assertThat(e.getMessage()).doesNotContainPattern("APrivateKey1\\w"));
  }
}
