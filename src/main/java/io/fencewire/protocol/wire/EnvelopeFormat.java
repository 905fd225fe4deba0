package io.fencewire.protocol.wire;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The headers at the start of a body: a marker, their length, and pairs of name and value. Only the two
 * ends read them, so batches and segments need not know of them. A malformed envelope is a plain body.
 */
public final class EnvelopeFormat {

  /** How many headers a body may have. */
  public static final int HEADERS_MAX = 64;

  /** Their encoded size: three bytes each, with name and value in UTF-8. */
  public static final int BYTES_MAX = 8 * 1024;

  /** The longest name. */
  public static final int NAME_MAX = 255;

  /** No UTF-8 text starts with this byte of the marker. */
  public static final byte FIRST_BYTE = (byte) 0xff;

  /** Names with this prefix are Fencewire's. */
  public static final String RESERVED = "fw-";

  /** The header of a message's key. */
  public static final String KEY = "fw-key";

  /** The header of a time to live, in decimal milliseconds. */
  public static final String TIME_TO_LIVE = "fw-ttl";

  private static final byte[] MARKER = HexFormat.of().parseHex("ff6677656e760100");

  /** The size of an envelope without headers. */
  public static final int EMPTY_SIZE = MARKER.length + Short.BYTES;

  private static final Head NONE = new Head(List.of(), 0);

  private EnvelopeFormat() {}

  /** What precedes the application's bytes. Its size is 0 for a plain body. */
  public record Head(List<Map.Entry<String, String>> headers, int size) {

    /** The first value of this exact name, or null. */
    public @Nullable String get(String name) {
      for (Map.Entry<String, String> header : headers) {
        if (header.getKey().equals(name)) {
          return header.getValue();
        }
      }
      return null;
    }
  }

  /** Reads the headers of a body. */
  public static Head read(byte[] body) {
    if (!hasMarker(body)) {
      return NONE;
    }
    try {
      ByteReader all = new ByteReader(body, 0, body.length);
      all.part(MARKER.length, "marker");
      int length = all.u16("length of the headers");
      ByteReader in = all.part(length, "headers");
      List<Map.Entry<String, String>> headers = new ArrayList<>(2);
      while (in.remaining() > 0) {
        String name =
            new String(in.array(in.u8("length of a name"), "name"), StandardCharsets.ISO_8859_1);
        if (!isName(name) || headers.size() == HEADERS_MAX || length > BYTES_MAX) {
          return NONE;
        }
        headers.add(Map.entry(name, text(in.array(in.u16("length of a value"), "value"))));
      }
      return new Head(headers, EMPTY_SIZE + length);
    } catch (WireException | CharacterCodingException malformed) {
      return NONE;
    }
  }

  private static String text(byte[] utf8) throws CharacterCodingException {
    String text = new String(utf8, StandardCharsets.UTF_8);
    return text.indexOf(0xfffd) < 0
        ? text
        : StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(utf8)).toString();
  }

  /**
   * Puts headers before a body. Without any it stays as it is, unless it starts like an envelope.
   *
   * @throws IllegalArgumentException if a header is invalid, or if they exceed a limit
   */
  public static byte[] wrap(List<Map.Entry<String, String>> headers, byte[] body) {
    if (headers.isEmpty() && !hasMarker(body)) {
      return body;
    }
    if (headers.size() > HEADERS_MAX) {
      throw new IllegalArgumentException("there may be " + HEADERS_MAX
          + " headers, key and time to live included, not " + headers.size());
    }
    long length = length(headers);
    if (length > BYTES_MAX) {
      throw new IllegalArgumentException(
          "headers and key may have " + BYTES_MAX + " bytes together, not " + length);
    }
    ByteWriter out =
        new ByteWriter(EMPTY_SIZE + (int) length + body.length).bytes(MARKER).u16((int) length);
    for (Map.Entry<String, String> header : headers) {
      String name = header.getKey();
      checkName(name);
      byte[] value = header.getValue().getBytes(StandardCharsets.UTF_8);
      if (!new String(value, StandardCharsets.UTF_8).equals(header.getValue())) {
        throw new IllegalArgumentException(
            "the value of header '" + name + "' has an unpaired surrogate");
      }
      out.u8(name.length())
          .bytes(name.getBytes(StandardCharsets.US_ASCII))
          .u16(value.length)
          .bytes(value);
    }
    return out.bytes(body).toArray();
  }

  /** Whether a body of this size stays within all limits with these headers. */
  public static boolean fits(List<Map.Entry<String, String>> headers, int bodySize) {
    return headers.size() <= HEADERS_MAX
        && length(headers)
            <= Math.min(BYTES_MAX, WireLimits.PRIVATE_BODY_MAX - EMPTY_SIZE - bodySize);
  }

  private static long length(List<Map.Entry<String, String>> headers) {
    long length = 0;
    for (Map.Entry<String, String> header : headers) {
      length +=
          3L + header.getKey().length() + header.getValue().getBytes(StandardCharsets.UTF_8).length;
    }
    return length;
  }

  /** The application's bytes. */
  public static byte[] strip(byte[] body) {
    int size = read(body).size;
    return size == 0 ? body : Arrays.copyOfRange(body, size, body.length);
  }

  /** Refuses a name that no envelope can carry. */
  public static void checkName(String name) {
    if (!isName(name)) {
      throw new IllegalArgumentException(
          "a header's name has 1 to " + NAME_MAX + " printable ASCII characters, not '"
              + name.substring(0, Math.min(name.length(), 40)) + (name.length() > 40 ? "…'" : "'"));
    }
  }

  private static boolean isName(String name) {
    for (int i = 0; i < name.length(); i++) {
      if (name.charAt(i) < ' ' || name.charAt(i) > '~') {
        return false;
      }
    }
    return !name.isEmpty() && name.length() <= NAME_MAX;
  }

  /** Reads the value of {@link #TIME_TO_LIVE}; 0 if there is none, or if it is no positive number. */
  public static long timeToLiveMillis(@Nullable String value) {
    try {
      return value == null ? 0 : Math.max(0, Long.parseLong(value));
    } catch (NumberFormatException malformed) {
      return 0;
    }
  }

  /** Whether a name is Fencewire's, in any case. */
  public static boolean isReserved(String name) {
    return name.regionMatches(true, 0, RESERVED, 0, RESERVED.length());
  }

  private static boolean hasMarker(byte[] body) {
    return body.length >= MARKER.length
        && Arrays.equals(body, 0, MARKER.length, MARKER, 0, MARKER.length);
  }
}
