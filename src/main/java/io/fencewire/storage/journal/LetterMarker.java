package io.fencewire.storage.journal;

import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.peer.MessageId;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.StateFileCodec;
import io.fencewire.protocol.wire.WireException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Notes in the offset file that an offset passes a dead letter. If damage or a backup
 * has lost that letter, the offset goes back to it.
 *
 * @param before the offset from which its message is delivered again
 * @param origin with {@code serial}, the letter's key
 */
public record LetterMarker(Position before, long origin, long serial) {
  /** A file has the newest markers, up to this many. */
  public static final int COUNT_MAX = 1_024;

  static final int SIZE = 88;
  static final String MAGIC = "fwmarker";

  /** The message of its letter. */
  public MessageId message() {
    return new MessageId(before.log(), before.message());
  }

  byte[] encode() {
    return StateFileCodec.finish(StateFileCodec.begin(MAGIC)
        .log(before.log())
        .u64(before.batch())
        .u64(before.message())
        .u64(origin)
        .u64(serial));
  }

  /** Returns null if there is no intact marker at this position. */
  static @Nullable LetterMarker decode(byte[] content, int at) {
    try {
      ByteReader in = StateFileCodec.open(Arrays.copyOfRange(content, at, at + SIZE), MAGIC);
      return new LetterMarker(
          new Position(in.log(), in.u64("batch"), in.u64("message")),
          in.u64("origin"),
          in.u64("serial"));
    } catch (WireException absent) {
      return null;
    }
  }
}
