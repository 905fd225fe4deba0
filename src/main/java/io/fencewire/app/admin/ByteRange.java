package io.fencewire.app.admin;

import java.math.BigInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The part of a file that a {@code Range} header selects. If it is empty, the header can't be satisfied. */
record ByteRange(long offset, long length) {
  private static final Pattern SINGLE =
      Pattern.compile("(?i)bytes=\\s*(?:([0-9]+)-([0-9]*)|-([0-9]+))\\s*");

  /** Null for a header that RFC 9110 lets a server ignore: an invalid one, several ranges, or another unit. */
  static @Nullable ByteRange parse(@Nullable String header, long size) {
    Matcher range = SINGLE.matcher(String.valueOf(header));
    if (!range.matches()) {
      return null;
    }
    if (range.group(3) != null) {
      long length = Math.min(size, number(range.group(3)));
      return new ByteRange(size - length, length);
    }
    long first = number(range.group(1));
    long last = range.group(2).isEmpty() ? Long.MAX_VALUE : number(range.group(2));
    return last < first
        ? null
        : new ByteRange(first, first >= size ? 0 : Math.min(last, size - 1) - first + 1);
  }

  private static long number(String digits) {
    return new BigInteger(digits).min(BigInteger.valueOf(Long.MAX_VALUE)).longValue();
  }

  /** The value of {@code Content-Range}. */
  String header(long size) {
    return "bytes " + (length == 0 ? "*" : offset + "-" + (offset + length - 1)) + "/" + size;
  }
}
