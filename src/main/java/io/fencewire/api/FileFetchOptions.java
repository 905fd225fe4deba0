package io.fencewire.api;

import io.fencewire.api.client.ArgumentCheck;
import java.time.Duration;

/** Options of {@link FileTopic#fetch}. */
public final class FileFetchOptions {
  private Duration timeout = Duration.ofSeconds(60);
  private long offset;
  private long length = Long.MAX_VALUE;

  /** The whole file, with a timeout of 60 s. */
  public FileFetchOptions() {}

  /** Sets how long the fetch may go without progress, 1 ms to 30 days. A slow fetch that advances never times out. */
  public FileFetchOptions setTimeout(Duration limit) {
    if (ArgumentCheck.given(limit, "timeout").compareTo(Duration.ofMillis(1)) < 0
        || limit.compareTo(Duration.ofDays(30)) > 0) {
      throw new IllegalArgumentException(
          "the timeout of a fetch must be 1ms to 30 days, not " + limit);
    }
    timeout = limit;
    return this;
  }

  /** Fetches only so many bytes from an offset on, or fewer at the end of the file. The node still needs quota for the whole. */
  public FileFetchOptions setRange(long firstByte, long bytes) {
    if (firstByte < 0 || bytes < 0) {
      throw new IllegalArgumentException(
          "a range needs an offset and a length of 0 or more, not " + firstByte + " and " + bytes);
    }
    offset = firstByte;
    length = bytes;
    return this;
  }

  Duration timeout() {
    return timeout;
  }

  long offset() {
    return offset;
  }

  /** The length of the range in a file of this size. */
  long length(long size) {
    if (offset > size) {
      throw new IllegalArgumentException(
          "the range starts at byte " + offset + ", and the file has " + size + " bytes");
    }
    return Math.min(length, size - offset);
  }
}
