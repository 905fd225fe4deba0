package io.fencewire.gossip;

import io.fencewire.protocol.wire.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * What a transaction or a solution is known by: the SHA-256 of its topic and its body.
 *
 * <p>Peers choose the bodies, and could choose them to collide in a hash table. Keys are
 * therefore comparable: {@link java.util.HashMap} then keeps even a crowded bucket in order, and a
 * lookup stays logarithmic.
 *
 * @param a the first eight bytes, big-endian; the others follow
 */
record ItemKey(long a, long b, long c, long d) implements Comparable<ItemKey> {
  /**
   * The key of a body on a topic: SHA-256(u8 topic length ‖ topic ‖ body). The length comes first
   * so that no item of topic {@code ab} has the key of one of topic {@code a} whose body begins
   * with {@code b}.
   *
   * @param topic 1 to 255 bytes of UTF-8
   */
  static ItemKey of(String topic, Bytes body) {
    byte[] name = topic.getBytes(StandardCharsets.UTF_8);
    return of(sha256(new byte[] {(byte) name.length}, name, body.toArray()));
  }

  private static ItemKey of(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    return new ItemKey(in.getLong(), in.getLong(), in.getLong(), in.getLong());
  }

  /** The SHA-256 of these parts, one after the other. */
  static byte[] sha256(byte[]... parts) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      for (byte[] part : parts) {
        digest.update(part);
      }
      return digest.digest();
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  @Override
  public int compareTo(ItemKey other) {
    if (a != other.a) {
      return Long.compareUnsigned(a, other.a);
    }
    if (b != other.b) {
      return Long.compareUnsigned(b, other.b);
    }
    int byThird = Long.compareUnsigned(c, other.c);
    return byThird != 0 ? byThird : Long.compareUnsigned(d, other.d);
  }
}
