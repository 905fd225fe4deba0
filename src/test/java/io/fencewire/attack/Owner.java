package io.fencewire.attack;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * The keys of a private network, and all that they can sign, right or wrong. Its policies have the
 * roles {@code member}, with all rights, and {@code till}, which may publish on {@code orders}.
 */
final class Owner {
  static final int ACTIVE = 0;
  static final int REMOVED = 2;

  private static final String NAME = "shops";

  final Key root = Key.draw();
  final Key key = Key.draw();

  /** The invitations of the two roles. */
  final Key staff = Key.draw();

  final Key tills = Key.draw();

  /** A node with an entry of its own. */
  final Key listed = Key.draw();

  final byte[] network = Stranger.sha256(new byte[] {(byte) 0xff}, root.id(), text(NAME));

  /** The invitation of the attacked node, with version 1 of the policy. */
  String invitation() {
    return secret("fwinv1", staff, policy(1, ACTIVE));
  }

  /** The text of a secret key, in the format of an invitation. */
  String secret(String prefix, Key secret, byte[] policy) {
    byte[] fields = bytes(out -> out.put(root.id())
        .put(text(NAME))
        .put((byte) 1)
        .put(secret.seed())
        .putInt(1)
        .putInt(1)
        .put((byte) 0)
        .put(policy));
    CRC32C checksum = new CRC32C();
    checksum.update(fields);
    return prefix
        + Base64.getUrlEncoder()
            .withoutPadding()
            .encodeToString(bytes(out -> out.putShort((short) fields.length)
                .put((byte) 0)
                .put(fields)
                .putInt((int) checksum.getValue())));
  }

  // Policies.

  /** A policy in which the tills have this state. Each manifest is a hash and a count. */
  byte[] policy(long version, int tillState, byte[]... manifests) {
    return signed(root, key, key, content(version, tillState, manifests));
  }

  /** What follows the owner's certificate. */
  byte[] content(long version, int tillState, byte[]... manifests) {
    return bytes(out -> {
      out.putInt((int) version).put((byte) 2).put(text("member"));
      for (int right = 0; right < 3; right++) {
        out.put((byte) 1).put(text("*"));
      }
      out.put(text("till")).put((byte) 1).put(text("orders")).put(new byte[2]).putShort((short) 3);
      out.put(staff.id()).put(new byte[] {1, ACTIVE, 0}).put(text("staff"));
      out.put(tills.id()).put(new byte[] {1, (byte) tillState, 1}).put(text("tills"));
      out.put(listed.id()).put(new byte[] {0, ACTIVE, 0}).put(text("listed"));
      out.putShort((short) manifests.length);
      Stream.of(manifests).forEach(out::put);
    });
  }

  /** A policy of epoch 1, whose owner key is certified by one key, and which another signs. */
  byte[] signed(Key certifier, Key named, Key signer, byte[] content) {
    return signed(1, certifier, named, signer, content);
  }

  /** The same in this format. */
  byte[] signed(int format, Key certifier, Key named, Key signer, byte[] content) {
    byte[] owner = bytes(out -> out.putInt(1).put(named.id()));
    byte[] fields = bytes(out ->
        out.put((byte) format).put(owner).put(sign(certifier, "owner", owner)).put(content));
    return bytes(out -> out.put(fields).put(sign(signer, "policy", fields)));
  }

  static Frame frame(byte[] policy) {
    return Frame.of(Frame.POLICY, body -> body.putInt(policy.length).put(policy));
  }

  static byte[] manifestName(byte[] manifest, long count) {
    return bytes(out -> out.put(Stranger.sha256(manifest)).putInt((int) count));
  }

  // Certificates.

  /** The certificate in a node's batches. */
  byte[] grant(Key node, Key issuer) {
    return bytes(out -> out.put(issuer.id()).put(sign(issuer, "member", node.id())));
  }

  /** An honest member without a policy. */
  Key member(Key node, Key issuer) {
    return claiming(node, 0, grant(node, issuer), node);
  }

  /** A node that claims a policy version, and shows a certificate which some key has accepted. */
  Key claiming(Key node, long version, byte[] grant, Key acceptor) {
    return node.in(
        network,
        bytes(out -> out.putInt(version == 0 ? 0 : 1)
            .putInt((int) version)
            .put(new byte[32])
            .put(grant)
            .put(sign(acceptor, "accept", grant))));
  }

  // Batches.

  /** What follows the signature of a batch with one message. */
  static byte[] fields(
      Key author, long number, long time, String topic, String message, byte[] certificate) {
    return bytes(out -> out.put(author.id())
        .putLong(topic.hashCode())
        .putLong(number)
        .putLong(number)
        .putLong(time)
        .put(text(topic))
        .putShort((short) 1)
        .putInt(message.length())
        .put(message.getBytes(UTF_8))
        .put(certificate));
  }

  byte[] digest(byte[] fields) {
    return Stranger.sha256("fencewire batch 1\n".getBytes(UTF_8), network, fields);
  }

  /** A batch with these fields, and the author's signature over those. */
  Frame batch(Key author, byte[] signed, byte[] sent) {
    return Frame.of(
        Frame.BATCH, body -> body.putInt(0).put(author.sign(digest(signed))).put(sent));
  }

  Frame batch(Key author, byte[] fields) {
    return batch(author, fields, fields);
  }

  byte[] sign(Key signer, String label, byte[] fields) {
    return signer.sign(
        Stranger.sha256(("fencewire " + label + " 1\n").getBytes(UTF_8), network, fields));
  }

  static byte[] text(String text) {
    return bytes(out -> out.put((byte) text.length()).put(text.getBytes(UTF_8)));
  }

  static byte[] bytes(Consumer<ByteBuffer> writer) {
    return Frame.of(0, writer).body();
  }
}
