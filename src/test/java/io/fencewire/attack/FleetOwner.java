package io.fencewire.attack;

import static io.fencewire.attack.Owner.bytes;
import static io.fencewire.attack.Owner.text;

import java.math.BigInteger;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.concurrent.ThreadLocalRandom;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a network with policy format 3, and all that they can sign, right or wrong. Its enroller grants names of three
 * levels below {@code acme/}, which may publish on {@code readings/{name}}.
 */
final class FleetOwner {
  static final int SERIAL_MAX = 100_000;
  private static final int NAMED = 2;
  private static final int GRANT_SIZE = 96;
  private static final String DIGITS = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";

  final Owner owner = new Owner();
  final Key enroller = Key.draw();
  final Key image = Key.draw();

  /** A row whose node is a hub. */
  Row row(String id, String what, Path storage) {
    return Row.of(id, what)
        .in(owner.secret("fwinv1", owner.staff, policy(1, false)), member())
        .with("storage.retainAll=true", "storage.directory=" + storage);
  }

  /** The same if that hub runs the enroller. It logs an error as soon as it meets a grant that its ledger lacks. */
  Row rowWithEnroller(String id, String what, Path storage) {
    return row(id, what, storage)
        .with("network.enrollerKey=" + owner.secret("fwenrol1", enroller, new byte[0]));
  }

  /** If it is sealed, the seal lists no grant. */
  byte[] policy(int version, boolean isSealed) {
    byte[] content = bytes(out -> {
      out.putInt(version).put((byte) 3).put(text("member"));
      for (int right = 0; right < 3; right++) {
        out.put((byte) 1).put(text("*"));
      }
      out.put(text("station")).put((byte) 1).put(text("readings/{name}")).put(new byte[2]);
      out.put(text("applicant")).put(new byte[3]);
      out.putShort((short) 2);
      out.put(owner.staff.id()).put(new byte[] {1, Owner.ACTIVE, 0}).put(text("staff"));
      out.put(image.id()).put(new byte[] {1, Owner.ACTIVE, 2}).put(text("image"));
      out.putShort((short) 0); // manifests
      out.put((byte) 1).put(text("*")).put(new byte[2]); // reads
      out.put(new byte[4]); // addresses, ancestors and notice
      out.put((byte) 1)
          .put(enroller.id())
          .put(text("north"))
          .put(new byte[] {1, 0})
          .put(text("acme/"));
      out.put((byte) 3).putInt(SERIAL_MAX);
      out.put(isSealed ? new byte[] {1, 1} : new byte[2]);
      out.put(isSealed ? Owner.manifestName(new byte[0], 0) : new byte[0]);
      out.put(new byte[10]); // no suspended and no removed serial
    });
    return owner.signed(3, owner.root, owner.key, owner.key, content);
  }

  /** A new member with all rights. */
  Key member() {
    Key node = Key.draw();
    return showing(node, owner.grant(node, owner.staff));
  }

  /** This node with the image's invitation. */
  Key applicant(Key node) {
    return showing(node, owner.grant(node, image));
  }

  /** A node that shows this grant, with or without a name. */
  Key showing(Key node, byte[] grant) {
    return node.in(
        owner.network,
        bytes(out -> out.put(new byte[40])
            .put(grant, 0, GRANT_SIZE)
            .put(owner.sign(node, "accept", grant))
            .put((byte) (grant.length > GRANT_SIZE ? NAMED : 0))
            .put(grant, GRANT_SIZE, grant.length - GRANT_SIZE)));
  }

  static byte[] naming(int serial, int generation, String name) {
    return bytes(out -> out.putInt(serial).putShort((short) generation).put(text(name)));
  }

  /** A grant whose signature covers one naming, and which shows another. */
  byte[] grant(Key node, Key signer, byte[] signed, byte[] shown) {
    byte[] fields = bytes(out -> out.put(node.id()).put(signer.id()).put(signed));
    return bytes(out ->
        out.put(signer.id()).put(owner.sign(signer, "named member", fields)).put(shown));
  }

  byte[] grant(Key node, int serial, String name) {
    return grant(node, enroller, naming(serial, 1, name), naming(serial, 1, name));
  }

  /** A batch with one message. */
  Frame batch(Key author, long number, String topic, byte[] grant) {
    return owner.batch(
        author, Owner.fields(author, number, System.currentTimeMillis(), topic, "1", grant));
  }

  /** An application with the text of a code, or without one. */
  Frame application(Key device, @Nullable String code) {
    byte[] fields = bytes(out -> out.put((byte) 1)
        .put(enroller.id())
        .put(device.id())
        .putLong(ThreadLocalRandom.current().nextLong())
        .put(code == null ? new byte[1] : proof(code, device))
        .putShort((short) 0));
    byte[] signature = owner.sign(device, "application", fields);
    return Frame.of(
        Frame.ENROLMENT,
        body -> body.putInt(fields.length + signature.length).put(fields).put(signature));
  }

  /** A code with this index and a random secret. */
  static String guess(int index) {
    BigInteger bits = BigInteger.valueOf(index)
        .shiftLeft(110)
        .or(new BigInteger(110, ThreadLocalRandom.current()));
    StringBuilder code = new StringBuilder("fwcode1");
    for (int shift = 145; shift >= 0; shift -= 5) {
      code.append(DIGITS.charAt(bits.shiftRight(shift).intValue() & 31));
    }
    return code.toString();
  }

  private static byte[] proof(String code, Key device) {
    BigInteger bits = BigInteger.ZERO;
    for (char digit : code.substring("fwcode1".length()).replace("-", "").toCharArray()) {
      bits = bits.shiftLeft(5).or(BigInteger.valueOf(DIGITS.indexOf(digit)));
    }
    int index = bits.shiftRight(110).intValue() & 0xfffff;
    byte[] secret = new byte[13];
    for (int i = 0; i < secret.length; i++) {
      secret[secret.length - 1 - i] = bits.shiftRight(10 + 8 * i).byteValue();
    }
    secret[0] &= 0x0f;
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(secret, mac.getAlgorithm()));
      return bytes(out -> out.put((byte) 1).putInt(index).put(mac.doFinal(device.id())));
    } catch (GeneralSecurityException missing) {
      throw new AssertionError(missing);
    }
  }
}
