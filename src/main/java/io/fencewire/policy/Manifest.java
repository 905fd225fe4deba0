package io.fencewire.policy;

import io.fencewire.common.Sha256;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import java.util.Arrays;
import java.util.Collection;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The sorted digests of batches that stay valid although their authors have lost the right. */
public final class Manifest {
  /** The bytes of one digest. */
  public static final int DIGEST_SIZE = 32;

  private final byte[] digests;
  private final Name name;

  /** How a policy names a manifest: by its SHA-256 and its number of digests. */
  public record Name(Bytes hash, int count) {}

  private Manifest(byte[] digests) {
    this.digests = digests;
    this.name = new Name(Bytes.wrap(Sha256.of(digests)), digests.length / DIGEST_SIZE);
  }

  /** The manifest of these digests. */
  public static Manifest of(Collection<Bytes> digests) {
    ByteWriter out = new ByteWriter(digests.size() * DIGEST_SIZE);
    digests.stream().sorted().forEach(out::bytes);
    return new Manifest(out.toArray());
  }

  /** Takes the bytes over; null unless they are the manifest of this name. */
  public static @Nullable Manifest decode(Name name, byte[] bytes) {
    Manifest manifest = new Manifest(bytes);
    return manifest.name.equals(name) && bytes.length % DIGEST_SIZE == 0 ? manifest : null;
  }

  public Name name() {
    return name;
  }

  /** A copy of at most so many of its bytes, from an offset on. */
  public byte[] bytes(long offset, int max) {
    return Arrays.copyOfRange(digests, (int) Math.min(offset, digests.length), (int)
        Math.min(offset + max, digests.length));
  }

  /** Its digests. */
  public Stream<Bytes> digests() {
    return IntStream.range(0, name.count)
        .mapToObj(index -> Bytes.wrap(bytes((long) index * DIGEST_SIZE, DIGEST_SIZE)));
  }

  /** Whether it lists this digest. */
  public boolean has(byte[] digest) {
    int low = 0;
    int high = name.count;
    while (low < high) {
      int middle = (low + high) >>> 1;
      int at = middle * DIGEST_SIZE;
      int order = Arrays.compareUnsigned(digests, at, at + DIGEST_SIZE, digest, 0, DIGEST_SIZE);
      if (order == 0) {
        return true;
      } else if (order < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return false;
  }
}
