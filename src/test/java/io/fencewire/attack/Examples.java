package io.fencewire.attack;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;

/** The messages that docs/internals/protocol.md has as examples: at least one of each kind. */
final class Examples {
  private static final Pattern FRAME = Pattern.compile("```frame\n(.*?)```", Pattern.DOTALL);
  private static final Pattern REPEATED = Pattern.compile("([0-9a-f]{2})\\*(\\d+)");

  private Examples() {}

  static List<Frame> all() {
    try {
      String page = Files.readString(Path.of("docs/internals/protocol.md"));
      return FRAME.matcher(page).results().map(found -> frame(found.group(1))).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Frame frame(String block) {
    String digits = REPEATED
        .matcher(block.replaceAll("#[^\n]*", ""))
        .replaceAll(found -> found.group(1).repeat(Integer.parseInt(found.group(2))))
        .replaceAll("\\s", "");
    byte[] bytes = HexFormat.of().parseHex(digits);
    int id = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).getShort(4) & 0xffff;
    return new Frame(id, Arrays.copyOfRange(bytes, 6, bytes.length));
  }
}
