package io.fencewire.app.devnet;

import io.fencewire.common.TextFileDecoder;
import io.fencewire.protocol.wire.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The messages that a devnet publishes, by number. A body is an eight-digit number, a space and a
 * text. The number makes equal input lines distinct, and gives a solution its eight-byte id.
 */
final class DevnetPayloads {
  /** The topics. Most messages use the first. */
  static final List<String> TOPICS = List.of("devnet", "transactions", "solutions");

  /** The longest line of an input file, in bytes. */
  static final int LINE_MAX = 64 * 1024;

  private static final int FILE_MAX = 64 * 1024 * 1024;
  private static final int DIGITS = 8;

  private final @Nullable List<String> lines;

  private DevnetPayloads(@Nullable List<String> lines) {
    this.lines = lines;
  }

  /** An endless sequence of numbered messages. */
  static DevnetPayloads numbered() {
    return new DevnetPayloads(null);
  }

  /**
   * The lines of a UTF-8 file.
   *
   * @throws IllegalArgumentException if it can't be read, is empty or has too much in it
   */
  static DevnetPayloads ofFile(Path file) {
    List<String> lines = text(file).lines().toList();
    if (lines.isEmpty()) {
      throw wrong(file, "is empty; it must have at least one line");
    }
    for (int i = 0; i < lines.size(); i++) {
      int bytes = lines.get(i).getBytes(StandardCharsets.UTF_8).length;
      if (bytes > LINE_MAX) {
        throw wrong(
            file,
            "line " + (i + 1) + " has " + bytes + " bytes, and " + LINE_MAX + " is the limit");
      }
    }
    return new DevnetPayloads(lines);
  }

  private static String text(Path file) {
    byte[] content;
    try (InputStream in = Files.newInputStream(file)) {
      content = in.readNBytes(FILE_MAX + 1);
    } catch (NoSuchFileException e) {
      throw wrong(file, "does not exist; it must be a file of UTF-8 lines");
    } catch (IOException e) {
      throw wrong(file, "can't be read as a file of UTF-8 lines (" + e.getMessage() + ")");
    }
    if (content.length > FILE_MAX) {
      throw wrong(file, "is longer than " + FILE_MAX + " bytes");
    }
    try {
      return TextFileDecoder.of(content);
    } catch (IllegalArgumentException noText) {
      throw wrong(file, String.valueOf(noText.getMessage()));
    }
  }

  private static IllegalArgumentException wrong(Path file, String what) {
    return new IllegalArgumentException("--input " + file + ": " + what);
  }

  /** Whether there is a message with this number. */
  boolean has(int number) {
    return lines == null || number < lines.size();
  }

  /** The topic of a message: one in ten is a transaction, and one in ten a solution. */
  String topic(int number) {
    return TOPICS.get(
        switch (number % 10) {
          case 3 -> 1;
          case 7 -> 2;
          default -> 0;
        });
  }

  /** The body of a message. */
  Bytes body(int number) {
    String text = lines == null ? "item" : lines.get(number);
    String body = String.format(Locale.ROOT, "%0" + DIGITS + "d %s", number, text);
    return Bytes.wrap(body.getBytes(StandardCharsets.UTF_8));
  }

  /** The number of the message with this body, or -1 if it is not a devnet message. */
  static int number(Bytes body) {
    if (body.size() <= DIGITS) {
      return -1;
    }
    int number = 0;
    for (int i = 0; i < DIGITS; i++) {
      int digit = body.at(i) - '0';
      if (digit < 0 || digit > 9) {
        return -1;
      }
      number = number * 10 + digit;
    }
    return number;
  }
}
