package io.fencewire.app.cli;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads a file with one item on each line, as editors and spreadsheets save it. */
final class ListFile {
  /** The description of an option that names such a file of members. */
  static final String NAMES = "A file with further names, one on each line.";

  private static final long BYTES_MAX = 256L << 20;

  private ListFile() {}

  /** Skips empty lines and those that begin with {@code #}, and takes quotes off the others. */
  static <T> List<T> read(Path file, Function<String, T> parser) throws IOException {
    byte[] bytes;
    try (InputStream in = Files.newInputStream(file)) {
      bytes = in.readNBytes((int) BYTES_MAX + 1);
    } catch (IOException problem) {
      throw new IOException("can't read " + file + ": " + problem, problem);
    }
    if (bytes.length > BYTES_MAX) {
      throw new IllegalArgumentException(file + " is larger than " + (BYTES_MAX >> 20) + " MiB");
    }
    boolean isUtf16 = bytes.length > 1 && (bytes[0] & 0xfe) == 0xfe && (bytes[1] & 0xfe) == 0xfe;
    List<String> lines = new String(
            bytes, isUtf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8)
        .replaceFirst("\\A\\uFEFF", "")
        .lines()
        .toList();
    List<T> items = new ArrayList<>();
    for (int index = 0; index < lines.size(); index++) {
      String line = lines.get(index).replace("\"", "").strip();
      try {
        if (!line.isEmpty() && !line.startsWith("#")) {
          items.add(parser.apply(line));
        }
      } catch (IllegalArgumentException wrong) {
        throw new IllegalArgumentException(
            "line " + (index + 1) + " of " + file + " is wrong: " + wrong.getMessage(), wrong);
      }
    }
    return items;
  }

  /** The names of the command line, and those of a file. */
  static List<String> names(@Nullable List<String> typed, @Nullable Path file) throws IOException {
    List<String> all = new ArrayList<>(typed == null ? List.of() : typed);
    if (file != null) {
      all.addAll(read(file, line -> line));
    }
    if (all.isEmpty()) {
      throw new IllegalArgumentException(
          "no name is given; name one, or a file of names with --from");
    }
    return all;
  }
}
