package io.fencewire.common;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;

/**
 * Decodes a text file as UTF-8, or by its byte order mark. Any other encoding is refused, because
 * it could only be guessed.
 */
public final class TextFileDecoder {
  private static final List<Charset> MARKED =
      List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE);

  private static final String MARK = "\ufeff";
  private static final char BROKEN = '\ufffd';
  private static final String FIX = "; save the file as UTF-8";

  private TextFileDecoder() {}

  /**
   * Decodes a file.
   *
   * @throws IllegalArgumentException if its encoding is none of these; says so, in which line that
   *     shows, and what to do
   */
  public static String of(byte[] content) {
    String text = loosely(content);
    Charset charset = charset(content);
    int broken = text.indexOf(BROKEN) < 0 ? -1 : firstBroken(content, charset);
    if (broken >= 0) {
      String before = new String(content, 0, broken, charset);
      throw new IllegalArgumentException("line " + lines(before) + ": byte 0x"
          + HexFormat.of().toHexDigits(content[broken]) + " is not " + charset + FIX);
    }
    return text;
  }

  /**
   * Decodes a file that has non-ASCII characters only in comments; malformed bytes become U+FFFD.
   *
   * @throws IllegalArgumentException if it is UTF-16 without a mark, or no text
   */
  public static String loosely(byte[] content) {
    Charset charset = charset(content);
    int mark = startsWithMark(content, charset) ? MARK.getBytes(charset).length : 0;
    String text = new String(content, mark, content.length - mark, charset);
    int zero = text.indexOf('\0');
    if (zero >= 0) {
      throw new IllegalArgumentException("line " + lines(text.substring(0, zero))
          + ": a zero byte, as in UTF-16 without a byte order mark" + FIX);
    }
    return text;
  }

  /** The encoding that its byte order mark names, else UTF-8. */
  public static Charset charset(byte[] content) {
    return MARKED.stream()
        .filter(charset -> startsWithMark(content, charset))
        .findAny()
        .orElse(StandardCharsets.UTF_8);
  }

  private static boolean startsWithMark(byte[] content, Charset charset) {
    byte[] mark = MARK.getBytes(charset);
    return content.length >= mark.length
        && ByteBuffer.wrap(content, 0, mark.length).equals(ByteBuffer.wrap(mark));
  }

  /** The offset of the first malformed byte, or -1. */
  private static int firstBroken(byte[] content, Charset charset) {
    CharsetDecoder decoder = charset.newDecoder();
    ByteBuffer in = ByteBuffer.wrap(content);
    CharBuffer out = CharBuffer.allocate(8192);
    CoderResult result = CoderResult.OVERFLOW;
    while (result.isOverflow()) {
      result = decoder.decode(in, out.clear(), true);
    }
    return result.isError() ? in.position() : -1;
  }

  /** How many lines have begun. */
  private static int lines(String text) {
    return text.split("\\R", -1).length;
  }
}
