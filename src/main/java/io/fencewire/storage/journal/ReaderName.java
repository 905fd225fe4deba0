package io.fencewire.storage.journal;

import io.fencewire.common.Sha256;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.StateFileCodec;
import io.fencewire.protocol.wire.TopicSelector;
import io.fencewire.protocol.wire.WireException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** The topic and the name of a reader. Their hash names its files, and so is the checksum of its offset file's header. */
public record ReaderName(String topic, String name) {
  /** The name of its files, without an ending. */
  public String stem() {
    return HexFormat.of()
        .formatHex(Sha256.of((topic + "\0" + name).getBytes(StandardCharsets.UTF_8)), 0, 16);
  }

  /** The reader of an offset file, also if one bit is flipped. Null if the damage is worse. */
  public static @Nullable ReaderName of(String stem, byte[] file) {
    byte[] header = Arrays.copyOf(file, OffsetFile.HEADER_SIZE);
    ReaderName found = decode(stem, header);
    for (int bit = 0; found == null && bit < Byte.SIZE * header.length; bit++) {
      byte mask = (byte) (1 << (bit % Byte.SIZE));
      header[bit / Byte.SIZE] ^= mask;
      found = decode(stem, header);
      header[bit / Byte.SIZE] ^= mask;
    }
    return found;
  }

  private static @Nullable ReaderName decode(String stem, byte[] header) {
    try {
      ByteReader in = new ByteReader(header, StateFileCodec.HEADER_SIZE, header.length);
      ReaderName reader = new ReaderName(text(in), text(in));
      return reader.stem().equals(stem) ? reader : null;
    } catch (WireException damaged) {
      return null;
    }
  }

  private static String text(ByteReader in) throws WireException {
    return new String(in.array(in.u16("length"), "text"), StandardCharsets.UTF_8);
  }

  @Override
  public String toString() {
    return "reader '" + name + "' of '" + TopicSelector.text(topic) + "'";
  }
}
