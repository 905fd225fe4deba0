package io.fencewire.server.flight;

import io.fencewire.common.TextFileDecoder;
import io.fencewire.server.flight.FlightSnapshot.Header;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The flight records in one file. Records of several servers may follow each other.
 *
 * @param torn whether the last line is truncated and unreadable, as after a crash of the writer; it
 *     is skipped
 */
public record FlightFile(List<FlightSnapshot> records, boolean torn) {
  /** What a file may have; one that a server writes has a few MiB. */
  static final long BYTES_MAX = 256L * 1024 * 1024;

  /**
   * Reads a file.
   *
   * @throws IOException if it can't be read, or is none; says why, and in which line
   */
  public static FlightFile read(Path file) throws IOException {
    try {
      if (Files.size(file) > BYTES_MAX) {
        throw new IOException(file + " has more than " + BYTES_MAX + " bytes");
      }
      return read(text(file));
    } catch (NoSuchFileException absent) {
      throw new IOException("there is no file " + file, absent);
    } catch (IllegalArgumentException wrong) {
      throw new IOException(file + ", " + wrong.getMessage(), wrong);
    }
  }

  private static String text(Path file) throws IOException {
    try {
      String text = TextFileDecoder.of(Files.readAllBytes(file));
      return text.indexOf('\n') < 0 ? text.replace('\r', '\n') : text;
    } catch (IllegalArgumentException wrong) {
      throw new IOException(file + " is not valid UTF-8: " + wrong.getMessage(), wrong);
    }
  }

  /**
   * Reads the text of a file.
   *
   * @throws IllegalArgumentException if it is none; says why, and in which line
   */
  static FlightFile read(String text) {
    Reading reading = new Reading();
    int begin = 0;
    for (int line = 1; begin < text.length(); line++) {
      int end = text.indexOf('\n', begin);
      boolean whole = end >= 0;
      String content = text.substring(begin, whole ? end : text.length());
      try {
        if (reading.header == null || !content.isBlank()) { // editors leave empty lines
          reading.take(FlightParser.object(content));
        }
      } catch (IllegalArgumentException wrong) {
        if (!whole && line > 1) {
          return reading.result(true);
        }
        throw new IllegalArgumentException("line " + line + ": " + wrong.getMessage(), wrong);
      }
      begin = whole ? end + 1 : text.length();
    }
    if (reading.header == null) {
      throw new IllegalArgumentException("line 1: the file is empty");
    }
    return reading.result(false);
  }

  /** What was read so far. */
  private static final class Reading {
    private final List<FlightSnapshot> records = new ArrayList<>();
    private List<FlightEntry> entries = new ArrayList<>();
    private @Nullable Header header;

    private void take(JsonObject line) {
      if (FlightParser.isHeader(line)) {
        Header next = FlightParser.header(line);
        endRecord();
        header = next;
      } else if (header == null) {
        throw new IllegalArgumentException("not a flight record: the first line must contain \""
            + FlightFormatter.VERSION_KEY + "\": " + FlightFormatter.VERSION);
      } else {
        entries.add(FlightParser.entry(line));
      }
    }

    private void endRecord() {
      if (header != null) {
        records.add(new FlightSnapshot(header, List.copyOf(entries)));
        entries = new ArrayList<>();
      }
    }

    private FlightFile result(boolean torn) {
      endRecord();
      return new FlightFile(List.copyOf(records), torn);
    }
  }
}
