package io.fencewire.app.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fencewire.options.NodeOptions;
import io.fencewire.options.NodeSettings;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.HostAddress;
import io.fencewire.peer.Transport;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.server.AccessRules;
import io.fencewire.server.ServerOptions;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/**
 * A short shared secret that a user copies from one machine to the other.
 *
 * <p>Both keys are derived from it, so each side knows which identity to expect, and TLS
 * authenticates both. The code is never sent. An observer of a public key can only brute-force it,
 * which the slow key derivation makes impractical.
 */
final class PairingCode {
  /** Without characters that are easily confused. */
  private static final String LETTERS = "0123456789abcdefghjkmnpqrstvwxyz";

  private static final int LENGTH = 10;
  private static final Pattern FORM = Pattern.compile("[" + LETTERS + "]{" + LENGTH + "}");
  private static final int ROUNDS = 210_000;
  private static final String NETWORK = "fencewire files";

  private final String text;
  private final SigningIdentity receiver;
  private final SigningIdentity sender;

  private PairingCode(String text) {
    this.text = text;
    byte[] seeds = seeds(text);
    int half = Ed25519Identity.SEED_SIZE;
    this.receiver = Ed25519Identity.fromSeed(Arrays.copyOfRange(seeds, 0, half));
    this.sender = Ed25519Identity.fromSeed(Arrays.copyOfRange(seeds, half, 2 * half));
  }

  /** Generates a random code. */
  static PairingCode draw(SecureRandom random) {
    StringBuilder text = new StringBuilder();
    random.ints(LENGTH, 0, LETTERS.length()).forEach(i -> text.append(LETTERS.charAt(i)));
    return new PairingCode(text.toString());
  }

  /** Parses a typed code; throws {@link IllegalArgumentException} if it is malformed. */
  static PairingCode parse(String typed) {
    String text =
        typed.toLowerCase(Locale.ROOT).replace('o', '0').replace('i', '1').replace('l', '1');
    if (!FORM.matcher(text).matches()) {
      throw new IllegalArgumentException(
          "'" + typed + "' is not a pairing code; a code has " + LENGTH + " letters and digits");
    }
    return new PairingCode(text);
  }

  private static byte[] seeds(String text) {
    try {
      int bits = 2 * Ed25519Identity.SEED_SIZE * Byte.SIZE;
      PBEKeySpec word = new PBEKeySpec(text.toCharArray(), NETWORK.getBytes(UTF_8), ROUNDS, bits);
      return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA512")
          .generateSecret(word)
          .getEncoded();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has it", e);
    }
  }

  /** What the nodes of both ends have in common. */
  static JsonObject configuration() {
    return JsonObject.of(
        "network", JsonObject.of("name", NETWORK),
        "listen", JsonObject.of("host", "127.0.0.1", "port", 0));
  }

  /** The node that receives, and lets in only the sender. */
  TemporaryNode receiver(NodeSettings settings) throws IOException {
    DialTarget nowhere = new HostAddress("sender", 1); // it is never dialled
    return new TemporaryNode(options(settings, nowhere, sender), receiver);
  }

  /** The node that sends, and accepts only the receiver at this address. */
  TemporaryNode sender(DialTarget target, NodeSettings settings) throws IOException {
    return new TemporaryNode(options(settings, target, receiver).withInbound(0), sender);
  }

  private static ServerOptions options(
      NodeSettings settings, DialTarget target, SigningIdentity other) {
    return NodeOptions.of(settings)
        .server()
        .withTransport(Transport.TLS)
        .withAccess(new AccessRules(false, true, Map.of(target, other.peerId())), null);
  }

  /** As it is typed. */
  @Override
  public String toString() {
    return text;
  }
}
