package io.fencewire.protocol.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fencewire.LoggedWarnings;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.identity.ed25519.OddSigner;
import io.fencewire.protocol.identity.ed25519.OddSigner.EdgeCase;
import io.fencewire.protocol.wire.Bytes;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Provider;
import java.security.Security;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.bouncycastle.math.ec.rfc8032.Ed25519;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes with and without the native provider make and accept the same signatures. */
@Tag("slow")
class CorrettoAcceleratorTest {
  private static final byte[] MESSAGE = {1, 2, 3};
  private static CorrettoAccelerator loaded;

  private final Ed25519Identity node = Ed25519Identity.fromSeed(new byte[32]);

  @AfterEach
  void returnToJava() {
    Ed25519Identity.accelerate(null);
  }

  @Test
  void edgeCasesGetTheirVerdictsInJava() {
    checkEdgeCases(1);
  }

  @Test
  void edgeCasesGetTheSameVerdictsWithTheProvider() {
    Ed25519Identity.accelerate(provider());
    checkEdgeCases(2);
  }

  /** Invalid cases come first, while their author has no table. In the second round it has one. */
  private void checkEdgeCases(int seed) {
    List<EdgeCase> cases = new OddSigner(new Random(seed)).edgeCases(MESSAGE);
    for (boolean isValid : new boolean[] {false, true, false, true}) {
      assertThat(cases)
          .filteredOn(one -> one.isValid() == isValid)
          .isNotEmpty()
          .allMatch(one ->
              node.verify(PeerId.of(one.key()), MESSAGE, Bytes.wrap(one.signature())) == isValid);
    }
  }

  @Test
  void theProviderAloneDiffersInBothDirectionsButConfirmsNothingInvalidForAValidKey() {
    CorrettoAccelerator provider = provider();
    assertThat(new OddSigner(new Random(3)).edgeCases(MESSAGE))
        .filteredOn(one -> provider.confirms(one.key(), MESSAGE, one.signature()) != one.isValid())
        .anyMatch(EdgeCase::isValid)
        .anyMatch(one -> !one.isValid())
        .allMatch(one -> one.isValid() || !Ed25519.validatePublicKeyFull(one.key(), 0));
  }

  @Test
  void randomSignaturesHaveTheSameBytesAndVerdicts() {
    CorrettoAccelerator provider = provider();
    for (int number = 0; number < 500 * Integer.getInteger("sim.times", 1); number++) {
      Random random = new Random(number);
      byte[] seed = new byte[32];
      byte[] message = new byte[number % 300];
      random.nextBytes(seed);
      random.nextBytes(message);
      Ed25519Identity author = Ed25519Identity.fromSeed(seed);
      byte[] key = author.peerId().toBytes();
      byte[] signature = author.sign(message).toArray();
      assertThat(provider.signer(seed).sign(message)).as("seed %d", number).isEqualTo(signature);
      assertThat(provider.confirms(key, message, signature))
          .as("seed %d", number)
          .isTrue();

      byte[] altered = List.of(key, signature, message).get(number % 3);
      altered[random.nextInt(altered.length)] ^= (byte) (1 << random.nextInt(8));
      assertThat(provider.confirms(key, message, signature))
          .as("seed %d", number)
          .isEqualTo(node.verify(PeerId.of(key), message, Bytes.wrap(signature)));
    }
  }

  @Test
  void severalThreadsSignAtOnce() {
    List<byte[]> messages = IntStream.range(0, 1_000).mapToObj(byte[]::new).toList();
    List<Bytes> expected = messages.stream().map(node::sign).toList();
    Ed25519Identity.accelerate(provider());

    assertThat(messages.parallelStream().map(node::sign).toList()).isEqualTo(expected);
  }

  @Test
  void javaDoesTheWorkOfAProviderThatFails() {
    Bytes expected = node.sign(MESSAGE);
    Ed25519Identity.accelerate(new CorrettoAccelerator(new Provider("empty", "1", "") {}));
    try (LoggedWarnings warnings = new LoggedWarnings()) {
      assertThat(List.of(node.sign(MESSAGE), node.sign(MESSAGE))).containsOnly(expected);
      assertThat(node.verify(node.peerId(), MESSAGE, expected)).isTrue();
      assertThat(node.verify(node.peerId(), new byte[1], expected)).isFalse();
      assertThat(warnings.lines())
          .filteredOn(line -> line.contains("failed to sign"))
          .hasSize(1);
    }
  }

  @Test
  void aMissingJarIsLogged(@TempDir Path folder) {
    assertFallback(folder.resolve("missing.jar"), "missing.jar");
  }

  @Test
  void aJarWithoutThisPlatformsLibraryIsLogged(@TempDir Path folder) throws Exception {
    Path copy = Files.copy(Path.of(jar()), folder.resolve("other.jar"));
    try (FileSystem zip = FileSystems.newFileSystem(copy)) {
      Files.delete(
          zip.getPath("com/amazon/corretto/crypto/provider/libamazonCorrettoCryptoProvider.so"));
    }
    assertFallback(copy, "the jar for this platform");
  }

  private static void assertFallback(Path jar, String text) {
    try (LoggedWarnings warnings = new LoggedWarnings()) {
      assertThat(CorrettoAccelerator.load(jar.toString())).isNull();
      assertThat(warnings.lines())
          .anyMatch(line -> line.startsWith("Ed25519 stays in Java") && line.contains(text));
    }
  }

  private static CorrettoAccelerator provider() {
    if (loaded == null) {
      loaded = CorrettoAccelerator.load(jar());
    }
    assertThat(loaded).isNotNull();
    assertThat(Security.getProvider("AmazonCorrettoCryptoProvider")).isNull();
    return loaded;
  }

  private static String jar() {
    String jar = System.getProperty("corretto.jar");
    assumeTrue(
        jar != null
            && System.getProperty("os.name").equals("Linux")
            && System.getProperty("os.arch").equals("amd64")
            && Files.exists(Path.of("/lib64/ld-linux-x86-64.so.2")),
        "Maven provides the jar for Linux with glibc on x86-64");
    return jar;
  }
}
