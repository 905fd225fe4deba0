package io.fencewire.api.subscription;

import io.fencewire.protocol.wire.EnvelopeFormat;
import io.vertx.core.buffer.Buffer;
import java.util.Arrays;

/** A queued message's body, within the bytes of its batch. Each delivery gets a copy, which its handler may change. */
public final class BodySlice {
  private static final byte[] PLAIN = {};

  private byte[] source;
  private int from;
  private final int length;

  BodySlice(byte[] source, int from, int to) {
    this.source = source;
    this.from = from;
    this.length = to - from;
  }

  public int length() {
    return length;
  }

  public Buffer toBuffer() {
    return Buffer.buffer(length).appendBytes(source, from, length);
  }

  public byte[] toArray() {
    return Arrays.copyOfRange(source, from, from + length);
  }

  public EnvelopeFormat.Head head() {
    return EnvelopeFormat.read(
        length > 0 && source[from] == EnvelopeFormat.FIRST_BYTE
            ? Arrays.copyOfRange(
                source,
                from,
                from + Math.min(length, EnvelopeFormat.EMPTY_SIZE + EnvelopeFormat.BYTES_MAX))
            : PLAIN);
  }

  /** Lets go of the batch, because this message may wait for long. */
  public void detach() {
    if (source.length > length) {
      source = toArray();
      from = 0;
    }
  }
}
